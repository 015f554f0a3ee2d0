import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { backupsOf } from './support.ts';

test('an existing topic gets settings that keep more before its records, and lower limits after them', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  const settingsOf = (topic: string) =>
    Object.fromEntries(cluster.servers[0]!.parts.node.metadata.state.topic(topic)!.configs);
  for (const topic of ['orders', 'copy', 'other'])
    await done(cluster, `topic create ${topic} --partitions 1 --config cleanup.policy=compact,delete`);
  for (const topic of ['orders', 'other']) await done(cluster, `produce ${topic} --key k`, `${topic}\n`);
  const { point } = await save();
  const keeping = { 'cleanup.policy': 'delete', 'retention.ms': '-1' };
  const settings = { ...keeping, 'retention.bytes': '1000000' };

  assert.equal((await restore({ as: 'other', settings })).failed.length, 1);
  assert.deepEqual(settingsOf('other'), { 'cleanup.policy': 'compact,delete' });

  const get = store.get.bind(store);
  let meanwhile: unknown;
  store.get = (key, ...rest) => {
    if (key.includes('/segments/')) meanwhile ??= settingsOf('copy');
    return get(key, ...rest);
  };
  assert.deepEqual((await restore({ settings })).failed, []);
  assert.deepEqual(meanwhile, { ...keeping, 'restore.point': point });
  assert.deepEqual(settingsOf('copy'), settings);
});
