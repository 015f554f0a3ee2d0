/** A node id, as in Kafka: from 0 to 2^31 - 1. */
export type NodeId = number;
/** Stands for "no node" where a node id is expected, as in Kafka. */
export const NO_NODE = -1;
/**
 * Tells apart the logs that one node has had for a group: a log that starts empty gets a higher id than all before it. A
 * member is a node id together with this id. The first members of a group have 0, and so have all below feature level 8.
 */
export type ReplicaId = number;
/**
 * A vote as it is stored: the id of the node, or 0 if this node has not voted in the term. A vote for node 0 has a
 * number of its own, see stored-vote.ts.
 */
export type StoredVote = number;
/** A Raft term: 0 before the first election, then grows by 1. Exact to 2^53. Also Kafka's leader epoch. */
export type Term = number;
/**
 * How far the term jumps when an operator forces a group to continue without its majority. Far more than the elections
 * that the lost members can have held, so that clients accept the new leader epoch.
 */
export const FORCED_TERM_STEP = 100_000;
/** A position in a Raft log: 1 is the first entry, 0 is the position before it. Counts entries, not records. */
export type Index = number;

/** The content of an entry. The numbers are on disk and on the wire: never reuse one. */
export const EntryKind = {
  /** A whole Kafka record batch (v2). The only kind that has Kafka offsets. */
  Data: 0,
  /** The empty first entry of a new leader; has no Kafka offset. */
  NoOp: 1,
  /** A membership change; has no Kafka offset. */
  ConfChange: 2,
  /** Records the partition's contents in the object store; has no Kafka offset. The core treats it like any entry. */
  Remote: 3,
} as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

/** One entry of a Raft log. `data` is not copied: its owner must not change it after handing it over. */
export interface Entry {
  readonly index: Index;
  readonly term: Term;
  readonly kind: EntryKind;
  readonly data: Buffer;
  /** The length of `data`, for an entry of `proposeStored`, whose storage may drop the bytes once they are durable. */
  readonly sizeBytes?: number;
}

/**
 * State that must be on disk before messages that depend on it are sent (Raft paper, figure 2). `commit` is a hint and
 * may be behind.
 */
export interface HardState {
  readonly term: Term;
  readonly vote: StoredVote;
  readonly commit: Index;
  /** The node may have acknowledged entries that are not on its disk; see write-caching.ts. Missing if false. */
  readonly isCaching?: true;
}
