import type { TopicSettings } from '../../config/index.ts';
import type { ClosedSegment, Offset, TimestampMs } from '../../log/index.ts';
import type { RemoteSegment } from '../format/index.ts';
import { timestampOf } from './upload-plan.ts';

/** A closed segment, wherever it is. */
export interface RetainedSegment {
  readonly nextOffset: Offset;
  readonly sizeBytes: number;
  /** Timestamp of the segment's newest record. */
  readonly timestamp: TimestampMs;
}

export interface Expiry {
  /** Everything before it has expired; 0 if nothing has. */
  readonly startOffset: Offset;
  /** When more will expire because of its age. */
  readonly nextMs: TimestampMs;
}

/** What limits the expiry of an upload round. */
export interface ExpiryLimits {
  readonly nowMs: TimestampMs;
  /** The records from here on stay, because an Iceberg table lacks them. */
  readonly neededFrom: Offset;
}

/**
 * Applies `retention.ms` and `retention.bytes` to a whole partition: its closed segments, oldest first, and
 * `bytesBehind` after them. As on a node, the size may exceed its limit by less than a segment.
 * Nothing expires without `limits`.
 */
export function expiryOf(
  segments: readonly RetainedSegment[],
  bytesBehind: number,
  { cleanupDelete, retentionMs, retentionBytes }: TopicSettings,
  limits: ExpiryLimits | undefined,
): Expiry {
  if (limits === undefined) return { startOffset: 0, nextMs: 0 };
  const { nowMs, neededFrom } = limits;
  if (!cleanupDelete) return { startOffset: 0, nextMs: Number.POSITIVE_INFINITY };
  const totalBytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, bytesBehind);
  let excessBytes = retentionBytes < 0 ? -1 : totalBytes - retentionBytes;
  let startOffset = 0;
  for (const { nextOffset, sizeBytes, timestamp } of segments) {
    const isOld = retentionMs >= 0 && nowMs - timestamp > retentionMs;
    if (!isOld && excessBytes < sizeBytes) {
      return { startOffset, nextMs: retentionMs < 0 ? Number.POSITIVE_INFINITY : timestamp + retentionMs + 1 };
    }
    if (nextOffset > neededFrom) return { startOffset, nextMs: nowMs };
    excessBytes -= sizeBytes;
    startOffset = nextOffset;
  }
  return { startOffset, nextMs: Number.POSITIVE_INFINITY };
}

export function ofRemote({ nextOffset, recordsBytes, maxTimestamp, copiedMs }: RemoteSegment): RetainedSegment {
  return { nextOffset, sizeBytes: recordsBytes, timestamp: timestampOf({ maxTimestamp, writtenMs: copiedMs }) };
}

export function ofLocal(segment: ClosedSegment): RetainedSegment {
  return { nextOffset: segment.nextOffset, sizeBytes: segment.sizeBytes, timestamp: timestampOf(segment) };
}
