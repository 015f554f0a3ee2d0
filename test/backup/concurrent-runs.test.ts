import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { backUp, restore, Transfer } from '../../src/backup/index.ts';
import { manifestKeys, newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { manifestKey, partitionPrefix, segmentKey } from '../../src/tiering/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { committedOffset } from '../support/transactional-client.ts';

const SOURCE = {
  topic: 'orders',
  topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
  partition: 0,
  configs: {},
  startOffset: 0,
  endOffset: 10,
};
const HOUR_MS = 3_600_000;

test('a backup that another run has overtaken fails, and leaves the objects of that run alone', async () => {
  for (const slowBatches of [0, 1]) {
    const clock = new ManualClock(1_750_000_000_000);
    const store = memoryStore(clock);
    const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
    const begin = async (batches: number): Promise<() => Promise<unknown>> => {
      clock.advance(HOUR_MS);
      const writer = new PartitionWriter(SOURCE, { store, clock, random }, await newestManifest(store, SOURCE), false);
      for (let count = 0; count < batches; count++) {
        const batch = buildBatch([{ value: Buffer.from('x'), timestamp: 1 }]);
        batchHeader.setBaseOffset(batch, 0, writer.nextOffset);
        await writer.add(batch, [0], []);
      }
      return () => writer.finish(async () => Buffer.alloc(0));
    };
    await (await begin(1))();
    const finishSlow = await begin(slowBatches);
    await (await begin(2))();
    clock.advance(2 * HOUR_MS);
    const failure = await finishSlow().catch((error: unknown) => error);
    const { manifest } = (await newestManifest(store, SOURCE))!;
    assert.equal(manifest.endOffset, 3);
    for (const { key } of manifest.segments) await store.get(key);
    assert.match(String(failure), /another backup has written orders-0/);
  }
});

test('a backup that is overtaken before its first write does not hide a partition of the later run', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom });
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'one\n');
  const list = store.list.bind(store);
  store.list = async function* (...args) {
    store.list = list;
    await done(cluster, 'topic alter orders --partitions 2');
    await done(cluster, 'produce orders --partition 1', 'later\n');
    await save();
    yield* list(...args);
  };
  await save().catch((error: unknown) => assert.match(String(error), /another backup/));

  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { topics } = await restore(connect, store, options);
  assert.deepEqual(
    topics[0]?.partitions.map(({ addedRecords }) => addedRecords),
    [1, 1],
  );
});

test('an overtaken backup does not set back the offsets that a later run has saved', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = (topics: string[]) =>
    backUp(connect, store, { ...common, topics, groups: ['billing'], random: systemRandom });
  const consumeOne = async (): Promise<void> => {
    await done(cluster, 'produce orders', 'x\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  };
  for (const topic of ['orders', 'slow']) await done(cluster, `topic create ${topic} --partitions 1`);
  await done(cluster, 'produce slow', 'x\n');
  await consumeOne();
  await consumeOne();
  const put = store.put.bind(store);
  store.put = async (...args) => {
    await put(...args);
    if (!/^topics\/slow\/.*\/manifests\//.test(args[0])) return;
    store.put = put;
    await consumeOne();
    await save(['orders']);
  };
  await save(['orders', 'slow']).catch((error: unknown) => assert.match(String(error), /another backup/));

  const options = { ...common, topics: ['orders'], as: 'copy', settings: {}, replicationFactor: -1 };
  const { topics } = await restore(connect, store, { ...options, groups: true, onNote: () => {} });
  assert.equal(topics[0]?.partitions[0]?.endOffset, 3);
  assert.equal(await committedOffset(Number(cluster.bootstrapServers.split(':')[1]), 'billing', 'copy'), 3);
});

async function twoRuns(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom });
  /** Pauses a run after it has written an object with `part` in its key, for `change` and another complete run. */
  const overtake = async (part: string, change: () => Promise<void>): Promise<void> => {
    const put = store.put.bind(store);
    let isOvertaken = false;
    store.put = async (...args) => {
      await put(...args);
      if (!args[0].includes(part)) return;
      store.put = put;
      await change();
      await save();
      isOvertaken = true;
    };
    await save().catch((error: unknown) => assert.match(String(error), /another backup/));
    assert.ok(isOvertaken);
  };
  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  return { cluster, overtake, restoreCopy: () => restore(connect, store, options) };
}

