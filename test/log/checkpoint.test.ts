import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import type { CheckpointHead } from '../../src/log/checkpoint/checkpoint-codec.ts';
import { readCheckpoint } from '../../src/log/checkpoint/checkpoint-reader.ts';
import { encodeLine, recordName } from '../../src/log/checkpoint/checkpoint-records.ts';
import type { CheckpointedLog } from '../../src/log/checkpoint/checkpoint-types.ts';
import { CheckpointWriter } from '../../src/log/checkpoint/checkpoint-writer.ts';
import { replaceFormat } from '../../src/log/checkpoint/format-file.ts';
import type { Disk } from '../../src/log/index.ts';
import { emptyLogImage, type LogFacts, type LogImage } from '../../src/log/state/log-image.ts';
import { ProducerLimit } from '../../src/log/state/producer-limit.ts';
import { toProducerStates } from '../../src/log/state/producer-state.ts';
import { type ProducerChanges, ProducerTable } from '../../src/log/state/producer-table.ts';
import { batch } from './batches.ts';
import { logId } from './opened.ts';

/** A log with only the state that checkpoints need. */
class FewFacts implements CheckpointedLog {
  readonly number: number;
  readonly producers = new ProducerTable(new ProducerLimit(), DEFAULT_LIMITS);
  failure: string | null = null;
  #offset = 0;
  #isChanged = true;

  constructor(number: number) {
    this.number = number;
  }

  write(producerId: number, times = 1): void {
    for (let count = 0; count < times; count++) {
      const baseOffset = this.#offset++;
      const options = { baseOffset, producerId, producerEpoch: 0, baseSequence: baseOffset, timestamps: [baseOffset] };
      this.producers.append(baseOffset + 1, batch(options));
    }
    this.producers.commitTo(this.#offset);
    this.#isChanged = true;
  }

  get facts(): LogFacts {
    const { producers, ...empty } = emptyLogImage(logId(`t${this.number}`), this.number);
    const facts = { ...empty, deletedOffset: 0, ...UNSAID, failure: this.failure };
    const segment = {
      ...{
        baseOffset: 0,
        hasGaps: undefined,
        lostEntries: true,
        firstIndex: 1,
        lastIndex: this.#offset,
        nextOffset: this.#offset,
        sizeBytes: this.#offset * 80,
      },
      ...{ maxTimestamp: -1, maxTimestampOffset: -1, firstTimestamp: 2 ** 60, createdMs: Date.UTC(2026, 1) },
      ...{ sealed: false, compacted: true, swapNumber: -3 },
      ownEntries: [{ index: 2, term: 1, kind: 1, position: 80, data: 'AAAA' }] as const,
    };
    return {
      ...facts,
      flushedOffset: this.#offset,
      terms: [{ term: 7, startIndex: 1, startOffset: 0 }],
      segments: [segment],
    };
  }

  takeChanges(all: boolean): { readonly facts: LogFacts | undefined; readonly producers: ProducerChanges } {
    const facts = all || this.#isChanged ? this.facts : undefined;
    this.#isChanged = false;
    return { facts, producers: this.producers.takeChanges(all) };
  }

  /** What recovery should find. */
  get expected(): unknown {
    return { ...this.facts, producers: new Map(this.producers.committed()) };
  }
}

function someLogs(count: number): Map<number, FewFacts> {
  return new Map(Array.from({ length: count }, (_, at) => [at + 1, new FewFacts(at + 1)]));
}

/** Some logs, and a writer for their checkpoints. */
class Node {
  readonly logs: Map<number, FewFacts>;
  readonly #writer: CheckpointWriter;
  readonly #isOpen: Promise<void>;
  #sequence = 0;

  constructor(disk: Disk, count = 0, fileNumber = 0) {
    this.#writer = new CheckpointWriter({ limits: DEFAULT_LIMITS, disk, defer: setImmediate, turnFactor: () => 1 });
    this.#writer.fileNumber = fileNumber;
    this.#isOpen = this.#writer.checkFormat();
    this.logs = someLogs(count);
  }

  async checkpoint(): Promise<void> {
    await this.#isOpen;
    const firstSequence = ++this.#sequence;
    const head = { salt: 'ab', generation: 1, firstSequence, nextLogNumber: 9, closedAtSequence: null };
    await this.#writer.write(
      this.logs,
      () => undefined,
      (logCount) => ({ head: { ...head, logCount }, ready: Promise.resolve() }),
    );
  }

  get expected(): unknown {
    return new Map([...this.logs].map(([number, log]) => [number, log.expected]));
  }
}

