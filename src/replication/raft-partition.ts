import { NO_ITEMS, type SharedBuffer, withTimeout } from '../base/index.ts';
import type {
  AbortedTransaction,
  ActiveProducer,
  EpochEnd,
  LeaderEpoch,
  LogDamage,
  LogRead,
  Offset,
  PartitionLog,
  Pin,
  RemoteHead,
  SegmentsToUpload,
  TimestampMs,
  TimestampOffset,
} from '../log/index.ts';
import { encodeLinkNote, type LinkNote, LogError } from '../log/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { EntryKind, type MembershipConfig, type NodeId, type Term } from '../raft/index.ts';
import { Appends } from './append/appends.ts';
import { type PendingAppend, PromisedAppend } from './append/pending-append.ts';
import type { WaitEnd } from './append/producer-waits.ts';
import type { EntryListener, GroupContext, StateListener } from './group/group-types.ts';
import { RaftGroup } from './group/raft-group.ts';
import { Elections } from './members/elections.ts';
import { LeadershipTransfers } from './members/leadership-transfers.ts';
import type { MembershipTarget } from './members/membership-plan.ts';
import { type IsrListener, ReplicaSet } from './members/replica-set.ts';
import { GroupMetrics } from './metrics.ts';
import { PartitionListeners } from './partition-listeners.ts';
import { currentStatus } from './partition-status.ts';
import { PeriodicTasks } from './periodic-tasks.ts';
import { RaftOnlyEntries } from './raft-only-entries.ts';
import type { ReplicationSettings } from './settings.ts';
import type { SnapshotSource } from './snapshots/snapshot-types.ts';
import type {
  AppendOptions,
  AppendResult,
  FollowerState,
  GuardedProducer,
  Leadership,
  Partition,
  PartitionSettings,
  PartitionStatus,
  TransactionGuard,
} from './types.ts';

export interface DeletionSharing {
  /** Sends the new log start offset to the followers. Resolves with whether a majority has it. */
  share(partition: RaftPartition, offset: Offset): Promise<boolean>;
}

export interface RaftPartitionOptions {
  readonly log: PartitionLog;
  readonly settings: PartitionSettings;
  readonly target: MembershipTarget;
  readonly context: GroupContext;
  readonly snapshots: SnapshotSource | undefined;
  /** Called at each use, because settings can change. */
  readonly replication: () => ReplicationSettings;
  readonly deletions: DeletionSharing | undefined;
  /** See PeriodicTasksOptions.active. */
  readonly activeTasks: Set<PeriodicTasks>;
}

/** A log start that is not committed by then may wait behind records for which the followers have no room. */
const START_COMMIT_MS_MAX = 2_000;

const DELETED: WaitEnd = { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: 'the topic was deleted' };

/**
 * The replica of a partition on this node: leader or follower, alone or with others. Its parts follow the Raft group
 * directly; see the end of the constructor.
 */
export class RaftPartition implements Partition, EntryListener, StateListener, IsrListener {
  readonly topic: string;
  readonly topicId: string;
  readonly log: PartitionLog;
  readonly group: RaftGroup;
  readonly metrics: GroupMetrics;
  readonly elections: Elections;
  readonly tasks: PeriodicTasks;

  readonly #context: GroupContext;
  readonly #deletions: DeletionSharing | undefined;
  readonly #snapshots: SnapshotSource | undefined;
  readonly #replicas: ReplicaSet;
  readonly #appends: Appends;
  readonly #transfers: LeadershipTransfers;
  readonly #listeners: PartitionListeners;
  readonly #raftOnlyEntries: RaftOnlyEntries;
  #settings: PartitionSettings;
  #status: PartitionStatus | undefined;
  /** The last write failed, and the error was logged. */
  #isFailing = false;

