import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, ObjectStoreError, openObjectStore } from '../../../src/object-store/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { parseObjectKey } from '../../../src/tiering/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { keysOf, partitionOf, refuse, savedEnd, startProducer, TIERED, upload, uploaded } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

test('a repeated cluster restore names the transaction that an older manifest splits', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const copiedTo = async (partition: number, offset: number): Promise<void> => {
    const head = () => lost.servers[0]!.partitions.get('orders', partition)!.status.remoteHead;
    await eventually(() => head()?.endOffset === offset, 'the copy');
    await savedEnd(store, 'orders', partition, offset);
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

test('a repeated cluster restore names the transaction that is split by a topic that it creates only now', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await openObjectStore(url);
    const lost = await startCluster(t, source);
    const copiedTo = async (topic: string, offset: number): Promise<void> => {
      const head = () => lost.servers[0]!.partitions.get(topic, 0)!.status.remoteHead;
      await eventually(() => head()?.endOffset === offset, 'the copy');
      await savedEnd(source, topic, 0, offset);
    };
    const topics = ['debits', 'credits'];
    for (const topic of topics)
      await done(lost, `topic create ${topic} --partitions 1 --config remote.storage.enable=true`);
    await done(lost, 'produce debits', 'before\n');
    await copiedTo('debits', 1);
    const producer = await TransactionalClient.start(Number(lost.bootstrapServers.split(':')[1]), 'writer', 2);
    t.after(() => producer.close());
    for (const topic of topics)
      await eventually(async () => (await producer.produce(topic, 0, 'transfer')) === ErrorCode.NONE, 'the record');
    assert.equal(await producer.end(true), ErrorCode.NONE);
    await Promise.all([copiedTo('debits', 3), copiedTo('credits', 2)]);
    await lost.stop();

    const store = memoryStore();
    const cluster = await startCluster(t, store);
    const upload = store.upload.bind(store);
    store.upload = (key, ...rest) =>
      key.startsWith('topics/debits/')
        ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
        : upload(key, ...rest);
    assert.match((await run(cluster, `cluster restore --from ${url}`)).stderr, /debits could not be restored/);
    store.upload = upload;
    const keys = [];
    for await (const { key } of source.list('topics/debits/')) keys.push(key);
    await source.remove([keys.findLast((key) => key.includes('/segments/'))!]);

    const { stdout, stderr } = await run(cluster, `cluster restore --from ${url}`);
    assert.equal(await done(cluster, 'consume debits'), 'before\n');
    assert.equal(await done(cluster, 'consume credits'), 'transfer\n');
    await cluster.stop();
    assert.match(stdout + stderr, /lacks its newest records.* in credits-0 from offset 0/);
  }));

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
