import type { AbortedRange } from './state/aborted-transactions.ts';
import type { Offset, TimestampMs } from './types.ts';

/** Segments of a log for an upload, oldest first. Their files are kept until `release`. */
export interface SegmentsToUpload {
  readonly segments: readonly SegmentToUpload[];
  /** Must be called exactly once, and soon: retention and compaction wait for it. */
  release(): void;
}

/** A segment, or a part of it, as whole batches. */
export interface SegmentToUpload {
  readonly baseOffset: Offset;
  /** Offset after the last record. */
  readonly nextOffset: Offset;
  readonly sizeBytes: number;
  /** Maximum timestamp of the whole segment, even if only a part is uploaded; -1 if no record has a timestamp. */
  readonly maxTimestamp: TimestampMs;
  readonly maxTimestampOffset: Offset;
  /** No record was added after this time. */
  readonly writtenMs: TimestampMs;
  /** Aborted transactions that overlap the segment. */
  readonly abortedTransactions: readonly AbortedRange[];
  /** The rest of it, from the batch with `offset` on. Errors: LogError. */
  from(offset: Offset): Promise<SegmentToUpload>;
  /**
   * The bytes from `position` on, as many as one read gives, in memory that must be released. Errors:
   * LogError('io-error' | 'damaged' | 'closed').
   */
  read(position: number): Promise<{ readonly bytes: Buffer; release(): void }>;
}

/** The part of a log from an offset on. */
export interface LogExtent {
  /** Oldest first. */
  readonly closed: readonly ClosedSegment[];
  /** Size of these segments, and of what is in no closed segment yet. */
  readonly sizeBytes: number;
  /** As `sizeBytes`, without a segment or unflushed batches that begin before the offset. Never too much, as retention needs. */
  readonly sizeBytesMin: number;
}

/** The fields that decide whether a segment is uploaded or deleted. */
export type ClosedSegment = Pick<
  SegmentToUpload,
  'baseOffset' | 'nextOffset' | 'sizeBytes' | 'maxTimestamp' | 'writtenMs'
>;
