import type { Clock, HistogramCounts, SharedBuffer } from '../../base/index.ts';
import { REPLACING } from '../../config/index.ts';
import type { Offset } from '../../log/index.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import type { EntryListener, GroupContext, StateListener } from '../group/group-types.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import type { IsrListener, ReplicaSet } from '../members/replica-set.ts';
import type { StepTime } from '../step-time.ts';
import type { AppendOptions, AppendResult, GuardedProducer, Partition, TransactionGuard } from '../types.ts';
import { stamp, validateAppend } from './append-validation.ts';
import { type AppendVerdict, refused } from './append-verdict.ts';
import { FirstGaps } from './first-gaps.ts';
import { isOwnMarker, linkVerdict, markerVerdict } from './link-checks.ts';
import { isBelowCeiling } from './offset-ceiling.ts';
import { Moment, type PendingAppend, PromisedAppend } from './pending-append.ts';
import { ProducerWaits, type WaitEnd, type WaitOwner } from './producer-waits.ts';
import { SyncDeadline } from './sync-deadline.ts';
import { TransactionGuards } from './transaction-guards.ts';

/**
 * When leadership is lost, producers wait this long for the next leader to commit their records, and get an error then.
 * Planned transfers mostly finish in time; and clients of a leader that is cut off from the other nodes must not wait
 * until it is connected again.
 */
const LOST_LEADER_WAIT_MS = 500;
/** The initial log of a group has term 1. */
const FIRST_LEADER_TERM = 2;
/**
 * A group accepts no more records if it has this many uncommitted bytes and has committed nothing for this long,
 * because all groups share the memory.
 */
const STALLED_BYTES = 16 << 20;
const STALLED_AFTER_MS = 500;

const NOT_LEADER: WaitEnd = {
  errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: 'this broker does not lead the partition; ask for its leader and send again',
};
const NOT_STORED: WaitEnd = {
  errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
  errorMessage: 'the broker could not store the records; none of them were kept',
};
/** Clients retry this error, and report the records as possibly stored if they give up. */
const IN_DOUBT: WaitEnd = {
  errorCode: ErrorCode.REQUEST_TIMED_OUT,
  errorMessage: 'this broker stopped leading the partition before the records were acknowledged; they may be stored',
};

const OFFSET_TAKEN: WaitEnd = {
  errorCode: ErrorCode.INVALID_REQUEST,
  errorMessage: 'the log already has records at the offset that was asked for',
};
const OTHER_END: WaitEnd = {
  errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
  errorMessage: 'the log does not end where the copier expects',
};
const READ_ONLY: WaitEnd = {
  errorCode: ErrorCode.POLICY_VIOLATION,
  errorMessage: 'the topic only shows records of another cluster (remote.source), so nothing can be written to it',
};
const RESTORING: WaitEnd = {
  errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: 'a restore has not completed the topic yet; try again when it has',
};

function noRoom(nodes: readonly number[]): WaitEnd {
  return {
    errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
    errorMessage: `the disk of node ${nodes.join(', ')} is full up to its reserve; writes resume when space is freed (see chronik cluster status)`,
  };
}

/**
 * Appends record batches to a partition: `submit` validates a batch and proposes it to the Raft group. The events of
 * the group then acknowledge it: when this node has written it (acks=1), or when it is committed and on as many
 * replicas as min.insync.replicas requires (acks=all).
 */
export class Appends implements EntryListener, StateListener, IsrListener, WaitOwner {
  /** The partition is a link's mirror, and will accept producers soon. */
  isPromoting = false;
  readonly #group: RaftGroup;
  readonly #replicas: ReplicaSet;
  readonly #clock: Clock;
  readonly #stepTime: StepTime;
  readonly #partition: Pick<Partition, 'settings'>;
  readonly #waits: ProducerWaits;
  readonly #guards: TransactionGuards;
  #gaps: FirstGaps | undefined;
  /** Created with the first cached batch of a term. */
  #syncDeadline: SyncDeadline | undefined;
  #commitTimes: HistogramCounts | undefined;
  #lostLeadershipMs = 0;
  /** The first append since the last commit. */
  #waitingSince: Moment | undefined;
  #closedWith: WaitEnd | undefined;

  constructor(group: RaftGroup, replicas: ReplicaSet, context: GroupContext, partition: Pick<Partition, 'settings'>) {
    this.#group = group;
    this.#replicas = replicas;
    this.#clock = context.clock;
    this.#stepTime = context.stepTime;
    this.#partition = partition;
    this.#waits = new ProducerWaits(this, group.log.durableIndex);
    this.#guards = new TransactionGuards(group);
  }

  /** Producers that wait for an acknowledgement. */
  get waiting(): number {
    return this.#waits.size;
  }
  /** Bytes of proposed records that are not committed. */
  get uncommittedBytes(): number {
    return this.#group.isLeader ? this.#group.log.uncommittedBytes : 0;
  }

