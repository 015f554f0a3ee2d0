import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Transfer } from '../../src/backup/transfer.ts';
import { verifyBackup } from '../../src/backup/verify.ts';
import { KafkaClient, shareProgress, writeShareOffsets } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, refuse } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';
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

test('offsets that the last run has failed to save are reported', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  const verify = () => verifyBackup(store, { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer() });
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'a\n');
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  for (const problem of [/group billing: .* is missing/, /group billing: .* is from an earlier run/]) {
    const allow = refuse(store, 'put', /^groups/);
    await assert.rejects(save({ groups: ['billing'] }));
    allow();
    await assert.rejects(verify(), problem);
    assert.match((await restore({ groups: true })).failed[0]?.error ?? '', problem);
    assert.deepEqual((await restore()).failed, []);

    await save({ groups: ['billing'] });
    await verify();
    assert.deepEqual((await restore({ groups: true })).failed, []);
  }
});

test('cluster restore names a group whose offsets the run has failed to save', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'a\n');
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  refuse(store, 'put', /^groups/);
  await assert.rejects(backupsOf(t, cluster, store, 'orders').save({ groups: ['billing'] }));
  const { code, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.equal(code, 1);
  assert.match(stderr, /Not restored: the offsets of billing/);
});

test('a backup of all topics has their groups and share groups, unless it is told otherwise', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    const client = new KafkaClient([{ host: '127.0.0.1', port: cluster.servers[0]!.kafka.port }]);
    t.after(() => client.close());
    await done(cluster, 'topic create orders --partitions 1');
    await done(cluster, 'produce orders', 'a\nb\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    await writeShareOffsets(client, 'workers', 'orders', [{ partition: 0, after: 1 }]);
    const groupsOf = async (flags: string): Promise<string[]> =>
      JSON.parse(await done(cluster, `backup --all --to ${folder} --json${flags}`)).groups.map(
        ({ group }: { group: string }) => group,
      );
    assert.deepEqual(await groupsOf(' --no-groups'), []);
    assert.deepEqual(await groupsOf(' --groups billing'), ['billing']);
    assert.deepEqual(await groupsOf(''), ['billing', 'workers']);
    await done(cluster, `restore orders --from ${folder} --as copy`);
    assert.match(await done(cluster, 'group describe billing'), /copy +0 +2 /);
    assert.equal((await shareProgress(client, 'workers')).find(({ topic }) => topic === 'copy')?.start, 1);
  }));
