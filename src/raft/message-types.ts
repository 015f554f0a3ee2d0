import type { MembershipConfig } from './membership-types.ts';
import type { Entry, Index, NodeId, ReplicaId, Term } from './types.ts';

/** The numbers are on the wire: never reuse one. 12 is reserved. */
export const MessageType = {
  /** AppendEntries (paper, 5.3). */
  Append: 1,
  AppendResponse: 2,
  /** RequestVote (paper, 5.2). */
  Vote: 3,
  VoteResponse: 4,
  /** Asks whether an election could be won, without increasing the term (dissertation, 9.6). */
  PreVote: 5,
  PreVoteResponse: 6,
  Heartbeat: 7,
  HeartbeatResponse: 8,
  /** InstallSnapshot (paper, section 7). */
  Snapshot: 9,
  /** The leader tells its successor to campaign at once (dissertation, 3.10). */
  TimeoutNow: 10,
  /** Requests that a follower forwards to its leader, and the response. */
  TransferLeader: 11,
  ReadIndex: 13,
  ReadIndexResponse: 14,
  /** From the node's own storage: what was handed out is durable. Never sent to another node. */
  StorageAppended: 15,
  /** Write caching: a follower has entries in memory; an uncertain one asks where the leader's log ends. */
  Cached: 16,
  LogEndRequest: 17,
  LogEndResponse: 18,
} as const;
export type MessageType = (typeof MessageType)[keyof typeof MessageType];

export interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The replicas on these nodes. Both are missing if both are 0. */
  readonly fromReplica?: ReplicaId;
  readonly toReplica?: ReplicaId;
  /** The sender's term; 0 for a read that a follower forwards. */
  readonly term: Term;
}

export interface AppendMessage extends Envelope {
  readonly type: typeof MessageType.Append;
  /** The entry before `entries`, which the receiver must have. */
  readonly prevIndex: Index;
  readonly prevTerm: Term;
  readonly commit: Index;
  /** Contiguous from prevIndex + 1. May be empty: a probe, or only a new commit index. */
  readonly entries: readonly Entry[];
  /** The receiver may acknowledge the entries from memory, and write them later. Missing if false. */
  readonly isCached?: true;
}

export interface CachedMessage extends Envelope {
  readonly type: typeof MessageType.Cached;
  /** The last index that is known to match. */
  readonly index: Index;
}

export interface LogEndMessage extends Envelope {
  readonly type: typeof MessageType.LogEndRequest | typeof MessageType.LogEndResponse;
  readonly requestId: number;
  /** In the response: the leader's last index. */
  readonly index: Index;
}

export interface AppendResponseMessage extends Envelope {
  readonly type: typeof MessageType.AppendResponse;
  /** Accepted: the last index that is known to match. Rejected: the prevIndex of the rejected message. */
  readonly index: Index;
  readonly reject: boolean;
  /** Rejected: the largest (index, term) where both logs may agree, as the sender guesses; else 0. */
  readonly hintIndex: Index;
  readonly hintTerm: Term;
  /** Accepted: the sender needs no message of its own for a new commit index. */
  readonly commitMayWait?: true;
}

export interface VoteMessage extends Envelope {
  readonly type: typeof MessageType.Vote | typeof MessageType.PreVote;
  readonly lastIndex: Index;
  readonly lastTerm: Term;
  /** The leader itself requested this election, so voters that still hear it do not ignore the request. */
  readonly transfer: boolean;
}

export interface VoteResponseMessage extends Envelope {
  readonly type: typeof MessageType.VoteResponse | typeof MessageType.PreVoteResponse;
  readonly reject: boolean;
  /** Rejected: the sender's commit index and the term of the entry there; else 0. */
  readonly commit: Index;
  readonly commitTerm: Term;
  /** Granted: the sender may have lost entries that it acknowledged up to this term. Missing if it is certain. */
  readonly uncertainTerm?: Term;
}

export interface HeartbeatMessage extends Envelope {
  readonly type: typeof MessageType.Heartbeat;
  readonly commit: Index;
  /** The leader's newest read attempt when the heartbeat was sent; returned in the response. 0: none. */
  readonly readId: number;
  /** The leader's tick count when the heartbeat was sent; returned in the response, for quiescence. */
  readonly sentTick: number;
  /** Both logs end at `commit`: stop ticking until woken. */
  readonly quiesce: boolean;
}

export interface HeartbeatResponseMessage extends Envelope {
  readonly type: typeof MessageType.HeartbeatResponse;
  readonly readId: number;
  readonly sentTick: number;
}

/** A state that replaces the log up to `index`. The core only uses the numbers and the membership. */
export interface Snapshot {
  readonly index: Index;
  readonly term: Term;
  readonly membership: MembershipConfig;
  /** Opaque to the core: the state itself, or a handle with which the receiver fetches it. */
  readonly data: Buffer;
}

export interface SnapshotMessage extends Envelope {
  readonly type: typeof MessageType.Snapshot;
  readonly snapshot: Snapshot;
}

export interface TimeoutNowMessage extends Envelope {
  readonly type: typeof MessageType.TimeoutNow;
}

export interface TransferLeaderMessage extends Envelope {
  readonly type: typeof MessageType.TransferLeader;
  readonly transferee: NodeId;
}

export interface ReadIndexMessage extends Envelope {
  readonly type: typeof MessageType.ReadIndex;
  /** The requesting node's number for this attempt; returned in the response. */
  readonly requestId: number;
}

export interface ReadIndexResponseMessage extends Envelope {
  readonly type: typeof MessageType.ReadIndexResponse;
  readonly requestId: number;
  readonly index: Index;
}

export interface StorageAppendedMessage extends Envelope {
  readonly type: typeof MessageType.StorageAppended;
  /** The last entry of the log when the work was handed out; 0 if the work had no entries. */
  readonly index: Index;
  readonly logTerm: Term;
  /** Index of the installed snapshot; 0 if there was none. */
  readonly snapshotIndex: Index;
}

export type Message =
  | AppendMessage
  | AppendResponseMessage
  | CachedMessage
  | LogEndMessage
  | VoteMessage
  | VoteResponseMessage
  | HeartbeatMessage
  | HeartbeatResponseMessage
  | SnapshotMessage
  | TimeoutNowMessage
  | TransferLeaderMessage
  | ReadIndexMessage
  | ReadIndexResponseMessage
  | StorageAppendedMessage;
