import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { partitionOf, refuse, savedEnd, startProducer, TIERED, uploaded } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('cluster restore names a transaction after the saved watermarks, although the ledger knows a later end', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 2 ${TIERED}`);
  await savedEnd(store, 'orders', 1, 0);
  const allow = refuse(store, 'put', /\/watermarks\//);
  const producer = await startProducer(t, lost);
  await producer.write(0, 'debit');
  await producer.write(1, 'credit');
  await partitionOf(lost, 'orders').closeSegment();
  await producer.commit();
  await uploaded(partitionOf(lost, 'orders'), 1);
  await lost.stop();
  allow();

  const { stdout, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.match(stdout + stderr, /are visible, but.* in orders-0 from offset 0/);
});
