import type { ScanRange } from '../../scan/index.ts';
import type { Snapshot } from '../messages.ts';
import { stateError } from '../sql-error.ts';
import { NO_BOUNDS } from './bounds.ts';
import type { EngineParts } from './parts.ts';
import type { TopicTable } from './topic-table.ts';

/**
 * Limits ranges to the records that a topic had when a transaction first read it. If this is that time, the connection
 * is told what the topic has. Throws SqlError if some of these records are deleted.
 */
export async function withinSnapshot(
  ranges: readonly ScanRange[],
  snapshot: Snapshot,
  { topic, topicId }: TopicTable,
  { catalog, send }: EngineParts,
): Promise<ScanRange[]> {
  const now = await catalog.ranges(topic, NO_BOUNDS);
  const pinned = snapshot.getOrInsertComputed(topic, () => {
    send({ kind: 'pinned', topic, pinned: { topicId, ranges: now } });
    return { topicId, ranges: now };
  });
  const byPartition = (all: readonly ScanRange[]): Map<number, ScanRange> =>
    new Map(all.map((each) => [each.partition, each]));
  const [current, first] = [byPartition(now), byPartition(pinned.ranges)];
  if (pinned.topicId !== topicId || pinned.ranges.some(({ partition, from }) => current.get(partition)?.from !== from))
    throw stateError('40001', `records of ${topic} were deleted after this transaction had read it`, 'begin it again');
  return ranges.flatMap(({ partition, from, to: end }) => {
    const { to = 0, held } = first.get(partition) ?? {};
    return from < Math.min(to, end) ? { partition, from, to: Math.min(to, end), held } : [];
  });
}
