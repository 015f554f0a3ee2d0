import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import type { RaftPartition } from '../../../src/replication/raft-partition.ts';
import { eventually } from '../../support/patience.ts';
import { runInProcess } from '../../support/run-command.ts';
import { keysOfOrders } from '../disasters.ts';
import { done, type LostCluster, startCluster } from '../lab.ts';

test('a topic is restored although its oldest objects are deleted meanwhile', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store);
  const settings = '--config remote.storage.enable=true --config file.delete.delay.ms=0';
  await done(cluster, `topic create orders --partitions 2 ${settings}`);
  const write = async (partition: number, value: string, endOffset: number): Promise<void> => {
    await done(cluster, `produce orders --partition ${partition}`, `${value}\n`);
    const written = cluster.servers[0]!.partitions.get('orders', partition)!;
    await eventually(() => written.status.remoteHead?.endOffset === endOffset, 'the copy');
  };
  await write(0, 'first', 1);
  await write(1, 'old', 1);
  await write(1, 'second', 2);
  const hasOldest = async (): Promise<boolean> => {
    for await (const { key } of store.list('topics/orders/')) if (/\/1\/segments\/0{20}-/.test(key)) return true;
    return false;
  };

  const copy = store.copy.bind(store);
  let isFirst = true;
  t.mock.method(store, 'copy', async (from: string, to: string) => {
    if (isFirst) {
      isFirst = false;
      await done(cluster, 'topic delete-records orders --partitions 1 --before-offset 1 --yes');
      await eventually(async () => !(await hasOldest()), 'the deletion');
    }
    await copy(from, to);
  });
  const { code, stderr } = await runInProcess(['topic', 'restore', 'orders', '--as', 'copy', ...cluster.options], {});
  assert.equal(code, 0, stderr);
  assert.deepEqual((await done(cluster, 'consume copy')).trim().split('\n').sort(), ['first', 'second']);
});

const partitionOf = (cluster: LostCluster, partition: number): RaftPartition =>
  cluster.servers[0]!.partitions.get('orders', partition) as RaftPartition;

/** Partition 0 of `orders` has one object with two batches, partition 1 one with a single batch. */
async function startSource(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create orders --partitions 2 --config file.delete.delay.ms=0');
  await done(cluster, 'produce orders --partition 0', 'good\n');
  await done(cluster, 'produce orders --partition 0', 'bad\n');
  await done(cluster, 'produce orders --partition 1', 'other\n');
  await done(cluster, 'config set topic:orders remote.storage.enable=true');
  const endOf = (partition: number) => partitionOf(cluster, partition).status.remoteHead?.endOffset;
  await eventually(() => endOf(0) === 2 && endOf(1) === 1, 'the copies');
  return cluster;
}

function beforeFirstCopy(t: TestContext, store: ObjectStore, change: () => Promise<void>): void {
  const copy = store.copy.bind(store);
  let changed: Promise<void> | undefined;
  t.mock.method(store, 'copy', async (from: string, to: string) => {
    changed ??= change();
    await changed;
    await copy(from, to);
  });
}

test('a topic is restored although the object with the point is merged meanwhile', async (t) => {
  const store = memoryStore();
  const cluster = await startSource(t, store);
  const withPoint = (await keysOfOrders(store)).find((key) => key.includes('/0/segments/'))!;
  beforeFirstCopy(t, store, async () => {
    const partition = partitionOf(cluster, 0);
    for (let endOffset = 3; endOffset <= 10; endOffset++) {
      await done(cluster, 'produce orders --partition 0', 'later\n');
      await partition.closeSegment();
      await eventually(() => partition.status.remoteHead?.endOffset === endOffset, 'the copy');
    }
    await eventually(async () => !(await keysOfOrders(store)).includes(withPoint), 'the deletion');
  });
  const restore = ['topic', 'restore', 'orders', '--as', 'copy', '--to', '1', ...cluster.options];
  const { code, stderr } = await runInProcess(restore, {});
  assert.equal(code, 0, stderr);
  assert.deepEqual((await done(cluster, 'consume copy')).trim().split('\n').sort(), ['good', 'other']);
});

test('the restore of a topic fails if the topic is deleted meanwhile', async (t) => {
  const store = memoryStore();
  const cluster = await startSource(t, store);
  beforeFirstCopy(t, store, async () => {
    await done(cluster, 'topic delete orders');
    await eventually(async () => (await keysOfOrders(store)).length === 0, 'the deletion');
  });
  const { code, stdout } = await runInProcess(['topic', 'restore', 'orders', '--as', 'copy', ...cluster.options], {});
  assert.equal(code, 1, stdout);
});
