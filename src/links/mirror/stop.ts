import type { StopReason } from '../types.ts';

/** Why a partition is not mirrored beyond an offset. */
export interface Stop {
  readonly reason: StopReason;
  readonly offset: number;
  readonly message: string;
}

const COPY_AGAIN = 'delete the topic here to copy it again, or fail over to keep this copy';
const ACCEPT = 'resume the link with --accept-gaps, or delete the topic here to copy it again';

export function truncated(offset: number): Stop {
  const message = `the source has lost the copied records from offset ${offset} on, as after an unclean election; ${COPY_AGAIN}`;
  return { reason: 'truncated', offset, message };
}

export function recreated(offset: number): Stop {
  const message = `the topic was deleted and created again at the source, and the copy of the former one ends at offset ${offset}; ${COPY_AGAIN}`;
  return { reason: 'recreated', offset, message };
}

export function deleted(offset: number, startOffset: number): Stop {
  const message = `the source deleted offsets ${offset} to ${startOffset - 1} before they were copied; ${ACCEPT}`;
  return { reason: 'deleted', offset, message };
}

export function withheld(offset: number, endOffset: number): Stop {
  const message = `the source returns no records for offsets ${offset} to ${endOffset - 1}, although the topic is not compacted; if it once was, resume the link with --accept-gaps`;
  return { reason: 'deleted', offset, message };
}

export function missedTombstones(offset: number): Stop {
  const message = `the copy was behind for longer than delete.retention.ms, and the source has compacted offset ${offset}, so deleted keys could stay here; ${ACCEPT}`;
  return { reason: 'tombstones', offset, message };
}

export function lostMarkers(offset: number): Stop {
  const message = `the source may have removed the markers of transactions that are open at offset ${offset}, and the gap has too few offsets to end them all here; ${COPY_AGAIN}`;
  return { reason: 'deleted', offset, message };
}

export function oldFormat(offset: number): Stop {
  const message = `the records at offset ${offset} have the message format of Kafka before 0.11, which cannot be copied; have the source delete them, then delete the topic here to copy it again`;
  return { reason: 'format', offset, message };
}

export function invalidBatch(offset: number, why: string): Stop {
  return { reason: 'invalid', offset, message: `the record batch at offset ${offset} cannot be copied: ${why}` };
}