/** Fields that checkpoints of version 1 leave out when they have no value. */
const UNSAID = { isReplacing: undefined, membership: undefined, remote: undefined, replicaId: undefined };

function byNumber(images: readonly LogImage[]): ReadonlyMap<number, unknown> {
  return new Map(
    images.map((image) => {
      const segments = image.segments.map((segment) => ({ hasGaps: undefined, ...segment }));
      return [image.number, { ...UNSAID, ...image, segments }];
    }),
  );
}

async function found(disk: SimulatedDisk): Promise<{ sequence: number; fileNumber: number; logs: unknown }> {
  const read = (await readCheckpoint(disk.mount(), () => true))!;
  assert.deepEqual(read.damaged, []);
  const logs = byNumber(
    read.logs.map((log) => ({ ...log, transactions: { ...log.transactions, aborted: [...log.transactions.aborted] } })),
  );
  return { sequence: read.head.firstSequence, fileNumber: read.fileNumber, logs };
}

const VERSION_1_HEAD = {
  version: 1,
  salt: 'ab',
  generation: 3,
  firstSequence: 4,
  nextLogNumber: 9,
  closedAtSequence: 6,
};

function version1Lines(logs: ReadonlyMap<number, FewFacts>): string[] {
  return [...logs.values()].map((log) => {
    const { transactions, failure, terms, segments, ...rest } = log.facts;
    const { number, topic, topicId, partition, ...facts } = rest;
    const producers = toProducerStates(log.producers.committed());
    const image = { number, topic, topicId, partition, ...facts, producers, transactions, terms, segments, failure };
    return encodeLine(JSON.stringify(image));
  });
}

/** Leaves the files that release 0.1 would. */
async function writeVersion1(disk: SimulatedDisk, lines: readonly string[]): Promise<void> {
  const bytes = Buffer.from(encodeLine(JSON.stringify({ ...VERSION_1_HEAD, logCount: lines.length })) + lines.join(''));
  const mounted = disk.mount();
  for (const name of ['checkpoint', 'checkpoint.copy']) {
    const file = await mounted.open(name, { create: true });
    await file.write(bytes, 0, bytes.length, 0);
    await file.sync();
  }
  await replaceFormat(mounted, { version: 1, isWalOutside: false });
}

function newDisk(seed = 7): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(seed) });
}

test('a checkpoint writes only changes, and the file does not grow much beyond the current state', async () => {
  const disk = newDisk();
  const node = new Node(disk.mount(), 200);
  for (const log of node.logs.values()) for (let id = 1; id <= 10; id++) log.write(id, 5);
  await node.checkpoint();
  const fullBytes = disk.contents('checkpoint').length;
  assert.ok(fullBytes < 200 * (200 + 10 * 70), `${fullBytes} bytes`);
  node.logs.get(150)!.write(3);
  await node.checkpoint();
  assert.ok(disk.contents('checkpoint').length - fullBytes < 500);
  // Each round makes most of a megabyte outdated.
  let largest = 0;
  for (let round = 0; round < 12; round++) {
    node.logs.get(1)!.failure = `${round}`.repeat(700_000);
    node.logs.get(1)!.write(round);
    await node.checkpoint();
    largest = Math.max(largest, disk.contents('checkpoint').length);
  }
  assert.ok(largest < 4 << 20, `${largest} bytes`);
  assert.deepEqual((await found(disk)).logs, node.expected);
  assert.deepEqual(disk.contents('checkpoint'), disk.contents('checkpoint.copy'));
});

test('a checkpoint file that is removed under a running node is written anew', async () => {
  const disk = newDisk();
  const node = new Node(disk.mount(), 3);
  await node.checkpoint();
  for (const path of ['checkpoint', 'checkpoint.copy']) {
    disk.removeFile(path);
    node.logs.get(1)!.write(3);
    await node.checkpoint();
    assert.deepEqual((await found(disk)).logs, node.expected);
    assert.deepEqual(disk.contents('checkpoint'), disk.contents('checkpoint.copy'));
  }
});

