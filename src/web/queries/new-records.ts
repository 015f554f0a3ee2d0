import { counted } from '../../base/index.ts';
import { EARLIEST, existingTopics, findOffsets, type KafkaClient } from '../../client/index.ts';
import type { Positions } from '../../saved-queries/index.ts';
import { type RangePoint, resolveRange, type ScanRange } from '../scan/index.ts';

const LOSSES_MAX = 3;

/** The offsets of some topics after a position. */
export interface NewRecords {
  readonly topics: readonly { readonly topic: string; readonly topicId: string }[];
  /** One for each partition, in their order. */
  readonly ranges: readonly (ScanRange & { readonly topic: string })[];
}

/**
 * Finds the records after `positions`, up to the first open transaction. A topic without a position begins at `start`;
 * a new partition, and a topic that was created again, at their first record. `loss` says what was deleted unread.
 */
export async function newRecords(
  kafka: KafkaClient,
  names: readonly string[],
  positions: Positions,
  start: RangePoint,
): Promise<NewRecords & { readonly loss: string | undefined }> {
  const described = names.length === 0 ? [] : await existingTopics(kafka, names);
  const ranges: NewRecords['ranges'][number][] = [];
  const losses: string[] = [];
  for (const description of described) {
    const topic = description.name!;
    const known = Object.hasOwn(positions, topic) ? positions[topic] : undefined;
    const offsets = known?.topicId === description.topicId ? known.offsets : [];
    if (known !== undefined && known.topicId !== description.topicId)
      losses.push(`${topic} was deleted and created again, so its last records may not have been read`);
    const all = await resolveRange(kafka, topic, { description, from: known === undefined ? start : 'earliest' });
    for (const { partition, from, to } of all) {
      const next = offsets[partition] ?? (known?.topicId === description.topicId ? 0 : from);
      if (next < from)
        losses.push(`${counted(from - next, 'offset')} of ${topic}-${partition} were deleted before they were read`);
      // A new leader may briefly report an earlier end, which must not move the position back.
      ranges.push({ topic, partition, from: Math.max(from, next), to: Math.max(to, next) });
    }
  }
  const more = losses.length > LOSSES_MAX ? [`and ${losses.length - LOSSES_MAX} more`] : [];
  const loss = [...losses.slice(0, LOSSES_MAX), ...more].join('; ') || undefined;
  return { topics: described.map(({ name, topicId }) => ({ topic: name!, topicId })), ranges, loss };
}

/** Says which of these records were deleted since they were found, and so perhaps before they were read. */
export async function deletedSince(kafka: KafkaClient, { ranges }: NewRecords): Promise<string | undefined> {
  const filled = ranges.filter(({ from, to }) => from < to);
  for (const [topic, own] of Map.groupBy(filled, ({ topic }) => topic)) {
    const partitions = own.map(({ partition }) => partition);
    const starts = await findOffsets(kafka, topic, partitions, EARLIEST, true);
    const cut = own.find(({ partition, from }) => starts.get(partition)!.offset > from);
    if (cut !== undefined) return `records of ${topic}-${cut.partition} were deleted while they were read`;
  }
  return undefined;
}

/** The topics of `positions` that are no longer among `topics`, and may have had unread records. */
export function activeButGone(positions: Positions, topics: readonly string[]): string[] {
  return Object.entries(positions).flatMap(([topic, { isActive }]) =>
    isActive && !topics.includes(topic) ? topic : [],
  );
}

export function positionsAfter({ topics, ranges }: NewRecords): Positions {
  const byTopic = Map.groupBy(ranges, ({ topic }) => topic);
  return Object.fromEntries(
    topics.map(({ topic, topicId }) => {
      const own = byTopic.get(topic)!;
      return [topic, { topicId, offsets: own.map(({ to }) => to), isActive: own.some(({ from, to }) => from < to) }];
    }),
  );
}

export function offsetCount({ ranges }: NewRecords): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** The first `share` of each range, with at least one offset unless `share` is 0. */
export function firstPart(records: NewRecords, share: number): NewRecords {
  const ranges = records.ranges.map((each) => ({ ...each, to: each.from + Math.ceil(share * (each.to - each.from)) }));
  return { topics: records.topics, ranges };
}
