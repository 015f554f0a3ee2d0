// A running group knows its position in a partition without a commit only in memory. If it moves after the producers,
// auto.offset.reset=latest skips what they have written meanwhile. So a promotion gives it an offset there.
import { type CommittedOffset, EARLIEST, groupState, offsetsAt, partitionKey, topicsOf } from '../../client/index.ts';
import type { PresentTopics, Sides } from './sides.ts';

/**
 * Returns offsets for the partitions that a group reads at the source without a commit, in topics that are promoted or
 * about to be. These are the log starts: a member that waits at the end looks like one that has yet to commit a backlog.
 */
export async function startOffsets(
  { source, here }: Sides,
  group: string,
  committed: readonly CommittedOffset[],
  topics: PresentTopics,
): Promise<CommittedOffset[]> {
  const ending = [...topics.values()].filter(({ state }) => state !== 'copying');
  if (ending.length === 0) return [];
  const members = (await groupState(source, group))?.members ?? [];
  // A classic group does not show its subscriptions during a rebalance.
  const shown = members.flatMap(topicsOf);
  const read = new Set(shown.length === 0 && members.length > 0 ? committed.map(({ topic }) => topic) : shown);
  const known = new Set(committed.map(partitionKey));
  const missing = ending
    .filter(({ name }) => read.has(name))
    .flatMap(({ name: topic, promotion, image }) =>
      (promotion ?? image).partitions.map((_, partition) => ({ topic, partition })),
    )
    .filter((each) => !known.has(partitionKey(each)));
  if (missing.length === 0) return [];
  const starts = await offsetsAt(here, missing, EARLIEST);
  return missing.map((each) => {
    const offset = starts.get(partitionKey(each))!;
    if (typeof offset !== 'number') throw offset;
    return { ...each, committed: offset };
  });
}
