import assert from 'node:assert/strict';
import { request } from 'node:http';
import { after, beforeEach, test } from 'node:test';
import {
  changeQuotas,
  changeSettings,
  describeSettings,
  KafkaClient,
  listQuotas,
  ResourceType,
} from '../../../src/client/index.ts';
import { startTestServer } from '../../../src/server/testing.ts';
import { eventually, PATIENCE_MS } from '../../support/patience.ts';
import { kafkajs, values } from './support.ts';

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] };
const kafka = await startTestServer({
  seed: {
    topics: [
      { name: 'orders', records: [{ value: { id: 1 }, valueFormat: 'schema' }] },
      { name: 'prices', configs: { 'cleanup.policy': 'compact' } },
      { name: 'events', configs: { 'retention.ms': 60_000 } },
    ],
    schemas: [{ subject: 'orders-value', schema: ORDER }],
    groups: [{ name: 'audit', offsets: [{ topic: 'orders', offset: 1 }] }],
  },
});
after(() => kafka.stop());
beforeEach(() => kafka.reset());

async function consume(groupId: string, topic: string) {
  const consumer = kafkajs(kafka).consumer({ groupId, heartbeatInterval: 20, maxWaitTimeInMs: 20 });
  const seen = { offsets: [] as string[], joins: 0 };
  consumer.on(consumer.events.GROUP_JOIN, () => void seen.joins++);
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void seen.offsets.push(message.offset) });
  return { seen, [Symbol.asyncDispose]: () => consumer.disconnect() };
}

test('a reset deletes what a test has created, and brings back the seed', async (t) => {
  const admin = kafkajs(kafka).admin();
  const client = new KafkaClient([{ host: '127.0.0.1', port: Number(kafka.bootstrapServers.split(':')[1]) }]);
  t.after(() => admin.disconnect().then(() => client.close()));
  const cluster = { resourceType: ResourceType.Broker, resourceName: '' };
  await admin.createTopics({ topics: [{ topic: 'extra' }] });
  await admin.setOffsets({ groupId: 'extra', topic: 'orders', partitions: [{ partition: 0, offset: '1' }] });
  await kafka.produce('orders', [{ value: 'more' }]);
  await changeSettings(client, cluster, [['log.retention.ms', '5']], []);
  await changeQuotas(client, { 'client-id': 'a' }, new Map([['producer_byte_rate', 1]]));
  await kafka.reset();
  assert.deepEqual((await admin.listTopics()).sort(), ['__consumer_offsets', '_schemas', 'events', 'orders', 'prices']);
  assert.deepEqual(
    (await admin.listGroups()).groups.map(({ groupId }) => groupId),
    ['audit'],
  );
  assert.equal((await admin.fetchOffsets({ groupId: 'audit' }))[0]!.partitions[0]!.offset, '1');
  assert.deepEqual([await describeSettings(client, [cluster]), await listQuotas(client)], [[[]], []]);
  const [record, ...more] = await kafka.records('orders');
  assert.deepEqual([record!.offset, record!.value, record!.valueFormat, more], [0, { id: 1 }, 'avro', []]);
});

test('a consumer rebalances on request, and begins again after a reset', async () => {
  await using consumer = await consume('billing', 'events');
  const { members } = await kafka.waitForGroup('billing', { members: 1, timeoutMs: PATIENCE_MS });
  assert.deepEqual(members[0]!.partitions, [{ topic: 'events', partition: 0 }]);
  await kafka.produce('events', [{ value: 'a' }, { value: 'b' }]);
  await kafka.waitForGroup('billing', { until: 'no-lag', timeoutMs: PATIENCE_MS });
  await kafka.rebalance('billing');
  await eventually(() => consumer.seen.joins === 2, 'the second join');
  await kafka.reset();
  await kafka.produce('events', [{ value: 'c' }, { value: 'd' }, { value: 'e' }]);
  await kafka.waitForGroup('billing', { until: 'no-lag', timeoutMs: PATIENCE_MS });
  assert.deepEqual(consumer.seen.offsets, ['0', '1', '0', '1', '2']);
});