test('an overtaken backup does not bring back a key that the later run knows to be deleted', async (t) => {
  const { cluster, overtake, restoreCopy } = await twoRuns(t);
  await done(cluster, 'topic create orders --partitions 2 --config cleanup.policy=compact,delete');
  for (const partition of [0, 0, 1]) await done(cluster, `produce orders --partition ${partition} --key a`, 'one\n');
  await overtake('/manifests/', async () => {
    await done(cluster, 'produce orders --partition 0 --key a --null none', 'none\n');
    await done(cluster, 'produce orders --partition 0 --key b', 'two\n');
    await done(cluster, 'topic delete-records orders --partitions 0 --before-offset 3 --yes');
    await done(cluster, 'topic delete-records orders --partitions 1 --before-offset 1 --yes');
  });

  assert.deepEqual((await restoreCopy()).failed, []);
  assert.equal(await done(cluster, 'consume copy'), 'two\n');
});

test('an overtaken backup does not hide a partition that the later run has saved', async (t) => {
  const { cluster, overtake, restoreCopy } = await twoRuns(t);
  await done(cluster, 'topic create orders --partitions 1');
  for (const value of ['one', 'two']) await done(cluster, 'produce orders', `${value}\n`);
  await overtake('topic.json', async () => {
    await done(cluster, 'topic delete-records orders --before-offset 1 --yes');
    await done(cluster, 'topic alter orders --partitions 2');
    await done(cluster, 'produce orders --partition 1', 'later\n');
  });

  const { topics } = await restoreCopy();
  assert.deepEqual(
    topics[0]?.partitions.map(({ addedRecords }) => addedRecords),
    [1, 1],
  );
});

async function setUp(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const store = memoryStore();
  const common = { topics: ['orders'], parallel: 1, clock: systemClock, signal: t.signal, transfer: new Transfer() };
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'one\n');
  /** Runs `action` before the next write of an object with `part` in its key. */
  const beforePut = (part: string, action: () => Promise<unknown>): void => {
    const put = store.put.bind(store);
    store.put = async (...args) => {
      if (args[0].includes(part)) {
        store.put = put;
        await action();
      }
      await put(...args);
    };
  };
  return {
    cluster,
    store,
    beforePut,
    save: () => backUp(connect, store, { ...common, groups: [], random: systemRandom }),
  };
}

test('a backup fails if an earlier run has replaced its note', async (t) => {
  const { cluster, beforePut, save } = await setUp(t);
  const [isPaused, mayWrite] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  beforePut('topic.json', () => {
    isPaused.resolve();
    return mayWrite.promise;
  });
  const earlier = save();
  await isPaused.promise;
  await done(cluster, 'topic alter orders --partitions 2');
  await done(cluster, 'produce orders --partition 1', 'later\n');
  beforePut('/1/manifests/', () => {
    mayWrite.resolve();
    return earlier.catch(() => {});
  });

  await assert.rejects(save(), /another backup has written orders/);
});

test('of two backups that write the manifest of a partition at the same moment, one fails', async (t) => {
  const { store, beforePut, save } = await setUp(t);
  let other: Awaited<ReturnType<typeof save>> | undefined;
  beforePut('/manifests/', async () => {
    other = await save();
  });

  await assert.rejects(save(), /another backup has written orders-0/);
  assert.equal((await manifestKeys(store, { ...other!.topics[0]!, partition: 0 })).length, 1);
});

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

test('a running backup deletes no object that a cluster has written meanwhile', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
  const backUp = async (offset: number): Promise<void> => {
    const source = { ...ID, configs: {}, startOffset: offset, endOffset: offset };
    const writer = new PartitionWriter(source, { store, clock, random }, await newestManifest(store, ID), false);
    await writer.finish(async () => Buffer.alloc(0));
  };
  await backUp(0);
  const keys = [manifestKey(ID, { term: 0, counter: 0 }), segmentKey(partitionPrefix(ID), 0, { term: 1, counter: 0 })];
  for (const key of keys) await store.put(key, Buffer.from('of a cluster'));
  clock.advance(2 * 3_600_000);
  await backUp(1);
  for (const key of keys) assert.equal(String(await store.get(key)), 'of a cluster');
});
