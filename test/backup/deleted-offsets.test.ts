import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { backupsOf } from './support.ts';

test('offsets that a group had deleted before the last backup are not restored', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  for (const topic of ['orders', 'other', 'unread']) await done(cluster, `topic create ${topic} --partitions 1`);
  for (const topic of ['orders', 'other'])
    await done(cluster, `group reset-offsets billing --topic ${topic} --to-latest`);
  await save({ topics: null, groups: ['billing'] });
  await done(cluster, 'group delete billing');
  await done(cluster, 'group reset-offsets billing --topic other --to-latest');
  await save({ topics: null, groups: ['billing'] });
  assert.deepEqual((await restore({ groups: true })).groups, []);
  assert.equal((await keysOf(store, /^groups/)).length, 2);
});
