import { assert, type TransferableBuffer } from '../../base/index.ts';
import type { LogError, LogProgress, PartitionLog } from '../../log/index.ts';
import {
  type AppendWork,
  type ConfChange,
  decodeConfChange,
  type Entry,
  EntryKind,
  type Index,
  type MembershipConfig,
  type Message,
  MessageType,
  NO_NODE,
  type NodeId,
  type PeerView,
  type RaftNode,
  type Ready,
  type RefusalReason,
  type Snapshot,
  type SnapshotMessage,
  type Term,
} from '../../raft/index.ts';
import type { GroupId } from '../../transport/index.ts';
import type { GroupMetrics } from '../metrics.ts';
import { SnapshotInstaller } from '../snapshots/snapshot-installer.ts';
import type { ReceivedSnapshot, SnapshotSource } from '../snapshots/snapshot-types.ts';
import { takeOwnership } from './batch-memory.ts';
import { CommitInterest } from './commit-interest.ts';
import { CommitPosition } from './commit-position.ts';
import { EntryLoader } from './entry-loader.ts';
import { FollowerChecks } from './follower-checks.ts';
import { GroupEvents } from './group-events.ts';
import { GroupMemory } from './group-memory.ts';
import { GroupSender } from './group-sender.ts';
import type { StorageOwner } from './group-storage.ts';
import { GroupTimes } from './group-times.ts';
import type { GroupContext, GroupOptions } from './group-types.ts';
import { LeadershipChecks } from './leadership-checks.ts';
import { LogWrites, type WritesOwner } from './log-writes.ts';
import { openNode } from './open-node.ts';
import { peerNextIndex } from './peer-next-index.ts';
import { StorageRetry } from './storage-retry.ts';

/** Limit for the rounds of one `pump`: a Raft node that has more to do is in an endless loop. */
const READY_ROUNDS_MAX = 10_000;
const UNCERTAIN =
  'this replica may have lost cached records (write.caching); until it has caught up, an election needs all other replicas';
const UNCERTAIN_ALONE =
  'this partition may have lost cached records (write.caching); it skips offsets, so that none is used twice';
const NO_MEMBERS: readonly PeerView[] = [];

/**
 * One member of a Raft group: connects the Raft node with this node's log and with the other members. Entries go to the
 * log and to the peers at the same time, so followers write while their leader does. Messages that depend on durable
 * data are sent when it is durable. Only this class and its parts call the Raft node.
 */
export class RaftGroup implements LogProgress, StorageOwner, WritesOwner {
  readonly id: GroupId;
  readonly log: PartitionLog;
  readonly metrics: GroupMetrics;
  readonly commitInterest: CommitInterest;
  readonly events: GroupEvents = new GroupEvents();
  /** Whether it is in the scheduler's list of groups to pump. */
  isScheduled = false;
  /** Whether the scheduler omits its ticks. */
  isQuiesced = true;

  readonly #context: GroupContext;
  readonly #owner: GroupOptions['owner'];
  readonly #times: GroupTimes;
  readonly #snapshots: SnapshotSource | undefined;
  readonly #checks = new LeadershipChecks();
  readonly #followerChecks: FollowerChecks;
  readonly #memory: GroupMemory;
  readonly #writes: LogWrites;
  readonly #sender: GroupSender;
  readonly #position: CommitPosition;
  readonly #termAtOpen: Term;
  /** Created with the first snapshot, which most groups never get. */
  #installer: SnapshotInstaller | undefined;
  /** Created when a follower first needs entries from the disk. */
  #loader: EntryLoader | undefined;
  /** Created when the log first rejects writes. */
  #retry: StorageRetry | undefined;
  #node: RaftNode;
  #failure: LogError | undefined;
  #closed = false;
  #term: Term;
  /** Copies proposals: messages to peers use them for longer than the request lasts. */
  #copies = false;

