import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { AcknowledgeType } from '../../../src/broker/share/state/record-state.ts';
import {
  ApiKey,
  type DescribeProducersResponse,
  type MetadataResponse,
  type ShareGroupHeartbeatResponse,
} from '../../../src/protocol/index.ts';
import { startTestCluster, startTestServer } from '../../../src/server/testing.ts';
import { ShareConsumer } from '../../broker/share/support/share-consumer.ts';
import { eventually, PATIENCE_MS } from '../../support/patience.ts';
import { connect, kafkajs, produce, values } from './support.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const WORKERS = {
  'share.auto.offset.reset': 'earliest',
  'share.record.lock.duration.ms': MINUTE_MS,
  'share.retry.backoff.ms': 10 * MINUTE_MS,
};

const kafka = await startTestServer({
  seed: {
    topics: ['orders', { name: 'kept', configs: { 'retention.ms': -1 } }],
    groups: [
      { name: 'audit', offsets: [{ topic: 'kept', offset: 0 }] },
      { name: 'workers', configs: WORKERS },
    ],
  },
});
after(() => kafka.stop());
beforeEach(() => kafka.reset());

test('a transaction is aborted after its timeout, on three nodes', async (t) => {
  await using cluster = await startTestCluster({ topics: ['orders'] });
  const producer = kafkajs(cluster).producer({ transactionalId: 'shop', transactionTimeout: 10 * MINUTE_MS });
  t.after(() => producer.disconnect());
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'open' }] });
  await cluster.produce('orders', [{ value: 'behind it' }]);
  await cluster.advanceTime(5 * MINUTE_MS);
  assert.deepEqual(await values(cluster), []);
  await cluster.advanceTime(5 * MINUTE_MS);
  assert.deepEqual(await values(cluster), ['behind it']);
  await assert.rejects(transaction.commit());
  await cluster.advanceTime(30 * DAY_MS);
  const next = kafkajs(cluster).producer({ transactionalId: 'shop' });
  await next.connect();
  const later = await next.transaction();
  await later.send({ topic: 'orders', messages: [{ value: 'later' }] });
  await cluster.advanceTime(1);
  await later.commit();
  await Promise.all([producer.disconnect(), next.disconnect()]);
  assert.deepEqual(await values(cluster), ['later']);
});

test('offsets of an empty group expire, and a running member keeps its session and offsets', async (t) => {
  const [admin, consumer] = [
    kafkajs(kafka).admin(),
    kafkajs(kafka).consumer({ groupId: 'billing', maxWaitTimeInMs: 20 }),
  ];
  t.after(() => Promise.all([admin.disconnect(), consumer.disconnect()]));
  await kafka.produce('kept', [{ value: 'a' }]);
  await consumer.subscribe({ topic: 'kept', fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  const before = await kafka.waitForGroup('billing', { until: 'no-lag', timeoutMs: PATIENCE_MS });
  const groups = async () => (await admin.listGroups()).groups.map(({ groupId }) => groupId).sort();
  await kafka.advanceTime(6 * DAY_MS);
  assert.deepEqual(await groups(), ['audit', 'billing']);
  await kafka.advanceTime(DAY_MS);
  assert.deepEqual(await groups(), ['billing']);
  assert.deepEqual(await kafka.waitForGroup('billing', { until: 'no-lag', timeoutMs: 0 }), before);
});

test('records and producers age from the time of their write, and a reset begins again', async () => {
  const client = await connect(kafka);
  const producers = async () => {
    const request = { topics: [{ name: 'orders', partitionIndexes: [0] }] };
    const { topics } = await client.request<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request);
    return topics[0]!.partitions[0]!.activeProducers.map(({ producerId }) => Number(producerId));
  };
  await produce(client, 'first', [0], { producerId: 1, producerEpoch: 0, baseSequence: 0 });
  await kafka.advanceTime(DAY_MS / 2);
  await produce(client, 'second', [0], { producerId: 2, producerEpoch: 0, baseSequence: 0 });
  await kafka.advanceTime(DAY_MS / 2);
  assert.deepEqual([await producers(), await values(kafka)], [[2], ['first', 'second']]);
  await kafka.advanceTime(6 * DAY_MS);
  assert.deepEqual([await producers(), await values(kafka)], [[], ['second']]);
  await kafka.reset();
  await kafka.produce('orders', [{ value: 'of yesterday', timestamp: Date.now() - DAY_MS }]);
  await kafka.advanceTime(1);
  assert.deepEqual(await values(kafka), ['of yesterday']);
  client.close();
});

test('the lock and the retry delay of a share group end', async () => {
  const client = await connect(kafka);
  await client.findCoordinator('workers');
  const member = { groupId: 'workers', memberId: 'one', memberEpoch: 0, subscribedTopicNames: ['orders'] };
  await eventually(async () => {
    const answer = await client.request<ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, 1, member);
    member.memberEpoch = answer.memberEpoch;
    return answer.assignment?.topicPartitions.length === 1;
  }, 'the assignment');
  const { topics } = await client.request<MetadataResponse>(ApiKey.Metadata, 12, { topics: [{ name: 'orders' }] });
  const consumer = new ShareConsumer(client, 'workers', 'one', topics[0]!.topicId);
  const fetched = async (maxWaitMs: number) => (await consumer.fetch({ maxWaitMs })).records;
  await kafka.produce('orders', [{ value: 'job' }]);
  assert.deepEqual(await fetched(PATIENCE_MS), ['0=job*1']);
  await kafka.advanceTime(MINUTE_MS / 2);
  assert.deepEqual(await fetched(0), []);
  await kafka.advanceTime(11 * MINUTE_MS);
  assert.deepEqual(await fetched(PATIENCE_MS), ['0=job*2']);
  await consumer.acknowledge([[0, 0, AcknowledgeType.Release]]);
  assert.deepEqual(await fetched(0), []);
  await kafka.advanceTime(10 * MINUTE_MS);
  assert.deepEqual(await fetched(PATIENCE_MS), ['0=job*3']);
  client.close();
});
