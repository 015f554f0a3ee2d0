import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  type BatchSource,
  DamagedRecordsError,
  type LogManager,
  type LogSettings,
  type OffsetRange,
  type PartitionLog,
} from '../../src/log/index.ts';
import { batchHeader, ControlType, readControlRecord } from '../../src/protocol/index.ts';
import { batch, marker } from './batches.ts';
import { ID, openOn, readAll, Writer } from './opened.ts';
import { allEntries, fillWithEverything, MEMBERS, receive, send } from './snapshot-parts.ts';

const LIMITS = { tailBytesMax: 24_000, walBytesMax: 6 << 16, walSlotBytes: 1 << 16 };
const SETTINGS = { segmentBytesMax: 9_000, indexIntervalBytes: 700, retentionMs: -1, fileDeleteDelayMs: 0 };
const COMPACTED = { ...SETTINGS, cleanupCompact: true, cleanupDelete: false };
const TRANSACTIONAL = 0x10;

class Replica {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  readonly settings: Partial<LogSettings>;
  manager!: LogManager;
  writer!: Writer;

  constructor(settings: Partial<LogSettings>) {
    this.settings = settings;
  }

  /** Fills a log, and starts it again, so that nothing is in memory. */
  static async of(
    fill: (replica: Replica) => Promise<void>,
    settings: Partial<LogSettings> = SETTINGS,
  ): Promise<Replica> {
    const replica = new Replica(settings);
    await replica.open();
    await fill(replica);
    await replica.restart();
    return replica;
  }

  get log(): PartitionLog {
    return this.writer.log;
  }

  get files(): string[] {
    return this.disk.paths().filter((path) => path.endsWith('.log'));
  }

  readonly source: BatchSource = async ({ fromOffset: offset, toOffset: endOffset }) => {
    const read = await this.log.read({ offset, endOffset, bytesMax: 1_500, atLeastOneBatch: true });
    const bytes = Buffer.concat(read.buffers);
    read.release();
    return bytes;
  };

  async open(): Promise<void> {
    this.manager = await openOn(this.disk.mount(), LIMITS);
    this.writer = await Writer.open(this.manager, ID, this.settings);
  }

  async restart(): Promise<void> {
    await this.manager.close();
    await this.open();
  }

  /** Flips a bit in the batch that begins at `offset`. */
  rot(offset: number, within = 65): void {
    for (const path of this.files) {
      const bytes = this.disk.contents(path);
      for (let at = 0; at < bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
        if (batchHeader.baseOffset(bytes, at) !== offset) continue;
        this.disk.rot(path, at + within, 1);
        return;
      }
    }
    assert.fail(`no batch begins at ${offset}`);
  }

  async skip(): Promise<OffsetRange[]> {
    const skipped: OffsetRange[] = [];
    await this.log.damage.skip((ranges) => skipped.push(...ranges));
    return skipped;
  }
}

const everything = (): Promise<Replica> => Replica.of(({ writer }) => fillWithEverything(writer, 50));
const offsetOf = (bytes: Buffer): number => batchHeader.baseOffset(bytes, 0);
const isIn = (ranges: readonly OffsetRange[], offset: number): boolean =>
  ranges.some(({ fromOffset, toOffset }) => fromOffset <= offset && offset < toOffset);

/** Damages bodies, headers, sectors and whole files. */
function damageSomehow({ disk, files }: Replica, random: SeededRandom): void {
  const path = random.pick(files);
  const { length } = disk.contents(path);
  const kind = random.below(10);
  if (kind === 0 && path !== files.at(-1)) disk.removeFile(path);
  else if (kind === 1) disk.lose(path, random.below(length));
  else
    for (let left = random.between(1, 3); left > 0; left--) {
      const from = kind === 2 ? left * 5 : random.below(length);
      const to = Math.min(length, from + (kind < 7 ? 1 : random.between(1, 1_500)));
      for (let position = from; position < to; position++) disk.rot(path, position, 1 << left);
    }
}