  /**
   * The log is open and durable. The caller adds the group to the scheduler, and lets it campaign if this node is the
   * only voter.
   */
  constructor(options: GroupOptions) {
    this.id = options.id;
    this.log = options.log;
    this.#context = options.context;
    this.#owner = options.owner;
    this.metrics = options.metrics;
    this.commitInterest = new CommitInterest(options.context, options.log.id.topic);
    this.#times = new GroupTimes(options.metrics, options.context.clock);
    this.#snapshots = options.snapshots;
    this.#followerChecks = new FollowerChecks(options.log, options.context);
    this.#memory = new GroupMemory(options.context.pool, options.log);
    this.#writes = new LogWrites(options.log, this.#memory, options.metrics, this);
    const { commitInterest } = this;
    this.#sender = new GroupSender(options, {
      group: this,
      followerChecks: this.#followerChecks,
      memory: this.#memory,
      commitInterest,
    });
    this.#node = this.#openNode();
    // After the node is opened, which commits the log of a sole voter.
    this.#position = new CommitPosition(options.log, this.#times, this.events);
    this.#term = this.#node.term;
    this.#termAtOpen = this.#term;
    this.#failure = this.log.failure;
    // The node may have voted or acknowledged entries because of data that is lost now.
    if (this.#failure !== undefined) this.#node.onStorageFailed();
    this.log.setProgressListener(this);
    if (this.#node.isUncertain) this.#context.logger.warn(this.#subject(), this.isAlone ? UNCERTAIN_ALONE : UNCERTAIN);
  }

  // --- state, for the partition and the scheduler ---

  get isLeader(): boolean {
    return this.#node.role === 'leader' && this.#takesPart;
  }
  /** NO_NODE: unknown, or this node does not take part at the moment. */
  get leaderId(): NodeId {
    return this.#takesPart ? this.#node.leader : NO_NODE;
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
    return this.#position.committed;
  }
  get acknowledgedIndex(): Index {
    return this.#position.acknowledged;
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
    return this.isLeader || this.#position.isFilled;
  }
  get failure(): LogError | undefined {
    return this.#failure;
  }
  /** All members as the leader knows them; empty on other nodes. */
  get members(): readonly PeerView[] {
    return this.isLeader ? this.#node.peers : NO_MEMBERS;
  }
  get isAlone(): boolean {
    return this.#node.isSoleVoter;
  }
  get #takesPart(): boolean {
    return this.#failure === undefined && !this.#closed;
  }

  // --- calls of the partition and the replica manager ---

  /** Copies proposals from now on: the group has peers, or will have some. */
  expectPeers(): void {
    this.#copies = true;
  }

  /** Writes what the Raft node has appended to the log. Must be called before a batch is validated against the log. */
  writeAppended(): void {
    if (this.log.lastIndex !== this.#node.lastIndex) this.pump();
  }

  /**
   * Appends a batch with its final offsets and epoch; `writeAppended` must be called first. Returns the index, or the
   * reason for a refusal. The caller may reuse the bytes when the batch is durable, or at once if the group has peers,
   * unless `memory` was taken over. `isCacheable`: see `RaftNode.propose`.
   */
  propose(batch: Buffer, memory?: TransferableBuffer, isCacheable = false): Index | RefusalReason {
    const node = this.#node;
    const index = node.lastIndex + 1;
    const kept = this.#copies ? this.#memory.proposed.keep(index, batch, memory) : takeOwnership(batch, memory);
    const result = node.propose(kept?.bytes ?? batch, EntryKind.Data, isCacheable);
    if (result.outcome !== 'appended') {
      kept?.onReleased?.();
      return result.reason;
    }
    assert(this.log.lastIndex + 1 === index && result.index === index, 'the log is settled before a batch is proposed');
    const entry = { index, term: result.term, kind: EntryKind.Data, data: kept?.bytes ?? batch };
    this.#writes.propose(entry, kept, node.isCaching);
    this.#times.proposed(index);
    this.#loader?.noteProposed(batch.length, node.membership.learners.length);
    this.#schedule();
    return index;
  }

  /** Appends an entry without records. Returns its index; undefined if this node cannot append to the log now. */
  proposeOwn(kind: EntryKind, data: Buffer): Index | undefined {
    if (!this.isLeader) return undefined;
    this.writeAppended();
    const result = this.#node.propose(data, kind);
    this.#schedule();
    return result.outcome === 'appended' ? result.index : undefined;
  }

  changeMembership(change: ConfChange): void {
    if (!this.isLeader) return;
    this.writeAppended();
    this.#node.proposeConfChange(change);
    this.#schedule();
  }

  transferTo(to: NodeId): void {
    if (!this.#takesPart) return;
    this.#node.transferLeader(to);
    this.#schedule();
  }

  /** See Partition.confirmLeadership. */
  confirmLeadership(): Promise<boolean> {
    if (!this.isLeader) return Promise.resolve(false);
    this.#schedule();
    return this.#checks.ask(this.#node);
  }

  campaign(): void {
    if (!this.#takesPart) return;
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
    if (this.#closed || this.#node.leader !== leader || this.#node.role === 'leader') return false;
    this.#node.forgetLeader();
    this.#schedule();
    return true;
  }

  wake(): void {
    if (!this.#takesPart) return;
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
    if (this.#closed) return;
    if (succeeded) this.metrics.snapshotsSent++;
    else this.metrics.snapshotFailures++;
    this.#context.transport?.metrics.outcome('snapshot', succeeded ? 'success' : 'error');
    this.#node.reportSnapshot(peer, succeeded);
    this.#schedule();
  }

  /** Leaves the group. */
  close(): void {
    // Otherwise the next start would have to assume that acknowledged entries were lost.
    const isIntact = this.#takesPart && !this.#node.isUncertain && this.#installer?.isInstalling !== true;
    if (isIntact) this.#writes.endCaching();
    this.#closed = true;
    this.#writes.clear();
    this.#installer?.cancel();
    this.#checks.endAll();
    this.#memory.received.detach();
    this.#context.scheduler.remove(this);
  }

  // --- messages of peers ---

  /** Handles a message from a peer. For `release`, see the transport's `MessageHandler`. */
  step(received: Message, release: (() => void) | undefined): void {
    const isAccepted = this.#takesPart && this.#node.accepts(received);
    const message = isAccepted ? this.#followerChecks.admit(received, this.#node) : undefined;
    if (message === undefined) {
      release?.();
      return;
    }
    if (message.type === MessageType.Snapshot) {
      // The message is used until the snapshot has been received, so its memory is left to the garbage collector.
      this.#stepSnapshot(message);
      return;
    }
    this.#node.step(message);
    // A new leader's first entry may skip lost offsets, at which a fetch must not be out of range meanwhile.
    if (message.type === MessageType.VoteResponse) this.writeAppended();
    const isAppend = message.type === MessageType.Append;
    if (isAppend) this.#position.onAppend(message.commit);
    if (isAppend && message.entries.length > 0) {
      this.metrics.lastHeartbeatMs = this.#context.clock.monotonicMs();
      this.commitInterest.noteEntries(message.entries);
      // At once, so that the write starts in this turn of the event loop.
      this.#memory.received.whileAppending(message.entries, release, () => this.pump());
      return;
    }
    if (message.type === MessageType.Heartbeat) this.metrics.lastHeartbeatMs = this.#context.clock.monotonicMs();
    release?.();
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
    if (!this.#takesPart) {
      received.abort();
      return;
    }
    this.#installer ??= new SnapshotInstaller({
      log: this.log,
      context: this.#context,
      metrics: this.metrics,
      onDone: (works) => this.#replaced(works),
      onFailed: (error) => this.#notReplaced(error),
    });
    this.#installer.offer(received, () => {
      this.#node.step(message);
      this.pump();
    });
  }

  // --- ticks and output of the Raft node ---

  tick(): void {
    const wasFollower = this.#node.role === 'follower';
    this.#node.tick();
    if (wasFollower && this.#node.role === 'pre-candidate') this.metrics.electionTimeouts++;
    if (this.#node.hasReady()) this.#schedule();
    else this.#noteQuiescence();
  }

  /** Handles the output of the Raft node until there is none left. */
  pump(): void {
    this.isScheduled = false;
    if (this.#closed) return;
    const node = this.#node;
    if (node.term !== this.#term) {
      this.#term = node.term;
      this.#memory.detach();
    }
    for (let rounds = 0; node === this.#node && node.hasReady(); rounds++) {
      assert(rounds < READY_ROUNDS_MAX, 'a group comes to rest');
      const ready = node.ready();
      this.#memory.whileSending(() => this.#handle(ready));
    }
    this.#noteCommit();
    if (this.isLeader) this.#position.cacheTo(this.#node.cachedIndex);
    this.#noteQuiescence();
    this.log.peerNextIndex = this.isLeader ? peerNextIndex(this.#node, this.log) : 0;
    this.events.progress();
  }

  // --- parts of the output ---

  #handle(ready: Ready): void {
    if (ready.append !== undefined) this.#write(ready.append);
    this.#sender.sendAll(ready.messages, this.#node);
    for (const load of ready.loads) this.#openLoader().load(this.#node, load);
    this.#checks.take(ready);
    // The log accepts a membership only for an entry that it knows to be committed.
    if (ready.committed.length > 0) this.#noteCommit();
    for (const entry of ready.committed) this.#applyChange(entry);
    if (ready.committedTo > 0) this.#node.onApplied(ready.committedTo);
    if (ready.roleChanged) this.#noteRole(ready);
  }

  #write(work: AppendWork): void {
    if (this.#failure !== undefined || this.#installer?.intercept(work) === true) return;
    assert(work.snapshot === undefined, 'the core installs only what was received');
    this.#writes.add(work);
    this.#completeWorks();
  }

  #openLoader(): EntryLoader {
    this.#loader ??= new EntryLoader({
      log: this.log,
      context: this.#context,
      currentNode: () => (this.#closed ? undefined : this.#node),
      onLoaded: (read) => this.#memory.whileSendingLoaded(read, () => this.pump()),
    });
    return this.#loader;
  }

  #applyChange(entry: Entry): void {
    const before = this.#node.membership;
    const membership = this.#node.applyConfChange(decodeConfChange(entry.data));
    this.log.setMembership(entry.index, membership);
    const { voters, votersOutgoing, learners } = membership;
    if (before.voters.length > 0) {
      this.#context.logger.info(
        { ...this.#subject(), term: this.#node.term, index: entry.index, voters, votersOutgoing, learners },
        'the members of a partition changed',
      );
    }
    this.events.membership();
  }

  #noteRole(ready: Ready): void {
    const { term } = this.#node;
    this.#times.roleChanged(ready, term, this.isAlone);
    this.#memory.detach();
    if (ready.role === 'leader' && !this.isAlone)
      this.#context.logger.info({ ...this.#subject(), term }, 'became leader of a partition');
    this.events.role(this.isLeader);
  }

  #noteCommit(): void {
    if (this.#installer?.isInstalling === true || this.#failure !== undefined) return;
    this.#position.commitTo(this.#node.commitIndex);
  }

  #noteQuiescence(): void {
    const isQuiesced = this.#node.quiesced || this.#failure !== undefined;
    if (isQuiesced === this.isQuiesced) return;
    this.#context.scheduler.setQuiesced(this, isQuiesced);
    if (!isQuiesced) this.events.wake();
  }

  // --- callbacks of the log ---

  onWritten(index: Index): void {
    this.events.written(index);
  }

  onDurable(): void {
    if (!this.#takesPart) return;
    this.#completeWorks();
    this.pump();
  }

  #completeWorks(): void {
    for (;;) {
      const work = this.#writes.takeDurable();
      if (work === undefined) return;
      this.#node.onAppended(work);
      this.#memory.received.durable(this.#node.durableIndex);
    }
  }

  /** A snapshot has replaced the log. `works` are the writes that waited for it. */
  #replaced(works: readonly AppendWork[]): void {
    this.#memory.detach();
    this.#writes.restart();
    this.#position.onReplaced();
    for (const work of works) this.#write(work);
    this.events.replaced();
    this.events.membership();
    this.pump();
  }

  // --- a log that rejects writes ---

  onFailed(error: LogError): void {
    if (this.#closed) return;
    if (error.reason === 'damaged') this.#transferAway();
    this.#failure = error;
    this.metrics.storageFailures++;
    this.#writes.clear();
    this.#installer?.cancel();
    this.#memory.abandon();
    this.#node.onStorageFailed();
    this.events.failed(error);
    this.pump();
    if (error.reason === 'disk-full') this.#resumeLater();
  }

  /** A snapshot could not replace the log: the log is unchanged, but the Raft node assumes that it was replaced. */
  #notReplaced(error: LogError): void {
    this.onFailed(error);
    if (error.reason !== 'disk-full' && this.log.failure === undefined) this.#resumeLater();
  }

  /**
   * Transfers leadership of a damaged log. Damage found by a read does not affect the end of the log, so a replica that
   * has all entries can lead at once.
   */
  #transferAway(): void {
    const successor = this.isLeader ? this.#owner.successor() : undefined;
    if (successor === undefined) return;
    this.#node.transferLeader(successor);
    this.pump();
  }

  #resumeLater(): void {
    this.#retry ??= new StorageRetry({
      log: this.log,
      scheduler: this.#context.scheduler,
      isWaiting: () => !this.#closed && this.#failure !== undefined,
      isBusy: () => this.#installer?.isWriting === true,
      onResumed: () => this.#resume(),
    });
    this.#retry.start();
  }

  /** The log accepts writes again: a new Raft node continues from what is durable. */
  #resume(): void {
    this.#failure = undefined;
    this.#node = this.#openNode();
    this.#writes.restart();
    if (this.isAlone) this.#node.campaign();
    this.events.role(this.isLeader);
    this.events.membership();
    this.pump();
  }

  // --- the Raft node's access to the log ---

  #openNode(): RaftNode {
    const { nodeId, newNode } = this.#context;
    return openNode({ log: this.log, nodeId, newNode, owner: this });
  }

  offerSnapshot(): Snapshot | undefined {
    return this.#snapshots?.offer(this);
  }

  /** A sole voter that has led since it was opened keeps its cached entries while its disk is full. */
  get hasAllCached(): boolean {
    return this.isAlone && this.log.lastTerm > this.#termAtOpen;
  }

  isOnlyPeer(node: NodeId): boolean {
    const { holders } = this.#owner;
    return holders.length === 2 && holders.includes(node) && holders.includes(this.#context.nodeId);
  }

  onRead(entries: readonly Entry[]): void {
    this.#memory.holdRead(entries);
  }

  onTruncating(from: Index): void {
    this.#position.onTruncating(from);
  }

  // --- internal ---

  #schedule(): void {
    this.#context.scheduler.schedule(this);
  }

  #subject(): { readonly topic: string; readonly partition: number } {
    const { topic, partition } = this.log.id;
    return { topic, partition };
  }
}
