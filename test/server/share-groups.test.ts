import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AcknowledgeType } from '../../src/broker/share/state/record-state.ts';
import type {
  AlterShareGroupOffsetsResponse,
  CreateTopicsResponse,
  FetchResponse,
  FindCoordinatorResponse,
  IncrementalAlterConfigsResponse,
  ProduceResponse,
  ShareGroupHeartbeatResponse,
} from '../../src/protocol/index.ts';
import { ApiKey, ErrorCode } from '../../src/protocol/index.ts';
import { startTestServer, type TestServer } from '../../src/server/testing.ts';
import { ShareConsumer } from '../broker/share/support/share-consumer.ts';
import { batchOf, recordsIn } from '../broker/support/batches.ts';
import { WireClient } from '../support/wire-client.ts';

const GROUP_RESOURCE = 32;
const WAIT = { maxWaitMs: 30_000 };
const { Accept, Release, Reject } = AcknowledgeType;

async function connect({ bootstrapServers }: TestServer): Promise<WireClient> {
  return WireClient.connect(Number(bootstrapServers.split(':')[1]));
}

async function createTopic(client: WireClient, name: string, configs: Record<string, string> = {}): Promise<string> {
  const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  const topics = [{ name, numPartitions: 1, replicationFactor: -1, assignments: [], configs: entries }];
  const created = await client.request<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 30_000 });
  assert.equal(created.topics[0]!.errorCode, 0);
  return created.topics[0]!.topicId;
}

async function configureGroup(client: WireClient, group: string, settings: Record<string, string>): Promise<void> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: group, configs }];
  const answer = await client.request<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, {
    resources,
    validateOnly: false,
  });
  assert.equal(answer.responses[0]!.errorCode, 0, String(answer.responses[0]!.errorMessage));
}

async function produce(client: WireClient, topicId: string, ...values: string[]): Promise<void> {
  const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf(...values) }] }];
  const request = { acks: -1, timeoutMs: 30_000, topicData };
  const answer = await client.request<ProduceResponse>(ApiKey.Produce, 13, request);
  assert.equal(answer.responses[0]!.partitionResponses[0]!.errorCode, 0);
}

/** Ends the session of a consumer and its membership. */
async function leave(consumer: ShareConsumer): Promise<void> {
  assert.equal(await consumer.acknowledge([], -1), 0);
  await leaveGroup(consumer);
  consumer.client.close();
}

/** Keeps the session, as a frozen consumer does whose membership has timed out. */
async function leaveGroup(consumer: ShareConsumer): Promise<void> {
  const request = { groupId: 'workers', memberId: consumer.memberId, memberEpoch: -1, subscribedTopicNames: null };
  const answer = await consumer.client.request<ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, 1, request);
  assert.equal(answer.errorCode, 0);
}

/** Joins the group "workers" and waits for its partition. */
async function join(server: TestServer, memberId: string, topicId: string): Promise<ShareConsumer> {
  const client = await connect(server);
  const key = { keyType: 0, coordinatorKeys: ['workers'] };
  for (;;) {
    const { coordinators } = await client.request<FindCoordinatorResponse>(ApiKey.FindCoordinator, 4, key);
    if (coordinators[0]!.errorCode === ErrorCode.NONE) break;
  }
  for (let memberEpoch = 0; ;) {
    const answer = await client.request<ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, 1, {
      groupId: 'workers',
      memberId,
      memberEpoch,
      subscribedTopicNames: ['orders'],
    });
    assert.equal(answer.errorCode, 0, String(answer.errorMessage));
    if ((answer.assignment?.topicPartitions.length ?? 0) > 0) {
      return new ShareConsumer(client, 'workers', memberId, topicId);
    }
    memberEpoch = answer.memberEpoch;
  }
}

test('the consumers of a share group get the records of a topic, and rejected ones become dead letters', async () => {
  await using server = await startTestServer();
  const admin = await connect(server);
  const orders = await createTopic(admin, 'orders');
  const letters = await createTopic(admin, 'dlq.orders', { 'errors.deadletterqueue.group.enable': 'true' });
  await configureGroup(admin, 'workers', {
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': 'dlq.orders',
    'errors.deadletterqueue.copy.record.enable': 'true',
  });
  await produce(admin, orders, 'a', 'b', 'c');

  const one = await join(server, 'one', orders);
  assert.deepEqual((await one.fetch(WAIT)).records, ['0=a*1', '1=b*1', '2=c*1']);
  assert.equal(await one.acknowledge([[0, 2, Accept, Reject, Release]]), 0);
  const two = await join(server, 'two', orders);
  assert.deepEqual((await two.fetch(WAIT)).records, ['2=c*2']);
  assert.equal(await two.acknowledge([[2, 2, Accept]]), 0);

  const { responses } = await admin.request<FetchResponse>(ApiKey.Fetch, 13, {
    ...WAIT,
    minBytes: 1,
    topics: [{ topicId: letters, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }],
    forgottenTopicsData: [],
  });
  const [letter] = recordsIn(responses[0]!.partitions[0]!.records);
  assert.equal(String(letter!.value), 'b');
  assert.equal(String(letter!.headers.find(({ key }) => key === '__dlq.errors.offset')!.value), '1');

  await leave(one);
  await leave(two);
  const reset = await admin.request<AlterShareGroupOffsetsResponse>(ApiKey.AlterShareGroupOffsets, 0, {
    groupId: 'workers',
    topics: [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset: 1 }] }],
  });
  assert.equal(reset.errorCode, 0, String(reset.errorMessage));
  const three = await join(server, 'three', orders);
  assert.deepEqual((await three.fetch(WAIT)).records, ['1=b*1', '2=c*1']);
  three.client.close();
  admin.close();
});

const RESET = {
  groupId: 'workers',
  topics: [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
};

for (const [change, make] of Object.entries({
  reset: (admin: WireClient) => admin.request(ApiKey.AlterShareGroupOffsets, 0, RESET),
  deletion: (admin: WireClient) => admin.request(ApiKey.DeleteGroups, 2, { groupsNames: ['workers'] }),
})) {
  test(`the ${change} of a share group takes effect although a former member keeps its session`, async () => {
    await using server = await startTestServer();
    const admin = await connect(server);
    const orders = await createTopic(admin, 'orders');
    await configureGroup(admin, 'workers', { 'share.auto.offset.reset': 'earliest' });
    await produce(admin, orders, 'a');
    const frozen = await join(server, 'frozen', orders);
    await frozen.fetch(WAIT);
    assert.equal(await frozen.acknowledge([[0, 0, Accept]]), 0);
    await leaveGroup(frozen);
    await make(admin);
    await produce(admin, orders, 'b');
    const next = await join(server, 'next', orders);
    assert.deepEqual((await next.fetch(WAIT)).records, [], 'the leader drops the old state');
    assert.deepEqual((await next.fetch(WAIT)).records, ['0=a*1', '1=b*1']);
    for (const client of [admin, frozen.client, next.client]) client.close();
  });
}
