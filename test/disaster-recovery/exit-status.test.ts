import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshotPrefix, versionName } from '../../src/disaster-recovery/format/keys.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { done, run, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

const ORDERS = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEA', partition: 0 };
const DAMAGED = /objects in the store are missing or damaged/;

async function keysOf(store: ObjectStore, part: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('topics/orders/')) if (key.includes(part)) keys.push(key);
  return keys;
}

/** Two manifests of `orders` with objects of their own, and a topic that nothing is wrong with. */
async function lostStore(): Promise<ObjectStore> {
  const store = memoryStore();
  await storePartition(store, ORDERS, [[1]]);
  await storePartition(store, ORDERS, [[1], [1]], { counter: 10 });
  await storePartition(store, { topic: 'other', topicId: 'BBBBBBBBBBBBBBBBBBBBBA', partition: 0 }, [[1]]);
  return store;
}

const damages: Record<string, (store: ObjectStore) => Promise<void>> = {
  'a damaged manifest': async (store) => store.put((await keysOf(store, '/manifests/'))[1]!, Buffer.alloc(9)),
  'no manifest': async (store) => store.remove(await keysOf(store, '/manifests/')),
  'no first segment': async (store) => store.remove((await keysOf(store, '/segments/')).slice(0, 2)),
  'no last segment': async (store) => store.remove((await keysOf(store, '/segments/')).slice(2)),
  'a damaged snapshot': (store) =>
    store.put(snapshotPrefix('lost', 'metadata') + versionName({ term: 1, counter: 1 }), Buffer.alloc(9)),
};

for (const [name, damage] of Object.entries(damages)) {
  test(`a cluster restore with ${name} restores the rest, and is no success`, async (t) => {
    const store = await lostStore();
    await damage(store);
    const cluster = await startCluster(t, store);
    assert.equal((await run(cluster, 'cluster restore --dry-run')).code, 1);

    const { code, stdout, stderr } = await run(cluster, 'cluster restore');
    assert.equal(code, 1, stdout + stderr);
    assert.match(stderr, DAMAGED);
    assert.match(stdout, /^other +0 +0 +1 /m);
    await done(cluster, 'produce other', 'new\n');
    assert.match((await run(cluster, 'cluster restore')).stderr, /was restored from .* already/);
  });
}

test('a repeated cluster restore is no success if an earlier attempt has met damage', async (t) => {
  const store = await lostStore();
  await damages['a damaged manifest']!(store);
  const cluster = await startCluster(t, store);
  const put = store.put.bind(store);
  store.put = (key, body, signal) =>
    String(body).startsWith('done')
      ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
      : put(key, body, signal);
  assert.match((await run(cluster, 'cluster restore')).stderr, /no answer/);
  store.put = put;
  // As the search for orphans does.
  await store.remove([(await keysOf(store, '/manifests/'))[1]!]);

  assert.match((await run(cluster, 'cluster restore')).stderr, DAMAGED);
});

const losses: Record<string, (keys: readonly string[]) => readonly string[]> = {
  'all objects': (keys) => keys,
  'the newest manifest': (keys) => [keys.findLast((key) => key.includes('/manifests/'))!],
  'the newest segment': (keys) => [keys.at(-1)!],
};

for (const [name, choose] of Object.entries(losses)) {
  test(`a topic restore without ${name} of a partition is no success`, async (t) => {
    const store = memoryStore();
    const cluster = await startCluster(t, store, { settings: { 'log.remote.copy.interval.ms': 50 } });
    await done(cluster, 'topic create orders --partitions 2 --config remote.storage.enable=true');
    for (const [partition, end] of [
      [0, 1],
      [1, 1],
      [1, 2],
    ] as const) {
      await done(cluster, `produce orders --partition ${partition}`, 'one\n');
      const head = () => cluster.servers[0]!.partitions.get('orders', partition)!.status.remoteHead;
      await eventually(() => head()?.endOffset === end, 'the copy');
    }
    await store.remove(choose(await keysOf(store, '/1/')));

    const { code, stdout, stderr } = await runInProcess([
      'topic',
      'restore',
      'orders',
      '--as',
      'saved',
      ...cluster.options,
    ]);
    assert.equal(code, 1, stdout + stderr);
    assert.match(stderr, /objects of orders are missing or damaged/);
  });
}

test('a restored cluster deletes the orphans of the lost one, but not what the restore has left out', async (t) => {
  const store = memoryStore();
  const replaced = await storePartition(store, ORDERS, [[1]]);
  await storePartition(store, ORDERS, [[2]], { counter: 10 });
  const later = await storePartition(store, ORDERS, [[3]], { counter: 20 });
  await store.remove([later.key]);
  const cluster = await startCluster(t, store, { settings: { 'remote.log.manager.orphan.search.interval.ms': 1000 } });
  await done(cluster, 'cluster restore');

  await eventually(async () => (await keysOf(store, replaced.key)).length === 0, 'the search for orphans');
  await store.get(later.manifest.segments[0]!.key);
});
