import { describeLogDirsApi } from '../../protocol/generated/describe-log-dirs.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { groupByLeader, groupByTopic, partitionKey, type TopicPartition } from './partition-offsets.ts';

/** The size of a partition, as its leader reports it. */
export interface PartitionSize {
  /** Size on the leader's disk. */
  readonly sizeBytes: number;
  /** Size in the object store; null without a store. */
  readonly remoteSizeBytes: number | null;
  /** The first offset on the disk of the leader; null without an object store. */
  readonly localStartOffset: number | null;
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
      const { results } = await (await client.broker(leader)).ask(describeLogDirsApi, { topics });
      for (const { name, partitions: listed } of results.flatMap((folder) => folder.topics))
        for (const { partitionIndex, partitionSize, isFutureKey, remoteSize, localStartOffset } of listed)
          if (!isFutureKey)
            sizes.set(partitionKey({ topic: name, partition: partitionIndex }), {
              sizeBytes: partitionSize,
              remoteSizeBytes: remoteSize < 0 ? null : remoteSize,
              localStartOffset: localStartOffset < 0 ? null : localStartOffset,
            });
    }),
  );
  return sizes;
}
