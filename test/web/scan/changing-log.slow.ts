import assert from 'node:assert/strict';
import { cpSync, existsSync, globSync } from 'node:fs';
import { test } from 'node:test';
import { changeSettings, deleteTopics, Fetcher, sendRecords } from '../../../src/client/index.ts';
import { resolveRange, type ScanHit, Scanner, type ScanRange } from '../../../src/web/scan/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { type DiskServer, startDiskServer } from './support/disk-server.ts';

const settings = {
  'memory.tail.bytes': 1_048_576,
  'log.segment.bytes': 1_048_576,
  'log.segment.delete.delay.ms': 0,
  'log.retention.check.interval.ms': 20,
  'log.cleaner.backoff.ms': 20,
  'log.cleaner.min.cleanable.ratio': 0.01,
  'log.cleaner.delete.retention.ms': 0,
};
const PADDING = 'p'.repeat(2_000);
const COLD_KEYS = 50;
const HOT_KEYS = 100;
const ROUNDS = 6;

/** Writes to partition 0 of a topic and remembers what is where. */
class Writer {
  readonly written = new Map<number, string>();
  readonly #disk: DiskServer;
  readonly #topic: string;
  #count = 0;

  constructor(disk: DiskServer, topic: string) {
    this.#disk = disk;
    this.#topic = topic;
  }

