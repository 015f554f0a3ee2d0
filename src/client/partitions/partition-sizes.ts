import { describeLogDirsApi } from '../../protocol/generated/describe-log-dirs.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { groupByLeader, groupByTopic, partitionKey, type TopicPartition } from './partition-offsets.ts';

/** What a partition takes, as its leader knows. */
export interface PartitionSize {
  /** On the disk of the leader. */
  readonly sizeBytes: number;
  /** In the object store; null without one. */
  readonly remoteSizeBytes: number | null;
  /** The first offset on the disk of the leader; null without an object store. */
  readonly localStartOffset: number | null;
}

/** Sizes by {@link partitionKey}; none where the broker does not tell. */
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
