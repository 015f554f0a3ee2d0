import type { Entry, Index, NodeId } from './types.ts';

/** Lets the caller limit what the leaders of many groups send together. Messages without entries always pass. */
export interface SendGate {
  /**
   * The bytes that the next message to `peer` may have, with entries from `from` on; a larger entry is sent alone. After
   * 0, the caller uses `RaftNode.resumeSending`. Not asked for the entries of `RaftNode.onLoaded`.
   */
  admit(peer: NodeId, from: Index): number;
  /** The next `ready()` has a message with these entries. */
  onQueued(peer: NodeId, entries: readonly Entry[]): void;
}

export const OPEN_GATE: SendGate = { admit: () => Number.POSITIVE_INFINITY, onQueued() {} };
