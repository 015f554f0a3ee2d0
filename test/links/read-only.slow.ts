import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addPartitions,
  alterLink,
  changeSettings,
  createLink,
  createTopics,
  deleteLink,
  deleteRecordsBefore,
  RawPartition,
  ResourceType,
} from '../../src/client/index.ts';
import { fetchApi } from '../../src/protocol/generated/fetch.ts';
import { metadataApi } from '../../src/protocol/generated/metadata.ts';
import { produceApi } from '../../src/protocol/generated/produce.ts';
import { writeTxnMarkersApi } from '../../src/protocol/generated/write-txn-markers.ts';
import { batchHeader, buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { end, LINK, link, read, startSide, until, untilCopied, untilPartition, write } from './support.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const RESOURCE = { resourceType: ResourceType.Topic, resourceName: 'orders' };
const record = (value: string) => ({ key: null, value: Buffer.from(value), timestamp: Date.now() });

test('nothing but the link changes a copy, and its retention begins with the promotion', async () => {
  await using source = await startSide({ topics: [{ name: 'orders', configs: { 'retention.ms': 1 } }] });
  await using target = await startSide({
    settings: { 'log.retention.check.interval.ms': 10, 'auto.create.topics.enable': true },
  });
  const { client } = target;
  await write(source, 'orders', ['a']);
  await link(source, target, { topicPatterns: ['ord*'] });
  await untilCopied(target, 'orders', 1);

  await assert.rejects(deleteRecordsBefore(client, [{ ...ORDERS, before: 0, after: 1, records: 1 }]), {
    code: ErrorCode.POLICY_VIOLATION,
    message: /copy of a link/,
  });
  assert.match((await addPartitions(client, 'orders', 2)).errorMessage!, /copy of a link/);
  await assert.rejects(
    new RawPartition(client, ORDERS, '').restore(buildBatch([record('x')], { baseOffset: 1 }), 0, 1),
    /copy of a link/,
  );
  await assert.rejects(changeSettings(client, RESOURCE, [], ['link.source']), /stays until the topic is promoted/);
  const [created] = await createTopics(client, [
    { name: 'own', partitions: 1, replicationFactor: -1, settings: [['link.source', 'move:x']] },
  ]);
  assert.equal(created!.errorCode, ErrorCode.INVALID_CONFIG);
  const { topics } = await client.ask(metadataApi, { topics: [{ name: 'ordered' }], allowAutoTopicCreation: true });
  assert.equal(topics[0]!.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  // The marker of a transaction of this cluster would take the next offset of the source.
  const marker = {
    producerId: 1,
    producerEpoch: 0,
    transactionResult: false,
    coordinatorEpoch: 0,
    topics: [{ name: 'orders', partitionIndexes: [0] }],
  };
  const { markers } = await client.ask(writeTxnMarkersApi, { markers: [marker] });
  assert.equal(markers[0]!.topics[0]!.partitions[0]!.errorCode, ErrorCode.NONE);

  await assert.rejects(changeSettings(client, RESOURCE, [['segment.ms', '999999']], []), /change segment\.ms there/);
  await assert.rejects(changeSettings(client, RESOURCE, [], ['retention.ms']), /change retention\.ms there/);
  await write(source, 'orders', ['b']);
  await untilCopied(target, 'orders', 2);
  await alterLink(client, LINK, 'promote', { quietMs: 600_000 });
  await until(target, ({ waitingFor }) => waitingFor?.includes('no records for 600 s'));
  const request = {
    acks: -1,
    timeoutMs: 1_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records: buildBatch([record('x')]) }] }],
  };
  const { responses } = await client.ask(produceApi, request, 12);
  assert.equal(responses[0]!.partitionResponses[0]!.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS);
  assert.deepEqual(await read(target, 'orders'), await read(source, 'orders'));
  await end(target, 'promote');
  await eventually(async () => (await read(target, 'orders')).length === 0, 'retention deletes the records');
  await changeSettings(client, RESOURCE, [['segment.ms', '999999']], []);
});

