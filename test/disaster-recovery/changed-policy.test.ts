import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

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