  /** See Partition.submit. */
  submit(records: Buffer, options: AppendOptions, pending: PendingAppend, memory: SharedBuffer | undefined): void {
    const now = this.#read(options.moment ?? new Moment());
    pending.options = options.moment === now ? options : { ...options, moment: now };
    if (this.#group.isLeader) this.#group.writeAppended();
    const refusal = this.#refusal(options, now) ?? this.#refusalOfCopy(records, options);
    if (refusal === 'needless') this.#skipMarker(records, pending);
    else if (refusal !== undefined) pending.settle(this.#refused(refusal));
    else {
      const { settings } = this.#partition;
      const { log } = this.#group;
      const verdict = validateAppend(records, options, settings, log, now.wallMs, this.#guards, this.#gapsOfTerm());
      if (verdict.kind === 'refused') this.#refuseInvalid(verdict, pending);
      else if (verdict.kind === 'duplicate') this.#repeat(verdict, batchHeader.isControl(records, 0), pending);
      else {
        pending.logAppendTimeMs = verdict.appendTimeMs;
        const failure = this.#propose(verdict.recompressed ?? records, options, pending, memory);
        if (failure !== undefined) pending.settle(this.#refused(failure));
      }
    }
  }

  #read(moment: Moment): Moment {
    if (!moment.isRead) {
      moment.isRead = true;
      moment.wallMs = this.#clock.wallMs();
      moment.monotonicMs = this.#clock.monotonicMs();
      moment.isAnyDiskFull = this.#replicas.isAnyDiskFull;
    }
    return moment;
  }

  /** Appends a valid batch, or returns why it cannot. */
  #propose(
    batch: Buffer,
    options: AppendOptions,
    pending: PendingAppend,
    memory: SharedBuffer | undefined,
  ): WaitEnd | undefined {
    const group = this.#group;
    const { logEndOffset } = group.log;
    const now = pending.since;
    const full = now.isAnyDiskFull ? this.#fullNodes(options) : undefined;
    // Markers are small, and consumers wait for them.
    if (full !== undefined && !batchHeader.isControl(batch, 0)) return noRoom(full);
    const baseOffset = options.baseOffset ?? logEndOffset;
    if (baseOffset < logEndOffset) return OFFSET_TAKEN;
    const lastOffset = stamp(batch, baseOffset, group.term);
    const isCacheable = options.origin === 'client' && this.#isCacheable(batch, lastOffset, now);
    const index = group.propose(batch, memory, isCacheable, now);
    // Leadership is being transferred or is already lost: the client sends the batch to the next leader.
    if (typeof index === 'string') return NOT_LEADER;
    if (isCacheable) {
      this.#syncDeadline ??= new SyncDeadline();
      this.#syncDeadline.add(index, now.monotonicMs);
      // A sole replica waits for `onCached`: until then, a failed write would take the batch.
      if (options.acks === 1 && group.isCaching && this.#isReplicated) this.#waits.written(index);
    }
    this.#await(pending, index, baseOffset, lastOffset);
    return undefined;
  }

  #fullNodes({ acks }: AppendOptions): readonly number[] | undefined {
    return this.#replicas.fullNodes(Math.max(this.#replicas.quorum, acks === -1 ? this.#minInSync : 0));
  }

  /** Answers a marker that a read-only copy does not need. */
  #skipMarker(marker: Buffer, pending: PendingAppend): void {
    // A batch of this transaction may still wait for its verification when the topic becomes writable.
    this.#guards.onMarker(batchHeader.exactProducerId(marker, 0), batchHeader.producerEpoch(marker, 0));
    const { logStartOffset } = this.#group.log;
    // A leader that was deposed may not know that the topic has become writable.
    void this.#settleIfStillLeader(pending, { ...refused(ErrorCode.NONE, ''), errorMessage: null, logStartOffset });
  }

  #refuseInvalid(verdict: AppendVerdict & { kind: 'refused' }, pending: PendingAppend): void {
    const result = { logStartOffset: this.#group.log.logStartOffset, ...verdict.result };
    // Producers take a gap for lost records, but the log of a deposed leader only lacks what its successor has stored.
    const isGap = result.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && this.#isReplicated;
    if (isGap) void this.#settleIfStillLeader(pending, result);
    else pending.settle(result);
  }

  /** Answers a duplicate as its original. */
  #repeat(original: AppendVerdict & { kind: 'duplicate' }, isMarker: boolean, pending: PendingAppend): void {
    const { lastIndex, baseOffset, lastOffset, appendTimeMs } = original;
    // The original may have reached the last replica while no producer waited, and a quiesced group reports no
    // further progress.
    if (pending.options!.acks === -1) this.#acknowledgeProgress();
    // Markers have no sequence, so a deposed leader that has missed a transaction can mistake its marker for a
    // duplicate of the previous one. Leadership is therefore confirmed before the answer.
    const waiting = isMarker && this.#isReplicated ? this.#beforeConfirmation(pending) : pending;
    waiting.logAppendTimeMs = appendTimeMs;
    this.#await(waiting, lastIndex, baseOffset, lastOffset);
  }

