import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Transfer, verifyBackup } from '../../src/backup/index.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { done, startCluster } from './lab.ts';

/** The store of a stopped cluster whose topic `orders` has one record. */
async function storeOfCluster(t: TestContext): Promise<ObjectStore> {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create orders --partitions 1 --config remote.storage.enable=true');
  await done(cluster, 'produce orders', 'one\n');
  await eventually(
    () => cluster.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
    'the copy',
  );
  await cluster.stop();
  assert.equal(await isIntact(store), true);
  return store;
}

async function keysOf(store: ObjectStore, kind: 'manifests' | 'segments'): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('topics/orders/')) if (key.includes(`/${kind}/`)) keys.push(key);
  return keys;
}

async function isIntact(store: ObjectStore): Promise<boolean> {
  const options = { topics: ['orders'], parallel: 1, signal: new AbortController().signal, transfer: new Transfer() };
  return (await verifyBackup(store, options)).every(({ error }) => error === null);
}

test('a partition with segments and no manifest does not pass the check', async (t) => {
  const store = await storeOfCluster(t);
  await store.remove(await keysOf(store, 'manifests'));
  assert.equal(await isIntact(store), false);
});

test('a damaged leader epoch, which fails reads from the store, does not pass the check', async (t) => {
  const store = await storeOfCluster(t);
  for (const key of await keysOf(store, 'segments')) {
    const bytes = Buffer.from(await store.get(key));
    batchHeader.setPartitionLeaderEpoch(bytes, 0, batchHeader.partitionLeaderEpoch(bytes, 0) ^ 64);
    await store.put(key, bytes);
  }
  assert.equal(await isIntact(store), false);
});