  constructor({
    log,
    settings,
    target,
    context,
    snapshots,
    replication,
    deletions,
    activeTasks,
  }: RaftPartitionOptions) {
    const { clock } = context;
    this.topic = log.id.topic;
    this.topicId = log.id.topicId;
    this.log = log;
    this.#listeners = new PartitionListeners(log, context.dueListeners);
    log.setStartListener(() => this.#listeners.advanced());
    log.setStartProposer((offset) => void this.proposeStart(offset));
    this.#context = context;
    this.#settings = settings;
    this.#deletions = deletions;
    this.#snapshots = snapshots;
    this.metrics = new GroupMetrics(clock.monotonicMs());
    const group = new RaftGroup({
      id: { topicId: log.id.topicId, partition: log.id.partition },
      log,
      context,
      metrics: this.metrics,
      snapshots,
      owner: this,
    });
    this.group = group;
    const replicas = new ReplicaSet({ group, context, target, replication });
    const appends = new Appends(group, replicas, context, this);
    const transfers = new LeadershipTransfers(group, context);
    this.#replicas = replicas;
    this.#appends = appends;
    this.#transfers = transfers;
    this.elections = new Elections(group, context, replicas);
    this.tasks = new PeriodicTasks({
      group,
      replicas,
      appends,
      transfers,
      clock,
      sampler: context.sampler,
      active: activeTasks,
    });
    const raftOnlyEntries = new RaftOnlyEntries(group);
    this.#raftOnlyEntries = raftOnlyEntries;
    group.events.setListeners(
      [appends, this, raftOnlyEntries],
      [replicas, appends, transfers, this.elections, this.tasks, raftOnlyEntries, this],
    );
    replicas.setListeners([appends, this]);
  }

  get partition(): number {
    return this.log.id.partition;
  }
  get settings(): PartitionSettings {
    return this.#settings;
  }
  get status(): PartitionStatus {
    this.#status = currentStatus(this, this.log, this.#status);
    return this.#status;
  }
  get leadership(): Leadership {
    const { leaderId, term, isLeader } = this.group;
    return { leaderId, leaderEpoch: term, isLeader, isr: this.#replicas.isr, failure: this.log.failure };
  }
  get leaderId(): NodeId | -1 {
    return this.group.leaderId;
  }
  get leaderEpoch(): Term {
    return this.group.term;
  }
  get isLeader(): boolean {
    return this.group.isLeader;
  }
  get replicas(): readonly NodeId[] {
    return this.#replicas.voters;
  }
  get isr(): readonly NodeId[] {
    return this.#replicas.isr;
  }
  get membership(): MembershipConfig {
    return this.group.membership;
  }
  get target(): readonly NodeId[] {
    return this.#replicas.target.voters;
  }
  get holders(): readonly NodeId[] {
    return this.#replicas.target.holders ?? NO_ITEMS;
  }
  get hasCaughtUp(): boolean {
    return this.group.hasCaughtUp;
  }
  /** See Appends. */
  get waiting(): number {
    return this.#appends.waiting;
  }
  get uncommittedBytes(): number {
    return this.#appends.uncommittedBytes;
  }

  updateSettings(settings: PartitionSettings): void {
    this.#settings = settings;
    this.log.updateSettings(settings);
  }

  /** See ReplicaManager.setTarget. */
  setTarget(target: MembershipTarget): void {
    this.tasks.markActive();
    // The leader has work to do. And if it is gone, a quiesced group would not notice.
    if (this.#replicas.setTarget(target)) this.group.wake();
  }

  submit(records: Buffer, options: AppendOptions, pending: PendingAppend, memory?: SharedBuffer): void {
    // A duplicate may have to wait although the group stays quiesced.
    this.tasks.markActive();
    this.#appends.submit(records, options, pending, memory);
  }

  append(records: Buffer, options: AppendOptions): Promise<AppendResult> {
    const pending = new PromisedAppend();
    this.submit(records, options, pending);
    return pending.result;
  }

  guardTransaction(producer: GuardedProducer): TransactionGuard {
    return this.#appends.guardTransaction(producer);
  }

  read(offset: Offset, bytesMax: number, atLeastOneBatch: boolean, readCommitted: boolean): LogRead | Promise<LogRead> {
    this.group.commitInterest.noteRead();
    return this.log.read({ offset, endOffset: this.#readableEnd(readCommitted), bytesMax, atLeastOneBatch });
  }

  offsetForTimestamp(timestamp: TimestampMs, readCommitted: boolean): Promise<TimestampOffset | undefined> {
    return this.log.offsetForTimestamp(timestamp, this.#readableEnd(readCommitted));
  }

  maxTimestamp(readCommitted: boolean): Promise<TimestampOffset | undefined> {
    return this.log.maxTimestamp(this.#readableEnd(readCommitted));
  }

  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd {
    // This node may know of a newer epoch than its log has entries of.
    return this.log.endOffsetForEpoch(Math.min(leaderEpoch, this.log.lastTerm));
  }

  abortedTransactions(
    from: Offset,
    to: Offset,
  ): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    return this.log.abortedTransactions(from, to);
  }

  async activeProducers(): Promise<readonly ActiveProducer[]> {
    return this.log.producers.list();
  }

  async deleteRecordsBefore(offset: Offset): Promise<Offset> {
    if (offset > this.log.committedOffset && offset <= this.log.highWatermark) await this.#untilCommitted(offset);
    const mayCommit = offset > this.log.logStartOffset && offset <= this.log.committedOffset;
    const isCommitted = mayCommit && (await this.#commitStart(offset));
    if (!isCommitted) {
      // A write that failed may have held the snapshot that replaces the records of an internal topic.
      if (this.group.failure !== undefined && this.#context.isInternal(this.topic)) throw this.group.failure;
      await this.log.deleteRecordsBefore(offset);
    }
    if ((await this.#deletions?.share(this, offset)) === false) {
      throw new LogError('busy', `the deletion has not reached a majority of ${this.topic}-${this.partition} yet`);
    }
    return this.log.logStartOffset;
  }

  /** On the leader: deletes the records before `offset` with an entry. Resolves as `proposeRemoteHead` does. */
  proposeStart(offset: Offset): Promise<boolean> {
    return this.#raftOnlyEntries.proposeStart(offset);
  }

  holdCompaction(): Promise<Pin> {
    return this.log.holdCompaction();
  }

  get isChecked(): boolean {
    return this.log.isChecked;
  }

  get lacksRoomForCopy(): boolean {
    return this.#snapshots?.lacksRoom(this.group) === true;
  }

  onUnrepaired: Partition['onUnrepaired'];

  get damage(): LogDamage {
    return this.log.damage;
  }

  prepareRead(offset: Offset, bytesMax: number): Promise<void> | undefined {
    return this.log.prepareRead(offset, bytesMax);
  }

  // --- for uploads to an object store; see PartitionLog ---

  get remoteHead(): RemoteHead | undefined {
    return this.log.remoteHead;
  }

  copySegments(from: Offset, withOpen?: boolean): Promise<SegmentsToUpload> {
    return this.log.copySegments(from, withOpen);
  }

  closeSegment(): Promise<void> {
    return this.log.closeSegment();
  }

  epochsIn(from: Offset, to: Offset): readonly (readonly [LeaderEpoch, Offset])[] {
    return this.log.epochsIn(from, to);
  }

  /**
   * On the leader: writes to the log what the object store has now. Resolves with true when that is committed; with
   * false if it was not, or if that is unknown because leadership was lost: `remoteHead` shows it later.
   */
  proposeRemoteHead(head: RemoteHead): Promise<boolean> {
    return this.#raftOnlyEntries.proposeHead(head);
  }

  // --- for the copier of a link ---

  /** On the leader: appends a note, unless the log has the fence. Returns whether it did. */
  proposeLinkNote(note: LinkNote): boolean {
    if (this.log.linkNote?.fence !== undefined || this.log.failure !== undefined) return false;
    this.tasks.markActive();
    if (this.group.proposeOwn(EntryKind.Remote, encodeLinkNote(note)) === undefined) return false;
    this.group.writeAppended();
    return true;
  }

  /** Whether producers get an error that they retry, instead of a refusal. */
  setPromoting(isPromoting: boolean): void {
    this.#appends.isPromoting = isPromoting;
  }

  transferLeadership(to: NodeId): Promise<boolean> {
    this.tasks.markActive();
    return this.#transfers.transferTo(to);
  }

  /** See ReplicaSet.noteDamaged. */
  noteDamaged(peer: NodeId, untilMs: number): void {
    this.#replicas.noteDamaged(peer, untilMs);
  }

  /** On the leader: see ReplicaSet.nextInTurn. */
  passLeadership(isEligible: (id: NodeId) => boolean): void {
    const successor = this.#replicas.nextInTurn(isEligible);
    if (successor !== undefined) void this.transferLeadership(successor);
  }

  confirmLeadership(): Promise<boolean> {
    return this.group.confirmLeadership();
  }

  async storeMembership(): Promise<boolean> {
    await this.log.resume();
    // Followers write the commit index only along with an entry.
    return await this.#raftOnlyEntries.proposeNoOp();
  }

  followerState(): readonly FollowerState[] {
    if (!this.isLeader) return [];
    return this.#replicas.followerState().map((state) => {
      const { nodeId, lagEntries } = state;
      return { ...state, lagEntries: this.#snapshots?.entriesLeft(this.group, nodeId, lagEntries) ?? lagEntries };
    });
  }

  onAdvance(listener: () => void, readCommitted = false): () => void {
    return this.#listeners.onAdvance(listener, readCommitted);
  }

  get isWatched(): boolean {
    return this.#listeners.isWatched;
  }

  onStateChange(listener: () => void): () => void {
    return this.#listeners.onStateChange(listener);
  }

  /** See ReplicaSet.successor. */
  successor(): NodeId | undefined {
    return this.#replicas.successor();
  }

  /**
   * Closes the partition on this node: fails waiting requests, calls the listeners, and leaves the group without
   * telling its members.
   */
  retire(): void {
    this.#appends.close(DELETED);
    this.#transfers.close();
    this.tasks.close();
    this.#raftOnlyEntries.close();
    this.#snapshots?.forget(this.group);
    this.group.close();
    this.#listeners.stateChanged();
  }

  onCommitted(): void {
    this.#isFailing = false;
    this.#listeners.advanced();
  }

  onCached(): void {
    this.#listeners.advanced();
  }

  onReplaced(): void {
    this.#listeners.stateChanged();
  }

  onFailed(error: LogError): void {
    this.#logFailure(error);
    this.#listeners.stateChanged();
  }

  onRole(): void {
    this.#listeners.stateChanged();
  }

  onMembership(): void {
    this.#listeners.stateChanged();
  }

  onIsr(): void {
    this.#listeners.stateChanged();
  }

  /**
   * Resolves with false if records must be deleted without an entry: disks are full, or the data folder is not upgraded yet.
   * Rejects with LogError if this node has stopped leading for another reason.
   */
  async #commitStart(offset: Offset): Promise<boolean> {
    if (!this.log.commitsStart || this.log.isDiskFull) return false;
    const { clock } = this.#context;
    const isCommitted = await withTimeout(clock, START_COMMIT_MS_MAX, this.proposeStart(offset), () => false);
    if (!isCommitted) this.#throwIfDeposed();
    return isCommitted;
  }

  #throwIfDeposed(): void {
    if (this.isLeader || this.group.failure?.reason === 'disk-full') return;
    throw new LogError('busy', `this node no longer leads ${this.topic}-${this.partition}`);
  }

  /** Waits for cached records to be committed. Rejects with LogError if this node stops leading first. */
  #untilCommitted(offset: Offset): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (offset > this.log.committedOffset && this.isLeader) return;
        stop();
        if (offset <= this.log.committedOffset) resolve();
        else reject(new LogError('busy', `this node no longer leads ${this.topic}-${this.partition}`));
      };
      const stop = this.#listeners.onAdvance(check, false);
      check();
    });
  }

  /** The end of what consumers may read. */
  #readableEnd(readCommitted: boolean): Offset {
    return readCommitted ? this.log.lastStableOffset : this.log.highWatermark;
  }

  /**
   * Logs an error once until a write succeeds again, because producers try a full disk many times a second. Damage is
   * logged by the log itself.
   */
  #logFailure(error: LogError): void {
    if (!this.#isFailing && error.reason !== 'damaged' && error.reason !== 'diverged') {
      const { topic, partition } = this;
      this.#context.logger.error(
        { event: 'write failed', topic, partition, term: this.leaderEpoch, offset: this.log.logEndOffset, err: error },
        `cannot write to ${topic}-${partition}: ${error.message}`,
      );
    }
    this.#isFailing = true;
  }
}
