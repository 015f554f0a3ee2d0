import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('a damaged successor object stops only the restore that wrote it, and is named', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, 'produce orders --key k', 'one\n');
  await upload(partitionOf(lost, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  await lost.stop();
  // Without a heartbeat, the restore does not wait.
  await store.remove(await keysOf(store, /\/alive\//));

  const first = await startCluster(t, store);
  const allow = refuse(store, 'get', /segments/);
  assert.equal((await run(first, 'cluster restore')).code, 1);
  allow();
  const [key = ''] = await keysOf(store, /successors/);
  const body = String(await store.get(key));
  for (const damaged of ['', 'dond\n', body.replace('partitions', 'partitionr'), body.slice(0, 40)]) {
    await store.put(key, Buffer.from(damaged));
    const { code, stderr } = await run(first, 'cluster restore');
    assert.match(stderr, new RegExp(`${key} .*is damaged.*empty data folders`));
    assert.equal(code, 1);
  }
  await first.stop();
  await store.remove(await keysOf(store, /\/alive\//));

  const second = await startCluster(t, store);
  const restore = `cluster restore --cluster=${lost.servers[0]!.clusterId}`;
  const { code, stderr } = await run(second, restore);
  assert.equal(code, 0, stderr);
  assert.match(stderr, new RegExp(`${key} .*is damaged`));
  assert.equal(await done(second, 'consume orders --format %v'), 'one');
});
