import { beforeOpen, type ScanRange, type ScanSource } from '../../scan/index.ts';
import { formatCursor } from './cursor.ts';
import { type FoundRecord, memoryBytes } from './found-record.ts';
import { mergeByTime } from './merge.ts';
import type { Place } from './place.ts';

/** A page ends early when its records have this many bytes. */
export const PAGE_BYTES = 16 * 1024 * 1024;

export interface Page {
  readonly records: readonly FoundRecord[];
  /** Cursors of what lies around these records; null at the beginning of the topic. There may always be newer ones. */
  readonly older: string | null;
  readonly newer: string;
}

export async function readPage(
  source: ScanSource,
  topic: string,
  place: Place,
  limit: number,
  signal: AbortSignal,
): Promise<Page> {
  const { order, ranges, readUncommitted } = place;
  const records: FoundRecord[] = [];
  let bytes = 0;
  const isNewestFirst = order === 'newest';
  let isEnd = true;
  for await (const found of mergeByTime({
    source,
    topic,
    ranges,
    isNewestFirst,
    readUncommitted,
    expected: limit,
    signal,
  })) {
    records.push(found);
    bytes += memoryBytes(found.record);
    if (records.length < limit && bytes < PAGE_BYTES) continue;
    isEnd = false;
    break;
  }
  return { records, ...cursorsAround(place, records, isEnd) };
}

/** The cursors for what comes before and after the records that were taken from a place; `isEnd`: there are no others in it. */
export function cursorsAround(
  { order, topicId, ranges, resumes }: Place,
  records: readonly { readonly partition: number; readonly record: { readonly offset: number } }[],
  isEnd: boolean,
): Pick<Page, 'older' | 'newer'> {
  // Where the page has stopped: everything beyond the last record of each partition is still to come.
  const reached = new Map([...resumes, ...edges(ranges, order === 'newest' ? 'to' : 'from')]);
  const start = new Map(reached);
  for (const { partition, record } of records) reached.set(partition, record.offset + (order === 'newest' ? 0 : 1));
  if (order === 'newest') {
    return {
      older: isEnd ? null : formatCursor('newest', topicId, reached),
      // Not behind an open transaction, whose records may still come.
      newer: formatCursor('oldest', topicId, new Map([...resumes, ...edges(beforeOpen(ranges), 'to')])),
    };
  }
  return { older: formatCursor('newest', topicId, start), newer: formatCursor('oldest', topicId, reached) };
}

function edges(ranges: readonly ScanRange[], end: 'from' | 'to'): Map<number, number> {
  return new Map(ranges.map((range) => [range.partition, range[end]]));
}
