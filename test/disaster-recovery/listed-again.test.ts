import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('the restore of a topic reports the damage of a partition that is repaired after its copy', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 2 ${TIERED}`);
  for (const partition of [0, 1]) {
    await done(cluster, `produce orders --partition ${partition}`, 'a\n');
    await upload(partitionOf(cluster, 'orders', partition), 1);
  }
  for (const key of await keysOf(store, /orders.*\/0\/manifests/)) await store.put(key, Buffer.from('damaged'));
  const copy = t.mock.method(store, 'copy', async () => {
    copy.mock.restore();
    await done(cluster, 'produce orders --partition 0', 'b\n');
    await upload(partitionOf(cluster, 'orders'), 2);
    throw new ObjectStoreError('missing', 'merged meanwhile');
  });
  const { code, stdout, stderr } = await run(cluster, 'topic restore orders --as copy');
  assert.match(stdout + stderr, /orders-0: offsets 0 to 0 were uploaded/);
  assert.equal(code, 1);
});
