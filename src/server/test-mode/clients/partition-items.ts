import type { MetadataView } from '../../../metadata/index.ts';
import { type Message, partitionOf, topicOf } from '../request-subjects.ts';

/** `orders-0`. */
export type PartitionName = string;

export function partitionName(topic: string | undefined, partition: number | undefined): PartitionName {
  return `${topic}-${partition}`;
}

/** The items for partitions in a list of topics of a request or response, without those of unknown topic ids. */
export function* partitionItems(topics: unknown, metadata: MetadataView): Iterable<[PartitionName, Message]> {
  for (const item of (topics ?? []) as readonly Message[]) {
    const topic = topicOf(item, metadata);
    if (topic === undefined) continue;
    for (const each of (item['partitions'] ?? item['partitionData'] ?? item['partitionResponses']) as Message[])
      yield [partitionName(topic, partitionOf(each)), each];
  }
}
