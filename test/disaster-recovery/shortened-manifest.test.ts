import assert from 'node:assert/strict';
import { test } from 'node:test';
import { headOf } from '../../src/disaster-recovery/attached/attach-topic.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { decodeManifest } from '../../src/tiering/index.ts';
import { runInProcess } from '../support/run-command.ts';
import { keysOf, partitionOf, refuse, savedEnd, startProducer, TIERED, upload, uploaded } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('the manifest of the segments that a restore keeps has the transactions that are open at its end', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  const orders = partitionOf(lost, 'orders');
  const producer = await startProducer(t, lost);
  await producer.write(0, 'debit');
  await orders.closeSegment();
  await producer.write(0, 'credit');
  await producer.commit();
  await uploaded(orders, 1);
  await done(lost, 'produce orders', 'later\n');
  await upload(orders, 4);
  const allow = refuse(store, 'upload', /^topics\/copy\//);
  await runInProcess(['topic', 'restore', 'orders', '--as', 'copy', '--to', '3', ...lost.options], {});
  assert.equal(await done(lost, 'consume copy'), 'debit\ncredit\n');
  await savedEnd(store, 'copy', 0, 3);
  await lost.stop();
  allow();

  const [key] = await keysOf(store, /^topics\/copy\/.*\/manifests\//);
  assert.equal(headOf(decodeManifest(await store.get(key!), key!), key!).endOffset, 0);
  const cluster = await startCluster(t, store);
  const { stdout, stderr } = await run(cluster, 'cluster restore');
  assert.match(stdout + stderr, /are aborted.* in copy-0 from offset 0/);
  assert.equal(await done(cluster, 'consume copy'), '');
});
