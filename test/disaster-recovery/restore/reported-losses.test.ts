import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { snapshotPrefix, versionName } from '../../../src/disaster-recovery/format/keys.ts';
import { Watermarks } from '../../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore, type ObjectStore, ObjectStoreError, openObjectStore } from '../../../src/object-store/index.ts';
import { encodeManifest } from '../../../src/tiering/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';
import { keysOf, keysOfOrders, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';
import { storePartition } from '../stored-topic.ts';

const ORDERS = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEA', partition: 0 };
const DAMAGED = /objects in the store are missing or damaged/;

/** Two manifests of `orders` with objects of their own, and a topic that nothing is wrong with. */
async function lostStore(): Promise<ObjectStore> {
  const store = memoryStore();
  await storePartition(store, ORDERS, [[1]]);
  await storePartition(store, ORDERS, [[1], [1]], { counter: 10 });
  await storePartition(store, { topic: 'other', topicId: 'BBBBBBBBBBBBBBBBBBBBBA', partition: 0 }, [[1]]);
  return store;
}

const damages: Record<string, (store: ObjectStore) => Promise<void>> = {
  'a damaged manifest': async (store) => store.put((await keysOfOrders(store, '/manifests/'))[1]!, Buffer.alloc(9)),
  'no manifest': async (store) => store.remove(await keysOfOrders(store, '/manifests/')),
  'no first segment': async (store) => store.remove((await keysOfOrders(store, '/segments/')).slice(0, 2)),
  'no last segment': async (store) => store.remove((await keysOfOrders(store, '/segments/')).slice(2)),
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
  await store.remove([(await keysOfOrders(store, '/manifests/'))[1]!]);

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
    await store.remove(choose(await keysOfOrders(store, '/1/')));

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

  await eventually(async () => (await keysOfOrders(store, replaced.key)).length === 0, 'the search for orphans');
  await store.get(later.manifest.segments[0]!.key);
});

for (const kind of ['manifests', 'segments']) {
  test(`a topic restore without the ${kind} of a partition is no success`, async (t) => {
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, 'topic create orders --partitions 2 --config remote.storage.enable=true');
    for (const partition of [0, 1]) await done(cluster, `produce orders --partition ${partition}`, 'one\n');
    const { partitions } = cluster.servers[0]!;
    await eventually(
      () => [0, 1].every((partition) => partitions.get('orders', partition)!.status.remoteHead?.endOffset === 1),
      'the copies',
    );
    const keys: string[] = [];
    for await (const { key } of store.list('topics/orders/')) keys.push(key);
    await store.remove(keys.filter((key) => key.includes(`/1/${kind}/`)));

    const { code, stdout } = await runInProcess(
      ['topic', 'restore', 'orders', '--as', 'saved', ...cluster.options],
      {},
    );
    assert.equal(code, 1, stdout);
    assert.equal(await done(cluster, 'consume saved'), 'one\n');
  });
}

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

