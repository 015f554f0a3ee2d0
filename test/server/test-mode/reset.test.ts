import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, beforeEach, test } from 'node:test';
import {
  ApiKey,
  ErrorCode,
  type FetchResponse,
  type HeartbeatResponse,
  type JoinGroupResponse,
  type ListOffsetsResponse,
  type MetadataResponse,
  type OffsetFetchResponse,
} from '../../../src/protocol/index.ts';
import { startTestServer } from '../../../src/server/testing.ts';
import { eventually } from '../../support/patience.ts';
import type { WireClient } from '../../support/wire-client.ts';
import { connect, kafkajs, produce, values } from './support.ts';

const kafka = await startTestServer({ topics: ['orders'], settings: { 'delete.topic.enable': false } });
after(() => kafka.stop());
const clients: WireClient[] = [];
beforeEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await kafka.reset();
});

const ORDERS_0 = [{ name: 'orders', partitionIndexes: [0] }];
/** The subscription and the assignment of the consumer protocol. */
const SUBSCRIPTION = Buffer.from('00000000000100066f7264657273ffffffff', 'hex');
const ASSIGNMENT = Buffer.from('00000000000100066f72646572730000000100000000ffffffff', 'hex');

async function open(): Promise<WireClient> {
  clients.push(await connect(kafka));
  return clients.at(-1)!;
}

async function join(client: WireClient) {
  await client.findCoordinator('billing');
  const { generationId, memberId } = await client.request<JoinGroupResponse>(ApiKey.JoinGroup, 3, {
    ...{ groupId: 'billing', sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000, memberId: '' },
    ...{ protocolType: 'consumer', protocols: [{ name: 'range', metadata: SUBSCRIPTION }] },
  });
  const member = { groupId: 'billing', generationId, memberId };
  await client.request(ApiKey.SyncGroup, 2, { ...member, assignments: [{ memberId, assignment: ASSIGNMENT }] });
  return member;
}

async function resetWith(client: WireClient, member: object): Promise<void> {
  const isRemoved = async () => (await client.request<HeartbeatResponse>(ApiKey.Heartbeat, 2, member)).errorCode !== 0;
  await Promise.all([kafka.reset(), eventually(isRemoved, 'the removal')]);
}

function commit(client: WireClient, committedOffset: number, committedLeaderEpoch = -1): Promise<unknown> {
  const partitions = [{ partitionIndex: 0, committedOffset, committedLeaderEpoch, committedMetadata: '' }];
  const request = {
    groupId: 'billing',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 'orders', partitions }],
  };
  return client.request(ApiKey.OffsetCommit, 7, request);
}

async function committed(client: WireClient): Promise<number> {
  await client.findCoordinator('billing');
  const request = { groupId: 'billing', topics: ORDERS_0 };
  const { topics } = await client.request<OffsetFetchResponse>(ApiKey.OffsetFetch, 5, request);
  return topics[0]!.partitions[0]!.committedOffset;
}

/** The end of partition 0, from a request that also names `others`. */
async function latest(client: WireClient, ...others: number[]): Promise<number> {
  const partitions = [0, ...others].map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
  const request = { replicaId: -1, topics: [{ name: 'orders', partitions }] };
  const { topics } = await client.request<ListOffsetsResponse>(ApiKey.ListOffsets, 1, request);
  return topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === 0)!.offset;
}

async function fetchError(client: WireClient, fetchOffset: number, currentLeaderEpoch = -1): Promise<number> {
  const partitions = [{ partition: 0, fetchOffset, currentLeaderEpoch, partitionMaxBytes: 1_000 }];
  const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', partitions }] };
  return (await client.request<FetchResponse>(ApiKey.Fetch, 11, request)).responses[0]!.partitions[0]!.errorCode;
}

async function epochOf(client: WireClient, name: string): Promise<number> {
  const request = { topics: [{ name }], allowAutoTopicCreation: true };
  const epoch = async () =>
    (await client.request<MetadataResponse>(ApiKey.Metadata, 9, request)).topics[0]!.partitions[0]?.leaderEpoch ?? -1;
  await eventually(async () => (await epoch()) > 0, 'a leader');
  return epoch();
}

const write = (count: number) => kafka.produce('orders', Array(count).fill({ value: 'order' }));

test('epochs rise with a reset, also of a topic that a client creates', async () => {
  await epochOf(await open(), 'created');
  await kafka.restartNode();
  const client = await open();
  const before = [await epochOf(client, 'orders'), await epochOf(client, 'created')] as const;
  await kafka.reset();
  await kafka.reset();
  assert.ok((await epochOf(client, 'orders')) > before[0] && (await epochOf(client, 'created')) > before[1]);
  assert.equal(await fetchError(client, 0, before[0]), ErrorCode.FENCED_LEADER_EPOCH);
});

test('the last commit of a removed member is not stored, however late it comes', async () => {
  const client = await open();
  await resetWith(client, await join(client));
  await write(2);
  await commit(client, 1);
  assert.equal(await committed(await open()), -1);
  await commit(await open(), 2);
  assert.equal(await committed(await open()), 2);
});

test('the last commit of a removed member is not stored if it comes over a new connection', async () => {
  const client = await open();
  const member = await join(client);
  await write(2);
  await fetchError(client, 2);
  await resetWith(client, member);
  await kafka.restartNode();
  await write(3);
  const next = await open();
  await committed(next);
  await commit(next, 2);
  assert.equal(await committed(await open()), -1);
});

