import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findTieredTopics } from '../../../src/disaster-recovery/index.ts';
import { memoryStore, ObjectStoreError, openObjectStore } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';
import { storePartition } from '../stored-topic.ts';

test('a continued restore appends all records although it no longer knows that the topic is compacted', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store, { settings: { 'log.cleanup.policy': 'compact' } });
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  for (const key of ['a', 'b']) await done(lost, `produce orders --key ${key}`, `${key}\n`);
  await upload(partitionOf(lost, 'orders'), 2);
  await savedEnd(store, 'orders', 0, 2);
  await lost.stop();
  await store.remove(await keysOf(store, /\/alive\//));

  const snapshots = await keysOf(store, /\/metadata\//);
  const cluster = await startCluster(t, store);
  const allow = refuse(store, 'get', /segments/);
  assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
  allow();
  for (const key of snapshots) await store.put(key, Buffer.from('damaged'));
  assert.match((await run(cluster, 'cluster restore')).stderr, /The rest is restored/);
  assert.equal(await done(cluster, 'consume orders'), 'a\nb\n');
});

function policyOf({ servers }: LostCluster, topic: string): string | undefined {
  return servers[0]!.parts.node.metadata.state.topic(topic)!.configs.get('cleanup.policy');
}

test('without snapshots, only the manifest of a backup makes a restored topic compacted', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}/store`);
    const lost = await startCluster(t, store);
    await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact`);
    await done(lost, 'produce orders --key k', '1\n2\n');
    await upload(partitionOf(lost, 'orders'), 2);
    await done(lost, `backup orders --to ${folder}`);
    await done(lost, 'topic restore orders --as history');
    await done(lost, 'config set topic:orders cleanup.policy=delete');
    await lost.stop();
    await store.remove(await keysOf(store, /^clusters/));

    const cluster = await startCluster(t, memoryStore(), { settings: { 'log.cleanup.policy': 'compact' } });
    for (const line of [
      `cluster restore --from file://${folder}/store`,
      `restore orders --from ${folder}/store --as copy`,
    ]) {
      const { code, stdout, stderr } = await run(cluster, line);
      assert.equal(code, 0, stderr);
      assert.match(stdout + stderr, /orders had cleanup.policy=compact at its last upload/);
    }
    for (const topic of ['orders', 'history', 'copy']) assert.equal(policyOf(cluster, topic), '');

    const fromBackup = await startCluster(t, memoryStore());
    await done(fromBackup, `cluster restore --from file://${folder}/backup`);
    assert.equal(policyOf(fromBackup, 'orders'), 'compact');
  }));

test('a repeated restore tells of the policy that the first attempt has left out', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, 'produce orders --key k', '1\n2\n');
  await upload(partitionOf(lost, 'orders'), 2);
  await lost.stop();
  await store.remove(await keysOf(store, /^clusters/));
  const cluster = await startCluster(t, store);
  const put = store.put.bind(store);
  store.put = (key, body, signal) =>
    String(body).startsWith('done')
      ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
      : put(key, body, signal);
  assert.match((await run(cluster, 'cluster restore')).stderr, /no answer/);
  store.put = put;
  await eventually(() => (partitionOf(cluster, 'orders').status.remoteHead?.manifest ?? '') !== '', 'the upload');
  const { code, stdout, stderr } = await run(cluster, 'cluster restore');
  assert.equal(code, 0, stderr);
  assert.match(stdout + stderr, /orders had cleanup.policy=compact at its last upload/);
});

test('a topic from the bucket of a cluster does not get a retention that was raised after its last upload', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/store`;
    const store = await openObjectStore(url);
    const cluster = await startCluster(t, store);
    const settings = '--config remote.storage.enable=true --config cleanup.policy=delete --config retention.ms=3600000';
    await done(cluster, `topic create orders --partitions 1 ${settings}`);
    await done(cluster, 'produce orders', 'first\n');
    const partition = cluster.servers[0]!.partitions.get('orders', 0)!;
    await eventually(() => partition.status.remoteHead?.endOffset === 1, 'the copy');
    await done(cluster, 'config set topic:orders retention.ms=-1');
    await eventually(
      async () => (await copiedTopic(store, 'orders'))?.configs.get('retention.ms') === '-1',
      'the snapshot of the metadata',
    );

    await done(cluster, `restore orders --from ${url} --as copy`);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe copy --json'));
    await cluster.stop();
    assert.equal(configs['retention.ms'], '-1');
  }));

for (const [own, changedDefault] of [
  ['max.compaction.lag.ms=3600000', 'log.cleaner.min.compaction.lag.ms=7200000'],
  ['local.retention.ms=172800000', 'log.retention.ms=86400000'],
]) {
  test(`a topic with ${own} is restored after the default has become ${changedDefault}`, (t) =>
    withFolder(async (folder) => {
      const store = memoryStore();
      const lost = await startCluster(t, store);
      await done(lost, `topic create orders --partitions 1 ${TIERED} --config ${own}`);
      await done(lost, `config set broker: ${changedDefault}`);
      await done(lost, 'produce orders', 'a\n');
      await upload(partitionOf(lost, 'orders'), 1);
      await savedEnd(store, 'orders', 0, 1);
      await done(lost, 'topic restore orders --as copy');
      await done(lost, `backup orders --to ${folder}`);
      const { code, stderr } = await run(lost, `restore orders --from ${folder} --as saved`);
      assert.match(stderr, new RegExp(`saved is restored without ${own}: Conflict`));
      assert.equal(code, 0);
      await lost.stop();
      await store.remove(await keysOf(store, /\/alive\//));

      const cluster = await startCluster(t, store);
      await done(cluster, 'cluster restore');
      assert.equal(await done(cluster, 'consume orders'), 'a\n');
    }));
}

test('the report names a topic that gets more partitions than the snapshot of the metadata has', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'a\n');
  await savedEnd(store, 'orders', 0, 1);
  await storePartition(store, { ...partitionOf(lost, 'orders').log.id, partition: 1 }, [[1]]);
  await lost.stop();
  const { stderr } = await run(await startCluster(t, store), 'cluster restore --dry-run');
  assert.match(stderr, /orders gets 2 partitions, although the copy of the metadata has 1/);
});

test('the settings of a restored cluster replace the earlier ones, in whatever order a bucket was copied', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1 --config cleanup.policy=compact');
  await lost.stop();
  const restored = await startCluster(t, store);
  await done(restored, 'cluster restore');
  await done(restored, 'config set topic:orders cleanup.policy=delete');
  await restored.stop();
  const keys = await keysOf(store, /./);
  for (const order of [keys, keys.toReversed()]) {
    const clock = new ManualClock(0);
    const copy = memoryStore(clock);
    for (const key of order) {
      clock.advance(1);
      await copy.put(key, await store.get(key));
    }
    assert.equal((await findTieredTopics(copy))[0]!.configs['cleanup.policy'], 'delete');
  }
});
