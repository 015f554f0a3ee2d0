import { assert, type SharedBuffer } from '../../base/index.ts';
import type { LogError, LogProgress, PartitionLog } from '../../log/index.ts';
import {
  type AppendMessage,
  type AppendWork,
  decodeConfChange,
  type Entry,
  type Index,
  type NodeId,
  type RaftNode,
  type Ready,
  type RefusalReason,
  type Snapshot,
  type SnapshotMessage,
  type Term,
} from '../../raft/index.ts';
import type { Moment } from '../append/pending-append.ts';
import { GroupGate } from '../flow/group-gate.ts';
import { SnapshotInstaller } from '../snapshots/snapshot-installer.ts';
import type { ReceivedSnapshot, SnapshotGroup, SnapshotSource } from '../snapshots/snapshot-types.ts';
import type { CommitInterest } from './commit-interest.ts';
import { CommitPosition } from './commit-position.ts';
import { EntryLoader } from './entry-loader.ts';
import { FollowerChecks } from './follower-checks.ts';
import type { GroupEvents } from './group-events.ts';
import { GroupMemory } from './group-memory.ts';
import { GroupSender } from './group-sender.ts';
import type { StorageOwner } from './group-storage.ts';
import { GroupTimes } from './group-times.ts';
import type { GroupContext, GroupOptions } from './group-types.ts';
import { LeadershipChecks } from './leadership-checks.ts';
import { LogWrites, type WritesOwner } from './log-writes.ts';
import type { ScheduledGroup } from './node-scheduler.ts';
import { openNode } from './open-node.ts';
import { peerNextIndex } from './peer-next-index.ts';
import { StorageRetry } from './storage-retry.ts';

/** Limit for the rounds of one `pump`: a Raft node that has more to do is in an endless loop. */
const READY_ROUNDS_MAX = 10_000;
const UNCERTAIN =
  'this replica may have lost cached records (write.caching); until it has caught up, an election needs all other replicas';
const UNCERTAIN_ALONE =
  'this partition may have lost cached records (write.caching); it skips offsets, so that none is used twice';

interface DrivenGroup extends ScheduledGroup, SnapshotGroup {
  readonly events: GroupEvents;
  readonly commitInterest: CommitInterest;
}

/**
 * Owns the Raft node of a group, carries out its output, and reports the log's progress and failures to it. Entries go
 * to the log and to the peers at the same time, so followers write while their leader does. Messages that depend on
 * durable data are sent when it is durable.
 */
export class GroupDriver implements LogProgress, StorageOwner, WritesOwner {
  readonly checks: LeadershipChecks = new LeadershipChecks();
  readonly followerChecks: FollowerChecks;
  readonly memory: GroupMemory;
  readonly writes: LogWrites;
  readonly position: CommitPosition;

  readonly #group: DrivenGroup;
  readonly #log: PartitionLog;
  readonly #context: GroupContext;
  readonly #owner: GroupOptions['owner'];
  readonly #times: GroupTimes;
  readonly #snapshots: SnapshotSource | undefined;
  readonly #sender: GroupSender;
  readonly #gate: GroupGate;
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
  /** The buffer of the entries that the Raft node has just received. */
  #received: SharedBuffer | undefined;

