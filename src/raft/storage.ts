import type { MembershipConfig } from './membership-types.ts';
import type { Snapshot } from './message-types.ts';
import type { Entry, HardState, Index, NodeId, ReplicaId, Term } from './types.ts';

/**
 * The core's view of what its caller has stored. The core reads it synchronously and never writes it (see
 * `Ready.append`). Data that `ready()` handed out and `onAppended` has not reported may or may not be visible here: the
 * core does not depend on it.
 */
export interface Storage {
  /** Given to the log when it was created. Default 0. */
  readonly replicaId?: ReplicaId;
  /**
   * Read once, when the node is created: the durable state at the last stop, and the membership as of the applied
   * index. A node that joins starts with the membership before the first entry of the group's log: an empty one if the
   * group was created with `initialLog`.
   */
  initialState(): { readonly hardState: HardState; readonly membership: MembershipConfig };
  /** First index that `entries` can return, now or later. Earlier entries were replaced by a snapshot. At least 1. */
  readonly firstIndex: Index;
  /** Last stored index; firstIndex - 1 if there are no entries. */
  readonly lastIndex: Index;
  /**
   * Term of the entry at `index` in [firstIndex - 1, lastIndex], which is always in memory, even for entries on disk.
   * Undefined outside.
   */
  term(index: Index): Term | undefined;
  /**
   * Entries [from, to), as many as fit in `bytesMax` (payload bytes), but at least one. The range is within
   * [firstIndex, lastIndex + 1). Undefined if they are only on disk: the core then requests them with `Ready.loads`.
   */
  entries(from: Index, to: Index, bytesMax: number): readonly Entry[] | undefined;
  /**
   * With `appliesConfChangesOnly`: the ConfChange entries in [from, to), which are always in memory. Only called for
   * durable entries.
   */
  confChanges?(from: Index, to: Index): readonly Entry[];
  /** All ConfChange entries from firstIndex on, oldest first, even if they are on disk. Called rarely. */
  confChangeHistory(): readonly Entry[];
  /**
   * The newest snapshot, at or after firstIndex - 1; undefined if there is none at the moment (the core asks again
   * later).
   */
  snapshot(): Snapshot | undefined;
  /**
   * The data with which a leader begins `term` if it may lack entries that were acknowledged from memory. Undefined: a
   * no-op. All earlier entries are stored by then.
   */
  dataAfterLoss?(term: Term): Buffer | undefined;
  /** Whether only this node and `node` can be in the group. Matters while one of their logs is empty. */
  isOnlyPeer?(node: NodeId): boolean;
}