test('whatever is damaged, all other batches can be read, and a repair restores the log', async () => {
  const peer = await everything();
  const batches = await readAll(peer.log);
  for (let seed = 1; seed <= 30; seed++) {
    const replica = await everything();
    damageSomehow(replica, new SeededRandom(seed));
    for (const wanted of new SeededRandom(seed).shuffle(batches)) {
      const offset = offsetOf(wanted);
      try {
        const found = await replica.source({ fromOffset: offset, toOffset: replica.log.highWatermark });
        assert.deepEqual(found!.subarray(0, wanted.length), wanted, `seed ${seed}`);
      } catch (error) {
        if (!(error instanceof DamagedRecordsError)) throw error;
        assert.ok(isIn(replica.log.damage.ranges, offset), `seed ${seed}, offset ${offset}`);
      }
    }
    assert.notDeepEqual(replica.log.damage.ranges, [], `seed ${seed}`);
    assert.equal(await replica.log.damage.repair([async () => undefined]), false);
    assert.equal(await replica.log.damage.repair([async () => undefined, peer.source]), true, `seed ${seed}`);
    assert.deepEqual([replica.manager.damage.list()[0]!.state, replica.manager.damage.foundCount], ['repaired', 1]);
    replica.disk.crash();
    await replica.open();
    assert.deepEqual(await readAll(replica.log), batches, `seed ${seed}`);
    assert.deepEqual(await allEntries(replica.log), await allEntries(peer.log));
    await replica.manager.close();
  }
  await peer.manager.close();
});

test('whatever is skipped, the other batches, the terms and the aborts stay, and the log can be copied', async () => {
  for (let seed = 1; seed <= 30; seed++) {
    const replica = await everything();
    const batches = await readAll(replica.log);
    const entries = (await allEntries(replica.log)).map(({ index, term, kind }) => [index, term, kind]);
    await replica.restart();
    damageSomehow(replica, new SeededRandom(seed));
    const skipped = await replica.skip();
    assert.notDeepEqual(skipped, [], `seed ${seed}`);
    replica.disk.crash();
    await replica.open();
    const left = await readAll(replica.log);
    const isKept = (bytes: Buffer): boolean => !isIn(skipped, offsetOf(bytes));
    assert.deepEqual(left.filter(isKept), batches.filter(isKept), `seed ${seed}`);
    const aborts = (all: readonly Buffer[]): string[] => markersOf(all).filter((each) => each.startsWith('abort'));
    assert.deepEqual(aborts(left), aborts(batches), `seed ${seed}`);
    assert.deepEqual(
      (await allEntries(replica.log)).map(({ index, term, kind }) => [index, term, kind]),
      entries,
    );
    replica.log.setMembership(1, MEMBERS);
    const copy = await Replica.of(async ({ log }) => receive(log, await send(await replica.log.exportSnapshot())));
    assert.deepEqual(await readAll(copy.log), left);
    await Promise.all([replica.manager.close(), copy.manager.close()]);
  }
});

function markersOf(batches: readonly Buffer[]): string[] {
  return batches
    .filter((bytes) => batchHeader.isControl(bytes, 0))
    .map((bytes) => {
      const kind = readControlRecord(bytes, 0).type === ControlType.Commit ? 'commit' : 'abort';
      return `${kind} ${batchHeader.exactProducerId(bytes, 0)} at ${offsetOf(bytes)}`;
    });
}

test('a damaged byte costs only its own batch, wherever in the batch it is', async () => {
  for (const within of [7, 10, 11, 15, 16, 18, 26, 70]) {
    const replica = await everything();
    replica.rot(2, within);
    assert.deepEqual(await replica.log.damage.find(), [{ fromOffset: 2, toOffset: 4 }], `byte ${within}`);
    await replica.manager.close();
  }
});

