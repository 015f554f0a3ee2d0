import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { keysOf, partitionOf, startProducer, TIERED, upload } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('topic restore names a transaction that only the partitions have that it has planned again', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 2 ${TIERED} --config file.delete.delay.ms=0`);
  const [first, second] = [partitionOf(cluster, 'orders', 0), partitionOf(cluster, 'orders', 1)];
  for (const partition of [first, second]) {
    await done(cluster, `produce orders --partition ${partition.partition}`, 'old\n');
    await upload(partition, 1);
  }
  const producer = await startProducer(t, cluster);
  const copy = store.copy.bind(store);
  t.mock.method(store, 'copy').mock.mockImplementationOnce(async (from: string, to: string) => {
    await producer.write(0, 'debit');
    await producer.write(1, 'credit');
    await producer.commit();
    await Promise.all([upload(first, 3), upload(second, 3)]);
    await done(cluster, 'topic delete-records orders --partitions 1 --before-offset 1 --yes');
    await eventually(async () => (await keysOf(store, /\/1\/segments\/0{20}-/)).length === 0, 'the deletion');
    await copy(from, to);
  });
  const { stdout, stderr } = await runInProcess(['topic', 'restore', 'orders', '--as', 'copy', ...cluster.options], {});
  assert.deepEqual((await done(cluster, 'consume copy')).trim().split('\n').sort(), ['credit', 'old']);
  assert.match(stdout + stderr, /are visible, but.* in copy-1 from offset 1/);
});
