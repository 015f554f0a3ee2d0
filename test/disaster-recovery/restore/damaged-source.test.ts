import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Transfer, verifyBackup } from '../../../src/backup/index.ts';
import { readSegment } from '../../../src/backup/segment-reader.ts';
import { findTieredTopics } from '../../../src/disaster-recovery/index.ts';
import { transferSegments } from '../../../src/disaster-recovery/restore/transfer.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { batchHeader, iterateBatches } from '../../../src/protocol/index.ts';
import { storedBatches } from '../../../src/tiering/index.ts';
import { beginningOf } from '../../../src/tiering/upload/object-beginning.ts';
import { eventually } from '../../support/patience.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, keysOfOrders, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';
import { batchAt, storePartition } from '../stored-topic.ts';

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

test('restores fail on a batch whose offset is damaged', async (t) => {
  const store = memoryStore();
  const source = await startCluster(t, store);
  await done(source, `topic create table --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  for (const key of 'abcd') await done(source, `produce table --key ${key}`, `${key}\n`);
  await upload(partitionOf(source, 'table'), 4);
  await savedEnd(store, 'table', 0, 4);
  const [key] = await keysOf(store, /^topics\/table\/.*segments/);
  const bytes = Buffer.from(await store.get(key!));
  batchHeader.setBaseOffset(bytes, batchHeader.sizeBytes(bytes, 0), 65_537);
  await store.put(key!, bytes);

  assert.match((await run(source, 'topic restore table --as copy --to 3')).stderr, /is damaged/);
  await source.stop();
  assert.match((await run(await startCluster(t, store), 'cluster restore')).stderr, /is damaged/);
});

test('restores within a store find a damaged segment that they only copy or leave where it is', async (t) => {
  const store = memoryStore();
  const source = await startCluster(t, store);
  await done(source, `topic create orders --partitions 1 ${TIERED}`);
  for (const [at, value] of ['first', 'second', 'third'].entries()) {
    await done(source, 'produce orders', `${value}\n`);
    await upload(partitionOf(source, 'orders'), at + 1);
  }
  await savedEnd(store, 'orders', 0, 3);
  const [, key] = await keysOfOrders(store, '/segments/');
  const bytes = Buffer.from(await store.get(key!));
  bytes[bytes.indexOf('second')]! ^= 1;
  await store.put(key!, bytes);
  const copies = async (cluster: typeof source, name: string): Promise<void> => {
    const { code, stdout, stderr } = await run(cluster, `topic restore orders --as ${name}`);
    assert.deepEqual([code, /is damaged/.test(stdout + stderr)], [1, true], stdout + stderr);
    assert.equal(await done(cluster, `consume ${name}`), 'first\nthird\n');
  };
  await copies(source, 'copy');
  await source.stop();

  const cluster = await startCluster(t, store);
  const { code, stdout, stderr } = await run(cluster, 'cluster restore');
  assert.equal(code, 1, stdout + stderr);
  assert.match(stderr, /clients can use the cluster now; checking \d+ segments/);
  assert.match(stdout + stderr, /is damaged.*Consumers of orders-0 stop at the damage in offsets 1 to 1/);
  await copies(cluster, 'repaired');
});

test('a restore fails for a segment that leaves the store after the plan was made', async (t) => {
  const store = memoryStore();
  const source = await startCluster(t, store);
  await done(source, `topic create orders --partitions 1 ${TIERED}`);
  for (const at of [1, 2, 3]) {
    await done(source, 'produce orders', `${at}\n`);
    await upload(partitionOf(source, 'orders'), at);
  }
  await savedEnd(store, 'orders', 0, 3);
  await source.stop();
  const [, lost] = await keysOfOrders(store, '/segments/');
  const get = store.get.bind(store);
  t.mock.method(store, 'get', async (...[key, ...rest]: Parameters<typeof get>) => {
    if (key === lost) await store.remove([key]);
    return get(key, ...rest);
  });
  const { code, stdout, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.equal(code, 1, stdout + stderr);
  assert.match(stdout + stderr, /is missing\. Consumers of orders-0 stop at the damage in offsets 1 to 1/);
});

test('no reader passes on a batch with a wrong offset, also at the end of a read', async () => {
  const store = memoryStore();
  const [whole] = (await storePartition(store, ID, [[1, 1, 1, 1]], { startOffset: 100 })).manifest.segments;
  // Only the neighbours tell that these are wrong. Both readers need a second read for the last batch.
  const batches = [batchAt(100, 2), batchAt(103, 2), batchAt(106, 150_000)];
  const good = Buffer.concat(batches);
  assert.ok(good.length > 4 << 20);
  const segment = { ...whole!, nextOffset: 150_106, recordsBytes: good.length, recordsCount: 150_004 };
  const positions = [...iterateBatches(good)];
  for (const [batch, offset] of [
    [0, 50],
    [1, 101],
    [1, 1_000],
    [2, 107],
  ] as const) {
    const bytes = Buffer.from(good);
    batchHeader.setBaseOffset(bytes, positions[batch]!, offset);
    await store.put(segment.key, bytes);
    for (const pieces of [storedBatches(store, [segment], 0), readSegment(store, segment)]) {
      let passed = 0;
      await assert.rejects(async () => {
        for await (const piece of pieces) passed += piece.length;
      }, /is damaged/);
      assert.ok(passed <= positions[batch]!);
    }
  }
});

test('the beginning of an object is not cut at a damaged offset', async (t) => {
  const store = memoryStore();
  const [segment] = (await storePartition(store, ID, [[1, 1, 1, 1]])).manifest.segments;
  const bytes = Buffer.from(await store.get(segment!.key));
  const positions = [...iterateBatches(bytes, 0, segment!.recordsBytes)];
  assert.equal((await beginningOf(store, segment!, 3, t.signal)).sizeBytes, positions[3]);
  batchHeader.setBaseOffset(bytes, positions[1]!, 257);
  await store.put(segment!.key, bytes);
  await assert.rejects(beginningOf(store, segment!, 3, t.signal), /is damaged/);
});

test('a damaged successor object stops only the restore that wrote it, and is named', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, 'produce orders --key k', 'one\n');
  await upload(partitionOf(lost, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  await lost.stop();
  // Without a heartbeat, the restore does not wait.
  await store.remove(await keysOf(store, /\/alive\//));

  const first = await startCluster(t, store);
  const allow = refuse(store, 'get', /segments/);
  assert.equal((await run(first, 'cluster restore')).code, 1);
  allow();
  const [key = ''] = await keysOf(store, /successors/);
  const body = String(await store.get(key));
  for (const damaged of ['', 'dond\n', body.replace('partitions', 'partitionr'), body.slice(0, 40)]) {
    await store.put(key, Buffer.from(damaged));
    const { code, stderr } = await run(first, 'cluster restore');
    assert.match(stderr, new RegExp(`${key} .*is damaged.*empty data folders`));
    assert.equal(code, 1);
  }
  await first.stop();
  await store.remove(await keysOf(store, /\/alive\//));

  const second = await startCluster(t, store);
  const restore = `cluster restore --cluster=${lost.servers[0]!.clusterId}`;
  const { code, stderr } = await run(second, restore);
  assert.equal(code, 0, stderr);
  assert.match(stderr, new RegExp(`${key} .*is damaged`));
  assert.equal(await done(second, 'consume orders --format %v'), 'one');
});

test('the metadata of a source are read again if they were just replaced, and are refused if damaged', async (t) => {
  const store = memoryStore();
  const source = await startCluster(t, store);
  await done(source, `topic create orders --partitions 3 ${TIERED}`);
  await eventually(() => copiedTopic(store, 'orders'), 'the snapshot');
  await source.stop();
  const keys = await keysOf(store, /\/metadata\//);
  t.mock.method(store, 'get', () => Promise.reject(new ObjectStoreError('missing', 'It is gone.')), {
    times: keys.length,
  });
  assert.equal((await findTieredTopics(store)).find(({ topic }) => topic === 'orders')?.partitions, 3);

  // The intact snapshot stays as an older one.
  await store.put(
    keys.at(-1)!.replace(/\d+$/, (count) => String(Number(count) + 1).padStart(count.length, '0')),
    Buffer.from('garbage'),
  );
  await assert.rejects(findTieredTopics(store), /\/metadata\/.* cannot be used.*delete it/);
});

/** The store of a stopped cluster whose topic `orders` has one record. */
async function storeOfCluster(t: TestContext): Promise<ObjectStore> {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create orders --partitions 1 --config remote.storage.enable=true');
  await done(cluster, 'produce orders', 'one\n');
  await eventually(
    () => cluster.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
    'the copy',
  );
  await cluster.stop();
  assert.equal(await isIntact(store), true);
  return store;
}

async function isIntact(store: ObjectStore): Promise<boolean> {
  const options = { topics: ['orders'], parallel: 1, signal: new AbortController().signal, transfer: new Transfer() };
  return (await verifyBackup(store, options)).every(({ error }) => error === null);
}

test('a partition with segments and no manifest does not pass the check', async (t) => {
  const store = await storeOfCluster(t);
  await store.remove(await keysOfOrders(store, '/manifests/'));
  assert.equal(await isIntact(store), false);
});

test('a damaged leader epoch, which fails reads from the store, does not pass the check', async (t) => {
  const store = await storeOfCluster(t);
  for (const key of await keysOfOrders(store, '/segments/')) {
    const bytes = Buffer.from(await store.get(key));
    batchHeader.setPartitionLeaderEpoch(bytes, 0, batchHeader.partitionLeaderEpoch(bytes, 0) ^ 64);
    await store.put(key, bytes);
  }
  assert.equal(await isIntact(store), false);
});

const TRANSFERRED = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEE', partition: 0 };

test('a transfer leaves the intact one of two segments with the same key and size', async (t) => {
  for (const side of ['from', 'to'] as const) {
    for (const at of [65, -5]) {
      const stores = { from: memoryStore(), to: memoryStore() };
      const { segments } = (await storePartition(stores.from, TRANSFERRED, [[3]])).manifest;
      const { key } = segments[0]!;
      const good = await stores.from.get(key);
      const damaged = Buffer.from(good);
      damaged[at < 0 ? good.length + at : at]! ^= 1;
      await stores.to.put(key, good);
      await stores[side].put(key, damaged);
      await transferSegments(stores.from, stores.to, TRANSFERRED, segments, t.signal);
      assert.ok(good.equals(await stores.to.get(key)), `byte ${at} in "${side}"`);
    }
  }
});