test('skipping writes a lost commit marker again, but ends no transaction that was aborted or is open', async () => {
  const id = 2n ** 60n + 1n;
  for (const [end, lost, expected] of [
    [true, 2, [`commit ${id} at 2`]],
    [true, 1, [`commit ${id} at 2`]],
    [false, 1, [`abort ${id} at 2`]],
    [false, 2, [`abort ${id} at 2`]],
    [undefined, 1, []],
  ] as const) {
    const replica = await Replica.of(async ({ writer }) => {
      const producer = { producerId: id, producerEpoch: 3 };
      for (const baseSequence of [0, 1])
        await writer.append({ ...producer, baseSequence, attributes: TRANSACTIONAL, values: ['in a transaction'] });
      if (end !== undefined) await writer.appendBatch(marker({ ...producer, baseOffset: 2, term: 1 }, end));
      await writer.append();
      await writer.log.closeSegment();
    });
    replica.rot(lost);
    assert.deepEqual(await replica.skip(), [{ fromOffset: lost, toOffset: lost + 1 }]);
    assert.deepEqual(markersOf(await readAll(replica.log)), expected);
    await replica.manager.close();
  }
});

/** Writes transactions of three producers between other batches, and ends them all. */
async function fillWithTransactions(writer: Writer, random: SeededRandom): Promise<void> {
  const open = new Set<number>();
  const end = async (producerId: number): Promise<void> => {
    const options = { producerId, producerEpoch: 0, baseOffset: writer.log.logEndOffset };
    if (open.delete(producerId)) await writer.appendBatch(marker(options, random.below(3) > 0));
  };
  for (let left = 16; left > 0; left--) {
    const producerId = random.below(4);
    const values = Array.from({ length: random.between(1, 4) }, () => 'v');
    if (producerId === 0) await writer.append({ values });
    else if (open.has(producerId) && random.below(3) > 0) await end(producerId);
    else {
      open.add(producerId);
      await writer.append({ values, producerId, producerEpoch: 0, baseSequence: 0, attributes: TRANSACTIONAL });
    }
  }
  for (const producerId of [...open]) await end(producerId);
  await writer.log.closeSegment();
}

/** The offsets of the batches with records whose transaction a commit marker ends, as a replay finds them. */
function committedIn(batches: readonly Buffer[]): number[] {
  const committed: number[] = [];
  const pending = new Map<number, number[]>();
  for (const bytes of batches.filter((each) => batchHeader.isTransactional(each, 0))) {
    const producerId = batchHeader.producerId(bytes, 0);
    const offsets = pending.get(producerId) ?? [];
    const isMarker = batchHeader.isControl(bytes, 0);
    pending.set(producerId, isMarker ? [] : [...offsets, offsetOf(bytes)]);
    if (isMarker && readControlRecord(bytes, 0).type === ControlType.Commit) committed.push(...offsets);
  }
  return committed.sort((a, b) => a - b);
}

test('however many markers are skipped, a replay commits the same batches', async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = new SeededRandom(seed);
    const replica = await Replica.of(({ writer }) => fillWithTransactions(writer, random));
    const batches = await readAll(replica.log);
    await replica.restart();
    for (const bytes of batches) if (random.below(2) === 0) replica.rot(offsetOf(bytes));
    const skipped = await replica.skip();
    const left = await readAll(replica.log);
    const expected = committedIn(batches).filter((offset) => !isIn(skipped, offset));
    assert.deepEqual(committedIn(left), expected, `seed ${seed}`);
    const copy = await Replica.of(async ({ writer }) => {
      for (const bytes of left) await writer.appendBatch(bytes);
    });
    assert.equal(copy.log.logEndOffset, replica.log.logEndOffset, `seed ${seed}`);
    await Promise.all([replica.manager.close(), copy.manager.close()]);
  }
});

/** Twenty batches of two records. Compaction removes the records with the key `old`, except the last. */
function keyed(isOld: (batch: number, record: number) => boolean): Promise<Replica> {
  return Replica.of(async ({ writer, manager }) => {
    for (let at = 0; at < 20; at++) {
      const keys = [0, 1].map((record) => (isOld(at, record) ? 'old' : `${record}${String(at).padStart(2, '0')}`));
      await writer.append({ keys, values: ['a'.repeat(100), 'b'.repeat(100)] });
    }
    await manager.cleanUp();
  }, COMPACTED);
}

