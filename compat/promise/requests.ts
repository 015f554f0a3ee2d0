// What the command line cannot do: transactions, and acknowledgements in a share group.
import { groupByLeader, type KafkaClient, KafkaError, type TopicPartition } from '../../src/client/index.ts';
import { KeyType } from '../../src/client/kafka-client.ts';
import { endTxnApi } from '../../src/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { produceApi } from '../../src/protocol/generated/produce.ts';
import { shareAcknowledgeApi } from '../../src/protocol/generated/share-acknowledge.ts';
import { shareFetchApi } from '../../src/protocol/generated/share-fetch.ts';
import { shareGroupHeartbeatApi } from '../../src/protocol/generated/share-group-heartbeat.ts';
import { buildBatch, ErrorCode, type RecordInput } from '../../src/protocol/index.ts';
import { until } from '../../test/support/system/expect.ts';

export const PATIENCE_MS = 60_000;
/** Adds partitions to a transaction by itself (KIP-890), and still names topics. */
const PRODUCE_VERSION = 12;
const ACCEPT = 1;

function checked<Answer extends { readonly errorCode: number }>(answer: Answer): Answer {
  if (answer.errorCode !== ErrorCode.NONE) throw new KafkaError(answer.errorCode);
  return answer;
}

async function leaderOf(client: KafkaClient, place: TopicPartition) {
  const leaders = await groupByLeader(client, [place], (_, error) => {
    throw error;
  });
  return client.broker([...leaders.keys()][0]!);
}

export interface Transaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export function beginTransaction(client: KafkaClient, transactionalId: string): Promise<Transaction> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(transactionalId, KeyType.Transaction);
    const request = { transactionalId, transactionTimeoutMs: 2 ** 31 - 1 };
    const { producerId, producerEpoch } = checked(await coordinator.ask(initProducerIdApi, request));
    return { transactionalId, producerId, producerEpoch };
  }, PATIENCE_MS);
}

export async function sendInTransaction(
  client: KafkaClient,
  { transactionalId, producerId, producerEpoch }: Transaction,
  place: TopicPartition,
  baseSequence: number,
  record: RecordInput,
): Promise<void> {
  const records = buildBatch([record], { producerId, producerEpoch, baseSequence, transactional: true });
  const topicData = [{ name: place.topic, partitionData: [{ index: place.partition, records }] }];
  const request = { transactionalId, acks: -1, timeoutMs: 10_000, topicData };
  await client.retry(async () => {
    const { responses } = await (await leaderOf(client, place)).ask(produceApi, request, PRODUCE_VERSION);
    checked(responses[0]!.partitionResponses[0]!);
  }, PATIENCE_MS);
}

export async function endTransaction(client: KafkaClient, transaction: Transaction, committed: boolean): Promise<void> {
  await client.retry(async () => {
    const coordinator = await client.coordinator(transaction.transactionalId, KeyType.Transaction);
    checked(await coordinator.ask(endTxnApi, { ...transaction, committed }));
  }, PATIENCE_MS);
}

/** As a member of a share group, acquires records of partition 0, accepts some, and leaves. Returns the acquired offsets. */
export async function acquire(
  client: KafkaClient,
  groupId: string,
  topic: string,
  accepted: readonly number[],
): Promise<number[]> {
  const member = { groupId, memberId: 'AAAAAAAAAAAAAAAAAAAAAg' };
  const heartbeat = (memberEpoch: number) =>
    client.retry(async () => {
      const request = { ...member, memberEpoch, subscribedTopicNames: [topic] };
      checked(await (await client.coordinator(groupId)).ask(shareGroupHeartbeatApi, request));
    }, PATIENCE_MS);
  await heartbeat(0);
  const { topicId } = (await client.metadata([topic])).topics[0]!;
  const topics = (offsets: readonly number[]) => {
    const batches = offsets.map((each) => ({ firstOffset: each, lastOffset: each, acknowledgeTypes: [ACCEPT] }));
    return [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: batches }] }];
  };
  const leader = await leaderOf(client, { topic, partition: 0 });
  const acquired: number[] = [];
  await until(PATIENCE_MS, `${groupId} gets records`, async () => {
    const limits = { maxWaitMs: 500, minBytes: 1, maxRecords: 100, batchSize: 100 };
    const request = { ...member, ...limits, shareSessionEpoch: 0, topics: topics([]), forgottenTopicsData: [] };
    const { responses } = await leader.ask(shareFetchApi, request);
    for (const { firstOffset, lastOffset } of responses[0]?.partitions[0]?.acquiredRecords ?? [])
      for (let offset = firstOffset; offset <= lastOffset; offset++) acquired.push(offset);
    return acquired.length > 0;
  });
  const closing = { ...member, shareSessionEpoch: -1, topics: topics(accepted) };
  for (const { partitions } of checked(await leader.ask(shareAcknowledgeApi, closing)).responses)
    checked(partitions[0]!);
  await heartbeat(-1);
  return acquired;
}
