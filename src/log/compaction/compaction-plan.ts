import { EntryKind } from '../../raft/index.ts';
import type { Segment } from '../segment/segment.ts';
import type { LogSettings, Offset, TimestampMs } from '../types.ts';
import type { UnifiedLog } from '../unified-log.ts';

/** The part of a log that one compaction pass covers. */
export interface Plan {
  /** The time of the round; see CleanupBaseline. */
  readonly confirmedMs: TimestampMs;
  /** Sealed segments from the log's start to the end of the pass. */
  readonly segments: readonly Segment[];
  readonly cleanOffset: Offset;
}

/** Share of dirty bytes among those that can be compacted, and whether a record has waited longer than it may. */
export function dirtiness(log: UnifiedLog, nowMs: TimestampMs): { ratio: number; isOverdue: boolean } {
  const { entryLog, segments } = log;
  const { settings, cleanOffset } = segments;
  const { unflushedBytes } = entryLog;
  let cleanBytes = 0;
  let dirtyBytes = 0;
  for (const segment of segments.all) {
    if (segment.nextOffset <= cleanOffset) cleanBytes += segment.sizeBytes;
    else if (segment.sealed && isOldEnough(settings, segment, nowMs)) dirtyBytes += segment.sizeBytes;
  }
  // Add what may be sealed before the log is compacted. During a flush, RollPolicy decides that.
  const unsealedBytes = (segments.open?.sizeBytes ?? 0) + unflushedBytes;
  const mayRoll =
    unsealedBytes > settings.segmentBytesMax || unsealedAgeMs(log, nowMs) > limitOf(settings.segmentMsMax);
  if ((unflushedBytes > 0 && mayRoll) || isDue(log, nowMs)) dirtyBytes += unsealedBytes;
  const sinceMs = oldestDirtyTimestamp(log);
  const isOverdue = sinceMs !== undefined && nowMs - sinceMs > settings.maxCompactionLagMs;
  const totalBytes = cleanBytes + dirtyBytes;
  return { ratio: totalBytes === 0 ? (isOverdue ? 1 : 0) : dirtyBytes / totalBytes, isOverdue };
}

/**
 * Whether the open segment must be sealed without waiting for another batch. For segment.ms, old timestamps are not
 * enough: the log must have been idle that long, or a small import would be compacted before consumers can read it.
 */
export function isDue(log: UnifiedLog, nowMs: TimestampMs): boolean {
  const { maxCompactionLagMs, segmentMsMax } = log.segments.settings;
  const ageMs = unsealedAgeMs(log, nowMs);
  const idleMs = nowMs - (log.entryLog.lastBatchMs ?? log.segments.open?.createdMs ?? nowMs);
  return ageMs > maxCompactionLagMs || Math.min(ageMs, idleMs) > limitOf(segmentMsMax);
}

/** Age of the oldest record that is not in a sealed segment, by its timestamp; 0 if there is none. */
function unsealedAgeMs(log: UnifiedLog, nowMs: TimestampMs): number {
  const { open } = log.segments;
  return nowMs - (open !== undefined && open.sizeBytes > 0 ? startOf(open) : (oldestUnflushedTimestamp(log) ?? nowMs));
}

/** Undefined if all records are flushed. Those without a timestamp count as old: they begin to age only in a segment. */
export function oldestUnflushedTimestamp({ entryLog }: UnifiedLog): TimestampMs | undefined {
  for (const { kind, maxTimestamp } of entryLog.unflushed())
    if (maxTimestamp >= 0 || kind === EntryKind.Data) return Math.max(0, maxTimestamp);
  return undefined;
}

function oldestDirtyTimestamp(log: UnifiedLog): TimestampMs | undefined {
  const { all, cleanOffset } = log.segments;
  let oldestMs: TimestampMs | undefined;
  // All segments count, since the first may have a timestamp in the future.
  for (const segment of all)
    if (segment.nextOffset > cleanOffset && segment.sizeBytes > 0)
      oldestMs = Math.min(oldestMs ?? Infinity, startOf(segment));
  return oldestMs ?? oldestUnflushedTimestamp(log);
}

/** Timestamp of the first records of a segment, or its creation if they have none or a later one. */
function startOf({ firstTimestamp, createdMs }: Segment): TimestampMs {
  return firstTimestamp >= 0 ? Math.min(firstTimestamp, createdMs) : createdMs;
}

/** Plans a pass over segments that are among `covered`. */
export function planOf(
  { segments, lastStableOffset }: UnifiedLog,
  nowMs: TimestampMs,
  covered: ReadonlySet<Segment>,
): Plan {
  const { all, settings, cleanOffset } = segments;
  const end = all.findIndex(
    (segment) =>
      !covered.has(segment) ||
      segment.nextOffset > lastStableOffset ||
      (segment.nextOffset > cleanOffset && !isOldEnough(settings, segment, nowMs)),
  );
  const planned = end === -1 ? all : all.slice(0, end);
  const hasDirty = planned.some((segment) => segment.nextOffset > cleanOffset);
  return { segments: hasDirty ? planned : [], cleanOffset, confirmedMs: nowMs };
}

function isOldEnough({ minCompactionLagMs }: LogSettings, segment: Segment, nowMs: TimestampMs): boolean {
  // A timestamp in the future would stop the compaction of all later segments.
  const newestMs = segment.maxTimestamp > nowMs ? segment.writtenMs : segment.newestMs;
  return minCompactionLagMs <= 0 || nowMs - newestMs >= minCompactionLagMs;
}

/** Groups neighbours that fit into one segment. Otherwise compaction would leave ever smaller files. */
export function groupsToMerge(segments: readonly Segment[], settings: LogSettings): Segment[][] {
  const groups: Segment[][] = [];
  let bytes = 0;
  let lastFilled: Segment | undefined;
  for (const segment of segments) {
    const group = groups.at(-1);
    const fits =
      group !== undefined &&
      bytes + segment.sizeBytes <= settings.segmentBytesMax &&
      (segment.sizeBytes === 0 || lastFilled === undefined || expireTogether(settings, lastFilled, segment)) &&
      group[0]!.canAddress(segment.nextOffset, segment.lastIndex);
    if (fits) group.push(segment);
    else groups.push([segment]);
    bytes = (fits ? bytes : 0) + segment.sizeBytes;
    if (segment.sizeBytes > 0) lastFilled = segment;
  }
  return groups;
}

/** A merged segment ages from its newest timestamp. That would keep old records, and delete young ones that have none. */
function expireTogether({ cleanupDelete, retentionMs }: LogSettings, first: Segment, other: Segment): boolean {
  // Segments with and without timestamps stay apart also without retention, which may be set later.
  if (first.maxTimestamp < 0 !== other.maxTimestamp < 0) return false;
  if (!cleanupDelete || retentionMs < 0) return true;
  // The periods are fixed, so that repeated merges do not keep renewing a segment's age.
  const periodOf = ({ newestMs }: Segment): number => Math.floor(newestMs / Math.max(1, retentionMs / 4));
  return periodOf(first) === periodOf(other);
}

function limitOf(setting: number): number {
  return setting < 0 ? Number.POSITIVE_INFINITY : setting;
}
