import type { Message, Snapshot } from './message-types.ts';
import type { Entry, HardState, Index, NodeId, Term } from './types.ts';

/** The current role of a node. */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/**
 * Data to be written atomically. Works are written in the order in which they were handed out. When one is durable, the
 * caller passes it to `onAppended`, once and in the same order, even if a later work has replaced its entries by then.
 * A work with nothing to write is returned after those before it.
 */
export interface AppendWork {
  /** Undefined: unchanged. */
  readonly hardState: HardState | undefined;
  /** False: only the commit index of the hard state has changed, so the write can wait for the next sync. */
  readonly mustSync: boolean;
  /**
   * True: the write may be delayed for a short time (write caching). False: it ends the delay of earlier works too, even
   * if it has nothing to write.
   */
  readonly mayWait: boolean;
  /** Replaces the whole log, before `entries` are written. The caller also installs its state. Undefined: none. */
  readonly snapshot: Snapshot | undefined;
  /**
   * Contiguous. If the first index is at or below the stored lastIndex, the stored entries from there on must be
   * removed first.
   */
  readonly entries: readonly Entry[];
  /**
   * Messages that depend on this work being durable, for callers that do not use `onAppended`: deliver each to its
   * `to`, in order, and those for this node with `step`.
   */
  readonly responses: readonly Message[];
}

/** A linearizable read can be served when the entries up to `index` are applied. */
export interface ReadState {
  /** The id returned by `readIndex`. */
  readonly requestId: number;
  readonly index: Index;
}

/**
 * Old entries that the storage only has on disk: the caller reads them in the background and returns them with
 * `onLoaded`.
 */
export interface EntryLoad {
  /** The follower that needs them; NO_NODE: to be applied on this node. */
  readonly peer: NodeId;
  readonly from: Index;
  /** Exclusive. */
  readonly to: Index;
  readonly bytesMax: number;
  /** The term in which they were requested. */
  readonly term: Term;
}

/**
 * The work that the caller must do now, in this order: start `append`; send `messages`, without waiting for it; start
 * `loads`; serve `readStates`; apply `committed`. The caller owns the arrays.
 */
export interface Ready {
  /** True when role or leader changed since the last Ready. */
  readonly roleChanged: boolean;
  readonly role: Role;
  /** NO_NODE: unknown. */
  readonly leader: NodeId;
  readonly append: AppendWork | undefined;
  /** For other nodes. To be sent at once, because they do not depend on data that is not durable yet. */
  readonly messages: readonly Message[];
  /**
   * Entries to apply in order: contiguous, and each index only once. Each `EntryKind.ConfChange` among them must be
   * passed to `applyConfChange` in its turn. They are already durable on this node.
   */
  readonly committed: readonly Entry[];
  /**
   * Everything up to this index is in `committed` of this Ready or an earlier one: to be passed to `onApplied` when it
   * is applied. 0: nothing new.
   */
  readonly committedTo: Index;
  readonly readStates: readonly ReadState[];
  /**
   * Reads that this node can no longer confirm, because leadership was lost: ask again. Ids as returned by `readIndex`.
   */
  readonly readsDropped: readonly number[];
  readonly loads: readonly EntryLoad[];
}
