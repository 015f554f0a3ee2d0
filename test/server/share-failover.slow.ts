import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  changeSettings,
  existingTopics,
  groupByLeader,
  KafkaClient,
  KafkaError,
  ResourceType,
  sendRecords,
} from '../../src/client/index.ts';
import { shareAcknowledgeApi } from '../../src/protocol/generated/share-acknowledge.ts';
import { shareFetchApi } from '../../src/protocol/generated/share-fetch.ts';
import { shareGroupHeartbeatApi } from '../../src/protocol/generated/share-group-heartbeat.ts';
import { ErrorCode, iterateBatches, readRecords } from '../../src/protocol/index.ts';
import { startTestCluster } from '../../src/server/testing.ts';

const GROUP = 'jobs';
const ORDERS = { topic: 'orders', partition: 0 };
const ACCEPT = 1;
const [FIRST_EPOCH, LAST_EPOCH] = [0, -1];
const BATCH = 10;

/** A share consumer of one partition that opens a session for each batch, wherever the leader is. */
class Worker {
  readonly client: KafkaClient;
  readonly topicId: string;
  readonly memberId = 'AAAAAAAAAAAAAAAAAAAACQ';
  /** How often each record was accepted. */
  readonly accepted = new Map<string, number>();
  /** Records whose acknowledgement was not answered. */
  readonly uncertain = new Set<string>();

  constructor(client: KafkaClient, topicId: string) {
    this.client = client;
    this.topicId = topicId;
  }

  async join(): Promise<void> {
    await this.client.retry(async () => {
      const coordinator = await this.client.coordinator(GROUP);
      const request = { groupId: GROUP, memberId: this.memberId, memberEpoch: 0, subscribedTopicNames: ['orders'] };
      const { errorCode, errorMessage, assignment } = await coordinator.ask(shareGroupHeartbeatApi, request);
      if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
      if (assignment?.topicPartitions.length !== 1) throw new KafkaError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    });
  }

  /** Accepts the next records. */
  async work(): Promise<void> {
    const session = { groupId: GROUP, memberId: this.memberId };
    await this.client.retry(async () => {
      const [leader] = (
        await groupByLeader(this.client, [ORDERS], (_, error) => {
          throw error;
        })
      ).keys();
      const broker = await this.client.broker(leader!);
      const { topicId } = this;
      const partition = { partitionIndex: 0, acknowledgementBatches: [] };
      const limits = { maxWaitMs: 200, minBytes: 1, maxRecords: BATCH, batchSize: BATCH, forgottenTopicsData: [] };
      const topics = [{ topicId, partitions: [partition] }];
      const fetched = await broker.ask(shareFetchApi, {
        ...session,
        ...limits,
        shareSessionEpoch: FIRST_EPOCH,
        topics,
      });
      const found = fetched.responses[0]?.partitions[0];
      const failure = fetched.errorCode || (found?.errorCode ?? ErrorCode.NONE);
      if (failure !== ErrorCode.NONE) throw new KafkaError(failure);
      for (const { firstOffset, lastOffset } of found?.acquiredRecords ?? []) {
        const batch = { firstOffset, lastOffset, acknowledgeTypes: [ACCEPT] };
        const values = valuesIn(found!.records, firstOffset, lastOffset);
        const done = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [batch] }] }];
        const answer = await broker
          .ask(shareAcknowledgeApi, { ...session, shareSessionEpoch: LAST_EPOCH, topics: done })
          .catch(() => undefined);
        const errorCode = answer?.errorCode || answer?.responses[0]?.partitions[0]?.errorCode;
        for (const value of values) {
          if (errorCode === ErrorCode.NONE) this.accepted.set(value, (this.accepted.get(value) ?? 0) + 1);
          else this.uncertain.add(value);
        }
        return;
      }
    });
  }
}

function valuesIn(records: Buffer, first: number, last: number): string[] {
  return [...iterateBatches(records)]
    .flatMap((at) => readRecords(records, at, { uncompressedBytesMax: 1 << 20 }))
    .filter(({ offset }) => first <= offset && offset <= last)
    .map(({ value }) => String(value));
}

test('a share group continues where it was when leaders and coordinators stop', async () => {
  await using cluster = await startTestCluster({ topics: ['orders'] });
  const client = new KafkaClient(
    cluster.bootstrapServers.split(',').map((address) => {
      const [host, port] = address.split(':');
      return { host: host!, port: Number(port) };
    }),
  );
  try {
    const group = { resourceType: ResourceType.Group, resourceName: GROUP };
    await changeSettings(client, group, [['share.auto.offset.reset', 'earliest']], []);
    const [topic] = await existingTopics(client, ['orders']);
    const worker = new Worker(client, topic!.topicId);
    const values = Array.from({ length: 20 * BATCH }, (_, at) => `order ${at}`);
    await sendRecords(
      client,
      ORDERS,
      values.map((value) => ({ value: Buffer.from(value) })),
    );
    await worker.join();
    for (const nodeId of [1, 2, 3]) {
      for (let round = 0; round < 4; round++) await worker.work();
      await cluster.stopNode(nodeId);
      for (let round = 0; round < 2; round++) await worker.work();
      await cluster.startNode(nodeId);
      await worker.join();
    }
    const isDone = () => values.every((value) => worker.accepted.has(value) || worker.uncertain.has(value));
    for (let round = 0; round < 40 && !isDone(); round++) await worker.work();
    const missing = values.filter((value) => !worker.accepted.has(value) && !worker.uncertain.has(value));
    assert.deepEqual(missing, [], 'no record is lost');
    const repeated = [...worker.accepted].filter(([value, times]) => times > 1 && !worker.uncertain.has(value));
    assert.deepEqual(repeated, [], 'no accepted record is delivered again');
  } finally {
    client.close();
  }
});
