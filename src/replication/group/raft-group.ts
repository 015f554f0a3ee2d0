import type { SharedBuffer } from '../../base/index.ts';
import type { LogError, PartitionLog } from '../../log/index.ts';
import {
  type ConfChange,
  type EntryKind,
  type Index,
  type MembershipConfig,
  type Message,
  MessageType,
  NO_NODE,
  type NodeId,
  type PeerView,
  type RaftNode,
  type RefusalReason,
  type SnapshotMessage,
  type Term,
} from '../../raft/index.ts';
import type { GroupId } from '../../transport/index.ts';
import type { Moment } from '../append/pending-append.ts';
import type { GroupMetrics } from '../metrics.ts';
import type { ReceivedSnapshot, SnapshotSource } from '../snapshots/snapshot-types.ts';
import { CommitInterest } from './commit-interest.ts';
import { GroupDriver } from './group-driver.ts';
import { GroupEvents } from './group-events.ts';
import type { GroupContext, GroupOptions } from './group-types.ts';

const NO_MEMBERS: readonly PeerView[] = [];

/**
 * One member of a Raft group. Passes proposals, ticks and the messages of peers to the Raft node; `GroupDriver` handles
 * the node's output. Only these two classes and their parts call the Raft node.
 */
export class RaftGroup {
  readonly id: GroupId;
  readonly log: PartitionLog;
  readonly metrics: GroupMetrics;
  readonly commitInterest: CommitInterest;
  readonly events: GroupEvents = new GroupEvents();
  /** Whether it is in the scheduler's list of groups to pump. */
  isScheduled = false;
  /** Whether the scheduler omits its ticks. */
  isQuiesced = true;
  isLeading = false;
  restMs = 0;

  readonly #context: GroupContext;
  readonly #snapshots: SnapshotSource | undefined;
  readonly #driver: GroupDriver;

  /**
   * The log is open and durable. The caller adds the group to the scheduler, and lets it campaign if this node is the
   * only voter.
   */
  constructor(options: GroupOptions) {
    this.id = options.id;
    this.log = options.log;
    this.#context = options.context;
    this.metrics = options.metrics;
    this.commitInterest = new CommitInterest(options.context, options.log.id.topic);
    this.#snapshots = options.snapshots;
    this.#driver = new GroupDriver(options, this);
  }

  // --- state, for the partition and the scheduler ---

