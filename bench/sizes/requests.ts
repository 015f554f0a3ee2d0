import {
  ApiKey,
  batchHeader,
  buildBatch,
  ErrorCode,
  iterateBatches,
  type RecordInput,
} from '../../src/protocol/index.ts';
import type { WireClient } from '../../test/support/wire-client.ts';

/** Special timestamps of ListOffsets. */
const [LATEST, LATEST_TIERED] = [-1n, -5n];

export const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

export interface TopicPlan {
  readonly name: string;
  readonly partitions: number;
  /** Default: 1. */
  readonly replicationFactor?: number;
  /** The nodes of every partition, instead of a replication factor. */
  readonly replicas?: readonly number[];
  readonly configs?: Readonly<Record<string, string>>;
}

/** Returns true for error codes after which a client retries. Throws for all other errors. */
function mustRetry(code: number, what: string): boolean {
  if (code === ErrorCode.NONE) return false;
  const transient: readonly number[] = [
    ErrorCode.CONCURRENT_TRANSACTIONS,
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ErrorCode.NOT_COORDINATOR,
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ];
  if (!transient.includes(code)) throw new Error(`${what}: error ${code}`);
  return true;
}

async function untilAccepted(what: string, attempt: () => Promise<readonly number[]>): Promise<void> {
  const deadline = performance.now() + 300_000;
  while ((await attempt()).filter((code) => mustRetry(code, what)).length > 0) {
    if (performance.now() > deadline) throw new Error(`${what}: not within 300 s`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

export async function createTopics(client: WireClient, topics: readonly TopicPlan[]): Promise<void> {
  const body = {
    topics: topics.map(({ name, partitions, replicationFactor = 1, replicas, configs = {} }) => ({
      name,
      numPartitions: replicas ? -1 : partitions,
      replicationFactor: replicas ? -1 : replicationFactor,
      assignments: replicas ? range(partitions).map((partitionIndex) => ({ partitionIndex, brokerIds: replicas })) : [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    })),
    timeoutMs: 120_000,
  };
  const answer = await client.request<{ topics: { name: string; errorCode: number }[] }>(ApiKey.CreateTopics, 5, body);
  for (const { name, errorCode } of answer.topics) mustRetry(errorCode, `creating ${name}`);
}

/** Sends one batch for each partition in one request, and retries those that fail temporarily. */
export async function produce(
  client: WireClient,
  topic: string,
  partitions: readonly number[],
  records: readonly RecordInput[],
  options: { producerId?: number; producerEpoch?: number; transactionalId?: string } = {},
): Promise<void> {
  const producer = options.producerId === undefined ? {} : { producerEpoch: 0, baseSequence: 0 };
  const timestamp = Date.now();
  const stamped = records.map((record) => ({ ...record, timestamp }));
  const { transactionalId = null } = options;
  const batch = buildBatch(stamped, { ...producer, ...options, transactional: transactionalId !== null });
  let left = partitions;
  await untilAccepted(`producing to ${topic}`, async () => {
    const partitionData = left.map((index) => ({ index, records: batch }));
    const body = { transactionalId, acks: -1, timeoutMs: 120_000, topicData: [{ name: topic, partitionData }] };
    type Answer = { responses: { partitionResponses: { index: number; errorCode: number }[] }[] };
    const answer = await client.request<Answer>(ApiKey.Produce, 12, body);
    const results = answer.responses.flatMap((each) => each.partitionResponses);
    left = results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map(({ index }) => index);
    return results.map(({ errorCode }) => errorCode);
  });
}

/** Returns the size of partition 0 on the server's disk. */
export async function topicBytes(client: WireClient, topic: string): Promise<number> {
  type Answer = { results: { topics: { partitions: { partitionSize: number | bigint }[] }[] }[] };
  const answer = await client.request<Answer>(ApiKey.DescribeLogDirs, 2, { topics: [{ topic, partitions: [0] }] });
  const sizes = answer.results.flatMap((each) => each.topics.flatMap((one) => one.partitions));
  return sizes.reduce((sum, { partitionSize }) => sum + Number(partitionSize), 0);
}

/** Commits an offset for each partition, like a consumer that is not a member of a group. */
export async function commitOffsets(
  client: WireClient,
  group: string,
  topic: string,
  partitions: readonly number[],
): Promise<void> {
  const body = {
    groupId: group,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [
      {
        name: topic,
        partitions: partitions.map((partitionIndex) => ({
          partitionIndex,
          committedOffset: 1n,
          committedMetadata: '',
        })),
      },
    ],
  };
  await untilAccepted(`committing for ${group}`, async () => {
    type Answer = { topics: { partitions: { errorCode: number }[] }[] };
    const answer = await client.request<Answer>(ApiKey.OffsetCommit, 8, body);
    return [...new Set(answer.topics.flatMap((each) => each.partitions.map(({ errorCode }) => errorCode)))];
  });
}

/** Finds the coordinator of a group (type 0) or transactional id (1). The first such request creates its topic. */
export async function findCoordinator(client: WireClient, key: string, keyType = 0): Promise<void> {
  await untilAccepted(`finding the coordinator of ${key}`, async () => {
    type Answer = { errorCode: number };
    return [(await client.request<Answer>(ApiKey.FindCoordinator, 2, { key, keyType })).errorCode];
  });
}

/** Returns the number of offsets committed by the group, after waiting until its coordinator has loaded. */
export async function committedOffsets(client: WireClient, group: string): Promise<number> {
  await findCoordinator(client, group);
  let count = 0;
  await untilAccepted(`reading the offsets of ${group}`, async () => {
    type Answer = { errorCode: number; topics: { partitions: unknown[] }[] };
    const answer = await client.request<Answer>(ApiKey.OffsetFetch, 5, { groupId: group, topics: null });
    count = answer.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    return [answer.errorCode];
  });
  return count;
}

/** Fetches the offsets of all groups in one request, as administrators do, and returns their number. */
export async function offsetsOfGroups(client: WireClient, groups: readonly string[]): Promise<number> {
  type Answer = { groups: { errorCode: number; topics: { partitions: unknown[] }[] }[] };
  const body = { groups: groups.map((groupId) => ({ groupId, topics: null })) };
  const answer = await client.request<Answer>(ApiKey.OffsetFetch, 8, body);
  return answer.groups.flatMap(({ topics }) => topics.flatMap(({ partitions }) => partitions)).length;
}

export async function listGroups(client: WireClient): Promise<number> {
  return (await client.request<{ groups: unknown[] }>(ApiKey.ListGroups, 4, { statesFilter: [] })).groups.length;
}

/** Requests the metadata of all topics and returns the number of partitions. */
export async function describeAllTopics(client: WireClient): Promise<number> {
  type Answer = { topics: { partitions: unknown[] }[] };
  const answer = await client.request<Answer>(ApiKey.Metadata, 9, { topics: null, allowAutoTopicCreation: false });
  return answer.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
}

export async function setTopicConfig(client: WireClient, topic: string, name: string, value: string): Promise<void> {
  const resources = [{ resourceType: 2, resourceName: topic, configs: [{ name, configOperation: 0, value }] }];
  await untilAccepted(`setting ${name} of ${topic}`, async () => {
    type Answer = { responses: { errorCode: number }[] };
    const answer = await client.request<Answer>(ApiKey.IncrementalAlterConfigs, 1, { resources });
    return answer.responses.map(({ errorCode }) => errorCode);
  });
}

/** Fetches once, with the limits of a Java consumer, from an offset for each partition. Returns the next offsets. */
export async function fetchFrom(client: WireClient, topic: string, offsets: readonly number[]): Promise<number[]> {
  type Answer = {
    responses: { partitions: { partitionIndex: number; errorCode: number; records: Buffer | null }[] }[];
  };
  const next = [...offsets];
  await untilAccepted(`fetching from ${topic}`, async () => {
    const partitions = next.map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 1 << 20 }));
    const body = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 << 20, topics: [{ topic, partitions }] };
    const results = (await client.request<Answer>(ApiKey.Fetch, 6, body)).responses.flatMap((each) => each.partitions);
    for (const { partitionIndex, records } of results) {
      if (records === null) continue;
      for (const at of iterateBatches(records)) next[partitionIndex] = batchHeader.lastOffset(records, at) + 1;
    }
    return results.map(({ errorCode }) => errorCode);
  });
  return next;
}

