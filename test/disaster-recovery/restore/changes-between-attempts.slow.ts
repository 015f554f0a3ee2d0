import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { listClusters } from '../../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import type { RaftPartition } from '../../../src/replication/raft-partition.ts';
import { decodeManifest } from '../../../src/tiering/index.ts';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { copiedTopic } from '../copied-topic.ts';
import { partitionOf, refuse, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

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

/** A new cluster for a store with the user `alice`, and two topics that are each read by a group. */
async function afterDisaster(t: TestContext) {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'user set alice', 'secret-of-alice\n');
  for (const topic of ['orders', 'state']) {
    await done(lost, `topic create ${topic} --partitions 1 ${TIERED} --config cleanup.policy=compact`);
    await done(lost, `produce ${topic} --key k`, 'one\n');
    await upload(partitionOf(lost, topic), 1);
    await done(lost, `group reset-offsets of-${topic} --topic ${topic} --to-latest`);
  }
  await eventually(async () => {
    const [listed] = (await listClusters(store)).values();
    const source = listed && (await readClusterSource(store, listed, '_schemas'));
    return source?.metadata?.topic('state') !== undefined && source.groups.length === 2;
  }, 'the snapshots');
  await lost.stop();
  return { store, cluster: await startCluster(t, store) };
}

test('a repeated restore does not bring back users and groups that were deleted meanwhile', async (t) => {
  const { store, cluster } = await afterDisaster(t);
  const allow = refuse(store, 'get', /state.*segments/);
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  await done(cluster, 'user delete alice');
  await done(cluster, 'group delete of-orders');
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  allow();
  await done(cluster, 'cluster restore');

  assert.doesNotMatch(await done(cluster, 'user list'), /alice/);
  assert.deepEqual((await done(cluster, 'group list')).match(/of-\w+/g), ['of-state']);
});

test('a repeated restore commits offsets again that were deleted with a topic that it replaces', async (t) => {
  const { cluster } = await afterDisaster(t);
  const abort = new AbortController();
  const request = { from: '', clusterId: '', dryRun: false };
  await assert.rejects(async () => {
    for await (const { message } of cluster.servers[0]!.recovery!.restoreCluster(request, abort.signal)) {
      if (message.startsWith('restoring topics')) abort.abort();
    }
  }, /interrupted/);
  await done(cluster, 'cluster free-names');
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'group reset-offsets of-orders --topic orders --to-earliest');
  await done(cluster, 'cluster restore');

  assert.match(await done(cluster, 'group describe of-orders'), /orders +0 +1 /);
});

test('an unexpected error in one topic names it, and the others are restored', async (t) => {
  const { store, cluster } = await afterDisaster(t);
  const get = store.get.bind(store);
  t.mock.method(store, 'get', (...args: Parameters<typeof get>) =>
    /orders.*segments/.test(args[0]) ? Promise.reject(new RangeError('out of range')) : get(...args),
  );
  const { code, stderr } = await run(cluster, 'cluster restore');

  assert.equal(code, 1);
  assert.match(stderr, /the topic orders could not be restored.*out of range/);
  assert.equal(await done(cluster, 'consume state'), 'one\n');
});
