import type { ConfChange, MembershipConfig } from './membership-types.ts';
import type { Message } from './message-types.ts';
import type { AppendWork, EntryLoad, Ready, Role } from './ready.ts';
import type { Entry, EntryKind, HardState, Index, NodeId, Term } from './types.ts';

/** Why a request was refused: it was certainly not carried out. */
export type RefusalReason =
  /** Another node leads, or none (`leader` is NO_NODE); nothing was appended. */
  | 'not-leader'
  /** Leadership is being transferred; try again when there is a leader. */
  | 'leadership-transfer'
  /** Too many bytes are uncommitted; try again when some are committed. */
  | 'uncommitted-full'
  /**
   * The change must wait until the previous one is applied or the joint configuration is left; or there is no joint
   * configuration to leave. An empty entry was appended instead.
   */
  | 'conf-change-pending'
  /**
   * The change is impossible in this configuration (no voter left, or several changed voters without a joint
   * configuration); nothing was appended.
   */
  | 'conf-change-invalid'
  /** Too many reads wait for confirmation. */
  | 'reads-full'
  /** This node's storage failed; see `onStorageFailed`. */
  | 'storage-failed';

export type ProposeResult =
  /** Index and term of the first entry, which is committed if and only if this index is committed with this term. */
  | { readonly outcome: 'appended'; readonly index: Index; readonly term: Term }
  | { readonly outcome: 'refused'; readonly reason: RefusalReason; readonly leader: NodeId };

export type ReadResult =
  | { readonly outcome: 'pending'; readonly requestId: number }
  | { readonly outcome: 'refused'; readonly reason: RefusalReason; readonly leader: NodeId };

export type ReplicationState =
  /** The index at which the logs agree is unknown: one message at a time. */
  | 'probe'
  /** Messages are sent without waiting for responses, as far as the in-flight window allows. */
  | 'replicate'
  /** A snapshot is being sent: nothing else is sent until its result is reported. */
  | 'snapshot';

/** The leader's view of a peer, or of itself. */
export interface PeerStatus {
  readonly id: NodeId;
  readonly learner: boolean;
  readonly match: Index;
  readonly next: Index;
  readonly state: ReplicationState;
  readonly inflightMessages: number;
  readonly inflightBytes: number;
  readonly paused: boolean;
  /** The leader has heard from it since the last check of the quorum. */
  readonly recentlyActive: boolean;
  /** Index of the snapshot that is being sent; 0: none. */
  readonly pendingSnapshot: Index;
}

/** The current state of a member as the leader knows it. It changes, so do not keep it. */
export type PeerView = Pick<PeerStatus, 'id' | 'match' | 'next' | 'state' | 'recentlyActive'> & {
  readonly isLearner: boolean;
  /** As `match`, but including entries that the member has only in memory. */
  readonly received: Index;
  /** It has answered a heartbeat since messages to it were last lost. */
  readonly hasAnswered: boolean;
  /** False while it lacks entries that it may have acknowledged before a crash. Known once it has answered. */
  readonly isCertain: boolean;
};

/** A copy of a node's state, for operators, metrics and checks. Too slow for hot paths. */
export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly leader: NodeId;
  readonly hardState: HardState;
  readonly applied: Index;
  readonly firstIndex: Index;
  readonly lastIndex: Index;
  /** Last index known to be durable here. */
  readonly durableIndex: Index;
  readonly membership: MembershipConfig;
  /** NO_NODE: leadership is not being transferred. */
  readonly leaderTransferee: NodeId;
  readonly quiesced: boolean;
  readonly uncommittedBytes: number;
  readonly pendingReads: number;
  /** Sorted by id; empty unless this node leads. */
  readonly peers: readonly PeerStatus[];
}

/**
 * One node of one Raft group: a deterministic state machine without I/O. Input arrives through the methods below,
 * output is returned by `ready()`. After any call, `hasReady()` tells whether there is output. Methods throw only
 * AssertionError, for a broken invariant or contract; the node must not be used after that.
 */
export interface RaftNode {
  readonly id: NodeId;
  readonly role: Role;
  /** A candidate to which a voter has refused its vote, so that the votes may be split. */
  readonly isRefusedCandidate: boolean;
  /** NO_NODE: unknown. */
  readonly leader: NodeId;
  readonly term: Term;
  readonly commitIndex: Index;
  /**
   * On a leader, the index up to which a quorum has the log at least in memory; else the commit index. These entries
   * are committed later, unless a majority crashes first. Can go back.
   */
  readonly cachedIndex: Index;
  /** Whether this node leads, and the write of its newest entry may wait. */
  readonly isCaching: boolean;
  /** Whether the write of a further entry may wait, if that is cacheable. */
  readonly cachesNext: boolean;
  /** Whether it started with `HardState.isCaching`, and may still lack entries that it acknowledged. */
  readonly isUncertain: boolean;
  readonly lastIndex: Index;
  /** Last index known to be durable on this node: up to it, entries are only kept in the storage. */
  readonly durableIndex: Index;
  readonly membership: MembershipConfig;
  /** All members, sorted by id; only meaningful on the leader. Copies nothing, so it can be used often. */
  readonly peers: readonly PeerView[];
  /** Whether the group has members on other nodes. */
  readonly hasPeers: boolean;
  /** True: ticks do nothing until there is work or `wake` is called, so the caller can omit them. */
  readonly quiesced: boolean;
  /** This replica is the only voter, so it needs nobody to be elected or to commit. */
  readonly isSoleVoter: boolean;
  /** This leader is handing over, and accepts no proposals. */
  readonly isTransferring: boolean;

