import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, run, startCluster } from './lab.ts';

/** The store of a lost cluster with one record. */
async function lostStore(t: TestContext, policy: string): Promise<ObjectStore> {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const settings = `--config remote.storage.enable=true --config cleanup.policy=${policy}`;
  await done(lost, `topic create orders --partitions 1 ${settings}`);
  await done(lost, 'produce orders --key a', 'one\n');
  await eventually(() => lost.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1, 'the copy');
  await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
  await lost.stop();
  return store;
}

/** Zeroes the objects of a kind, and returns their keys. */
async function damage(store: ObjectStore, kind: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('')) if (key.includes(`/${kind}/`)) keys.push(key);
  assert.notEqual(keys.length, 0);
  for (const key of keys) await store.put(key, Buffer.alloc((await store.get(key)).length));
  return keys;
}

test('a repeated cluster restore reports the records that were lost after its first attempt', async (t) => {
  const store = await lostStore(t, 'compact');
  const damaged = await damage(store, 'segments');
  const cluster = await startCluster(t, store);
  assert.match((await run(cluster, 'cluster restore')).stderr, /is damaged/);

  await store.remove(damaged);
  const { stdout, stderr } = await run(cluster, 'cluster restore');
  assert.match(stdout + stderr, /offsets 0 to 0 are lost/);
});
