import { AclOperation } from '../../api/index.ts';
import { listOffsetsApi } from '../../protocol/generated/list-offsets.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { KafkaError } from '../errors.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';

/** Special timestamps of ListOffsets. */
export const EARLIEST = -2;
export const LATEST = -1;
/** The record with the highest timestamp (KIP-734). */
export const MAX_TIMESTAMP = -3;
/** The first record that the leader need not load from an object store (KIP-405). */
export const EARLIEST_LOCAL = -4;

/** Encodes the isolation level for Fetch and ListOffsets. */
export function isolationLevel(isReadCommitted: boolean): number {
  return isReadCommitted ? 1 : 0;
}

/** An offset and the timestamp of its record; both -1 if there is none. */
export interface FoundOffset {
  readonly offset: number;
  readonly timestamp: number;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** An offset, or why there is none. */
export type OffsetOrError = number | KafkaError;

/** How long a report waits for a partition that has no leader. */
const REPORT_TIMEOUT_MS = 3_000;
const ELECTION_TIMEOUT_MS = 15_000;
const { NONE, LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

export function partitionKey({ topic, partition }: TopicPartition): string {
  // No topic has a colon in its name.
  return `${topic}:${partition}`;
}

interface OffsetsOptions {
  /** The topics as this client has just described them. The first attempt then needs no metadata. */
  readonly described?: readonly MetadataResponseTopic[] | undefined;
  readonly patienceMs?: number;
  /** Uses read_committed, so that the end is the last stable offset. */
  readonly isStable?: boolean;
}

/**
 * Returns each partition's offset at a timestamp, by {@link partitionKey}; -1 if no record is that new. A partition
 * that stays without a leader gets an error instead, without affecting the others.
 */
export async function offsetsAt(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timestamp: number,
  options: OffsetsOptions = {},
): Promise<Map<string, OffsetOrError>> {
  const found = await listOffsets(client, partitions, timestamp, options);
  return new Map([...found].map(([key, each]) => [key, each instanceof KafkaError ? each : each.offset]));
}

/** Returns the offset at a timestamp for partitions of one topic. Throws KafkaError if any partition fails. */
export async function findOffsets(
  client: KafkaClient,
  topic: string,
  indexes: readonly number[],
  timestamp: number,
  readUncommitted: boolean,
): Promise<Map<number, FoundOffset>> {
  const partitions = indexes.map((partition) => ({ topic, partition }));
  const options = { patienceMs: ELECTION_TIMEOUT_MS, isStable: !readUncommitted };
  const found = await listOffsets(client, partitions, timestamp, options);
  return new Map(
    partitions.map((each) => {
      const answer = found.get(partitionKey(each)) ?? new KafkaError(LEADER_NOT_AVAILABLE);
      if (answer instanceof KafkaError) throw new KafkaError(answer.code, undefined, `${topic}-${each.partition}`);
      return [each.partition, answer];
    }),
  );
}

async function listOffsets(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timestamp: number,
  { patienceMs = REPORT_TIMEOUT_MS, isStable = false, described }: OffsetsOptions,
): Promise<Map<string, FoundOffset | KafkaError>> {
  const found = new Map<string, FoundOffset | KafkaError>();
  if (partitions.length === 0) return found;
  const isOpen = (each: TopicPartition): boolean => {
    const answer = found.get(partitionKey(each));
    return answer === undefined || (answer instanceof KafkaError && isRetriable(answer.code));
  };
  const ask = async (): Promise<void> => {
    const open = partitions.filter(isOpen);
    const known = found.size === 0 ? described : undefined;
    for (const [key, answer] of await askLeaders(client, open, timestamp, isStable, known)) found.set(key, answer);
    const unanswered = open.find(isOpen);
    if (unanswered !== undefined) throw found.get(partitionKey(unanswered));
  };
  await client.retry(ask, patienceMs).catch((error: unknown) => {
    if (!(error instanceof KafkaError) || found.size === 0) throw error;
  });
  return found;
}

async function askLeaders(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timestamp: number,
  isStable: boolean,
  described: OffsetsOptions['described'],
): Promise<Map<string, FoundOffset | KafkaError>> {
  const found = new Map<string, FoundOffset | KafkaError>();
  const answer = (each: TopicPartition, result: FoundOffset | KafkaError): void =>
    void found.set(partitionKey(each), result);
  const byLeader = await groupByLeader(client, partitions, answer, described);
  await Promise.all(
    [...byLeader].map(async ([leader, led]) => {
      const topics = [...groupByTopic(led)].map(([name, indexes]) => ({
        name,
        partitions: indexes.map((partitionIndex) => ({ partitionIndex, timestamp })),
      }));
      try {
        const answered = await (await client.broker(leader)).ask(listOffsetsApi, {
          replicaId: client.replicaId,
          isolationLevel: isolationLevel(isStable),
          topics,
        });
        for (const { name, partitions } of answered.topics)
          for (const { partitionIndex, errorCode, offset, timestamp } of partitions)
            answer(
              { topic: name, partition: partitionIndex },
              errorCode === NONE ? { offset, timestamp } : new KafkaError(errorCode),
            );
      } catch {
        // The metadata may name another leader in a moment.
        for (const each of led) answer(each, new KafkaError(LEADER_NOT_AVAILABLE));
      }
    }),
  );
  return found;
}

/** Groups partitions by the address of their leader. Partitions without a leader go to `refuse`. */
export async function groupByLeader<Partition extends TopicPartition>(
  client: KafkaClient,
  partitions: readonly Partition[],
  refuse: (partition: Partition, error: KafkaError) => void,
  described?: OffsetsOptions['described'],
): Promise<Map<{ readonly host: string; readonly port: number }, Partition[]>> {
  const { topics, brokers } =
    described === undefined
      ? await client.metadata([...new Set(partitions.map(({ topic }) => topic))])
      : { topics: described, brokers: client.knownBrokers };
  const topicErrors = new Map(topics.map(({ name, errorCode }) => [name, errorCode]));
  const leaderIds = new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [partitionKey({ topic: name ?? '', partition: each.partitionIndex }), each.leaderId]),
    ),
  );
  const leaders = new Map(brokers.map((broker) => [broker.nodeId, broker]));
  const grouped = new Map<{ host: string; port: number }, Partition[]>();
  for (const each of partitions) {
    const leaderId = leaderIds.get(partitionKey(each));
    const leader = leaders.get(leaderId ?? -1);
    if (leader !== undefined) {
      const group = grouped.get(leader);
      if (group === undefined) grouped.set(leader, [each]);
      else group.push(each);
    } else if (leaderId === undefined)
      refuse(each, new KafkaError(topicErrors.get(each.topic) || UNKNOWN_TOPIC_OR_PARTITION));
    else refuse(each, new KafkaError(LEADER_NOT_AVAILABLE));
  }
  return grouped;
}

