/**
 * - `silent`: the node counts as up, but has not answered the node that made the status.
 * - `unreachable-peer`: it has no working connection to a member.
 * - `one-way-peer`: it has no working connection to a member, but receives that member's messages.
 */
export type SymptomKind =
  | 'silent'
  | 'unreachable-peer'
  | 'one-way-peer'
  | 'slow-disk'
  | 'pauses'
  | 'stalled-commits'
  | 'wrong-clock'
  | 'store-fails'
  | 'refused-writes'
  | 'certificate-expires';

/** A trouble of one node that the metadata does not show. */
export interface Symptom {
  readonly kind: SymptomKind;
  /** What was measured, for people. Names no topics, which a user may not be allowed to see. */
  readonly detail: string;
  /** The other node, for a symptom of the network; otherwise -1. */
  readonly peerId: number;
}
