import type { Offset, SegmentsToUpload, SegmentToUpload, TimestampMs } from '../../log/index.ts';
import { type ExpiryLimits, expiryOf, ofLocal, ofRemote } from './retention-plan.ts';
import { mayCopy, type RemoteContents, type UploadedPartition } from './types.ts';
import { dueSegments, endOfInterval, mergeStart, objectLength } from './upload-plan.ts';
import type { Uploads } from './uploads.ts';

/** The result of an upload round: the remote contents to commit, and when to check the partition again. */
export interface Round {
  readonly contents: RemoteContents;
  /** Whether another round can start without waiting. */
  readonly hasMore: boolean;
  /** Wall clock; Infinity: when something has changed. */
  readonly nextMs: TimestampMs;
  /** When the oldest segment expires because of its age. */
  readonly expiryMs: TimestampMs;
}

/**
 * Uploads the log's records after the end of `contents`, and leaves out expired ones. For logs that are not compacted,
 * so that no segment changes once it is closed. The records before `neededTo` are uploaded whatever the lag.
 */
export async function copyAppended(
  partition: UploadedPartition,
  contents: RemoteContents,
  uploads: Uploads,
  nowMs: TimestampMs,
  expiryLimits: ExpiryLimits | undefined,
  neededTo: Offset,
): Promise<Round> {
  const { log, settings } = partition;
  let current = contents;
  let isOverdue = contents.endOffset < neededTo || nextCopyMs(partition, contents, nowMs) <= nowMs;
  for (;;) {
    // Held only while one object is written: retention and compaction wait for it.
    const copies = mayCopy(settings) ? await log.copySegments(current.endOffset, isOverdue) : NO_COPIES;
    try {
      const { segments } = copies;
      const retained = [...current.segments.map(ofRemote), ...segments.map(ofLocal)];
      const behind = log.extentFrom(segments.at(-1)?.nextOffset ?? current.endOffset);
      const expiry = expiryOf(retained, behind.sizeBytesMin, settings, expiryLimits);
      current = from(current, Math.max(log.logStartOffset, expiry.startOffset));
      const wanted = segments.filter(({ nextOffset }) => nextOffset > current.endOffset);
      const due = isOverdue
        ? { count: wanted.length, nextMs: Number.POSITIVE_INFINITY }
        : dueSegments(wanted, behind.sizeBytes, settings, nowMs);
      const nextMs = Math.min(expiry.nextMs, due.nextMs, nextCopyMs(partition, current, nowMs));
      const hasMore = due.count > 0;
      if (!hasMore || uploads.isEnough) return { contents: current, hasMore, nextMs, expiryMs: expiry.nextMs };
      const next = wanted.slice(0, objectLength(wanted.slice(0, due.count), settings));
      current = await copyNext(partition, current, next, uploads);
      // Records written meanwhile can wait for the next interval.
      if (next.length === wanted.length) isOverdue = false;
    } finally {
      copies.release();
    }
  }
}

const NO_COPIES: SegmentsToUpload = { segments: [], release: () => {} };

async function copyNext(
  { log, settings }: UploadedPartition,
  contents: RemoteContents,
  next: readonly SegmentToUpload[],
  uploads: Uploads,
): Promise<RemoteContents> {
  const sizeBytes = next.reduce((sum, copy) => sum + copy.sizeBytes, 0);
  // Compacted segments may lack the tombstone for a value in an older object.
  const earliest = Math.max(log.localStartOffset, log.compactedTo);
  const mergedFrom = mergeStart(contents.segments, sizeBytes, earliest, settings, uploads.limits);
  if (mergedFrom === undefined) return withSegment(contents, await uploads.add(next));
  const copies = await log.copySegments(mergedFrom, true);
  try {
    const end = next.at(-1)!.nextOffset;
    const merged = copies.segments.filter(({ baseOffset }) => baseOffset < end);
    // Retention may have removed the first of them.
    const isComplete = merged[0]?.baseOffset === mergedFrom;
    return withSegment(contents, await uploads.add(isComplete ? merged : next));
  } finally {
    copies.release();
  }
}

/** The end of the segments is replaced by one that begins there. */
function withSegment(contents: RemoteContents, added: RemoteContents['segments'][number]): RemoteContents {
  const kept = contents.segments.filter(({ baseOffset }) => baseOffset < added.baseOffset);
  return { ...contents, segments: [...kept, added], endOffset: added.nextOffset };
}

/** Drops everything before `offset`, which may be beyond the end. */
export function from(contents: RemoteContents, offset: number): RemoteContents {
  const startOffset = Math.max(offset, contents.startOffset);
  if (offset > contents.startOffset && offset >= contents.endOffset)
    return { startOffset, endOffset: startOffset, segments: [] };
  // Segments are dropped even if the start stays: the head of a restored log can begin later than its manifest.
  const segments = contents.segments.filter(({ nextOffset }) => nextOffset > startOffset);
  return { ...contents, startOffset, segments };
}

/**
 * The time at which records will have waited for `remote.copy.interval.ms`, so that the open segment is uploaded too.
 */
export function nextCopyMs(
  { log, settings }: UploadedPartition,
  { segments, endOffset }: RemoteContents,
  nowMs: TimestampMs,
): TimestampMs {
  const { remoteCopyIntervalMs } = settings;
  if (remoteCopyIntervalMs <= 0 || !mayCopy(settings) || log.highWatermark <= endOffset)
    return Number.POSITIVE_INFINITY;
  return endOfInterval(segments.at(-1)?.copiedMs ?? 0, remoteCopyIntervalMs, nowMs);
}