test('a fenced producer cannot commit, and its aborted records are neither read nor lag', async (t) => {
  const producer = kafkajs(kafka).producer({ transactionalId: 'tx', idempotent: true });
  t.after(() => producer.disconnect());
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'aborted' }] });
  await kafka.fenceProducer('tx');
  await assert.rejects(transaction.commit(), /epoch|fenced/i);
  assert.deepEqual(await values(kafka), [{ id: 1 }]);
  assert.equal((await kafka.records('orders', { isolation: 'read_uncommitted' })).length, 2);
  await kafka.waitForGroup('audit', { until: 'no-lag' });
  await assert.rejects(kafka.fenceProducer('other'), /no producer has initialized the transactional id other/);
});

test('cleanLogs compacts and deletes at once, however little is new', async () => {
  await kafka.produce(
    'prices',
    [...'abcdefgha'].map((key, value) => ({ key, value })),
  );
  await kafka.produce('events', [{ value: 'old', timestamp: Date.now() - 3_600_000 }]);
  await kafka.cleanLogs();
  await kafka.produce('prices', [{ key: 'b', value: 9 }]);
  await kafka.cleanLogs();
  assert.deepEqual([await values(kafka, 'prices'), await values(kafka, 'events')], [[...'23456789'], []]);
});

test('a wait that times out says what it saw', async () => {
  const timeoutMs = 0;
  await kafka.produce('orders', [{ value: 'unread' }]);
  await assert.rejects(
    kafka.records('orders', { count: 3, timeoutMs }),
    /3 records in orders, but it has 2 \(2 in partition 0\)/,
  );
  await assert.rejects(kafka.waitForGroup('nobody', { timeoutMs }), /to be stable, but there is no such group/);
  await assert.rejects(kafka.waitForGroup('audit', { timeoutMs }), /but it is EMPTY with 0 members/);
  await assert.rejects(
    kafka.waitForGroup('audit', { until: 'no-lag', timeoutMs }),
    /orders-0 is committed at 1 and ends at 2/,
  );
});

test('records keep their digits over HTTP, and mistakes have a status and a reason', async () => {
  const call = async (path: string, body?: string) => {
    const response = await fetch(`${kafka.url}/test/${path}`, body === undefined ? {} : { method: 'POST', body });
    return `${response.status} ${await response.text()}`;
  };
  await call('records', '{"topic":"events","records":[{"value":{"id":9007199254740993,"total":1.50}}]}');
  assert.match(await call('records?topic=events&count=1'), /^200 .*"value":\{"id":9007199254740993,"total":1.50\}/);
  assert.match(await call('records?topic=missing'), /^404 .*missing/);
  assert.match(await call('records', '{"topic":"events","records":[{"valu":1}]}'), /^400 .*record 1: .*no field/);
  assert.match(await call('faults', '{'), /^400 .*not JSON/);
  assert.match(await call('reset'), /^404 .*there is no route GET \/test\/reset; there are POST \/test\/faults/);
});

test('the test routes refuse web pages, also under a name that points to this machine', async () => {
  const statusWith = (headers: Record<string, string>) =>
    new Promise((resolve) => {
      const sent = request(`${kafka.url}/test/faults`, { method: 'POST', headers }, (response) =>
        resolve(response.resume().statusCode),
      );
      sent.end('{"action":"disconnect"}');
    });
  for (const headers of [
    { origin: 'http://site.example' },
    { origin: 'null' },
    { 'sec-fetch-site': 'same-site' },
    { host: 'site.example' },
  ])
    assert.equal(await statusWith(headers as never), 403);
  assert.deepEqual(await kafka.faults(), []);
  assert.equal(await statusWith({}), 200);
});
