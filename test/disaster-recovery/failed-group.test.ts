import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GroupCoordinator } from '../../src/coordinator/group/group-coordinator.ts';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { partitionOf, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('a topic is restored only after the offsets of its groups', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  for (const topic of ['read', 'unread']) {
    await done(lost, `topic create ${topic} --partitions 1 ${TIERED}`);
    await done(lost, `produce ${topic}`, 'one\n');
    await upload(partitionOf(lost, topic), 1);
  }
  await done(lost, 'group reset-offsets g --topic read --to-earliest');
  await eventually(async () => {
    const [listed] = (await listClusters(store)).values();
    const source = listed && (await readClusterSource(store, listed, '_schemas'));
    return source?.metadata?.topic('unread') !== undefined && source.groups.length === 1;
  }, 'the snapshots');
  await lost.stop();

  const cluster = await startCluster(t, store);
  const failing = t.mock.method(GroupCoordinator.prototype, 'findNode', () => Promise.reject(new Error('injected')));
  const { code, stderr } = await run(cluster, 'cluster restore');
  assert.notEqual(code, 0);
  assert.match(stderr, /the topic read could not be restored\. It waits for the offsets of the group g/);
  assert.equal(cluster.servers[0]!.partitions.get('read', 0), undefined);
  assert.equal(await done(cluster, 'consume unread'), 'one\n');
  failing.mock.restore();
  await done(cluster, 'cluster restore');
  assert.match(await done(cluster, 'group describe g'), /read +0 +0 /);
});
