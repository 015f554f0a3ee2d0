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
