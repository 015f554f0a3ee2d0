import { EntryKind } from '../../raft/index.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { TimestampOffset } from '../record-log.ts';
import { holdEntries, type TailEntry } from '../tail/tail-entry.ts';
import type { Offset, TimestampMs } from '../types.ts';
import type { BatchTimes, TimeRange } from './batch-times.ts';
import type { IndexReader } from './index-reader.ts';
import type { IndexedPlace } from './index-rows.ts';
import type { Segment } from './segment.ts';
import { checkBatch, type WalkedBatch, walkBatches } from './segment-walk.ts';

/** The part of a log that a search needs: the segments, then the unflushed entries, oldest first. */
export interface SearchedLog {
  readonly segments: readonly Segment[];
  readonly unflushed: () => Iterable<TailEntry>;
  readonly logStartOffset: Offset;
  readonly indexes: IndexReader;
  readonly times: BatchTimes;
}

/**
 * Finds the first record at or after `timestamp` in [logStartOffset, endOffset). Errors: DiskError,
 * LogError('damaged').
 */
export async function findTimestamp(
  files: FileCache,
  log: SearchedLog,
  timestamp: TimestampMs,
  endOffset: Offset,
): Promise<TimestampOffset | undefined> {
  const range = { least: timestamp, from: log.logStartOffset, to: endOffset };
  const entries = [...log.unflushed()].filter(
    ({ kind, baseOffset, maxTimestamp }) =>
      kind === EntryKind.Data && baseOffset < endOffset && maxTimestamp >= timestamp,
  );
  const segments = [...log.segments];
  // Memory first, so that its entries need not be held while the disk is read.
  const inMemory = await holding(entries, async () => {
    for (const { data } of entries) {
      const found = await log.times.first(data, range);
      if (found !== undefined) return found;
    }
    return undefined;
  });
  for (const segment of segments) {
    if (segment.maxTimestamp < timestamp || segment.nextOffset <= log.logStartOffset) continue;
    if (segment.baseOffset >= endOffset) return undefined;
    const start = await log.indexes.placeForTime(segment, timestamp, log.logStartOffset);
    let found: TimestampOffset | undefined;
    await walkReadable(files, log, segment, start, async (batch) => {
      if (batch.baseOffset >= endOffset) return false;
      if (batch.maxTimestamp >= timestamp) found = await log.times.first(batch.bytes, range);
      return found === undefined;
    });
    if (found !== undefined) return found;
  }
  return inMemory;
}

/** Finds the first record with the largest timestamp in [logStartOffset, endOffset); undefined if no record has one. */
export async function findMaxTimestamp(
  files: FileCache,
  log: SearchedLog,
  endOffset: Offset,
): Promise<TimestampOffset | undefined> {
  const range = { least: 0, from: log.logStartOffset, to: endOffset };
  const entries = [...log.unflushed()].filter(({ nextOffset }) => nextOffset <= endOffset);
  const parts = [...log.segments, ...entries].filter(
    ({ baseOffset, nextOffset }) => nextOffset > log.logStartOffset && baseOffset < endOffset,
  );
  // The range may start or end within a part, whose largest timestamp may then belong to a record outside it.
  const isCut = (part: Segment | TailEntry): boolean =>
    part.baseOffset < log.logStartOffset || part.nextOffset > endOffset;
  let whole: Segment | TailEntry | undefined;
  for (const part of parts) if (!isCut(part) && part.maxTimestamp > (whole?.maxTimestamp ?? -1)) whole = part;
  const searched = parts.filter(
    (part) => part === whole || (isCut(part) && part.maxTimestamp >= (whole?.maxTimestamp ?? 0)),
  );
  const search = (part: Segment | TailEntry): Promise<TimestampOffset | undefined> =>
    'data' in part ? holding([part], () => log.times.latest(part.data, range)) : maxOfSegment(files, log, part, range);
  const found = await Promise.all(searched.map(search));
  return found.reduce(
    (latest, each) => ((each?.timestamp ?? -1) > (latest?.timestamp ?? -1) ? each : latest),
    undefined,
  );
}

/** Keeps the bytes of entries during a search; they could otherwise be flushed and reused. */
async function holding<Found>(entries: readonly TailEntry[], search: () => Promise<Found>): Promise<Found> {
  const release = holdEntries(entries);
  try {
    return await search();
  } finally {
    release?.();
  }
}

async function maxOfSegment(
  files: FileCache,
  log: SearchedLog,
  segment: Segment,
  range: TimeRange,
): Promise<TimestampOffset | undefined> {
  let found: TimestampOffset | undefined;
  const { maxTimestamp, maxTimestampOffset } = segment;
  const known = await log.indexes.placeForOffset(segment, maxTimestampOffset);
  const visitKnown = async (batch: WalkedBatch): Promise<boolean> => {
    if (batch.lastOffset < maxTimestampOffset) return true;
    found = await log.times.first(batch.bytes, { ...range, least: maxTimestamp });
    return false;
  };
  await walkReadable(files, log, segment, known, visitKnown);
  if (found !== undefined) return found;
  // The record with the segment's largest timestamp is outside the range: check all records inside it.
  const visitAll = async (batch: WalkedBatch): Promise<boolean> => {
    const least = (found?.timestamp ?? -1) + 1;
    if (batch.maxTimestamp >= least) found = (await log.times.latest(batch.bytes, { ...range, least })) ?? found;
    return true;
  };
  const start = await log.indexes.placeForOffset(segment, log.logStartOffset);
  await walkReadable(files, log, segment, start, visitAll);
  return found;
}

/** Visits the batches from the log start on, and checks them. Damage in deleted records must not fail a search. */
function walkReadable(
  files: FileCache,
  { logStartOffset }: SearchedLog,
  segment: Segment,
  start: IndexedPlace,
  visit: (batch: WalkedBatch) => Promise<boolean>,
): Promise<void> {
  const checked = (batch: WalkedBatch): boolean | Promise<boolean> => {
    if (batch.lastOffset < logStartOffset) return true;
    checkBatch(segment, batch.bytes, 0, batch.position);
    return visit(batch);
  };
  return walkBatches(files, segment, start, segment.sizeBytes, checked, { whole: true });
}