  get isLeader(): boolean {
    return this.#driver.isLeader;
  }
  /** NO_NODE: unknown, or this node does not take part at the moment. */
  get leaderId(): NodeId {
    return this.#driver.takesPart ? this.#node.leader : NO_NODE;
  }
  get role(): RaftNode['role'] {
    return this.#node.role;
  }
  get isRefusedCandidate(): boolean {
    return this.#node.isRefusedCandidate;
  }
  get term(): Term {
    return this.#node.term;
  }
  get membership(): MembershipConfig {
    return this.#node.membership;
  }
  get commitIndex(): Index {
    return this.#driver.position.committed;
  }
  get acknowledgedIndex(): Index {
    return this.#driver.position.acknowledged;
  }
  /** Whether the write of the newest proposal may wait. */
  get isCaching(): boolean {
    return this.#node.isCaching;
  }
  get lastIndex(): Index {
    return this.#node.lastIndex;
  }
  /** See Partition.hasCaughtUp. */
  get hasCaughtUp(): boolean {
    return this.isLeader || this.#driver.position.isFilled;
  }
  get failure(): LogError | undefined {
    return this.#driver.failure;
  }
  /** All members as the leader knows them; empty on other nodes. */
  get members(): readonly PeerView[] {
    return this.isLeader ? this.#node.peers : NO_MEMBERS;
  }
  get isAlone(): boolean {
    return this.#node.isSoleVoter;
  }
  get #node(): RaftNode {
    return this.#driver.node;
  }

  // --- calls of the partition and the replica manager ---

  /** Writes what the Raft node has appended to the log. Must be called before a batch is validated against the log. */
  writeAppended(): void {
    if (this.log.lastIndex !== this.#node.lastIndex) this.pump();
  }

  /**
   * Appends a batch with its final offsets and epoch; `writeAppended` must be called first. Returns the index, or the
   * reason for a refusal. For `memory`, see `AppendOptions` of the log; for `isCacheable`, `RaftNode.propose`.
   */
  propose(batch: Buffer, memory: SharedBuffer | undefined, isCacheable: boolean, now: Moment): Index | RefusalReason {
    return this.#driver.propose(batch, memory, isCacheable, now);
  }

  /** Appends an entry without records. Returns its index; undefined if this node cannot append to the log now. */
  proposeOwn(kind: EntryKind, data: Buffer): Index | undefined {
    if (!this.isLeader) return undefined;
    this.writeAppended();
    const result = this.#node.propose(data, kind);
    this.#schedule();
    return result.outcome === 'appended' ? result.index : undefined;
  }

  /** Returns whether the change was appended. */
  changeMembership(change: ConfChange): boolean {
    if (!this.isLeader) return false;
    this.writeAppended();
    this.#schedule();
    return this.#node.proposeConfChange(change).outcome === 'appended';
  }

  transferTo(to: NodeId, isForced = false): void {
    if (!this.#driver.takesPart) return;
    this.#node.transferLeader(to, isForced);
    this.restMs = 0;
    this.#schedule();
  }

  /** See Partition.confirmLeadership. */
  confirmLeadership(): Promise<boolean> {
    if (!this.isLeader) return Promise.resolve(false);
    this.#schedule();
    return this.#driver.checks.ask(this.#node);
  }

  campaign(): void {
    if (!this.#driver.takesPart) return;
    this.#node.campaign();
    this.#schedule();
  }

  /** Does not start an election for `ms`, because another member is about to campaign. `campaign` still works. */
  postponeElection(ms: number): void {
    this.#node.postponeElection(Math.ceil(ms / this.#context.settings.heartbeatIntervalMs));
  }

  /**
   * Forgets `leader`, whose process is gone, so that this node can vote for another one. Returns whether it was the
   * leader.
   */
  forgetLeader(leader: NodeId): boolean {
    if (this.#driver.isClosed || this.#node.leader !== leader || this.#node.role === 'leader') return false;
    this.#node.forgetLeader();
    this.#schedule();
    return true;
  }

  wake(): void {
    if (!this.#driver.takesPart) return;
    this.#node.wake();
    this.#schedule();
  }

  /** Messages to `peer` may have been lost. */
  reportUnreachable(peer: NodeId): void {
    if (!this.isLeader) return;
    this.#node.reportUnreachable(peer);
  }

  /** `peer` may have lost entries that it acknowledged. */
  reportDataLoss(peer: NodeId): void {
    if (this.isLeader && peer !== this.#context.nodeId) this.#node.reportDataLoss(peer);
  }

  reportSnapshot(peer: NodeId, succeeded: boolean): void {
    if (this.#driver.isClosed) return;
    if (succeeded) this.metrics.snapshotsSent++;
    else this.metrics.snapshotFailures++;
    this.#context.transport?.metrics.outcome('snapshot', succeeded ? 'success' : 'error');
    this.#node.reportSnapshot(peer, succeeded);
    this.#schedule();
  }

  /** Leaves the group. */
  close(): void {
    this.#driver.close();
    this.#context.scheduler.remove(this);
  }

  // --- messages of peers ---

  /** Handles a message from a peer. For `memory`, see the transport's `MessageHandler`. */
  step(received: Message, memory: SharedBuffer | undefined): void {
    const isAccepted = this.#driver.takesPart && this.#node.accepts(received);
    const message = isAccepted ? this.#driver.followerChecks.admit(received, this.#node) : undefined;
    if (message === undefined) return;
    if (message.type === MessageType.Snapshot) {
      // The message is used until the snapshot has been received.
      memory?.abandon();
      this.#stepSnapshot(message);
      return;
    }
    this.#node.step(message);
    // A new leader's first entry may skip lost offsets, at which a fetch must not be out of range meanwhile.
    if (message.type === MessageType.VoteResponse) this.writeAppended();
    const isAppend = message.type === MessageType.Append;
    if (isAppend) this.#driver.position.onAppend(message.commit);
    if (isAppend && message.entries.length > 0) {
      this.metrics.lastHeartbeatMs = this.#context.clock.monotonicMs();
      this.commitInterest.noteEntries(message.entries);
      this.#driver.writeReceived(message, memory);
      return;
    }
    if (message.type === MessageType.Heartbeat) this.metrics.lastHeartbeatMs = this.#context.clock.monotonicMs();
    this.#schedule();
  }

  #stepSnapshot(message: SnapshotMessage): void {
    if (message.term >= this.#node.term && message.snapshot.index > this.commitIndex) {
      this.#snapshots?.fetch(this, message);
      return;
    }
    this.#node.step(message);
    this.#schedule();
  }

  /** Called when a snapshot was received completely: it replaces the log if the Raft node accepts it. */
  install(message: SnapshotMessage, received: ReceivedSnapshot): void {
    this.#driver.install(message, received);
  }

  // --- calls of the scheduler ---

  get paceMs(): number {
    const { pace } = this.#context;
    const node = this.#node;
    return node.role === 'leader' ? pace.ofLeader(node.peers, node.isTransferring) : pace.ofFollower(node.leader);
  }

  tick(): void {
    const roleBefore = this.#node.role;
    this.#node.tick();
    if (roleBefore === 'follower' && this.#node.role === 'pre-candidate') this.metrics.electionTimeouts++;
    if (this.#node.hasReady()) this.#schedule();
    else this.#driver.noteQuiescence();
  }

  pump(): void {
    this.#driver.pump();
  }

  #schedule(): void {
    this.#context.scheduler.schedule(this);
  }
}
