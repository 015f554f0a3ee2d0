import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { keysOf, partitionOf, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('the restore of a partition with segments and no manifest is no success', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}`));
    await done(source, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(source, 'produce orders', 'one\n');
    await eventually(
      () => source.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await source.stop();
    const store = await openObjectStore(`file://${folder}`);
    const keys: string[] = [];
    for await (const { key } of store.list('topics/orders/')) keys.push(key);
    await store.remove(keys.filter((key) => key.includes('/manifests/')));
    await store.close();

    const cluster = await startCluster(t, memoryStore());
    const { code, stdout, stderr } = await run(cluster, `restore orders --from ${folder}`);
    assert.equal(code, 1);
    assert.match(stdout + stderr, /no manifest/);
  }));

test('topic restore is no success if a partition has no manifest, and its leader does not answer', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 2 ${TIERED}`);
  for (const partition of [0, 1]) {
    await done(cluster, `produce orders --partition ${partition}`, 'one\n');
    await upload(partitionOf(cluster, 'orders', partition), 1);
  }
  await store.remove(await keysOf(store, /\/1\/manifests\//));
  const { partitions } = cluster.servers[0]!;
  const answering = [...partitions.all()].filter(({ topic, partition }) => topic !== 'orders' || partition === 0);
  t.mock.method(partitions, 'all', () => answering);
  const { code, stderr } = await run(cluster, 'topic restore orders --as copy');
  assert.equal(code, 1);
  assert.match(stderr, /orders-1: the store has 1 segments and no manifest/);
});
