import { type Clock, NO_ITEMS, type TransferableBuffer } from '../../base/index.ts';
import { REPLACING } from '../../config/index.ts';
import type { Offset } from '../../log/index.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import type { EntryListener, StateListener } from '../group/group-types.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import type { IsrListener, ReplicaSet } from '../members/replica-set.ts';
import type { AppendOptions, AppendResult, GuardedProducer, Partition, TransactionGuard } from '../types.ts';
import { stamp, validateAppend } from './append-validation.ts';
import { refused } from './append-verdict.ts';
import { FirstGaps } from './first-gaps.ts';
import { isOwnMarker, linkVerdict, markerVerdict } from './link-checks.ts';
import { isBelowCeiling } from './offset-ceiling.ts';
import { ProducerWaits, type WaitEnd } from './producer-waits.ts';
import { SyncDeadline } from './sync-deadline.ts';
import { TransactionGuards } from './transaction-guards.ts';
import { UncommittedBytes } from './uncommitted-bytes.ts';

/**
 * When leadership is lost, producers wait this long for the next leader to commit their records, and get an error then.
 * Planned transfers mostly finish in time; and clients of a leader that is cut off from the other nodes must not wait
 * until it is connected again.
 */
const LOST_LEADER_WAIT_MS = 500;
/** The initial log of a group has term 1. */
const FIRST_LEADER_TERM = 2;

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
 * Appends record batches to a partition: `append` validates a batch and proposes it to the Raft group. The events of
 * the group then acknowledge it: when this node has written it (acks=1), or when it is committed and on as many
 * replicas as min.insync.replicas requires (acks=all).
 */
export class Appends implements EntryListener, StateListener, IsrListener {
  /** The partition is a link's mirror, and will accept producers soon. */
  isPromoting = false;
  readonly #group: RaftGroup;
  readonly #replicas: ReplicaSet;
  readonly #clock: Clock;
  readonly #partition: Pick<Partition, 'settings'>;
  readonly #waits: ProducerWaits;
  readonly #uncommitted: UncommittedBytes;
  readonly #guards: TransactionGuards;
  #gaps: FirstGaps | undefined;
  /** Created with the first cached batch of a term. */
  #syncDeadline: SyncDeadline | undefined;
  #lostLeadershipMs = 0;
  #closedWith: WaitEnd | undefined;

  constructor(group: RaftGroup, replicas: ReplicaSet, clock: Clock, partition: Pick<Partition, 'settings'>) {
    this.#group = group;
    this.#replicas = replicas;
    this.#clock = clock;
    this.#partition = partition;
    this.#waits = new ProducerWaits(group.log.durableIndex);
    this.#uncommitted = new UncommittedBytes(clock);
    this.#guards = new TransactionGuards(group);
  }

  /** Producers that wait for an acknowledgement. */
  get waiting(): number {
    return this.#waits.size;
  }
  /** Bytes of proposed records that are not committed. */
  get uncommittedBytes(): number {
    return this.#uncommitted.sizeBytes;
  }

