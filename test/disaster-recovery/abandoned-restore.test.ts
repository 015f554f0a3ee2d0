import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, refuse, savedEnd, startProducer, TIERED, upload, uploaded } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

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
