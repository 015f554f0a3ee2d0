import type { Limits } from '../../base/index.ts';
import type { TopicSettings } from '../../config/index.ts';
import type { ClosedSegment, LogExtent, Offset, TimestampMs } from '../../log/index.ts';
import type { RemoteSegment } from '../format/index.ts';

/**
 * The segments that may be uploaded now, and when the next one is due: a time, or Infinity if that depends on new
 * records.
 */
export interface DueSegments {
  readonly count: number;
  readonly nextMs: TimestampMs;
}

/**
 * KIP-1241: a segment is uploaded when its newest record is `remoteCopyLagMs` old or `remoteCopyLagBytes` follow it; -1
 * stands for the local retention, after which the segment would leave the node. `bytesBehind`: size of the records
 * after the last of `segments`.
 */
export function dueSegments(
  segments: readonly ClosedSegment[],
  bytesBehind: number,
  settings: TopicSettings,
  nowMs: TimestampMs,
): DueSegments {
  const { remoteCopyLagMs, remoteCopyLagBytes, localRetentionMs, localRetentionBytes } = settings;
  const lagMs = limit(remoteCopyLagMs, localRetentionMs);
  const lagBytes = limit(remoteCopyLagBytes, localRetentionBytes);
  let following = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, bytesBehind);
  for (const [at, segment] of segments.entries()) {
    following -= segment.sizeBytes;
    const dueMs = timestampOf(segment) + lagMs;
    // A timestamp in the future would hold back all later segments too.
    const isYoung = dueMs > nowMs && segment.maxTimestamp <= nowMs;
    if (lagMs > 0 && isYoung && following < lagBytes) return { count: at, nextMs: dueMs };
  }
  return { count: segments.length, nextMs: Number.POSITIVE_INFINITY };
}

/** Like {@link dueSegments}, for a part of a log. */
export function dueIn({ closed, sizeBytes }: LogExtent, settings: TopicSettings, nowMs: TimestampMs): DueSegments {
  const closedBytes = closed.reduce((sum, segment) => sum + segment.sizeBytes, 0);
  return dueSegments(closed, sizeBytes - closedBytes, settings, nowMs);
}

/**
 * The time `intervalMs` after an upload. Due at once if the upload's time is in the future: another leader's clock was
 * wrong.
 */
export function endOfInterval(copiedMs: TimestampMs, intervalMs: number, nowMs: TimestampMs): TimestampMs {
  return copiedMs > nowMs + intervalMs ? nowMs : copiedMs + intervalMs;
}

function limit(lag: number, localRetention: number): number {
  const chosen = lag === -1 ? localRetention : lag;
  return chosen === -1 ? Number.POSITIVE_INFINITY : chosen;
}

/** Limits for what one object contains: those of a segment. */
export interface ObjectLimits {
  readonly segmentBytesMax: number;
  readonly segmentMsMax: number;
}

/** How many of the segments, from the first on, go into one object. At least one. */
export function objectLength(segments: readonly ClosedSegment[], limits: ObjectLimits): number {
  const firstMs = timestampOf(segments[0]!);
  let sizeBytes = segments[0]!.sizeBytes;
  let count = 1;
  for (; count < segments.length; count++) {
    const segment = segments[count]!;
    sizeBytes += segment.sizeBytes;
    if (sizeBytes > limits.segmentBytesMax) break;
    if (Math.abs(timestampOf(segment) - firstMs) > limits.segmentMsMax) break;
  }
  return count;
}

/** Smaller objects count as having this size. */
const SMALL_BYTES = 16 << 10;

/**
 * The offset at which the next object should begin, so that many small ones do not accumulate: at the end of `copied`,
 * or earlier, to replace the last ones. They must still be on this node, from `localStartOffset` on. A record is
 * uploaded again at most once for each factor of eight in size.
 */
export function mergeStart(
  copied: readonly RemoteSegment[],
  addedBytes: number,
  localStartOffset: Offset,
  { segmentBytesMax, segmentMsMax }: ObjectLimits,
  limits: Limits,
): Offset | undefined {
  let first = copied.length;
  let mergedBytes = addedBytes;
  const newestMs = copied.at(-1)?.maxTimestamp ?? 0;
  for (;;) {
    const likeBytes = limits.mergedObjectsMin * Math.max(SMALL_BYTES, mergedBytes);
    let at = first;
    let sizeBytes = mergedBytes;
    for (; at > 0; at--) {
      const { baseOffset, recordsBytes, maxTimestamp } = copied[at - 1]!;
      if (recordsBytes >= likeBytes || sizeBytes + recordsBytes > segmentBytesMax) break;
      if (baseOffset < localStartOffset || Math.abs(newestMs - maxTimestamp) > segmentMsMax) break;
      sizeBytes += recordsBytes;
    }
    if (first - at < limits.mergedObjectsMin - 1) return copied[first]?.baseOffset;
    first = at;
    mergedBytes = sizeBytes;
  }
}

/** The age of a segment counts from its newest record; from its last write if its records have no time. */
export function timestampOf({
  maxTimestamp,
  writtenMs,
}: Pick<ClosedSegment, 'maxTimestamp' | 'writtenMs'>): TimestampMs {
  return maxTimestamp >= 0 ? maxTimestamp : writtenMs;
}
