import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('later attempts say that the losses were computed without the watermarks', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, 'produce orders --key a', 'a\n');
  await upload(partitionOf(lost, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  await lost.stop();
  const saved = new Map<string, Buffer>();
  for (const key of await keysOf(store, /\/watermarks\//)) saved.set(key, await store.get(key));
  await store.remove([...saved.keys(), ...(await keysOf(store, /\/alive\//))]);
  const cluster = await startCluster(t, store);
  const allow = refuse(store, 'get', /segments/);
  assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
  for (const [key, body] of saved) await store.put(key, body);
  assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
  allow();
  const { code, stderr } = await run(cluster, 'cluster restore');
  assert.match(stderr, /no copy of the high watermarks/);
  assert.equal(code, 1);
});
