import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { backupsOf } from './support.ts';

for (const keys of [
  ['changed', 'kept'],
  ['kept', 'changed'],
]) {
  test(`no key is missing if a topic with the keys ${keys} becomes compacted during its backup`, async (t) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, memoryStore(), { settings });
    await done(cluster, 'topic create table --partitions 1');
    for (const key of keys) await done(cluster, `produce table --key ${key}`, 'old\n');
    const contents = (topic: string) => done(cluster, `consume ${topic} --format %k=%v,`);
    const store = memoryStore();
    const put = store.put.bind(store);
    // The note is written when the end is known, and before any record is read.
    store.put = async (...args) => {
      store.put = put;
      await done(cluster, 'config set topic:table cleanup.policy=compact max.compaction.lag.ms=20');
      await done(cluster, 'produce table --key changed', 'new\n');
      await eventually(async () => (await contents('table')) === 'kept=old,changed=new,', 'the compaction');
      return put(...args);
    };
    const { save, restore } = backupsOf(t, cluster, store, 'table');
    await save();
    assert.deepEqual((await restore()).failed, []);
    assert.equal(await contents('copy'), 'kept=old,changed=new,');
  });
}

for (const when of ['at once', 'a run later'])
  test(`a backup keeps the records that a mistaken compaction removes ${when}`, async (t) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    const cluster = await startCluster(t, memoryStore(), { settings });
    await done(cluster, 'topic create events --partitions 1');
    const contents = (topic: string) => done(cluster, `consume ${topic} --format %v,`);
    const { save, restore } = backupsOf(t, cluster, memoryStore(), 'events');
    await done(cluster, 'produce events --key a', '1\n2\n');
    await done(cluster, 'produce events --key b', '3\n');
    await save();
    if (when === 'a run later') {
      await done(cluster, 'config set topic:events cleanup.policy=compact');
      await save();
    }
    await done(cluster, 'produce events --key a', '4\n5\n');
    await done(cluster, 'config set topic:events cleanup.policy=compact max.compaction.lag.ms=20');
    await eventually(async () => (await contents('events')) === '3,5,', 'the compaction');
    await done(cluster, 'config set topic:events cleanup.policy=delete');
    await save({ clock: { ...systemClock, wallMs: () => Date.now() + 86_400_000 } });

    assert.deepEqual((await restore({ withoutDeleted: false })).failed, []);
    assert.equal(await contents('copy'), '1,2,3,5,');
    const notes: string[] = [];
    await restore({ as: 'latest', onNote: (text) => notes.push(text) });
    assert.match(notes.join(), /from before it was compacted/);
    assert.equal(await contents('latest'), '3,5,');
  });

test('a restore warns if compaction will remove the deleted records that it was asked for', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  await done(cluster, 'topic create events --partitions 1');
  await done(cluster, 'produce events --key a', '1\n2\n');
  await done(cluster, 'config set topic:events cleanup.policy=compact');
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'events');
  await save();
  const warns = async (options: Parameters<typeof restore>[0]) => {
    const notes: string[] = [];
    await restore({ ...options, onNote: (text) => notes.push(text) });
    return /removed again after the restore.*cleanup.policy=delete/.test(notes.join());
  };
  assert.equal(await warns({ as: 'all', withoutDeleted: false }), true);
  assert.equal(await warns({ as: 'kept', withoutDeleted: false, settings: { 'cleanup.policy': 'delete' } }), false);
  assert.equal(await warns({ as: 'table' }), false);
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
  await restore({ point, onNote: (text) => notes.push(text) });
  assert.match(notes.join(), /copy has newer records than the backup in 1 partitions, and keeps them/);
  assert.equal(await done(cluster, 'consume copy --format %v,'), '1,2,');
});
