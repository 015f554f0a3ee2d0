import { gapStart, LONG_GAP_OFFSETS } from '../../client/index.ts';
import { type Position, type RecordSource, readPartitions } from './partition-reader.ts';
import type { ConsumedRecord } from './record.ts';

/** Maximum for --tail, whose records are kept in memory. */
export const TAIL_RECORDS_MAX = 10_000;
/** Factor by which the range grows when it had too few records, since compaction leaves gaps in the offsets. */
const WIDENING = 4;

/** The offset range of a partition. */
export interface PartitionRange {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly first: number;
  /** The last stable offset. */
  readonly end: number;
}

/** Returns the last records of all partitions together, merged by timestamp; each partition keeps its own order. */
export async function lastRecords(
  source: RecordSource,
  ranges: readonly PartitionRange[],
  count: number,
): Promise<ConsumedRecord[]> {
  const tails = ranges.map((range) => ({ ...range, start: range.end, width: count, records: [] as ConsumedRecord[] }));
  for (;;) {
    const open = tails.filter(({ start, first, records }) => start > first && records.length < count);
    if (open.length === 0)
      return newest(
        tails.map(({ records }) => records),
        count,
      );
    const read = new Map(open.map(({ partition }) => [partition, [] as ConsumedRecord[]]));
    const positions = open.map((tail): Position => {
      const endOffset = tail.start;
      tail.start = Math.max(endOffset - tail.width, tail.first);
      return { topic: tail.topic, topicId: tail.topicId, partition: tail.partition, offset: tail.start, endOffset };
    });
    for await (const records of readPartitions(source, positions)) {
      for (const record of records) read.get(record.partition)!.push(record);
      for (const kept of read.values()) if (kept.length > count) kept.splice(0, kept.length - count);
    }
    for (const tail of open) {
      const { topic, topicId, partition, first, start, width } = tail;
      const found = read.get(partition)!;
      tail.records = [...found, ...tail.records].slice(-count);
      if (found.length > 0 || width < LONG_GAP_OFFSETS) tail.width *= WIDENING;
      else {
        const between = (offset: number, endOffset: number) =>
          readPartitions(source, [{ topic, topicId, partition, offset, endOffset }]);
        tail.start = await gapStart(first, start, between);
      }
    }
  }
}

/** Merges the lists from their ends, taking the newest record each time. */
function newest(lists: readonly ConsumedRecord[][], count: number): ConsumedRecord[] {
  const taken: ConsumedRecord[] = [];
  const rest = lists.filter((records) => records.length > 0);
  while (taken.length < count && rest.length > 0) {
    let last = 0;
    for (const [index, records] of rest.entries()) {
      if (records.at(-1)!.timestamp > rest[last]!.at(-1)!.timestamp) last = index;
    }
    taken.push(rest[last]!.pop()!);
    if (rest[last]!.length === 0) rest.splice(last, 1);
  }
  return taken.reverse();
}
