import { type Admin, type ClusterMetadata, FetchIsolationLevels } from '@platformatic/kafka';
import { whenLed } from '../connection/session.ts';
import { CommandError } from '../failure.ts';

/** Special timestamps of ListOffsets. */
export const EARLIEST = -2n;
export const LATEST = -1n;

/** The metadata of topics that must exist. The client library names internal ones without saying anything of them. */
export async function topicMetadata(admin: Admin, topics: readonly string[]): Promise<ClusterMetadata> {
  const metadata = await whenLed(() => admin.metadata({ topics: [...topics], forceUpdate: true }));
  for (const topic of topics)
    if (metadata.topics.get(topic) === undefined)
      throw new CommandError(`topic ${topic} is internal: this command does not show it or change it`);
  return metadata;
}

/**
 * Offsets of partitions at a timestamp (special ones too), by `topic:partition`; -1 where there is no such record. `committed` leaves out
 * what follows the start of an open transaction, as reading does.
 */
export async function offsetsAt(
  admin: Admin,
  partitions: ReadonlyMap<string, readonly number[]>,
  timestamp: bigint,
  { committed = false } = {},
): Promise<Map<string, bigint>> {
  const listed = await admin.listOffsets({
    isolationLevel: committed ? FetchIsolationLevels.READ_COMMITTED : FetchIsolationLevels.READ_UNCOMMITTED,
    topics: [...partitions].map(([name, indexes]) => ({
      name,
      partitions: indexes.map((partitionIndex) => ({ partitionIndex, timestamp })),
    })),
  });
  const offsets = new Map<string, bigint>();
  for (const topic of listed) {
    for (const { partitionIndex, offset } of topic.partitions) offsets.set(`${topic.name}:${partitionIndex}`, offset);
  }
  return offsets;
}

/** 0, 1 … count - 1. */
export function indexes(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}
