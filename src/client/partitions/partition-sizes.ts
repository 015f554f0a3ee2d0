import { AclOperation } from '../../api/index.ts';
import { describeClusterApi } from '../../protocol/generated/describe-cluster.ts';
import {
  type DescribeLogDirsResponseDescribeLogDirsPartition,
  describeLogDirsApi,
} from '../../protocol/generated/describe-log-dirs.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { groupByLeader, groupByTopic, partitionKey, type TopicPartition } from './partition-offsets.ts';

/** The size of a partition, as its leader reports it. */
export interface PartitionSize {
  /** Size on the disk: the log, its search index and its vectors. */
  readonly sizeBytes: number;
  /** The part of `sizeBytes` that is not the log; null if the broker does not report it. */
  readonly indexSizeBytes: number | null;
  /** Size in the object store; null without a store. */
  readonly remoteSizeBytes: number | null;
  /** The first offset on the disk of the leader; null without an object store. */
  readonly localStartOffset: number | null;
}

export const UNKNOWN_SIZE = { sizeBytes: null, indexSizeBytes: null, remoteSizeBytes: null, localStartOffset: null };

export function sizeOfReplica({
  partitionSize,
  indexSize,
  remoteSize,
  localStartOffset,
}: DescribeLogDirsResponseDescribeLogDirsPartition): PartitionSize {
  return {
    sizeBytes: partitionSize + Math.max(0, indexSize),
    indexSizeBytes: indexSize < 0 ? null : indexSize,
    remoteSizeBytes: remoteSize < 0 ? null : remoteSize,
    localStartOffset: localStartOffset < 0 ? null : localStartOffset,
  };
}

/** The size without the index: what retention limits, and what a move copies. */
export function logBytesOf(size: Readonly<Record<'sizeBytes' | 'indexSizeBytes', number | null>>): number {
  return (size.sizeBytes ?? 0) - (size.indexSizeBytes ?? 0);
}

/** Sums over the partitions of a topic; null if none reports the figure. */
export function totalSize(sizes: readonly (PartitionSize | undefined)[]) {
  const sum = (name: keyof PartitionSize): number | null => {
    const known = sizes.flatMap((size) => size?.[name] ?? []);
    return known.length === 0 ? null : known.reduce((all, each) => all + each, 0);
  };
  return {
    sizeBytes: sum('sizeBytes'),
    indexSizeBytes: sum('indexSizeBytes'),
    remoteSizeBytes: sum('remoteSizeBytes'),
  };
}

/** Asked first, because each denied request for sizes would add a line to the audit log. */
export async function maySeeSizes(connection: KafkaConnection): Promise<boolean> {
  const rights = await connection.ask(describeClusterApi, { includeClusterAuthorizedOperations: true });
  return (rights.clusterAuthorizedOperations & (1 << AclOperation.Describe)) !== 0;
}

/** Returns sizes by {@link partitionKey}; omits partitions that the broker does not report. */
export async function partitionSizes(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, PartitionSize>> {
  const sizes = new Map<string, PartitionSize>();
  const byLeader = await groupByLeader(client, partitions, () => {});
  await Promise.allSettled(
    [...byLeader].map(async ([leader, led]) => {
      const topics = [...groupByTopic(led)].map(([topic, indexes]) => ({ topic, partitions: indexes }));
      const connection = await client.broker(leader);
      if (!(await maySeeSizes(connection))) return;
      const { results } = await connection.ask(describeLogDirsApi, { topics });
      for (const { name, partitions: listed } of results.flatMap((folder) => folder.topics))
        for (const each of listed)
          if (!each.isFutureKey)
            sizes.set(partitionKey({ topic: name, partition: each.partitionIndex }), sizeOfReplica(each));
    }),
  );
  return sizes;
}