  /** See Partition.append. */
  append(records: Buffer, options: AppendOptions, memory?: TransferableBuffer): Promise<AppendResult> {
    const refusal = this.#refusal(options);
    if (refusal !== undefined) return Promise.resolve(this.#refused(refusal));
    const group = this.#group;
    const { log } = group;
    group.writeAppended();
    const ofCopy = this.#verdictOfCopy(records, options);
    if (ofCopy === 'needless') {
      // A batch of this transaction may still wait for its verification when the topic becomes writable.
      this.#guards.onMarker(batchHeader.exactProducerId(records, 0), batchHeader.producerEpoch(records, 0));
      // A leader that was deposed may not know that the topic has become writable.
      return this.#ifStillLeader(this.#appended(-1, -1, -1));
    }
    if (ofCopy !== undefined) return Promise.resolve(this.#refused(ofCopy));
    if (options.baseOffset !== undefined && options.copiedTo !== log.logEndOffset)
      return Promise.resolve(this.#refused(OTHER_END));

    const { settings } = this.#partition;
    const nowMs = this.#clock.wallMs();
    const verdict = validateAppend(records, options, settings, log, nowMs, this.#guards, this.#gapsOfTerm());
    if (verdict.kind === 'refused') {
      const result = { logStartOffset: log.logStartOffset, ...verdict.result };
      // Producers take a gap for lost records, but the log of a deposed leader only lacks what its successor has
      // stored.
      const isGap = result.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && this.#isReplicated;
      return isGap ? this.#ifStillLeader(result) : Promise.resolve(result);
    }
    if (verdict.kind === 'duplicate') {
      const { lastIndex, baseOffset, lastOffset, appendTimeMs } = verdict;
      // The original may have reached the last replica while no producer waited, and a quiesced group reports no
      // further progress.
      if (options.acks === -1) this.#acknowledgeProgress();
      const repeated = this.#acknowledge(options, lastIndex, baseOffset, lastOffset, appendTimeMs);
      if (!this.#isReplicated || !batchHeader.isControl(records, 0)) return repeated;
      // Markers have no sequence, so a deposed leader that has missed a transaction can mistake its marker for a
      // duplicate of the previous one. Leadership is therefore confirmed before the answer.
      return repeated.then((result) => (result.errorCode === ErrorCode.NONE ? this.#ifStillLeader(result) : result));
    }
    const { batch } = verdict;
    const full = this.#replicas.fullNodes(Math.max(this.#replicas.quorum, options.acks === -1 ? this.#minInSync : 0));
    // Markers are small, and consumers wait for them.
    if (full !== undefined && !batchHeader.isControl(batch, 0)) return Promise.resolve(this.#refused(noRoom(full)));
    const baseOffset = options.baseOffset ?? log.logEndOffset;
    if (baseOffset < log.logEndOffset) return Promise.resolve(this.#refused(OFFSET_TAKEN));
    const lastOffset = stamp(batch, baseOffset, group.term);
    const isCacheable = options.origin === 'client' && this.#isCacheable(batch, lastOffset);
    const placed = group.propose(batch, batch === records ? memory : undefined, isCacheable);
    // Leadership is being transferred or is already lost: the client sends the batch to the next leader.
    if (typeof placed === 'string') return Promise.resolve(this.#refused(NOT_LEADER));
    this.#uncommitted.add(placed, batch.length);
    if (isCacheable) {
      this.#syncDeadline ??= new SyncDeadline();
      this.#syncDeadline.add(placed, this.#clock.monotonicMs());
    }
    // A sole replica waits for `onCached`: until then, a failed write would take the batch.
    if (options.acks === 1 && group.isCaching && this.#isReplicated) this.#waits.written(placed);
    return this.#acknowledge(options, placed, baseOffset, lastOffset, verdict.appendTimeMs);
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

  onCommitted(index: Index): void {
    this.#uncommitted.committed(index);
    this.#acknowledgeProgress();
  }

  onCached(index: Index): void {
    this.#waits.written(index);
    this.onCommitted(index);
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
    this.#uncommitted.clear();
  }

  onTruncated(from: Index): void {
    this.#waits.failAfter(from - 1, NOT_LEADER);
    this.#uncommitted.clear();
  }

  onReplaced(): void {
    this.#waits.failAfter(-1, NOT_LEADER);
    this.#waits.written(this.#group.log.lastIndex);
  }

  onFailed(): void {
    this.#waits.failAfter(this.#group.log.lastIndex, NOT_STORED);
    this.#uncommitted.clear();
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
    return this.#replicas.voters.length > 1;
  }

  #isCacheable(batch: Buffer, lastOffset: Offset): boolean {
    const { writeCaching } = this.#partition.settings;
    const { log, commitIndex } = this.#group;
    if (writeCaching === undefined || batchHeader.isTransactional(batch, 0) || !isBelowCeiling(log, lastOffset))
      return false;
    return this.#syncDeadline?.isOverdue(commitIndex, writeCaching.flushMs, this.#clock.monotonicMs()) !== true;
  }

  /** Undefined if no other node can have led the partition. */
  #gapsOfTerm(): FirstGaps | undefined {
    if (this.#group.term <= FIRST_LEADER_TERM || !this.#isReplicated) return undefined;
    this.#gaps ??= new FirstGaps();
    return this.#gaps;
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

  #refusal({ acks, origin }: AppendOptions): WaitEnd | undefined {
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
    const { isr } = this.#replicas;
    if (acks === -1 && !this.#replicas.hasInSync(this.#minInSync)) {
      return {
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
        errorMessage: `${isr.length} replicas are in sync, and acks=all needs ${this.#minInSync} (a majority, or min.insync.replicas); try again when more are`,
      };
    }
    if (this.#isReplicated && this.#uncommitted.lacksQuorum) {
      return {
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
        errorMessage:
          'too many records wait for a majority of the replicas; try again when more replicas can be reached',
      };
    }
    return undefined;
  }

  /** Returns `result` when a majority has confirmed that this node leads. */
  async #ifStillLeader(result: AppendResult): Promise<AppendResult> {
    return (await this.#group.confirmLeadership()) ? result : this.#refused(NOT_LEADER);
  }

  /** Result for a producer whose records were rejected or not acknowledged. */
  #refused({ errorCode, errorMessage }: WaitEnd): AppendResult {
    const isLogUnavailable =
      errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.KAFKA_STORAGE_ERROR;
    const logStartOffset = isLogUnavailable ? -1 : this.#group.log.logStartOffset;
    return { logStartOffset, ...refused(errorCode, errorMessage) };
  }

  #acknowledge(
    options: AppendOptions,
    index: Index,
    baseOffset: Offset,
    lastOffset: Offset,
    logAppendTimeMs: number,
  ): Promise<AppendResult> {
    const { acks, timeoutMs } = options;
    if (this.#waits.isReached(acks, index))
      return Promise.resolve(this.#appended(baseOffset, lastOffset, logAppendTimeMs));
    const startedMs = this.#clock.monotonicMs();
    return new Promise((resolve) => {
      this.#waits.add(acks, index, startedMs + timeoutMs, (outcome) => {
        const { metrics } = this.#group;
        if (outcome === 'reached') {
          if (acks === -1) metrics.observe('commit', this.#clock.monotonicMs() - startedMs);
          resolve(this.#appended(baseOffset, lastOffset, logAppendTimeMs));
          return;
        }
        metrics.commitFailures++;
        const end = this.#waits.endOf(outcome, timeoutMs);
        resolve(this.#refused(options.origin === 'client' && this.#hidesDoubt(end) ? IN_DOUBT : end));
      });
    });
  }

  /** Whether clients take the error of a wait for "not stored", although another replica may commit the records. */
  #hidesDoubt(end: WaitEnd): boolean {
    return end === NOT_LEADER || (this.#isReplicated && (end === NOT_STORED || end === this.#closedWith));
  }

  #appended(baseOffset: Offset, lastOffset: Offset, logAppendTimeMs: number): AppendResult {
    const { logStartOffset } = this.#group.log;
    const errorCode = ErrorCode.NONE;
    return {
      errorCode,
      errorMessage: null,
      baseOffset,
      lastOffset,
      logAppendTimeMs,
      logStartOffset,
      recordErrors: NO_ITEMS,
    };
  }
}