  async write(keys: readonly string[]): Promise<void> {
    const values = keys.map((key) => `${key}=${this.#count++} ${PADDING}`);
    const records = values.map((value, at) => ({ key: Buffer.from(keys[at]!), value: Buffer.from(value) }));
    const offsets = await sendRecords(this.#disk.services.kafka, { topic: this.#topic, partition: 0 }, records);
    for (const [at, offset] of offsets.entries()) this.written.set(offset, values[at]!);
  }

  /** Checks that hits are records that were written, in order. */
  check(hits: readonly ScanHit[], isNewestFirst: boolean): void {
    const ordered = isNewestFirst ? hits.toReversed() : hits;
    let before = -1;
    for (const { offset, value } of ordered) {
      assert.ok(offset > before, `offset ${offset} follows ${before}`);
      assert.equal(String(value), this.written.get(offset), `offset ${offset}`);
      before = offset;
    }
  }
}

async function scanAll(scanner: Scanner, disk: DiskServer, topic: string, isNewestFirst: boolean): Promise<ScanHit[]> {
  const ranges = await resolveRange(disk.services.kafka, topic, {});
  const request = {
    topic,
    ranges,
    order: isNewestFirst ? 'newest' : 'oldest',
    hitsMax: Number.POSITIVE_INFINITY,
  } as const;
  const hits: ScanHit[] = [];
  for await (const event of scanner.scan(request, new AbortController().signal)) hits.push(...event.hits);
  return hits;
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}${at}`);
}

test('a scan during compaction finds the newest record of each key, and none of aborted transactions', async () => {
  await withFolder(async (folder) => {
    const topic = 'prices';
    const topics = [{ name: topic, partitions: 1, configs: { 'cleanup.policy': 'compact' } }];
    await using disk = await startDiskServer(folder, { settings, topics });
    const scanner = new Scanner(disk.services);
    const writer = new Writer(disk, topic);
    const producer = await TransactionalClient.start(disk.server.kafka.port, 'aborts', 2);
    await writer.write(names('cold', COLD_KEYS));
    const compacted = (): boolean => writer.written.size > 2 * HOT_KEYS * ROUNDS && isCompacted;
    let isCompacted = false;
    for (let round = 0; round < 50 * ROUNDS && !compacted(); round++) {
      assert.equal(await producer.produce(topic, 0, `aborted ${PADDING}`, { key: 'aborted' }), 0);
      const writing = writer.write([...names('hot', HOT_KEYS), ...names('hot', HOT_KEYS)]);
      const isNewestFirst = round % 2 === 0;
      const hits = await scanAll(scanner, disk, topic, isNewestFirst);
      await writing;
      assert.equal(await producer.end(false), 0);
      writer.check(hits, isNewestFirst);
      const keys = new Set(hits.map(({ key }) => String(key)));
      for (const key of names('cold', COLD_KEYS)) assert.ok(keys.has(key), `${key} is missing`);
      isCompacted = hits.length < writer.written.size / 2;
    }
    assert.ok(isCompacted, 'the topic was compacted');
    producer.close();
  });
});

test('a scan of files that are compacted less than the leader finds no aborted records', async () => {
  await withFolder(async (folder) => {
    const topic = 'prices';
    await using disk = await startDiskServer(`${folder}/leader`, {
      settings,
      topics: [{ name: topic, partitions: 1 }],
    });
    const { services } = disk;
    const writer = new Writer(disk, topic);
    const producer = await TransactionalClient.start(disk.server.kafka.port, 'aborts', 2);
    for (const key of names('first', 100)) await writer.write([key]);
    // The transaction goes on in the next segment.
    for (const key of names('aborted', 12))
      assert.equal(await producer.produce(topic, 0, PADDING.repeat(50), { key }), 0);
    assert.equal(await producer.end(false), 0);
    producer.close();
    for (let round = 0; round < 5; round++) await writer.write(names(`later${round}-`, 250));
    await eventually(() => globSync(`${folder}/leader/${topic}-0/*.log`).length > 2, 'three segments');
    cpSync(`${folder}/leader/${topic}-0`, `${folder}/follower/${topic}-0`, { recursive: true });
    await changeSettings(services.kafka, { resourceType: 2, resourceName: topic }, [['cleanup.policy', 'compact']], []);
    const fetcher = new Fetcher(services.kafka, { readUncommitted: false });
    const isForgotten = async (): Promise<boolean> => {
      await writer.write(names(`more${writer.written.size}-`, 100));
      return !(await fetcher.read({ topic, partition: 0, offset: 100 }, { maxBytes: 1 })).aborted?.length;
    };
    await eventually(isForgotten, 'the compaction');
    const facts = { ...services.node.facts, dataDir: `${folder}/follower` };
    const hits = await scanAll(new Scanner({ ...services, node: { ...services.node, facts } }), disk, topic, false);
    writer.check(hits, false);
    assert.equal(hits.length, writer.written.size);
  });
});

test('a scan during retention returns all records that stay', async () => {
  await withFolder(async (folder) => {
    const topic = 'logs';
    const topics = [{ name: topic, partitions: 1, configs: { 'retention.bytes': 1_000_000 } }];
    await using disk = await startDiskServer(folder, { settings, topics });
    const scanner = new Scanner(disk.services);
    const writer = new Writer(disk, topic);
    for (let round = 0; round < ROUNDS; round++) {
      const [{ to }] = (await resolveRange(disk.services.kafka, topic, {})) as [ScanRange];
      const writing = writer.write(names('key', 250));
      const hits = await scanAll(scanner, disk, topic, round % 2 === 0);
      await writing;
      writer.check(hits, round % 2 === 0);
      const [{ from }] = (await resolveRange(disk.services.kafka, topic, {})) as [ScanRange];
      const offsets = new Set(hits.map(({ offset }) => offset));
      for (let offset = from; offset < to; offset++) assert.ok(offsets.has(offset), `offset ${offset} is missing`);
    }
    const isFirstGone = (): boolean => !existsSync(`${folder}/${topic}-0/${'0'.repeat(20)}.log`);
    await eventually(isFirstGone, 'the end of the first segment');
  });
});

test('a scan does not go on in a new topic of the same name', async () => {
  await withFolder(async (folder) => {
    const topic = 'orders';
    await using disk = await startDiskServer(folder, { settings, topics: [{ name: topic, partitions: 1 }] });
    const { kafka } = disk.services;
    const scanner = new Scanner(disk.services);
    const old = new Writer(disk, topic);
    for (let round = 0; round < 5; round++) await old.write(names('old', 250));
    assert.ok(globSync(`${folder}/${topic}-0/*.log`).length > 0);
    const ranges = await resolveRange(kafka, topic, {});
    const request = { topic, ranges, order: 'oldest', hitsMax: Number.POSITIVE_INFINITY } as const;
    const hits: ScanHit[] = [];
    const read = async (): Promise<void> => {
      for await (const event of scanner.scan(request, new AbortController().signal)) {
        hits.push(...event.hits);
        if (hits.length === 0 || event.isComplete || old.written.size === 0) continue;
        if (hits.length > event.hits.length) continue;
        await deleteTopics(kafka, [topic]);
        await eventually(() => !existsSync(`${folder}/${topic}-0`), 'the end of the old folder');
        await disk.server.createTopics([{ name: topic, partitions: 1 }]);
        const young = new Writer(disk, topic);
        for (let round = 0; round < 2; round++) await young.write(names('new', 250));
      }
    };
    await assert.rejects(read(), /deleted/);
    assert.ok(hits.length > 0);
    old.check(hits, false);
  });
});
