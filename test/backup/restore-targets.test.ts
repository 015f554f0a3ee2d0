import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { backupsOf } from './support.ts';

test('a repeated restore reports the deleted records that its target has, and deletes them only on request', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'table');
  await done(cluster, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
  for (const key of 'abc') await done(cluster, `produce table --key ${key}`, `${key}\n`);
  await save();
  await restore();
  await done(cluster, 'topic delete-records table --before-offset 2 --yes');
  await save();

  assert.match((await restore()).failed[0]?.error ?? '', /still has the offsets before 2.*--without-deleted/);
  assert.deepEqual((await restore({ withoutDeleted: false })).failed, []);
  assert.equal(await done(cluster, 'consume copy'), 'a\nb\nc\n');
  assert.deepEqual((await restore({ withoutDeleted: true })).failed, []);
  assert.equal(await done(cluster, 'consume copy'), 'c\n');
  assert.deepEqual((await restore()).failed, []);
});

test('a restore fails, and leaves the new topic alone, if its topic is deleted and created again', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 2');
  for (const partition of [0, 1]) await done(cluster, `produce orders --partition ${partition}`, 'x\n');
  await save();
  const get = store.get.bind(store);
  store.get = async (key, ...rest) => {
    if (key.includes('/1/segments/')) {
      store.get = get;
      await done(cluster, 'topic delete copy');
      await done(cluster, 'topic create copy --partitions 2 --config retention.ms=-1');
    }
    return get(key, ...rest);
  };

  assert.match((await restore()).failed[0]?.error ?? '', /deleted and created again/);
  assert.equal(await done(cluster, 'consume copy'), '');
  assert.equal(cluster.servers[0]!.parts.node.metadata.state.topic('copy')!.configs.get('retention.ms'), '-1');
});

test('the restore of an earlier point says that the topic keeps its newer records', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  await done(cluster, 'topic create events --partitions 1');
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'events');
  await done(cluster, 'produce events', '1\n');
  const { point } = await save();
  await done(cluster, 'produce events', '2\n');
  await save();
  const notes: string[] = [];
  await restore({ onNote: (text) => notes.push(text) });
  assert.doesNotMatch(notes.join(), /newer records/);
  await restore({ point: point!, onNote: (text) => notes.push(text) });
  assert.match(notes.join(), /copy has newer records than the backup in 1 partitions, and keeps them/);
  assert.equal(await done(cluster, 'consume copy --format %v,'), '1,2,');
});