  constructor(options: GroupOptions, group: DrivenGroup) {
    const { log, context, metrics } = options;
    this.#group = group;
    this.#log = log;
    this.#context = context;
    this.#owner = options.owner;
    this.#snapshots = options.snapshots;
    this.#times = new GroupTimes(metrics, context.stepTime);
    this.followerChecks = new FollowerChecks(log, context);
    this.memory = new GroupMemory(log);
    this.writes = new LogWrites(log, metrics, this);
    const { followerChecks, memory } = this;
    this.#sender = new GroupSender(options, { group, followerChecks, memory, commitInterest: group.commitInterest });
    this.#gate = new GroupGate(context.flow, log, this);
    this.#node = this.#openNode();
    // After the node is opened, which commits the log of a sole voter.
    this.position = new CommitPosition(log, this.#times, group.events);
    this.#termAtOpen = this.#node.term;
    this.#failure = log.failure;
    // The node may have voted or acknowledged entries because of data that is lost now.
    if (this.#failure !== undefined) this.#node.onStorageFailed();
    log.setProgressListener(this);
    this.#countMemory();
    if (this.#node.isUncertain)
      context.logger.warn(this.#subject(), this.#node.isSoleVoter ? UNCERTAIN_ALONE : UNCERTAIN);
  }

  /** Do not keep the node: it is replaced when the log accepts writes again after a failure. */
  get node(): RaftNode {
    return this.#node;
  }
  get failure(): LogError | undefined {
    return this.#failure;
  }
  get isClosed(): boolean {
    return this.#closed;
  }
  get takesPart(): boolean {
    return this.#failure === undefined && !this.#closed;
  }
  get isLeader(): boolean {
    return this.#node.role === 'leader' && this.takesPart;
  }

  /** See RaftGroup.propose. The log gets the batch first, so the Raft node has nothing to hand out for it. */
  propose(batch: Buffer, memory: SharedBuffer | undefined, isCacheable: boolean, now: Moment): Index | RefusalReason {
    const node = this.#node;
    const refusal = node.refusal(batch.length);
    if (refusal !== undefined) return refusal;
    const entry = this.writes.propose(batch, memory, isCacheable && node.cachesNext, now.wallMs);
    node.proposeStored(entry, isCacheable);
    this.#times.proposed(entry.index, now);
    this.#loader?.noteProposed(batch.length, node.membership.learners.length);
    if (isCacheable || node.hasPeers) this.#context.scheduler.schedule(this.#group);
    else this.noteQuiescence();
    return entry.index;
  }

  /**
   * Starts the write of received entries, in this turn of the event loop. The Raft node needs their bytes no longer than
   * that: it can lead only when they are durable, and reads them from the log then.
   */
  writeReceived({ from, entries }: AppendMessage, memory: SharedBuffer | undefined): void {
    this.#received = memory;
    this.pump();
    this.#received = undefined;
    this.#keepBudget(from, entries);
  }

  /**
   * Holds the leader's budget for received entries until they are durable. With write caching, it is held only while
   * memory is full.
   */
  #keepBudget(leader: NodeId, entries: readonly Entry[]): void {
    const { transport } = this.#context;
    const work = this.writes.newest;
    if (transport === undefined || work === undefined || (work.mayWait && !this.#log.isMemoryFull)) return;
    this.writes.afterNewest(transport.budgets.keep(leader, entries));
    if (work.mayWait) this.#log.flushCached();
  }

  /** See SnapshotGroup.install. */
  install(message: SnapshotMessage, received: ReceivedSnapshot): void {
    if (!this.takesPart) {
      received.abort();
      return;
    }
    this.#installer ??= new SnapshotInstaller({
      log: this.#log,
      context: this.#context,
      metrics: this.#group.metrics,
      onDone: (works) => this.#replaced(works),
      onFailed: (error) => this.#notReplaced(error),
    });
    this.#installer.offer(received, () => {
      this.#node.step(message);
      this.pump();
    });
  }

  close(): void {
    // Otherwise the next start would have to assume that acknowledged entries were lost.
    const isIntact = this.takesPart && !this.#node.isUncertain && this.#installer?.isInstalling !== true;
    if (isIntact) this.writes.endCaching();
    this.#closed = true;
    this.writes.clear();
    this.#installer?.cancel();
    this.checks.endAll();
    this.#gate.close();
    this.#countMemory();
    this.#releaseReads();
  }

  // --- output of the Raft node ---

  /** Handles the output of the Raft node until there is none left. */
  pump(): void {
    this.#group.isScheduled = false;
    if (this.#closed) return;
    const node = this.#node;
    node.skipApplying();
    if (node.hasReady()) this.#handleAll(node);
    this.#noteCommit();
    const { isLeader } = this;
    if (isLeader) this.position.cacheTo(this.#node.cachedIndex);
    this.noteQuiescence();
    this.#log.peerNextIndex = isLeader && this.#node.hasPeers ? peerNextIndex(this.#node, this.#log) : 0;
    this.#countMemory();
    this.#group.events.progress();
  }

  #handleAll(node: RaftNode): void {
    for (let rounds = 0; rounds === 0 || (node === this.#node && node.hasReady()); rounds++) {
      assert(rounds < READY_ROUNDS_MAX, 'a group comes to rest');
      const ready = node.ready();
      const reads = this.memory.takeReads();
      this.#handle(ready);
      for (const release of reads) release();
    }
    this.#gate.onSent();
  }

  /** For a Raft node that sends nothing any more. */
  #releaseReads(): void {
    for (const release of this.memory.takeReads()) release();
  }

  #countMemory(): void {
    if (this.isLeader) this.#log.countAsLeader();
    else this.#log.countAsFollower(this.takesPart);
  }

  #handle(ready: Ready): void {
    if (ready.append !== undefined) this.#write(ready.append);
    this.#sender.sendAll(ready.messages, this.#node);
    for (const load of ready.loads) this.#openLoader().load(this.#node, load);
    this.checks.take(ready);
    // The log accepts a membership only for an entry that it knows to be committed.
    if (ready.committed.length > 0) this.#noteCommit();
    for (const entry of ready.committed) this.#applyChange(entry);
    if (ready.committedTo > 0) this.#node.onApplied(ready.committedTo);
    if (ready.roleChanged) this.#noteRole(ready);
  }