test('topics are paused and failed over one by one, and a link is deleted only with its copies', async () => {
  await using source = await startSide({ topics: ['orders', 'stock'] });
  await using target = await startSide();
  const { client } = target;
  await assert.rejects(link(target, target), /must be another cluster/);
  await assert.rejects(
    createLink(client, LINK, { bootstrapServers: ['user:secret@host:1'], topicPatterns: ['*'] }),
    /^KafkaError: Name the brokers of the source as host:port\.$/,
  );
  await link(source, target);
  await assert.rejects(link(source, target), /exists already/);
  await untilCopied(target, 'stock', 0);
  await untilCopied(target, 'orders', 0);
  await assert.rejects(alterLink(client, LINK, 'pause', { topics: ['other'] }), /has no topic other/);
  assert.deepEqual(await alterLink(client, LINK, 'pause', { topics: ['ord*'] }), ['orders']);
  await untilPartition(target, 'orders', ({ state }) => state === 'paused');
  await assert.rejects(alterLink(client, LINK, 'promote'), /orders: it is paused/);
  for (const topic of ['orders', 'stock']) await write(source, topic, ['a']);
  await untilCopied(target, 'stock', 1);
  await alterLink(client, LINK, 'failover', { topics: ['orders'] });
  await until(target, ({ topics }) => topics.map(({ state }) => state).join() === 'promoted,copying');
  await assert.rejects(alterLink(client, LINK, 'resume', { topics: ['orders'] }), /it is promoted/);
  assert.deepEqual(await write(target, 'orders', ['own']), [0]);

  await assert.rejects(deleteLink(client, LINK), /still copies stock/);
  assert.deepEqual(await deleteLink(client, LINK, true), ['stock']);
  const { topics } = await client.metadata(null);
  assert.deepEqual(
    topics.filter(({ isInternal }) => !isInternal).map(({ name }) => name),
    ['orders'],
  );
});

test('a replica that was away gets jumps of the offsets from a snapshot', async () => {
  const configs = { 'segment.bytes': 1 << 20 };
  await using source = await startSide({ topics: [{ name: 'orders', configs }] });
  const settings = {
    'default.replication.factor': 3,
    'log.retention.check.interval.ms': 20,
    'allow.follower.reads': true,
  };
  await using target = await startSide({ nodes: 3, settings });
  await link(source, target);
  await untilCopied(target, 'orders', 0);
  await target.cluster.stopNode(3);
  const raw = new RawPartition(source.client, ORDERS, '');
  const offsets = [0, 1, 2, 3e9, 3e9 + 1, 3e9 + 2, 9e9, 9e9 + 1, 2 ** 45];
  let endOffset = 0;
  for (const baseOffset of offsets)
    endOffset = await raw.restore(buildBatch([record('x'.repeat(600_000))], { baseOffset }), 0, endOffset);
  await untilCopied(target, 'orders', endOffset);
  await deleteRecordsBefore(source.client, [{ ...ORDERS, before: 0, after: 2, records: 2 }]);
  await untilPartition(target, 'orders', ({ startOffset }) => startOffset === 2);
  await end(target, 'promote');
  await target.cluster.startNode(3);

  const [host, port] = target.addresses[2]!.split(':');
  const node = await target.client.broker({ host: host!, port: Number(port) });
  for (const [at, offset] of offsets.entries()) {
    if (offset < 2) continue;
    const topics = [
      { topic: 'orders', partitions: [{ partition: 0, fetchOffset: offsets[at - 1]! + 1, partitionMaxBytes: 1 }] },
    ];
    const batch = await eventually(async () => {
      const { records } = (await node.ask(fetchApi, { maxWaitMs: 100, minBytes: 1, topics }, 12)).responses[0]!
        .partitions[0]!;
      return records !== null && records.length > 0 && records;
    }, `node 3 has offset ${offset}`);
    assert.equal(batchHeader.baseOffset(batch, 0), offset);
  }
});