  /** Returns what waits in place of `pending`. */
  #beforeConfirmation(pending: PendingAppend): PendingAppend {
    const first = Object.assign(new PromisedAppend(), { options: pending.options });
    void first.result.then((result) =>
      result.errorCode === ErrorCode.NONE ? this.#settleIfStillLeader(pending, result) : pending.settle(result),
    );
    return first;
  }

  #await(pending: PendingAppend, index: Index, baseOffset: Offset, lastOffset: Offset): void {
    const { acks } = pending.options!;
    pending.baseOffset = baseOffset;
    pending.lastOffset = lastOffset;
    pending.awaitedIndex = index;
    if (this.#waits.isReached(acks, index)) this.#succeed(pending);
    else this.#waits.add(acks, pending);
  }

  #succeed(pending: PendingAppend): void {
    pending.logStartOffset = this.#group.log.logStartOffset;
    pending.onSettled();
  }

  onReached(pending: PendingAppend): void {
    if (pending.options!.acks === -1) {
      this.#commitTimes ??= this.#group.metrics.histogram('commit');
      this.#commitTimes.observe(this.#stepTime.ms - pending.since.monotonicMs);
    }
    this.#succeed(pending);
  }

  onWaitFailed(pending: PendingAppend, end: WaitEnd): void {
    this.#group.metrics.commitFailures++;
    pending.settle(this.#refused(pending.options!.origin === 'client' && this.#hidesDoubt(end) ? IN_DOUBT : end));
  }

  /** See Partition.guardTransaction. */
  guardTransaction(producer: GuardedProducer): TransactionGuard {
    return this.#guards.take(producer);
  }

  /** Periodic task: fails the waits that timed out, and all waits some time after leadership was lost. */
  expire(nowMs: number): void {
    if (this.#waits.size === 0) return;
    this.#waits.expire(nowMs);
    if (!this.#group.isLeader && nowMs - this.#lostLeadershipMs >= LOST_LEADER_WAIT_MS) this.#waits.failAll(NOT_LEADER);
  }

  /** Refuses records from now on, and fails all waits. */
  close(end: WaitEnd): void {
    this.#closedWith = end;
    this.#waits.failAfter(-1, end);
  }

  onWritten(index: Index): void {
    this.#waits.written(index);
  }

  onCommitted(): void {
    this.#waitingSince = undefined;
    this.#acknowledgeProgress();
  }

  onCached(index: Index): void {
    this.#waits.written(index);
    this.onCommitted();
  }

  /** Only matters if min.insync.replicas is larger than the quorum. */
  onProgress(): void {
    if (this.#waits.waitingForCommit > 0 && this.#minInSync > this.#replicas.quorum) this.#acknowledgeProgress();
  }

  onIsr(hasShrunk: boolean): void {
    if (hasShrunk) this.#acknowledgeProgress();
  }

  onRole(hasLostLeadership: boolean): void {
    if (hasLostLeadership) this.#lostLeadershipMs = this.#clock.monotonicMs();
    this.#gaps = undefined;
    this.#syncDeadline = undefined;
    this.#waitingSince = undefined;
  }

  onTruncated(from: Index): void {
    this.#waits.failAfter(from - 1, NOT_LEADER);
    this.#waitingSince = undefined;
  }

  onReplaced(): void {
    this.#waits.failAfter(-1, NOT_LEADER);
    this.#waits.written(this.#group.log.lastIndex);
  }

  onFailed(): void {
    this.#waits.failAfter(this.#group.log.lastIndex, NOT_STORED);
    this.#waitingSince = undefined;
  }

  /** Acknowledges the records that are committed and on as many replicas as min.insync.replicas requires. */
  #acknowledgeProgress(): void {
    const { acknowledgedIndex, isLeader } = this.#group;
    const minInSync = this.#minInSync;
    if (minInSync <= this.#replicas.quorum) {
      this.#waits.acknowledged(acknowledgedIndex);
      return;
    }
    // Only the leader knows how many replicas have the records.
    if (!isLeader) return;
    this.#waits.acknowledged(Math.min(acknowledgedIndex, this.#replicas.indexOnAtLeast(minInSync)));
    if (this.#replicas.isr.length < minInSync) {
      this.#waits.failCommittedUpTo(acknowledgedIndex, {
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
        errorMessage: `the records are stored, but on fewer replicas than min.insync.replicas, which is ${minInSync}`,
      });
    }
  }

  get #minInSync(): number {
    const { replicationFactor, epoch } = this.#replicas.target;
    // When one of two voters has removed the other, it is a quorum by itself. But acks=all promises a majority of the
    // replicas, so such writes still need two.
    const least = this.#isReplicated || epoch === undefined ? 1 : 2;
    return Math.min(Math.max(least, this.#partition.settings.minInsyncReplicas), replicationFactor);
  }

  get #isReplicated(): boolean {
    return this.#replicas.voterCount > 1;
  }

  #isCacheable(batch: Buffer, lastOffset: Offset, now: Moment): boolean {
    const { writeCaching } = this.#partition.settings;
    if (writeCaching === undefined) return false;
    const { log, commitIndex } = this.#group;
    if (batchHeader.isTransactional(batch, 0) || !isBelowCeiling(log, lastOffset)) return false;
    return this.#syncDeadline?.isOverdue(commitIndex, writeCaching.flushMs, now.monotonicMs) !== true;
  }

  /** Undefined if no other node can have led the partition. */
  #gapsOfTerm(): FirstGaps | undefined {
    if (this.#group.term <= FIRST_LEADER_TERM || !this.#isReplicated) return undefined;
    this.#gaps ??= new FirstGaps();
    return this.#gaps;
  }

  /** For a batch of a copier, or for a partition that is a copy. */
  #refusalOfCopy(records: Buffer, options: AppendOptions): WaitEnd | 'needless' | undefined {
    const isAtOtherEnd = options.baseOffset !== undefined && options.copiedTo !== this.#group.log.logEndOffset;
    return this.#verdictOfCopy(records, options) ?? (isAtOtherEnd ? OTHER_END : undefined);
  }

  /** Undefined unless the partition is a read-only copy that does not take the batch. */
  #verdictOfCopy(records: Buffer, options: AppendOptions): WaitEnd | 'needless' | undefined {
    const { log } = this.#group;
    const { isLinked, isRestoring, remoteSource } = this.#partition.settings;
    if (isLinked || options.isMirrored === true) return linkVerdict(records, options, log, this.isPromoting);
    // A producer that was refused here aborts its transaction.
    const isCopy = (isRestoring || remoteSource !== '') && remoteSource !== REPLACING;
    return isCopy && isOwnMarker(records, options) ? markerVerdict(records, log) : undefined;
  }

  #refusal({ acks, origin }: AppendOptions, now: Moment): WaitEnd | undefined {
    if (this.#closedWith !== undefined) return this.#closedWith;
    const { log, failure: groupFailure, isLeader } = this.#group;
    const failure = log.failure ?? groupFailure;
    if (failure !== undefined) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: failure.message };
    if (!isLeader) return NOT_LEADER;
    if (origin === 'client') {
      const { isRestoring, remoteSource } = this.#partition.settings;
      if (isRestoring) return RESTORING;
      if (remoteSource !== '') return READ_ONLY;
    }
    if (acks === -1 && !this.#replicas.hasInSync(this.#minInSync)) {
      return {
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
        errorMessage: `${this.#replicas.isr.length} replicas are in sync, and acks=all needs ${this.#minInSync} (a majority, or min.insync.replicas); try again when more are`,
      };
    }
    if (this.#isReplicated && this.#isStalled(now)) {
      return {
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
        errorMessage:
          'too many records wait for a majority of the replicas; try again when more replicas can be reached',
      };
    }
    return undefined;
  }

  #isStalled(now: Moment): boolean {
    const { log, acknowledgedIndex } = this.#group;
    const { uncommittedBytes } = log;
    if (acknowledgedIndex === log.lastIndex || this.#waitingSince === undefined) this.#waitingSince = now;
    return uncommittedBytes >= STALLED_BYTES && now.monotonicMs - this.#waitingSince.monotonicMs > STALLED_AFTER_MS;
  }

  /** Settles `pending` with `result` when a majority has confirmed that this node leads. */
  async #settleIfStillLeader(pending: PendingAppend, result: AppendResult): Promise<void> {
    pending.settle((await this.#group.confirmLeadership()) ? result : this.#refused(NOT_LEADER));
  }

  /** Result for a producer whose records were rejected or not acknowledged. */
  #refused({ errorCode, errorMessage }: WaitEnd): AppendResult {
    const isLogUnavailable =
      errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.KAFKA_STORAGE_ERROR;
    const logStartOffset = isLogUnavailable ? -1 : this.#group.log.logStartOffset;
    return { logStartOffset, ...refused(errorCode, errorMessage) };
  }

  /** Whether clients take the error of a wait for "not stored", although another replica may commit the records. */
  #hidesDoubt(end: WaitEnd): boolean {
    return end === NOT_LEADER || (this.#isReplicated && (end === NOT_STORED || end === this.#closedWith));
  }
}