/** A cluster with something for each kind of snapshot. */
async function startSaved(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  await done(cluster, 'topic create _schemas --partitions 1 --config cleanup.policy=compact');
  await done(cluster, 'produce orders', 'one\n');
  await upload(partitionOf(cluster, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  await done(cluster, 'produce _schemas --key one', 'one\n');
  await eventually(async () => {
    const key = (await keysOf(store, /\/schemas\//)).at(-1) ?? '';
    return (await store.get(key).catch(() => '')).includes('one');
  }, 'the snapshot of the schemas');
  return cluster;
}

async function restoreWithout(t: TestContext, pattern: RegExp): Promise<{ code: number; text: string }> {
  const store = memoryStore();
  await (await startSaved(t, store)).stop();
  // Without a heartbeat, the restore does not wait.
  await store.remove([...(await keysOf(store, pattern)), ...(await keysOf(store, /\/alive\//))]);
  const { code, stdout, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.match(stdout, /^orders +0 +0 +1 /m);
  return { code, text: stdout + stderr };
}

test('a restore of a cluster that has snapshots, but none of its metadata, is no success', async (t) => {
  const { code, text } = await restoreWithout(t, /\/metadata\//);
  assert.match(text, /none of its metadata/);
  assert.match(text, /The schemas are missing too/);
  assert.equal(code, 1);
});

for (const [name, pattern, notes] of [
  ['the offsets', /\/offsets\//, ['no copy of the committed offsets']],
  ['the watermarks', /\/watermarks\//, ['no copy of the high watermarks']],
  ['nothing', /^$/, []],
] as const) {
  test(`the report says what is missing if the snapshots lack ${name}`, async (t) => {
    const { code, text } = await restoreWithout(t, pattern);
    assert.deepEqual(text.match(/no copy of the \w+ \w+/g) ?? [], notes);
    assert.equal(code, notes.length);
  });
}

/** Only the newest manifest knows of the offsets 2 to 4, and their object is lost. */
async function loseNewestObject(t: TestContext, topic: string) {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create ${topic} --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, `produce ${topic} --key k`, 'a\nb\n');
  await upload(partitionOf(lost, topic), 2);
  const older = await keysOf(store, /segments/);
  await savedEnd(store, topic, 0, 2);
  const hasSnapshot = async () => topic !== '_schemas' || (await keysOf(store, /\/schemas\//)).length > 0;
  await eventually(hasSnapshot, 'the snapshot of the schemas');
  const allow = refuse(store, 'put', /\/(watermarks|schemas)\//);
  await done(lost, `produce ${topic} --key k`, 'c\nd\ne\n');
  await upload(partitionOf(lost, topic), 5);
  await lost.stop();
  allow();
  await store.remove(await keysOf(store, /\/alive\//));
  await store.remove((await keysOf(store, /segments/)).filter((key) => !older.includes(key)));
  return store;
}

for (const [topic, isContinued] of [
  ['orders', false],
  ['orders', true],
  ['_schemas', false],
] as const) {
  test(`the offsets of a manifest of ${topic} that lacks objects count as lost${isContinued ? ' in a continued restore' : ''}`, async (t) => {
    const store = await loseNewestObject(t, topic);
    const cluster = await startCluster(t, store);
    if (isContinued) {
      const allow = refuse(store, 'get', /segments/);
      assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
      allow();
    }
    assert.match((await run(cluster, 'cluster restore')).stdout, new RegExp(`^${topic} +0 +0 +2 +3 `, 'm'));
  });
}

for (const source of ['the manifest', 'the watermarks']) {
  test(`the newest manifest is used if its missing object had only deleted records, by ${source}`, async () => {
    const store = memoryStore();
    const id = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEE', partition: 0 };
    await storePartition(store, id, [[15]], { term: 1 });
    const { key, manifest } = await storePartition(store, id, [[10], [10], [10]], { term: 2 });
    await store.remove([manifest.segments[0]!.key]);
    const watermarks = new Watermarks();
    if (source === 'the manifest') await store.put(key, encodeManifest({ ...manifest, startOffset: 10 }));
    else watermarks.note(id.topicId, 0, { leaderEpoch: 2, startOffset: 10, highWatermark: 30 });
    const { partitions, problems } = await findStoredPartitions(store, () => true, { watermarks });
    assert.deepEqual([partitions[0]!.manifestKey, problems], [key, []]);
    assert.deepEqual([partitions[0]!.intact.startOffset, partitions[0]!.lostAtStart], [10, 0]);
  });
}

test('the restore of a topic reports the damage of a partition that is repaired after its copy', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 2 ${TIERED}`);
  for (const partition of [0, 1]) {
    await done(cluster, `produce orders --partition ${partition}`, 'a\n');
    await upload(partitionOf(cluster, 'orders', partition), 1);
  }
  for (const key of await keysOf(store, /orders.*\/0\/manifests/)) await store.put(key, Buffer.from('damaged'));
  const copy = t.mock.method(store, 'copy', async () => {
    copy.mock.restore();
    await done(cluster, 'produce orders --partition 0', 'b\n');
    await upload(partitionOf(cluster, 'orders'), 2);
    throw new ObjectStoreError('missing', 'merged meanwhile');
  });
  const { code, stdout, stderr } = await run(cluster, 'topic restore orders --as copy');
  assert.match(stdout + stderr, /orders-0: offsets 0 to 0 were uploaded/);
  assert.equal(code, 1);
});
