import type { Uuid } from '../../../base/index.ts';
import type { PartitionsByTopic, TargetMetadata } from './assignment.ts';

interface StoredTargetMetadata {
  readonly assignmentEpoch: number;
  readonly assignmentTimestamp: number;
}

interface StoredPartitions {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export function toStoredMetadata({ assignmentEpoch, assignmentTimestampMs }: TargetMetadata): StoredTargetMetadata {
  return { assignmentEpoch, assignmentTimestamp: assignmentTimestampMs };
}

export function fromStoredMetadata({ assignmentEpoch, assignmentTimestamp }: StoredTargetMetadata): TargetMetadata {
  return { assignmentEpoch, assignmentTimestampMs: assignmentTimestamp };
}

export function partitionList(byTopic: PartitionsByTopic): StoredPartitions[] {
  return [...byTopic].map(([topicId, partitions]) => ({ topicId, partitions }));
}

export function partitionMap(topics: readonly StoredPartitions[]): PartitionsByTopic {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, [...partitions].sort((a, b) => a - b)]));
}
