import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { TopicTraffic } from '../../src/broker/topic-traffic.ts';
import { ApiKey, batchHeader, ErrorCode, type JoinGroupResponse } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { topicText } from '../../src/server/metrics/topic-metrics.ts';
import { batchOf } from '../broker/support/batches.ts';
import { eventually } from '../support/patience.ts';
import { WireClient } from '../support/wire-client.ts';

const SMALL = batchOf('a', 'b');
const LARGE = batchOf('a'.repeat(2_000));

async function start(t: TestContext) {
  const warnings: string[] = [];
  const chronik = await Chronik.start({
    metricsPort: 0,
    topics: [{ name: 'orders', partitions: 2, configs: { 'max.message.bytes': 1_000 } }],
    settings: { 'group.initial.rebalance.delay.ms': 0, 'offsets.topic.num.partitions': 1 },
    logger: { ...silentLogger, warn: (_fields, message) => warnings.push(message) },
  });
  const client = await WireClient.connect(chronik.port);
  t.after(() => {
    client.close();
    return chronik.stop();
  });
  const samples = async (prefix: string): Promise<string[]> => {
    const page = await (await fetch(new URL('/metrics', chronik.metricsUrl))).text();
    return page.split('\n').flatMap((line) => (line.startsWith(prefix) ? [line.slice(prefix.length)] : []));
  };
  return { client, samples, warnings };
}

function produce(name: string, batches: readonly Buffer[], acks = -1) {
  const partitionData = batches.map((records, index) => ({ index, records }));
  return { acks, timeoutMs: 30_000, topicData: [{ name, partitionData }] };
}

function fetchFrom(...offsets: number[]) {
  const partitions = offsets.map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 9_999 }));
  return { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', partitions }] };
}

test('each error of a partition or topic counts by API and code, also with acks=0', async (t) => {
  const { client, samples } = await start(t);
  await client.request(ApiKey.Produce, 9, produce('orders', [LARGE, LARGE, SMALL]));
  await client.request(ApiKey.Fetch, 11, fetchFrom(0, 99));
  await client.request(ApiKey.DeleteTopics, 4, { topicNames: ['absent'], timeoutMs: 30_000 });
  await client.send(ApiKey.Produce, 9, produce('orders', [LARGE], 0));
  await client.waitForClose();
  assert.deepEqual((await samples('chronik_response_errors_total')).sort(), [
    '{api="DeleteTopics",error="UNKNOWN_TOPIC_OR_PARTITION"} 1',
    '{api="Fetch",error="OFFSET_OUT_OF_RANGE"} 1',
    '{api="Produce",error="MESSAGE_TOO_LARGE"} 3',
    '{api="Produce",error="UNKNOWN_TOPIC_OR_PARTITION"} 1',
  ]);
});

test('traffic counts by topic, and only topics that exist have series', async (t) => {
  const { client, samples } = await start(t);
  await client.request(ApiKey.Produce, 9, produce('orders', [SMALL]));
  await client.request(ApiKey.Produce, 9, produce('orders', [SMALL, LARGE]));
  await client.request(ApiKey.Produce, 9, produce('invented', [SMALL]));
  await client.request(ApiKey.Fetch, 11, fetchFrom(2, 99));
  assert.deepEqual(
    (await samples('chronik_topic_')).filter((line) => line.includes('_total')),
    [
      `bytes_in_total{topic="orders"} ${2 * SMALL.length}`,
      'records_in_total{topic="orders"} 4',
      `bytes_out_total{topic="orders"} ${SMALL.length}`,
      'produce_errors_total{topic="orders"} 1',
      'fetch_errors_total{topic="orders"} 1',
    ],
  );
  await client.request(ApiKey.DeleteTopics, 4, { topicNames: ['orders'], timeoutMs: 30_000 });
  assert.deepEqual(await samples('chronik_topic_bytes'), []);
});

test('thousands of topics have one series together, unless a scrape names a topic', () => {
  const traffic = new TopicTraffic({ topic: (name: string) => ({ name, id: name }), onChange: () => {} } as never);
  for (let at = 0; at < 3_000; at++) traffic.of(`t${at}`, '').produced(ErrorCode.NONE, 10, 1);
  const names = new Set(['chronik_topic_bytes_in_total']);
  const samples = (...topics: string[]) =>
    [...topicText(traffic, { names, topics: new Set(topics), partitions: 'auto' })].slice(1);
  assert.deepEqual(samples(), ['chronik_topic_bytes_in_total 30000\n']);
  assert.deepEqual(samples('t7'), ['chronik_topic_bytes_in_total{topic="t7"} 10\n']);
});

test('UNKNOWN_SERVER_ERROR is logged with its place and message', async (t) => {
  const { client, warnings } = await start(t);
  const unknownCodec = Buffer.from(SMALL);
  unknownCodec.writeInt16BE(7, 21);
  batchHeader.updateCrc(unknownCodec, 0);
  await client.request(ApiKey.Produce, 9, produce('orders', [SMALL, unknownCodec]));
  assert.match(warnings.join('\n'), /^Produce from .* UNKNOWN_SERVER_ERROR, name: orders, index: 1, errorMessage: \w/m);
});

test('the log names a group that is too large to store, and a setting that helps', async (t) => {
  const { client, warnings } = await start(t);
  const [groupId, bytes] = ['tenants', Buffer.alloc(600_000)];
  let memberId = '';
  const rebalance = async (): Promise<number> => {
    await client.request(ApiKey.FindCoordinator, 2, { key: groupId, keyType: 0 });
    const protocols = [{ name: 'range', metadata: bytes }];
    const join = { groupId, memberId, sessionTimeoutMs: 30_000, protocolType: 'consumer', protocols };
    const joined = await client.request<JoinGroupResponse>(ApiKey.JoinGroup, 0, join);
    memberId = joined.errorCode === ErrorCode.NONE ? joined.memberId : '';
    const sync = { ...joined, groupId, assignments: [{ memberId, assignment: bytes }] };
    return (await client.request<{ errorCode: number }>(ApiKey.SyncGroup, 2, sync)).errorCode;
  };
  await eventually(async () => (await rebalance()) === ErrorCode.UNKNOWN_SERVER_ERROR, 'the refusal');
  assert.match(
    warnings.join('\n'),
    /the group tenants: it takes \d+ bytes.*topic:__consumer_offsets max.message.bytes/,
  );
  const configs = [{ name: 'max.message.bytes', configOperation: 0, value: '2000000' }];
  const resources = [{ resourceType: 2, resourceName: '__consumer_offsets', configs }];
  await client.request(ApiKey.IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  await eventually(async () => (await rebalance()) === ErrorCode.NONE, 'the assignment');
});
