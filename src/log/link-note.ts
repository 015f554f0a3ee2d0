import type { LeaderEpoch, Offset, TimestampMs } from './types.ts';

/**
 * Information about a mirror partition's source that its batches do not contain. A note is the content of an entry of
 * kind `Remote`, so it takes no offset, is ordered with the batches, and reaches every future leader. Each note
 * replaces the previous one.
 */
export interface LinkNote {
  /** The source had no records below this offset when copying began, or continued after deleted records. */
  readonly startOffset: Offset;
  /**
   * The source's leader epochs with their first offsets in the copy, ascending; only the newest ones. `isGap`: the
   * offsets have no batch of that epoch, they were only seen to be empty under it.
   */
  readonly epochs: readonly (readonly [epoch: LeaderEpoch, from: Offset, isGap: boolean])[];
  /** The copy has everything that the source had at this time. Kept up to date for compacted topics only. */
  readonly completeMs: TimestampMs;
  /** The shortest `delete.retention.ms` of a compacting policy that may apply to records not yet copied. */
  readonly tombstoneMs?: number | undefined;
  /** The source has lost the copied records from this offset on. */
  readonly truncatedAt?: Offset;
  /** Nothing is copied after this note. */
  readonly fence?: {
    readonly endOffset: Offset;
    /** As last seen; -1 if this leader has not reached the source, or that has another log now. */
    readonly sourceEndOffset: Offset;
    /** First offsets of committed transactions whose markers were not copied, so that they may lack records. */
    readonly splitOffsets: readonly Offset[];
  };
}

export interface LinkEntry {
  readonly link: LinkNote;
}

export function encodeLinkNote(link: LinkNote): Buffer {
  return Buffer.from(JSON.stringify({ link } satisfies LinkEntry));
}