export function groupByTopic(partitions: readonly TopicPartition[]): Map<string, number[]> {
  const grouped = new Map<string, number[]>();
  for (const { topic, partition } of partitions) {
    const indexes = grouped.get(topic);
    if (indexes === undefined) grouped.set(topic, [partition]);
    else indexes.push(partition);
  }
  return grouped;
}

/** Returns the metadata of topics in the order of `names`. Throws KafkaError if one does not exist. */
export async function existingTopics(
  client: KafkaClient,
  names: readonly string[],
  withOperations = false,
): Promise<readonly MetadataResponseTopic[]> {
  const { topics } = await client.metadata(names, withOperations);
  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  return names.map((name) => {
    const topic = byName.get(name);
    if (topic === undefined || topic.errorCode === UNKNOWN_TOPIC_OR_PARTITION)
      throw new KafkaError(UNKNOWN_TOPIC_OR_PARTITION, `there is no topic ${name}`);
    // A topic that is being created or has no leader still exists.
    if (topic.errorCode !== NONE && topic.errorCode !== LEADER_NOT_AVAILABLE)
      throw new KafkaError(topic.errorCode, undefined, name);
    return topic;
  });
}

/** Whether the user may read the topic. The metadata must include the authorized operations. */
export function mayRead({ topicAuthorizedOperations }: MetadataResponseTopic): boolean {
  return (topicAuthorizedOperations & (1 << AclOperation.Read)) !== 0;
}
