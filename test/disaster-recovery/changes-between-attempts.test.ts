import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { partitionOf, refuse, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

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
