import type { NodeId, ReplicaId } from './types.ts';

/** Replica ids by node; 0 for a node that is missing. */
export type ReplicaIds = Readonly<Record<NodeId, ReplicaId>>;

/**
 * The members of a group (dissertation, chapter 4). The configuration is joint while `votersOutgoing` is not empty:
 * then each decision needs a majority of `voters` (the incoming half) and one of `votersOutgoing`. All lists are sorted
 * and without duplicates.
 */
export interface MembershipConfig {
  readonly voters: readonly NodeId[];
  readonly votersOutgoing: readonly NodeId[];
  /** Receive the log, but do not vote or count for a quorum. */
  readonly learners: readonly NodeId[];
  /** Voters of the outgoing half that become learners when the joint configuration is left. */
  readonly learnersNext: readonly NodeId[];
  /** The leader leaves the joint configuration by itself when it is applied. */
  readonly autoLeave: boolean;
  /** Missing if all are 0. */
  readonly replicaIds?: ReplicaIds;
  /** The highest `epoch` of all changes so far. Missing if 0. */
  readonly epoch?: number;
}

/** The numbers are on disk: never reuse one. */
export const ConfChangeOp = {
  AddVoter: 0,
  Remove: 1,
  AddLearner: 2,
} as const;
export type ConfChangeOp = (typeof ConfChangeOp)[keyof typeof ConfChangeOp];

/** How a change passes through a joint configuration. The numbers are on disk: never reuse one. */
export const ConfChangeTransition = {
  /** Simple if at most one voter changes, otherwise joint and left automatically. */
  Auto: 0,
  /** Joint; the leader leaves it when it is applied. */
  JointImplicit: 1,
  /** Joint; left when an empty change is proposed. */
  JointExplicit: 2,
} as const;
export type ConfChangeTransition = (typeof ConfChangeTransition)[keyof typeof ConfChangeTransition];

export interface MemberChange {
  readonly op: ConfChangeOp;
  readonly id: NodeId;
  /** The replica that is added. It takes the place of another one on the same node. Missing if 0, and for `Remove`. */
  readonly replicaId?: ReplicaId;
}

/** A membership change. An empty list of changes leaves a joint configuration. */
export interface ConfChange {
  readonly transition: ConfChangeTransition;
  readonly changes: readonly MemberChange[];
  /** The caller's version of the members that it wants, which the membership keeps. Missing if 0. */
  readonly epoch?: number;
  /** Opaque to the core, at most 64 KiB. For data of the caller, such as addresses or a request id. */
  readonly context: Buffer;
}
