import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { Fetcher, findOffsets, KafkaClient, RawPartition, visibleRecords } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch, iterateBatches } from '../../src/protocol/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { type Server, startServer } from '../../src/server/server.ts';
import { eventually } from '../support/patience.ts';

const TOPIC = 'orders';
const BILLION = 1_000_000_000;
/** The log begins beyond 2^31, and jumps by more than 2^31 and more than 2^32. */
const STARTS = [3 * BILLION, 6 * BILLION, 2 ** 45];
const BATCHES = 5;
const OFFSETS = STARTS.flatMap((start) => Array.from({ length: BATCHES }, (_, at) => start + at));
const SETTINGS = {
  'remote.log.storage.system.enable': true,
  'remote.log.manager.task.interval.ms': 20,
  'log.retention.check.interval.ms': 20,
  'log.cleaner.backoff.ms': 20,
  'wal.sync.enable': false,
};
const FIRST_MS = Date.now() - 3_600_000;

/** A server whose topic has one record at each of OFFSETS, with three keys. */
async function startFilled(t: TestContext, settings: Record<string, string | number | boolean>) {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-jumps-'));
  const objectStore = memoryStore();
  let server!: Server;
  let client!: KafkaClient;
  const start = async (): Promise<void> => {
    const options = serverOptions({ storage: { folder }, settings: SETTINGS });
    server = await startServer(options, { logger: silentLogger, objectStore, onFatal: assert.ifError });
    client = new KafkaClient([server.advertised]);
  };
  const stop = (): Promise<void> => {
    client.close();
    return server.stop();
  };
  await start();
  t.after(() => stop().then(() => rm(folder, { recursive: true })));
  await server.createTopics([
    { name: TOPIC, configs: { 'segment.bytes': 1 << 20, 'file.delete.delay.ms': 0, ...settings } },
  ]);
  const raw = new RawPartition(client, { topic: TOPIC, partition: 0 }, server.partitions.get(TOPIC, 0)!.topicId);
  let end = 0;
  for (const [at, baseOffset] of OFFSETS.entries()) {
    const record = { key: Buffer.from(`k${at % 3}`), value: Buffer.alloc(300_000, at), timestamp: FIRST_MS + at };
    end = await raw.restore(buildBatch([record], { baseOffset }), 0, end);
  }
  return {
    folder: join(folder, `${TOPIC}-0`),
    status: () => server.partitions.get(TOPIC, 0)!.status,
    restart: () => stop().then(start),
    async read(from: number): Promise<number[]> {
      const fetcher = new Fetcher(client);
      const offsets: number[] = [];
      for (let offset = from; offset < end;) {
        const fetched = await fetcher.read({ topic: TOPIC, partition: 0, offset }, { maxBytes: 1 << 20 });
        for (const records of visibleRecords(fetched)) offsets.push(...records.map((each) => each.offset));
        offset = fetched.nextOffset;
      }
      return offsets;
    },
    offsetAt: async (timestamp: number) => (await findOffsets(client, TOPIC, [0], timestamp, true)).get(0)!.offset,
  };
}

test('every segment can address its batches after jumps of the offsets, and a restart finds them', async (t) => {
  const node = await startFilled(t, { 'retention.bytes': -1 });
  await node.restart();
  let count = 0;
  for (const name of (await readdir(node.folder)).filter((each) => each.endsWith('.log'))) {
    // The segment below the log start may be deleted meanwhile. The count shows that it had no batch.
    const bytes = await readFile(join(node.folder, name)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT' || Number.parseInt(name, 10) !== 0) throw error;
      return Buffer.alloc(0);
    });
    for (const at of iterateBatches(bytes)) {
      assert.ok(
        batchHeader.lastOffset(bytes, at) - Number.parseInt(name, 10) < 2 ** 31,
        `a batch is too far from ${name}`,
      );
      count++;
    }
  }
  assert.equal(count, OFFSETS.length);
  assert.deepEqual(await node.read(0), OFFSETS);
  assert.deepEqual(await node.read(5 * BILLION), OFFSETS.slice(BATCHES));
  for (const [at, offset] of OFFSETS.entries()) assert.equal(await node.offsetAt(FIRST_MS + at), offset);
});

for (const copied of [2, 3]) {
  test(`records before jumps are read from the object store, which has ${copied} of 3 parts`, async (t) => {
    // With a lag, the store ends right before the last jump.
    const lag = copied === 2 ? { 'remote.copy.lag.bytes': 1_400_000, 'remote.copy.lag.ms': 86_400_000 } : {};
    const local = { 'local.retention.bytes': copied === 2 ? 1_400_000 : 1 };
    const node = await startFilled(t, { 'remote.storage.enable': true, ...local, ...lag });
    await eventually(
      () => node.status().localStartOffset >= STARTS[copied - 1]! + (copied === 2 ? BATCHES : 1),
      'segments leave the node',
    );
    for (const _ of ['running', 'restarted']) {
      assert.deepEqual(await node.read(0), OFFSETS);
      assert.deepEqual(await node.read(7 * BILLION), OFFSETS.slice(2 * BATCHES));
      assert.equal(await node.offsetAt(FIRST_MS + BATCHES), STARTS[1]);
      await node.restart();
    }
  });
}

test('compaction removes old values across jumps of the offsets', async (t) => {
  const node = await startFilled(t, { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 100 });
  await eventually(async () => (await node.read(0)).length === 3, 'the log is compacted');
  assert.deepEqual(await node.read(0), OFFSETS.slice(-3));
});