test('a consumer without a group neither commits its old position nor continues at it', async () => {
  const client = await open();
  await write(2);
  await committed(client);
  const epoch = await epochOf(client, 'orders');
  await fetchError(client, 2);
  await kafka.reset();
  await write(3);
  await commit(client, 2);
  await commit(client, 2, epoch);
  assert.equal(await committed(await open()), -1);
  assert.equal(await fetchError(await open(), 2), ErrorCode.NONE, 'another client may begin there');
  assert.equal(await fetchError(client, 2), ErrorCode.OFFSET_OUT_OF_RANGE);
  assert.deepEqual([await latest(client), await latest(client)], [0, 3]);
  assert.deepEqual([await fetchError(client, 0), await fetchError(client, 2)], [0, 0]);
});

test('two consumers that are taken for the same one both get the end at the time of the reset', async () => {
  const first = await open();
  await write(2);
  await fetchError(first, 2);
  await kafka.reset();
  await write(3);
  assert.equal(await fetchError(first, 2), ErrorCode.OFFSET_OUT_OF_RANGE);
  await kafka.restartNode();
  const second = await open();
  assert.equal(await fetchError(second, 2), ErrorCode.OFFSET_OUT_OF_RANGE);
  assert.deepEqual([await latest(await open()), await latest(second), await latest(second)], [0, 0, 3]);
});

test('a consumer that discards a partly failed response gets the same start again', async () => {
  const client = await open();
  await write(2);
  await fetchError(client, 2);
  await kafka.reset();
  await write(3);
  assert.equal(await fetchError(client, 2), ErrorCode.OFFSET_OUT_OF_RANGE);
  const UNKNOWN_PARTITION = 7;
  assert.equal(await latest(client, UNKNOWN_PARTITION), 0);
  assert.deepEqual([await latest(client), await latest(client)], [0, 3]);
});

test('a member that asks late gets the end at the time of the wait, or of the reset', async () => {
  const client = await open();
  const member = await join(client);
  await write(1);
  await kafka.waitForGroup('billing', { members: 1, timeoutMs: 0 });
  await write(2);
  assert.equal(await latest(client), 3, 'a look at the end is no search for a position');
  await committed(client);
  assert.deepEqual([await latest(client), await latest(client)], [1, 3]);

  await resetWith(client, member);
  await write(2);
  const { memberId } = await join(client);
  await committed(client);
  assert.equal(await latest(client), 0);

  await client.request(ApiKey.LeaveGroup, 2, { groupId: 'billing', memberId });
  const next = await open();
  await join(next);
  await committed(next);
  assert.equal(await latest(next), 2, 'a new consumer starts at the real end');
});

test('a member that takes a failed OffsetFetch for no offset gets the end at the time of the reset', async () => {
  const client = await open();
  await resetWith(client, await join(client));
  await write(2);
  await join(client);
  await kafka.addFault({ api: 'OffsetFetch', action: 'error', error: 'NOT_COORDINATOR', times: 1 });
  const request = { groupId: 'billing', topics: ORDERS_0 };
  const { errorCode, topics } = await client.request<OffsetFetchResponse>(ApiKey.OffsetFetch, 3, request);
  assert.deepEqual([errorCode, topics], [ErrorCode.NOT_COORDINATOR, []]);
  assert.deepEqual([await latest(client), await latest(client)], [0, 2]);
});

test('a reset names a producer that may send a failed write again', async () => {
  await kafka.addFault({ api: 'Produce', action: 'error', error: 'NOT_ENOUGH_REPLICAS' });
  await produce(await open(), 'refused');
  const [[warning]] = await Promise.all([once(process, 'warning'), kafka.reset()]);
  assert.match(warning.message, /^the last write of the client \S+ to orders-0 has failed/);
});

test('no write that was sent before a reset has returned is in the next test', async () => {
  const client = await open();
  await kafka.addFault({ api: 'Produce', action: 'delay', ms: 1_000_000 });
  let isReset = false;
  const sent = (async () => {
    let count = 0;
    while (!isReset) assert.deepEqual(await produce(client, String(count++)), [0]);
    return count;
  })();
  await eventually(async () => (await kafka.faults())[0]!.fired === 1, 'the delay');
  await kafka.reset();
  isReset = true;
  await sent;
  assert.deepEqual(await values(kafka), []);
});

test('a reset creates the topics that it is given, as GET /test/topics describes them', async (t) => {
  const admin = kafkajs(kafka).admin();
  t.after(() => admin.disconnect());
  const configEntries = [{ name: 'cleanup.policy', value: 'compact' }];
  await admin.createTopics({ topics: [{ topic: 'prices', numPartitions: 3, configEntries }] });
  await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 2 }] });
  const topics = async () => (await fetch(`${kafka.url}/test/topics`)).text();
  const before = await topics();
  assert.match(before, /"prices","partitions":3,.*"cleanup.policy":"compact"/);
  await fetch(`${kafka.url}/test/reset`, { method: 'POST', body: before });
  assert.equal(await topics(), before);
});

test('records keep their bytes, and headers their names and order', async () => {
  const headerList = [
    { name: 'offset', value: Buffer.of(200) },
    { name: 'hop', value: 'a' },
    { name: 'hop', value: null },
  ];
  await kafka.produce('orders', [
    { key: Buffer.of(0xff, 1), value: Buffer.from('text'), headerList },
    { value: 'plain', headers: { a: 'b' } },
  ]);
  const [first, second] = await kafka.records('orders', { keyFormat: 'binary' });
  assert.deepEqual([first!.key, first!.value, 'headerList' in second!], ['/wE=', 'text', false]);
  assert.deepEqual(first!.headerList, [
    { name: 'offset', value: '\ufffd', valueBase64: 'yA==' },
    ...headerList.slice(1),
  ]);
});