  #write(work: AppendWork): void {
    if (this.#failure !== undefined) return;
    if (this.#installer?.intercept(work) === true) {
      // The work waits for the snapshot.
      this.#received?.abandon();
      return;
    }
    assert(work.snapshot === undefined, 'the core installs only what was received');
    this.writes.add(work, this.#received);
    this.#completeWorks();
  }

  #openLoader(): EntryLoader {
    this.#loader ??= new EntryLoader({
      log: this.#log,
      context: this.#context,
      gate: this.#gate,
      currentNode: () => (this.#closed ? undefined : this.#node),
      onLoaded: (read) => this.memory.whileSendingLoaded(read, () => this.pump()),
    });
    return this.#loader;
  }

  #applyChange(entry: Entry): void {
    const before = this.#node.membership;
    const membership = this.#node.applyConfChange(decodeConfChange(entry.data));
    this.#log.setMembership(entry.index, membership);
    const { voters, votersOutgoing, learners } = membership;
    if (before.voters.length > 0) {
      this.#context.logger.info(
        {
          event: 'members changed',
          ...this.#subject(),
          term: this.#node.term,
          index: entry.index,
          voters,
          votersOutgoing,
          learners,
        },
        'the members of a partition changed',
      );
    }
    this.#group.events.membership();
  }

  #noteRole(ready: Ready): void {
    const { term } = this.#node;
    this.#group.isLeading = ready.role === 'leader';
    this.#group.restMs = this.#group.paceMs;
    this.#times.roleChanged(ready, term, this.#node.isSoleVoter);
    if (ready.role === 'leader' && !this.#node.isSoleVoter)
      this.#context.logger.info({ event: 'became leader', ...this.#subject(), term }, 'became leader of a partition');
    this.#group.events.role(this.isLeader);
  }

  #noteCommit(): void {
    if (this.#installer?.isInstalling === true || this.#failure !== undefined) return;
    this.position.commitTo(this.#node.commitIndex);
  }

  noteQuiescence(): void {
    const isQuiesced = this.#node.quiesced || this.#failure !== undefined;
    if (isQuiesced === this.#group.isQuiesced) return;
    this.#context.scheduler.setQuiesced(this.#group, isQuiesced);
    if (!isQuiesced) this.#group.events.wake();
  }

  // --- callbacks of the log ---

  onWritten(index: Index): void {
    this.#group.events.written(index);
  }

  onDurable(index: Index, term: Term): void {
    if (!this.takesPart) return;
    this.#completeWorks();
    if (this.writes.takeProposed()) this.#node.onStored(index, term);
    this.pump();
  }

  #completeWorks(): void {
    for (;;) {
      const work = this.writes.takeDurable();
      if (work === undefined) return;
      this.#node.onAppended(work);
    }
  }

  /** A snapshot has replaced the log. `works` are the writes that waited for it. */
  #replaced(works: readonly AppendWork[]): void {
    this.writes.restart();
    this.position.onReplaced();
    for (const work of works) this.#write(work);
    this.#group.events.replaced();
    this.#group.events.membership();
    this.pump();
  }

  // --- a log that rejects writes ---

  onFailed(error: LogError): void {
    if (this.#closed) return;
    if (error.reason === 'damaged') this.#transferAway();
    this.#failure = error;
    this.#group.metrics.storageFailures++;
    this.writes.clear();
    this.#installer?.cancel();
    this.#node.onStorageFailed();
    this.#releaseReads();
    this.#gate.onSent();
    this.#group.events.failed(error);
    this.pump();
    if (error.reason === 'disk-full') this.#resumeLater();
  }

  /** A snapshot could not replace the log: the log is unchanged, but the Raft node assumes that it was replaced. */
  #notReplaced(error: LogError): void {
    this.onFailed(error);
    if (error.reason !== 'disk-full' && this.#log.failure === undefined) this.#resumeLater();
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
      log: this.#log,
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
    this.writes.restart();
    if (this.#node.isSoleVoter) this.#node.campaign();
    this.#group.events.role(this.isLeader);
    this.#group.events.membership();
    this.pump();
  }

  // --- the Raft node's access to the log ---

  #openNode(): RaftNode {
    const { nodeId, newNode } = this.#context;
    return openNode({ log: this.#log, nodeId, newNode, owner: this, gate: this.#gate });
  }

  offerSnapshot(): Snapshot | undefined {
    return this.#snapshots?.offer(this.#group);
  }

  /** A sole voter that has led since it was opened keeps its cached entries while its disk is full. */
  get hasAllCached(): boolean {
    return this.#node.isSoleVoter && this.#log.lastTerm > this.#termAtOpen;
  }

  isOnlyPeer(node: NodeId): boolean {
    const { holders } = this.#owner;
    return holders.length === 2 && holders.includes(node) && holders.includes(this.#context.nodeId);
  }

  onRead(entries: readonly Entry[]): void {
    this.memory.holdRead(entries);
  }

  onTruncating(from: Index): void {
    this.position.onTruncating(from);
  }

  #subject(): { readonly topic: string; readonly partition: number } {
    const { topic, partition } = this.#log.id;
    return { topic, partition };
  }
}
