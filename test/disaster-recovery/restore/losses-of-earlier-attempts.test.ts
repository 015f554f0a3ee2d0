import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { REPLACING, ResourceType } from '../../../src/config/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { copiedTopic } from '../copied-topic.ts';
import { keysOf, partitionOf, refuse, savedEnd, startProducer, TIERED, upload, uploaded } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

test('a restore on empty data folders reports what an abandoned one has found and overwritten', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create other --partitions 1 ${TIERED} --config cleanup.policy=compact`);
  await done(lost, 'produce other --key k', 'v\n');
  await upload(partitionOf(lost, 'other'), 1);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  const orders = partitionOf(lost, 'orders');
  await done(lost, 'produce orders', 'lost\n');
  await upload(orders, 1);
  const producer = await startProducer(t, lost);
  await producer.write(0, 'debit');
  await orders.closeSegment();
  await producer.write(0, 'credit');
  await producer.commit();
  await uploaded(orders, 2);
  await savedEnd(store, 'orders', 0, 4);
  await lost.stop();
  const lostId = (await keysOf(store, /^clusters\//))[0]!.split('/')[1];
  await store.remove(await keysOf(store, /^topics\/orders\/.*\/segments\/0{20}-/));
  await store.remove((await keysOf(store, /^topics\/orders\/.*\/manifests\//)).slice(0, -1));
  const [ofOrders] = await keysOf(store, /^topics\/orders\/.*\/manifests\//);
  await store.put(`${ofOrders!.slice(0, -13)}9999999999999`, Buffer.from('damaged'));

  const abandoned = await startCluster(t, store);
  const allow = refuse(store, 'get', /^topics\/other\/.*\/segments\//);
  assert.match((await run(abandoned, 'cluster restore')).stderr, /not complete/);
  await uploaded(partitionOf(abandoned, 'orders'), 1_000_000_000);
  await abandoned.stop();
  allow();

  const { code, stdout, stderr } = await run(await startCluster(t, store), `cluster restore --cluster=${lostId}`);
  assert.match(stdout, /^orders +0 +1 +2 +3 .*offsets 0 to 0 are lost/m);
  assert.match(stdout + stderr, /are aborted.* in orders-0 from offset 1/);
  assert.match(stdout + stderr, /orders-0: .*9999999999999/);
  assert.equal(code, 1);
});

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

for (const partitions of [1, 2]) {
  test(`a restore that has begun without a snapshot fails although it is put back: ${partitions} partitions`, async (t) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, `topic create slow --partitions ${partitions} ${TIERED} --config cleanup.policy=compact`);
    await done(lost, 'produce slow --partition 0 --key k', 'x\n');
    await upload(partitionOf(lost, 'slow'), 1);
    await savedEnd(store, 'slow', 0, 1);
    await lost.stop();
    // The watermarks would tell of the second partition.
    await store.remove(await keysOf(store, /\/(alive|watermarks)\//));
    const good = new Map<string, Buffer>();
    for (const key of await keysOf(store, /\/metadata\//)) {
      good.set(key, await store.get(key));
      await store.put(key, Buffer.from('damaged'));
    }
    const cluster = await startCluster(t, store);
    const allow = refuse(store, 'get', /slow.*segments/);
    assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
    for (const [key, body] of good) await store.put(key, body);
    assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
    allow();
    const { code, stderr } = await run(cluster, 'cluster restore');
    assert.match(stderr, /The copy \S+ cannot be used/);
    assert.equal(code, 1);
  });
}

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

test('a topic that an interrupted restore had closed is restored with its records, and reported', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'old\n');
  await upload(partitionOf(lost, 'orders'), 1);
  const { controller } = lost.servers[0]!.parts.node;
  const closing = new Map([['remote.source', REPLACING]]);
  await controller.alterConfigs(ResourceType.Topic, 'orders', closing, { validateOnly: false });
  // A snapshot with a later topic has the setting too.
  await done(lost, 'topic create later --partitions 1');
  await done(lost, 'produce later', 'a\n');
  await savedEnd(store, 'later', 0, 1);
  await lost.stop();
  await store.remove(await keysOf(store, /\/alive\//));

  const cluster = await startCluster(t, store);
  const { code, stdout, stderr } = await run(cluster, 'cluster restore');
  assert.match(stderr, /^restored what is usable/m);
  assert.match(stdout + stderr, /orders was about to be replaced/);
  assert.equal(code, 1);
  await done(cluster, 'produce orders', 'new\n');
  assert.equal(await done(cluster, 'consume orders'), 'old\nnew\n');
});
