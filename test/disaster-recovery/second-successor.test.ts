import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, savedEnd } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('a second restore of a cluster skips the offsets and leader epochs of the first', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1');
  await savedEnd(store, 'orders', 0, 0);
  await lost.stop();
  const lostId = (await keysOf(store, /^clusters\//))[0]!.split('/')[1];

  for (const count of [1, 2]) {
    const cluster = await startCluster(t, store);
    await done(cluster, `cluster restore --cluster=${lostId}`);
    const { highWatermark, leaderEpoch } = partitionOf(cluster, 'orders').status;
    assert.deepEqual([highWatermark, Math.floor(leaderEpoch / 10_000)], [count * 1_000_000_000, count]);
    await cluster.stop();
  }
});