test('a compacted segment is repaired only with the very batches that it had', async () => {
  const [same, other] = [await keyed((_, record) => record === 0), await keyed((_, record) => record === 1)];
  for (const within of [18, 100]) {
    const replica = await keyed((_, record) => record === 0);
    assert.ok(replica.log.compactedTo > 10);
    replica.rot(4, within);
    assert.equal((await replica.log.damage.find()).length, 1);
    assert.equal(await replica.log.damage.repair([other.source]), false, 'of the same size, but with other records');
    assert.equal(await replica.log.damage.repair([other.source, same.source]), true);
    assert.deepEqual(await readAll(replica.log), await readAll(same.log));
    await replica.manager.close();
  }
  await Promise.all([same.manager.close(), other.manager.close()]);
});

test('compaction goes on once the damage is skipped', async () => {
  const replica = await keyed((_, record) => record === 0);
  replica.rot(4);
  await replica.writer.append({ keys: ['100'], values: ['newer'] });
  await replica.manager.cleanUp();
  assert.equal(offsetOf((await replica.source({ fromOffset: 0, toOffset: 2 }))!), 0);
  assert.deepEqual(await replica.skip(), [{ fromOffset: 4, toOffset: 6 }]);
  await replica.manager.cleanUp();
  assert.deepEqual((await readAll(replica.log)).slice(0, 2).map(offsetOf), [2, 6]);
  await replica.manager.close();
});

test('records are readable again when their file is restored, and nothing is skipped then', async () => {
  const replica = await everything();
  const batches = await readAll(replica.log);
  await replica.restart();
  for (const end of [() => readAll(replica.log), () => replica.skip()]) {
    replica.rot(2);
    await assert.rejects(readAll(replica.log), DamagedRecordsError);
    replica.rot(2);
    await end();
    assert.deepEqual(await readAll(replica.log), batches);
    assert.equal(replica.manager.damage.list()[0]!.state, 'repaired');
  }
  await replica.manager.close();
});

test('damage below the log start is repaired too, and a segment without a source holds up no other', async () => {
  const [replica, peer] = [await everything(), await everything()];
  const last = offsetOf((await readAll(peer.log)).at(-2)!);
  for (const { log } of [replica, peer]) await log.deleteRecordsBefore(10);
  for (const offset of [2, last]) replica.rot(offset);
  await replica.log.damage.find();
  const supply: BatchSource = (range) => peer.log.damage.supply(range);
  assert.equal(
    await replica.log.damage.repair([async (range) => (range.fromOffset > 2 ? supply(range) : undefined)]),
    false,
  );
  assert.deepEqual(replica.log.damage.ranges, [{ fromOffset: 2, toOffset: 4 }]);
  assert.equal(await replica.log.damage.repair([supply]), true);
  await Promise.all([replica.manager.close(), peer.manager.close()]);
});

test('the report ends when the damaged segment is deleted', async () => {
  const replica = await everything();
  replica.rot(2);
  await replica.log.damage.find();
  assert.match(replica.manager.damage.list()[0]!.message, /CRC .*; offsets 2 to 3 cannot be read/);
  await replica.log.deleteRecordsBefore(60);
  assert.deepEqual(replica.manager.damage.list(), []);
  await replica.manager.close();
});

test('a batch inside a record is not taken for the one behind the damage', async () => {
  const replica = await Replica.of(async ({ writer }) => {
    await writer.append({ values: ['first'] });
    const inner = Buffer.concat([2, 3].map((baseOffset) => batch({ baseOffset, term: 1, values: ['inner'] })));
    await writer.appendBatch(batch({ baseOffset: 1, term: 1 }, [{ key: null, value: inner }]));
    for (let at = 0; at < 3; at++) await writer.append({ values: ['later'] });
    await writer.log.closeSegment();
  });
  replica.rot(1, 18);
  await replica.skip();
  assert.ok(!Buffer.concat(await readAll(replica.log)).includes('inner'));
  await replica.manager.close();
});
