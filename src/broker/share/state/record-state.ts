/** The delivery state of a record in a share group, with the codes that Kafka stores. */
export const RecordState = {
  Available: 0,
  Acquired: 1,
  Acknowledged: 2,
  /** Given up, and not yet in the dead-letter queue. */
  Archiving: 3,
  Archived: 4,
} as const;
export type RecordState = (typeof RecordState)[keyof typeof RecordState];

/** How a consumer acknowledges a record, with the codes of the protocol. */
export const AcknowledgeType = {
  /** The offset has no record, for example because of compaction. */
  Gap: 0,
  Accept: 1,
  Release: 2,
  Reject: 3,
  /** The consumer needs more time: its lock starts again (KIP-1222). */
  Renew: 4,
} as const;

/** Whether nothing more will happen to a record. */
export function isFinal(state: RecordState): boolean {
  return state === RecordState.Acknowledged || state === RecordState.Archived;
}
