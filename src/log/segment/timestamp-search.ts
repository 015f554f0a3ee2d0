import { batchHeader, type KafkaRecord, readRecords, STORED_UNCOMPRESSED_BYTES_MAX } from '../../protocol/index.ts';
import { EntryKind } from '../../raft/index.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { TimestampOffset } from '../record-log.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import type { Offset, TimestampMs } from '../types.ts';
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
  const accept = (time: TimestampMs, offset: Offset): boolean =>
    time >= timestamp && offset >= log.logStartOffset && offset < endOffset;
  // Search memory first: by the time the older segments have been searched, its entries may be flushed and evicted.
  let inMemory: TimestampOffset | undefined;
  for (const entry of log.unflushed()) {
    if (entry.baseOffset >= endOffset || inMemory !== undefined) break;
    if (entry.kind === EntryKind.Data && entry.maxTimestamp >= timestamp) inMemory = firstRecord(entry.data, accept);
  }
  for (const segment of [...log.segments]) {
    if (segment.maxTimestamp < timestamp || segment.nextOffset <= log.logStartOffset) continue;
    if (segment.baseOffset >= endOffset) return undefined;
    const start = await log.indexes.placeForTime(segment, timestamp, log.logStartOffset);
    let found: TimestampOffset | undefined;
    const visit = (batch: WalkedBatch): boolean => {
      if (batch.baseOffset >= endOffset) return false;
      if (batch.maxTimestamp >= timestamp) found = firstRecord(batch.bytes, accept);
      return found === undefined;
    };
    await walkReadable(files, log, segment, start, visit);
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
  const inRange = (offset: Offset): boolean => offset >= log.logStartOffset && offset < endOffset;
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
  // Entries in memory are read before the first `await`, because their buffer may be reused after it.
  const search = async (part: Segment | TailEntry): Promise<TimestampOffset | undefined> =>
    'data' in part ? latestRecord(part.data, inRange) : maxOfSegment(files, log, part, inRange);
  const found = await Promise.all(searched.map(search));
  return found.reduce(
    (latest, each) => ((each?.timestamp ?? -1) > (latest?.timestamp ?? -1) ? each : latest),
    undefined,
  );
}

async function maxOfSegment(
  files: FileCache,
  log: SearchedLog,
  segment: Segment,
  inRange: (offset: Offset) => boolean,
): Promise<TimestampOffset | undefined> {
  let found: TimestampOffset | undefined;
  const known = await log.indexes.placeForOffset(segment, segment.maxTimestampOffset);
  const visitKnown = (batch: WalkedBatch): boolean => {
    if (batch.lastOffset < segment.maxTimestampOffset) return true;
    found = firstRecord(batch.bytes, (time, offset) => time === segment.maxTimestamp && inRange(offset));
    return false;
  };
  await walkReadable(files, log, segment, known, visitKnown);
  if (found !== undefined) return found;
  // The record with the segment's largest timestamp is outside the range: check all records inside it.
  const visitAll = (batch: WalkedBatch): boolean => {
    if (batch.maxTimestamp <= (found?.timestamp ?? -1)) return true;
    const latest = latestRecord(batch.bytes, inRange);
    if (latest !== undefined && latest.timestamp > (found?.timestamp ?? -1)) found = latest;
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
  visit: (batch: WalkedBatch) => boolean,
): Promise<void> {
  const checked = (batch: WalkedBatch): boolean => {
    if (batch.lastOffset < logStartOffset) return true;
    checkBatch(segment, batch.bytes, 0, batch.position);
    return visit(batch);
  };
  return walkBatches(files, segment, start, segment.sizeBytes, checked, { whole: true });
}

function firstRecord(
  batch: Buffer,
  accept: (timestamp: TimestampMs, offset: Offset) => boolean,
): TimestampOffset | undefined {
  const record = recordsOf(batch).find(({ timestamp, offset }) => accept(timestamp, offset));
  return record && placeOf(batch, record);
}

/** The first record with the largest timestamp among those in range; undefined if none of them has one. */
function latestRecord(batch: Buffer, inRange: (offset: Offset) => boolean): TimestampOffset | undefined {
  let latest: KafkaRecord | undefined;
  for (const record of recordsOf(batch)) {
    if (record.timestamp > (latest?.timestamp ?? -1) && inRange(record.offset)) latest = record;
  }
  return latest && placeOf(batch, latest);
}

function recordsOf(batch: Buffer): readonly KafkaRecord[] {
  return readRecords(batch, 0, { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX });
}

function placeOf(batch: Buffer, { timestamp, offset }: KafkaRecord): TimestampOffset {
  return { timestamp, offset, leaderEpoch: batchHeader.partitionLeaderEpoch(batch, 0) };
}
