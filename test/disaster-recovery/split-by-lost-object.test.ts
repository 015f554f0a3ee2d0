import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { runInProcess } from '../support/run-command.ts';
import { keysOf, partitionOf, savedEnd, startProducer, TIERED, upload, uploaded } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('a restore names the transaction whose first records were in a lost object', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  const orders = partitionOf(lost, 'orders');
  const producer = await startProducer(t, lost);
  await producer.write(0, 'debit');
  await orders.closeSegment();
  await producer.write(0, 'credit');
  await producer.commit();
  // Segments that are due together become one object.
  await uploaded(orders, 1);
  await upload(orders, 3);
  await savedEnd(store, 'orders', 0, 3);
  await store.remove(await keysOf(store, /\/segments\/0{20}-/));
  const ofTopic = await runInProcess(['topic', 'restore', 'orders', '--as', 'copy', ...lost.options], {});
  await lost.stop();
  const ofCluster = await run(await startCluster(t, store), 'cluster restore');

  assert.match(ofTopic.stdout + ofTopic.stderr, /lost object.* in copy-0 from offset 0/);
  assert.match(ofCluster.stdout + ofCluster.stderr, /lost object.* in orders-0 from offset 0/);
  assert.match(ofCluster.stdout, /are lost\. Transactions/);
});
