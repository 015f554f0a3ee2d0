import { consumerGroupDescribeApi } from '../../protocol/generated/consumer-group-describe.ts';
import { describeGroupsApi } from '../../protocol/generated/describe-groups.ts';
import { listGroupsApi } from '../../protocol/generated/list-groups.ts';
import { offsetFetchApi } from '../../protocol/generated/offset-fetch.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';
import { groupByTopic, type TopicPartition } from '../partitions/partition-offsets.ts';
import { classicGroup } from './classic-group.ts';
import { consumerGroup } from './group-descriptions.ts';
import { type GroupState, stateName } from './group-model.ts';
import { streamsGroupState } from './streams-group-state.ts';

const { NONE, GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION } = ErrorCode;

export interface CommittedOffset extends TopicPartition {
  readonly committed: number;
  /** Metadata that the consumer committed with the offset; usually absent or empty. */
  readonly metadata?: string;
}

/** State and members of a group; undefined if there is none of that name. */
export function groupState(client: KafkaClient, group: string): Promise<GroupState | undefined> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(group);
    return (
      (await newProtocolState(coordinator, group)) ??
      (await classicState(coordinator, group)) ??
      (await streamsGroupState(client, coordinator, group)) ??
      // Fall back to ListGroups, which also covers share groups.
      (await listedState(coordinator, group))
    );
  });
}

/** Describes a group with the consumer protocol (KIP-848). Undefined for other groups. */
async function newProtocolState(coordinator: KafkaConnection, group: string): Promise<GroupState | undefined> {
  const request = { groupIds: [group], includeAuthorizedOperations: false };
  const answer = await coordinator.ask(consumerGroupDescribeApi, request).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(UNSUPPORTED_VERSION)) return undefined;
    throw error;
  });
  const described = answer?.groups[0];
  if (described === undefined) return undefined;
  const { errorCode, errorMessage } = described;
  if (errorCode !== NONE) {
    if (isRetriable(errorCode)) throw new KafkaError(errorCode, errorMessage);
    return undefined;
  }
  return consumerGroup(described);
}

async function classicState(coordinator: KafkaConnection, group: string): Promise<GroupState | undefined> {
  const { groups } = await coordinator.ask(describeGroupsApi, { groups: [group] }, 5);
  const { errorCode, groupState: state } = groups[0]!;
  if (errorCode === GROUP_ID_NOT_FOUND || (errorCode === NONE && state === 'Dead')) return undefined;
  if (errorCode !== NONE) throw new KafkaError(errorCode);
  return classicGroup(groups[0]!);
}

async function listedState(coordinator: KafkaConnection, group: string): Promise<GroupState | undefined> {
  const { errorCode, groups } = await coordinator.ask(listGroupsApi, {});
  if (errorCode !== NONE) throw new KafkaError(errorCode);
  const listed = groups.find(({ groupId }) => groupId === group);
  if (listed === undefined) return undefined;
  const { groupState: state, groupType: type, protocolType } = listed;
  return { state: stateName(state), type: type.toLowerCase(), protocol: null, protocolType, members: [] };
}

/** Returns a group's committed offsets, sorted by topic and partition. */
export function committedOffsets(client: KafkaClient, group: string): Promise<CommittedOffset[]> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const { errorCode, topics } = await coordinator.ask(offsetFetchApi, { groupId: group, topics: null }, 7);
    if (errorCode !== NONE) throw new KafkaError(errorCode);
    const committed = topics.flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ committedOffset }) => committedOffset >= 0)
        .map(({ partitionIndex: partition, committedOffset, metadata }) => ({
          topic,
          partition,
          committed: committedOffset,
          ...(metadata === null || metadata === '' ? {} : { metadata }),
        })),
    );
    return committed.sort(byTopicAndPartition);
  });
}

/**
 * Rejects with UNSTABLE_OFFSET_COMMIT while an open transaction has an offset of the group in one of the partitions. A
 * request for all offsets leaves out a partition whose first offset is in such a transaction.
 */
export async function requireStableOffsets(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<void> {
  if (partitions.length === 0) return;
  const topics = [...groupByTopic(partitions)].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
  const answer = await (await client.coordinator(groupId)).ask(
    offsetFetchApi,
    { groupId, topics, requireStable: true },
    7,
  );
  if (answer.errorCode !== NONE) throw new KafkaError(answer.errorCode);
  for (const { name, partitions: results } of answer.topics) {
    const open = results.find(({ errorCode }) => errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT);
    if (open !== undefined) throw new KafkaError(open.errorCode, undefined, `${name}-${open.partitionIndex}`);
  }
}

export function byTopicAndPartition(a: TopicPartition, b: TopicPartition): number {
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
}

/** Formats partitions as `orders-0 orders-1`. */
export function partitionNames(partitions: readonly TopicPartition[]): string {
  return [...groupByTopic(partitions)]
    .flatMap(([topic, indexes]) => indexes.map((partition) => `${topic}-${partition}`))
    .join(' ');
}
