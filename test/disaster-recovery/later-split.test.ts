import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { parseObjectKey } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, run, startCluster } from './lab.ts';

async function savedEnd(store: ObjectStore, partition: number): Promise<number | undefined> {
  const topic = await copiedTopic(store, 'orders');
  if (topic === undefined) return undefined;
  const [cluster] = (await listClusters(store)).values();
  return (await readClusterSource(store, cluster!, '_schemas')).watermarks.get(topic.id, partition)?.highWatermark;
}

test('a repeated cluster restore names the transaction that an older manifest splits', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const copiedTo = async (partition: number, offset: number): Promise<void> => {
    const head = () => lost.servers[0]!.partitions.get('orders', partition)!.status.remoteHead;
    await eventually(() => head()?.endOffset === offset, 'the copy');
    await eventually(async () => (await savedEnd(store, partition)) === offset, 'the snapshot of the watermarks');
  };
  const settings = '--config remote.storage.enable=true --config cleanup.policy=compact';
  await done(lost, `topic create orders --partitions 2 ${settings}`);
  await done(lost, 'produce orders --partition 0 --key a', 'before\n');
  await copiedTo(0, 1);
  const producer = await TransactionalClient.start(Number(lost.bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => producer.close());
  for (const [partition, value] of ['debit', 'credit'].entries()) {
    const produce = () => producer.produce('orders', partition, value, { key: 'b' });
    await eventually(async () => (await produce()) === ErrorCode.NONE, 'the record');
  }
  assert.equal(await producer.end(true), ErrorCode.NONE);
  await Promise.all([copiedTo(0, 3), copiedTo(1, 2)]);
  await lost.stop();

  const objects = [];
  for await (const object of store.list('topics/orders/')) objects.push(object);
  const { key, sizeBytes } = objects.findLast(
    (each) => each.key.includes('/segments/') && parseObjectKey(each.key)!.id.partition === 0,
  )!;
  await store.put(key, Buffer.alloc(sizeBytes));
  const cluster = await startCluster(t, store);
  assert.match((await run(cluster, 'cluster restore')).stderr, /is damaged/);
  await store.remove([key]);

  const { stdout, stderr } = await run(cluster, 'cluster restore');
  assert.deepEqual((await done(cluster, 'consume orders')).trim().split('\n').sort(), ['before', 'credit']);
  assert.match(stdout + stderr, /lacks its newest records.* in orders-1 from offset 0/);
});