/** Whether the object store has all records of the partitions. */
export async function isUploaded(client: WireClient, topic: string, partitions: readonly number[]): Promise<boolean> {
  const offsetsAt = async (timestamp: bigint): Promise<number[]> => {
    type Answer = { topics: { partitions: { offset: number | bigint }[] }[] };
    const topics = [{ name: topic, partitions: partitions.map((partitionIndex) => ({ partitionIndex, timestamp })) }];
    const answer = await client.request<Answer>(ApiKey.ListOffsets, 9, { replicaId: -1, isolationLevel: 0, topics });
    return answer.topics[0]!.partitions.map(({ offset }) => Number(offset));
  };
  const ends = await offsetsAt(LATEST);
  return (await offsetsAt(LATEST_TIERED)).every((offset, at) => offset + 1 === ends[at]);
}

/** Aborts transactions of one producer, each with a record in every partition. */
export async function abortTransactions(
  client: WireClient,
  topic: string,
  partitions: readonly number[],
  count: number,
): Promise<void> {
  const transactionalId = 'aborting';
  let producer = { producerId: -1, producerEpoch: -1 };
  const nextEpoch = (what: string, apiKey: number, body: object): Promise<void> =>
    untilAccepted(what, async () => {
      type Answer = { errorCode: number; producerId: number | bigint; producerEpoch: number };
      const { errorCode, producerId, producerEpoch } = await client.request<Answer>(apiKey, 5, {
        transactionalId,
        ...producer,
        ...body,
      });
      if (errorCode === ErrorCode.NONE) producer = { producerId: Number(producerId), producerEpoch };
      return [errorCode];
    });
  await findCoordinator(client, transactionalId, 1);
  await nextEpoch('starting a producer', ApiKey.InitProducerId, { transactionTimeoutMs: 60_000 });
  for (const _transaction of range(count)) {
    await produce(client, topic, partitions, [{ value: Buffer.from('aborted') }], { transactionalId, ...producer });
    await nextEpoch('aborting a transaction', ApiKey.EndTxn, { committed: false });
  }
}
