import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { done, startCluster } from './lab.ts';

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
