// Retention removes only sealed segments. These functions flush and seal the end of a log, so that it can expire too.
import { EntryKind } from '../../raft/index.ts';
import { oldestUnflushedTimestamp } from '../compaction/compaction-plan.ts';
import type { SegmentWriter } from '../segment/segment-writer.ts';
import { isCopied } from '../segment/tiered-settings.ts';
import type { TimestampMs } from '../types.ts';
import type { UnifiedLog } from '../unified-log.ts';
import { agesFrom, hasRetention, isExpired, limitsOf } from './retention-plan.ts';

export function mayHaveToClose(log: UnifiedLog, nowMs: TimestampMs): boolean {
  const { settings } = log.segments;
  if (isCopied(settings) && log.flushedOffset < log.highWatermark) return true;
  if (!hasRetention(settings)) return false;
  const { mustFlush, allExpired } = preparationOf(log, nowMs);
  return mustFlush || allExpired;
}

/** Flushes and closes segments, so that they can expire. Runs in the maintenance queue. */
export async function closeExpired(log: UnifiedLog, writer: SegmentWriter, nowMs: TimestampMs): Promise<void> {
  const { segments } = log;
  if (isCopied(segments.settings) && log.flushedOffset < log.highWatermark) await writer.rollIfDue(log);
  if (hasRetention(segments.settings)) await prepare(log, writer, nowMs);
}

/** Whether the leader has deleted all records of the open segment. It may have closed its own earlier. */
export function hasDeletedEnd({ segments, flushedOffset, remoteHead }: UnifiedLog): boolean {
  const deletedTo = Math.max(segments.deletedOffset, remoteHead?.startOffset ?? 0);
  return (segments.open?.sizeBytes ?? 0) > 0 && flushedOffset <= deletedTo;
}

export async function closeDeleted(log: UnifiedLog, writer: SegmentWriter): Promise<void> {
  await writer.flush(log);
  if (hasDeletedEnd(log)) await writer.roll(log);
}

/** Flushes expired entries, and those that make the log too large, so that their segments can be removed. */
async function prepare(log: UnifiedLog, writer: SegmentWriter, nowMs: TimestampMs): Promise<void> {
  const { mustFlush, allExpired } = preparationOf(log, nowMs);
  if (mustFlush) await writer.flush(log);
  if (allExpired && log.entryLog.flushedOffset === log.logEndOffset) await writer.roll(log);
}

function preparationOf(log: UnifiedLog, nowMs: TimestampMs): Record<'mustFlush' | 'allExpired', boolean> {
  const { retentionMs, retentionBytes, areLocal } = limitsOf(log.segments.settings);
  const tooLarge = retentionBytes >= 0 && log.sizeBytes > retentionBytes;
  const newest = newestTimestamp(log, nowMs);
  // Any larger retention.bytes keeps the newest segment, as in Kafka.
  const keepsNothing = retentionBytes === 0 && !areLocal;
  const allExpired = newest !== undefined && (keepsNothing || isExpired(retentionMs, newest, nowMs));
  // A segment is sealed only when entries behind it are flushed, which can take long if little is written.
  const isOverdue = isExpired(retentionMs, oldestTimestamp(log) ?? Number.POSITIVE_INFINITY, nowMs);
  return { mustFlush: (tooLarge || isOverdue) && log.entryLog.unflushedBytes > 0, allExpired };
}

/** Timestamp of the open segment, or else of the first unflushed records; undefined if there are none. */
function oldestTimestamp(log: UnifiedLog): TimestampMs | undefined {
  const { open } = log.segments;
  if (open !== undefined && open.sizeBytes > 0) return open.newestMs;
  return oldestUnflushedTimestamp(log);
}

/** Newest timestamp of the open segment and the unflushed records; undefined if both are empty. */
function newestTimestamp(log: UnifiedLog, nowMs: TimestampMs): TimestampMs | undefined {
  const { open } = log.segments;
  let newest = open === undefined || open.sizeBytes === 0 ? undefined : agesFrom(log.segments.settings, open, nowMs);
  for (const { kind, maxTimestamp } of log.entryLog.unflushed()) {
    if (kind !== EntryKind.Data) continue;
    // Records without a timestamp never count as expired.
    newest = Math.max(newest ?? -1, maxTimestamp < 0 ? Number.POSITIVE_INFINITY : maxTimestamp);
  }
  return newest;
}
