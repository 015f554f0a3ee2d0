import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { decodeManifest } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';

const orders = ({ servers }: LostCluster) => servers[0]!.partitions.get('orders', 0) as RaftPartition;
const copiedTo = (cluster: LostCluster, offset: number) =>
  eventually(() => orders(cluster).status.remoteHead?.endOffset === offset, 'the copy');

/** The store of a lost cluster with a compacted topic. Only the manifests with one of the `ends` are left. */
async function lostStore(t: TestContext, ends: readonly number[], write: (lost: LostCluster) => Promise<void>) {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const settings = '--config remote.storage.enable=true --config cleanup.policy=compact';
  await done(lost, `topic create orders --partitions 1 ${settings}`);
  await write(lost);
  await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
  await lost.stop();
  for await (const { key } of store.list('topics/orders/')) {
    if (!key.includes('/manifests/')) continue;
    if (!ends.includes(decodeManifest(await store.get(key), key).endOffset)) await store.remove([key]);
  }
  return store;
}

/** Makes one upload for each key. */
const uploads = (keys: readonly string[]) => async (lost: LostCluster) => {
  for (const [at, key] of keys.entries()) {
    await done(lost, `produce orders --key ${key}`, `${key}\n`);
    await copiedTo(lost, at + 1);
  }
};

/** A cluster whose restore has failed at the last segment, which was damaged and is now removed. */
async function partlyRestored(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const objects = [];
  for await (const object of store.list('topics/orders/')) objects.push(object);
  const { key, sizeBytes } = objects.findLast((each) => each.key.includes('/segments/'))!;
  await store.put(key, Buffer.alloc(sizeBytes));
  const cluster = await startCluster(t, store);
  assert.match((await run(cluster, 'cluster restore')).stderr, /is damaged/);
  await store.remove([key]);
  return cluster;
}

test('a repeated cluster restore ends a transaction whose marker is no longer in the store', async (t) => {
  const store = await lostStore(t, [2], async (lost) => {
    const producer = await TransactionalClient.start(Number(lost.bootstrapServers.split(':')[1]), 'writer', 2);
    t.after(() => producer.close());
    const produce = () => producer.produce('orders', 0, 'one', { key: 'a' });
    await eventually(async () => (await produce()) === ErrorCode.NONE, 'the record');
    await orders(lost).closeSegment();
    assert.equal(await producer.end(true), ErrorCode.NONE);
    await copiedTo(lost, 2);
  });
  const cluster = await partlyRestored(t, store);

  assert.match((await run(cluster, 'cluster restore')).stderr, /The rest is restored/);
  const { lastStableOffset, highWatermark } = orders(cluster).status;
  assert.equal(lastStableOffset, highWatermark);
});

test('a repeated cluster restore skips the lost offsets if the log is longer than an older manifest', async (t) => {
  const cluster = await partlyRestored(t, await lostStore(t, [1, 3], uploads(['a', 'b', 'c'])));

  assert.match((await run(cluster, 'cluster restore')).stderr, /The rest is restored/);
  const { logEndOffset } = orders(cluster).status;
  assert.ok(logEndOffset >= 3, `the next record gets offset ${logEndOffset}`);
});

test('a cluster restore reports the losses of an attempt that has ended without a report', async (t) => {
  const store = await lostStore(t, [1], uploads(['a']));
  const cluster = await partlyRestored(t, store);
  const put = store.put.bind(store);
  store.put = (key, body, signal) =>
    String(body).startsWith('done')
      ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
      : put(key, body, signal);
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  store.put = put;

  assert.match((await run(cluster, 'cluster restore')).stdout, /offsets 0 to 0 are lost/);
});
