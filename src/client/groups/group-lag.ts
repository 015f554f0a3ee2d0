import { lagOf } from '../../protocol/index.ts';
import type { KafkaClient } from '../kafka-client.ts';
import {
  EARLIEST,
  LATEST,
  type OffsetOrError,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from '../partitions/partition-offsets.ts';
import { type GroupMember, topicsOf } from './group-model.ts';
import { byTopicAndPartition, type CommittedOffset, committedOffsets } from './group-state.ts';

export interface PartitionLag extends TopicPartition {
  /** Null before the first commit. */
  readonly committed: number | null;
  /** Null, like `endOffset`, if the partition has no leader or no longer exists. */
  readonly logStartOffset: number | null;
  readonly endOffset: number | null;
  /** Null if it is unknown; see {@link lagOf}. */
  readonly lag: number | null;
  readonly member: string | null;
}

interface ReadingGroup {
  readonly committed: readonly CommittedOffset[];
  readonly members: readonly GroupMember[];
}

/** The partitions of topics, with their first and end offsets; null where these are unknown. */
export interface LogBounds {
  indexes(topic: string): readonly number[];
  start(partition: TopicPartition): number | null;
  end(partition: TopicPartition): number | null;
}

/** Every partition of the topics that a group reads: those with a committed offset, a member, or a subscription. */
export async function partitionLags(
  client: KafkaClient,
  group: string,
  members: readonly GroupMember[],
): Promise<PartitionLag[]> {
  return (await lagsOfGroups(client, [{ committed: await committedOffsets(client, group), members }]))[0]!;
}

/** The lags of many groups, in their order, with one request for the offsets of all partitions. */
export async function lagsOfGroups(client: KafkaClient, groups: readonly ReadingGroup[]): Promise<PartitionLag[][]> {
  const topics = new Set(groups.flatMap(topicsRead));
  const existing = topics.size === 0 ? [] : (await client.metadata([...topics])).topics;
  const known = new Map(existing.map(({ name, partitions }) => [name, partitions.map((each) => each.partitionIndex)]));
  const indexes = (topic: string): readonly number[] => known.get(topic) ?? [];
  const partitions = distinct(groups.flatMap((group) => partitionsRead(group, indexes)));
  const [ends, starts] = await Promise.all([
    offsetsAt(client, partitions, LATEST),
    offsetsAt(client, partitions, EARLIEST),
  ]);
  const logs: LogBounds = {
    indexes,
    start: (each) => numberOrNull(starts.get(partitionKey(each))),
    end: (each) => numberOrNull(ends.get(partitionKey(each))),
  };
  return groups.map((group) => groupLags(group, logs));
}

/** Computes a group's lag from offsets that were already fetched. */
export function groupLags(group: ReadingGroup, logs: LogBounds): PartitionLag[] {
  const offsets = new Map(group.committed.map((each) => [partitionKey(each), each.committed]));
  const owners = new Map(
    group.members.flatMap(({ member, assigned }) =>
      (assigned ?? []).map((each) => [partitionKey(each), member] as const),
    ),
  );
  return partitionsRead(group, logs.indexes).map((each) => {
    const key = partitionKey(each);
    const [committed, logStartOffset, endOffset] = [offsets.get(key) ?? null, logs.start(each), logs.end(each)];
    const lag = lagOf(committed, endOffset, logStartOffset);
    return { ...each, committed, logStartOffset, endOffset, lag, member: owners.get(key) ?? null };
  });
}

function partitionsRead(group: ReadingGroup, indexes: LogBounds['indexes']): TopicPartition[] {
  const all = topicsRead(group).flatMap((topic) => indexes(topic).map((partition) => ({ topic, partition })));
  return distinct([...all, ...group.committed]);
}

function topicsRead({ committed, members }: ReadingGroup): string[] {
  return [...new Set([...committed.map(({ topic }) => topic), ...members.flatMap(topicsOf)])];
}

function distinct(partitions: readonly TopicPartition[]): TopicPartition[] {
  const byKey = new Map(
    partitions.map(({ topic, partition }) => [partitionKey({ topic, partition }), { topic, partition }]),
  );
  return [...byKey.values()].sort(byTopicAndPartition);
}

function numberOrNull(offset: OffsetOrError | undefined): number | null {
  return typeof offset === 'number' ? offset : null;
}
