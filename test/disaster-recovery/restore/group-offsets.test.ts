import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock, ZERO_UUID } from '../../../src/base/index.ts';
import { NodeCalls } from '../../../src/cluster/node-calls.ts';
import { GroupCoordinator } from '../../../src/coordinator/group/group-coordinator.ts';
import { restoreGroup, serveOffsets } from '../../../src/disaster-recovery/restore/restore-offsets.ts';
import { listClusters } from '../../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { defaultLimits } from '../../../src/transport/limits.ts';
import { eventually } from '../../support/patience.ts';
import { partitionOf, TIERED, upload } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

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

test('a group is restored whose offsets exceed a call between nodes', async () => {
  const served = new NodeCalls(2, undefined);
  const call: NodeCalls['call'] = (nodeId, method, request, timeoutMs) => {
    assert.ok(JSON.stringify(request).length <= defaultLimits.callBytesMax, 'the call is too large');
    return served.call(nodeId, method, request, timeoutMs);
  };
  const restored = new Set<number>();
  serveOffsets(served, {
    async restoreOffsets({ offsets }) {
      for (const { partition } of offsets) restored.add(partition);
      return ErrorCode.NONE;
    },
  });
  const committed = { topic: 't', topicId: ZERO_UUID, offset: 1, leaderEpoch: -1, metadata: 'x'.repeat(4_096) };
  const offsets = Array.from({ length: 4_100 }, (_, partition) => ({ ...committed, partition }));

  const options = { calls: { call } as NodeCalls, groups: { findNode: async () => 2 }, clock: systemClock };
  await restoreGroup(options, { group: 'g', offsets });
  assert.equal(restored.size, offsets.length);
});