  /** False for a message to an earlier or later replica on this node, which `step` ignores. */
  accepts(message: Message): boolean;
  /**
   * Handles a message from a peer, or one of `AppendWork.responses` to this node. A message for another node fails an
   * assertion.
   */
  step(message: Message): void;
  /** Advances the time by one tick. A caller that is late must deliver all ticks that are due before anything else. */
  tick(): void;

  /**
   * Appends one entry, if this node leads. `data` is not copied. Synchronous: entries are appended in the order of the
   * calls. `isCacheable`: the entry may count for `cachedIndex` before it is written.
   */
  propose(data: Buffer, kind?: EntryKind, isCacheable?: boolean): ProposeResult;
  /** Why `propose` would refuse this many bytes now; undefined if it would append them. */
  refusal(sizeBytes: number): RefusalReason | undefined;
  /**
   * Like `propose`, for data that the caller has just given to its storage, behind all works: no `Ready` hands it out.
   * Requires that there is no `refusal`, and that all earlier entries were handed out. A leader without peers then has
   * no new output, unless the entry is cacheable.
   */
  proposeStored(entry: Entry, isCacheable: boolean): void;
  /** Like `propose`, for one or more entries: appends all or none. */
  proposeBatch(data: readonly Buffer[]): ProposeResult;
  /** Proposes a membership change; there can be only one at a time (dissertation, 4.1). */
  proposeConfChange(change: ConfChange): ProposeResult;
  /**
   * Must be called when a committed ConfChange entry is applied, with its decoded payload (`decodeConfChange`). Returns
   * the new membership.
   */
  applyConfChange(change: ConfChange): MembershipConfig;

  /**
   * Requests a linearizable read (dissertation, 6.4), on the leader or through it. The result is in `Ready.readStates`
   * or `Ready.readsDropped`. If a message is lost, there is none, so the caller needs its own timeout and tries again.
   */
  readIndex(): ReadResult;

  /**
   * Asks the leader (this node or another one) to transfer leadership to `transferee`. Cancelled after electionTicks
   * (dissertation, 3.10).
   *
   * `isForced`: this leader's entries reach nobody, so the transferee campaigns with the log that it has. It needs the
   * votes of the others then, and uncommitted entries may be lost, as after a crash.
   */
  transferLeader(transferee: NodeId, isForced?: boolean): void;
  /** Starts a pre-vote now, unless this node leads or must not campaign. */
  campaign(): void;
  /**
   * Another node is about to campaign: unless a leader is known or `campaign` is called, this node waits this many
   * ticks longer than usual.
   */
  postponeElection(ticks: number): void;
  /** Forgets the leader before the timeout, so that this node can vote: for a caller that knows that it is dead. */
  forgetLeader(): void;

  hasReady(): boolean;
  ready(): Ready;
  /** Reports that `work` is durable. Works must be reported in the order in which they were handed out. */
  onAppended(work: AppendWork): void;
  /** Reports that the log is durable up to an entry of `proposeStored`, or a later one. Earlier works are reported first. */
  onStored(index: Index, term: Term): void;
  /**
   * For a caller that applies only membership changes: counts what is committed and durable as applied, unless it may
   * have such a change. That saves a `Ready`.
   */
  skipApplying(): void;
  /** Reports that committed entries up to `index` were applied. */
  onApplied(index: Index): void;
  /**
   * Returns the entries of `load`, at least the first one. Undefined if they could not be read (they are requested
   * again later). Must be called exactly once per load.
   */
  onLoaded(load: EntryLoad, entries: readonly Entry[] | undefined): void;
  /**
   * The storage accepts no more writes: a leader steps down, and the node neither campaigns nor responds. To continue,
   * create a new node.
   */
  onStorageFailed(): void;

  /** The `SendGate` admits entries for `peer` again. */
  resumeSending(peer: NodeId): void;
  /** A message to `peer` may have been lost. With `sentIndex`, the entries after that index never left this node. */
  reportUnreachable(peer: NodeId, sentIndex?: Index): void;
  /**
   * `peer` may have lost entries that it acknowledged: asks it again what it has. For a caller that tolerates such a
   * loss, at the risk that acknowledged entries are lost.
   */
  reportDataLoss(peer: NodeId): void;
  /** The snapshot for `peer` has arrived and is being installed, or it failed. */
  reportSnapshot(peer: NodeId, succeeded: boolean): void;
  /** Ends quiescence: for a caller that learns, for example, that the leader's process is gone. */
  wake(): void;

  status(): RaftStatus;
}
