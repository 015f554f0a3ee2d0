import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, ObjectStoreError, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';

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