test('a crash at any point of a checkpoint leaves either the new or the previous one complete', async () => {
  const outcomes = { before: 0, after: 0, version1: 0, halfRaised: 0, version2: 0 };
  for (let seed = 1; seed <= 60; seed++) {
    const disk = newDisk(seed);
    const random = new SeededRandom(seed, 1);
    let fileNumber = 0;
    let before: unknown;
    for (let life = 0; life < 3; life++) {
      const isOld = life === 0 && seed % 3 !== 0;
      if (isOld) await writeVersion1(disk, version1Lines(someLogs(6)));
      const node = new Node(disk.mount(), 6, fileNumber);
      if (!isOld) await node.checkpoint();
      before = node.expected;
      let crashed = false;
      const crash = Promise.withResolvers<void>();
      disk.crashAfter(1 + random.below(isOld ? 30 : 60), () => {
        crashed = true;
        crash.resolve();
      });
      while (!crashed) {
        if (random.below(4) === 0) node.logs.delete(1 + random.below(6));
        for (const log of node.logs.values()) {
          if (random.below(2) === 0) log.write(random.below(5));
          if (random.below(9) === 0) Array.from(log.producers.expire(random.below(20)));
        }
        const after = node.expected;
        const written = node.checkpoint().then(() => {
          before = after;
        });
        await Promise.race([written, crash.promise]);
        if (!crashed) continue;
        outcomes[versionState(disk)]++;
        const read = await found(disk);
        fileNumber = read.fileNumber;
        const isAfter = isEqual(read.logs, after);
        if (!isAfter) assert.deepEqual(read.logs, before, `seed ${seed}, life ${life}`);
        outcomes[isAfter ? 'after' : 'before']++;
      }
    }
  }
  assert.ok(Math.min(...Object.values(outcomes)) > 5, JSON.stringify(outcomes));
});

/** Release 0.1 accepts a disk of format version 1, so both copies must be of that version then. */
function versionState(disk: SimulatedDisk): 'version1' | 'halfRaised' | 'version2' {
  const texts = ['checkpoint', 'checkpoint.copy'].map((path) => disk.contents(path).toString('latin1', 8, 22));
  const olderCount = texts.filter((text) => text === ' {"version":1,').length;
  if (disk.contents('format').toString() === 'chronik-log 1\n') assert.equal(olderCount, 2);
  else return olderCount === 0 ? 'version2' : 'halfRaised';
  return 'version1';
}

function isEqual(left: unknown, right: unknown): boolean {
  try {
    assert.deepEqual(left, right);
    return true;
  } catch {
    return false;
  }
}

test('a record of the checkpoint that is damaged in one copy is read from the other', async () => {
  const disk = newDisk();
  const node = new Node(disk.mount(), 5);
  await node.checkpoint();
  for (const log of node.logs.values()) log.write(1, 9);
  await node.checkpoint();
  const bytes = disk.contents('checkpoint');
  const positionOf = (number: number): number => {
    const name = recordName(logId(`t${number}`));
    return bytes.lastIndexOf(name) + name.length + 1;
  };
  // Damage a payload in one copy, and a record head in the other.
  disk.rot('checkpoint', positionOf(2));
  disk.rot('checkpoint.copy', positionOf(4) - 30);
  assert.deepEqual((await found(disk)).logs, node.expected);
  disk.rot('checkpoint.copy', positionOf(2));
  const { damaged, logs } = (await readCheckpoint(disk.mount(), () => true))!;
  assert.deepEqual(damaged, [{ number: 2, id: logId('t2') }]);
  assert.deepEqual(logs.map(({ number }) => number).sort(), [1, 3, 4, 5]);
  // It is unknown which log this record was about, and it was synced, so it is not the end of the file either.
  disk.rot('checkpoint', positionOf(4) - 30);
  await assert.rejects(
    readCheckpoint(disk.mount(), () => true),
    /both damaged/,
  );
});

test('a checkpoint of release 0.1 is read piece by piece, also where one line is longer than a piece', async () => {
  const disk = newDisk();
  const node = new Node(disk.mount(), 3);
  for (let id = 1; id <= 2000; id++) node.logs.get(2)!.write(id, 2);
  const lines = version1Lines(node.logs);
  assert.ok(lines[1]!.length > 600_000);
  await writeVersion1(disk, lines);
  const read = (await readCheckpoint(disk.mount(), () => true))!;
  assert.deepEqual(read.head, { ...VERSION_1_HEAD, logCount: 3 } satisfies CheckpointHead & { version: number });
  assert.deepEqual(byNumber(read.logs), node.expected);
  const recent = await readCheckpoint(disk.mount(), (facts) => facts[3]! >= 3990);
  assert.equal(recent!.logs[1]!.producers.size, 5);
  await writeVersion1(
    disk,
    lines.map((line, at) => (at === 1 ? line.replace('"lastSequence":3001', '"lastSequence":3003') : line)),
  );
  assert.deepEqual((await readCheckpoint(disk.mount(), () => true))!.damaged, [{ number: 2, id: logId('t2') }]);
});
