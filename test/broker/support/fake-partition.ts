import type {
  AbortedTransaction,
  ActiveProducer,
  EpochEnd,
  LogRead,
  RemoteHead,
  TimestampOffset,
} from '../../../src/log/index.ts';
import { LogError } from '../../../src/log/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import type { MembershipConfig } from '../../../src/raft/index.ts';
import type {
  AppendOptions,
  AppendResult,
  FollowerState,
  GuardedProducer,
  Partition,
  PartitionDirectory,
  PartitionSettings,
  PartitionStatus,
  PendingAppend,
  TransactionGuard,
} from '../../../src/replication/index.ts';
import { recordsIn } from './batches.ts';

interface StoredBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly bytes: Buffer;
}

/** A partition in memory. Tests can hold back acknowledgements, slow down reads, and set epochs and failures. */
export class FakePartition implements Partition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  settings = { cleanupDelete: true, remoteSource: '' } as PartitionSettings;
  leaderId = 1;
  leaderEpoch = 1;
  isLeader = true;
  replicas: readonly number[] = [1];
  isr: readonly number[] = [1];
  hasCaughtUp = true;
  /** The followers as the leader sees them. */
  followers: readonly FollowerState[] = [];
  readonly transfers: number[] = [];
  /** Hold back the results of appends until `acknowledge`. */
  holdAcks = false;
  /** Batches become visible only after `commit`. */
  holdCommits = false;
  /** Reads resolve in a later turn, like reads from disk. */
  slowReads = false;
  aborted: readonly AbortedTransaction[] = [];
  /** Number of reads that were not released. */
  unreleased = 0;
  reads = 0;
  readonly appended: AppendOptions[] = [];
  /** The transactions of the next batches are not open here. */
  needsVerification = true;
  /** Guards that were not released. */
  guards = 0;
  failure: LogError | undefined;
  logStartOffset = 0;
  logEndOffset = 0;
  highWatermark = 0;
  lastStableOffset = 0;
  /** In ascending order, with the first offset of each epoch. */
  epochs: { epoch: number; startOffset: number }[] = [];
  producers: readonly ActiveProducer[] = [];
  /** What an object store has. Records before `localStartOffset` are only there, and must be loaded first. */
  remoteHead: RemoteHead | undefined;
  localStartOffset = 0;
  /** Loads that tests end with `finishLoad`. */
  loads = 0;
  #loading: PromiseWithResolvers<void> | undefined;
  #isLoaded = false;
  readonly #batches: StoredBatch[] = [];
  #sizeBytes = 0;
  readonly #listeners = new Set<() => void>();
  readonly #held: (() => void)[] = [];

  constructor(topic: string, topicId: string, partition: number) {
    this.topic = topic;
    this.topicId = topicId;
    this.partition = partition;
  }

  get leadership(): PartitionStatus {
    return this.status;
  }

  get status(): PartitionStatus {
    const { leaderId, leaderEpoch, isLeader, replicas, isr, membership, target, hasCaughtUp } = this;
    const { logStartOffset, highWatermark, lastStableOffset, logEndOffset, failure } = this;
    return {
      leaderId,
      leaderEpoch,
      isLeader,
      replicas,
      isr,
      membership,
      target,
      hasCaughtUp,
      isEmpty: false,
      replicaId: 0,
      logStartOffset,
      localStartOffset: Math.max(this.localStartOffset, logStartOffset),
      remoteHead: this.remoteHead,
      highWatermark,
      lastStableOffset,
      logEndOffset,
      sizeBytes: this.#sizeBytes,
      failure,
    };
  }

  get membership(): MembershipConfig {
    return { voters: this.replicas, votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
  }

  get target(): readonly number[] {
    return this.replicas;
  }

  get listeners(): number {
    return this.#listeners.size;
  }

  append(records: Buffer, options: AppendOptions): Promise<AppendResult> {
    if (this.failure !== undefined) {
      return Promise.resolve(this.#refused(ErrorCode.KAFKA_STORAGE_ERROR, this.failure.message));
    }
    if (!this.isLeader) return Promise.resolve(this.#refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'not the leader'));
    this.appended.push(options);
    if (records.length < 61) return Promise.resolve(this.#refused(ErrorCode.INVALID_RECORD, 'too short for a batch'));
    const baseOffset = this.logEndOffset;
    this.replicate(records);
    const result: AppendResult = {
      errorCode: 0,
      errorMessage: null,
      baseOffset,
      lastOffset: this.logEndOffset - 1,
      logAppendTimeMs: -1,
      logStartOffset: this.logStartOffset,
      recordErrors: [],
    };
    if (!this.holdAcks || options.acks === 0) return Promise.resolve(result);
    return new Promise((resolve) => this.#held.push(() => resolve(result)));
  }

  submit(records: Buffer, options: AppendOptions, pending: PendingAppend): void {
    // The request's memory is reused.
    void this.append(Buffer.from(records), options).then((result) => pending.settle(result));
  }

  guardTransaction(producer: GuardedProducer): TransactionGuard {
    this.guards++;
    return { producer, needsVerification: this.needsVerification, release: () => this.guards-- };
  }

  /** Stores a batch as a follower does that gets it from the leader. */
  replicate(records: Buffer): void {
    const count = records.readInt32BE(23) + 1;
    const baseOffset = this.logEndOffset;
    records.writeBigInt64BE(BigInt(baseOffset), 0);
    records.writeInt32BE(this.leaderEpoch, 12);
    this.#batches.push({ baseOffset, lastOffset: baseOffset + count - 1, bytes: records });
    this.#sizeBytes += records.length;
    this.logEndOffset += count;
    if (this.epochs.at(-1)?.epoch !== this.leaderEpoch)
      this.epochs.push({ epoch: this.leaderEpoch, startOffset: baseOffset });
    if (!this.holdCommits) this.commit(this.logEndOffset);
  }

  /** Acknowledges the oldest `count` held appends; default: all. */
  acknowledge(count = this.#held.length): void {
    for (const release of this.#held.splice(0, count)) release();
  }

  commit(offset: number): void {
    this.highWatermark = offset;
    this.lastStableOffset = offset;
    this.advance();
  }

  /** Notifies the listeners of `onAdvance`. */
  advance(): void {
    queueMicrotask(() => {
      for (const listener of [...this.#listeners]) listener();
    });
  }

  read(offset: number, bytesMax: number, atLeastOneBatch: boolean, readCommitted: boolean): LogRead | Promise<LogRead> {
    const endOffset = readCommitted ? this.lastStableOffset : this.highWatermark;
    this.reads++;
    if (offset < this.logStartOffset) throw new LogError('offset-out-of-range', 'below the log start');
    const buffers: Buffer[] = [];
    let sizeBytes = 0;
    let nextOffset = offset;
    for (const batch of this.#batches) {
      if (batch.lastOffset < offset) continue;
      if (batch.lastOffset >= endOffset) break;
      const first = buffers.length === 0 && atLeastOneBatch;
      if (!first && sizeBytes + batch.bytes.length > bytesMax) break;
      buffers.push(batch.bytes);
      sizeBytes += batch.bytes.length;
      nextOffset = batch.lastOffset + 1;
    }
    this.unreleased++;
    const read = { buffers, sizeBytes, nextOffset, release: () => this.unreleased-- };
    return this.slowReads ? new Promise((resolve) => setImmediate(resolve, read)) : read;
  }

  offsetForTimestamp(wanted: number): Promise<TimestampOffset | undefined> {
    return this.#find((timestamp) => timestamp >= wanted);
  }

  async maxTimestamp(): Promise<TimestampOffset | undefined> {
    let max = -1;
    await this.#find((timestamp) => {
      max = Math.max(max, timestamp);
      return false;
    });
    return max < 0 ? undefined : this.#find((timestamp) => timestamp === max);
  }

  endOffsetForEpoch(asked: number): EpochEnd {
    const floor = this.epochs.findLastIndex(({ epoch }) => epoch <= asked);
    if (floor < 0) return { leaderEpoch: -1, endOffset: -1 };
    const endOffset = this.epochs[floor + 1]?.startOffset ?? this.logEndOffset;
    return { leaderEpoch: this.epochs[floor]!.epoch, endOffset };
  }

  prepareRead(offset: number): Promise<void> | undefined {
    if (this.#isLoaded || offset >= this.localStartOffset) return undefined;
    if (this.#loading === undefined) this.loads++;
    this.#loading ??= Promise.withResolvers();
    return this.#loading.promise;
  }

  /** The object store has returned the records. */
  finishLoad(): void {
    this.#isLoaded = true;
    this.#loading?.resolve();
  }

  abortedTransactions(): Promise<readonly AbortedTransaction[]> {
    return Promise.resolve(this.aborted);
  }

  async activeProducers(): Promise<readonly ActiveProducer[]> {
    return this.producers;
  }

  readonly damage = { find: async () => [], skip: async () => {} };

  async deleteRecordsBefore(offset: number): Promise<number> {
    this.logStartOffset = Math.max(this.logStartOffset, offset);
    this.advance();
    return this.logStartOffset;
  }

  async transferLeadership(to: number): Promise<boolean> {
    this.transfers.push(to);
    return true;
  }

  async confirmLeadership(): Promise<boolean> {
    return this.isLeader;
  }

  async storeMembership(): Promise<boolean> {
    return true;
  }

  followerState(): readonly FollowerState[] {
    return this.isLeader ? this.followers : [];
  }

  onStateChange(listener: () => void): () => void {
    return this.onAdvance(listener);
  }

  onAdvance(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #refused(errorCode: number, errorMessage: string): AppendResult {
    return {
      errorCode,
      errorMessage,
      baseOffset: -1,
      lastOffset: -1,
      logAppendTimeMs: -1,
      logStartOffset: -1,
      recordErrors: [],
    };
  }

  async #find(wanted: (timestamp: number) => boolean): Promise<TimestampOffset | undefined> {
    for (const batch of this.#batches) {
      for (const record of recordsIn(batch.bytes)) {
        const { offset, timestamp } = record;
        if (offset < this.highWatermark && wanted(timestamp))
          return { offset, timestamp, leaderEpoch: this.leaderEpoch };
      }
    }
    return undefined;
  }
}

/** A follower with all records up to `logEndOffset`, as its leader sees it. */
export function follower(nodeId: number, logEndOffset: number, more: Partial<FollowerState> = {}): FollowerState {
  return {
    nodeId,
    logEndOffset,
    isLearner: false,
    lagEntries: 0,
    lagMs: 0,
    lastCaughtUpMs: 0,
    isActive: true,
    ...more,
  };
}

/** Partitions by topic, with an id for each topic. */
export class FakeDirectory implements PartitionDirectory {
  readonly #topics = new Map<string, FakePartition[]>();
  /** If set, there is no memory for more records until it resolves. */
  room: Promise<void> | undefined;

  waitForRoom(): Promise<void> | undefined {
    return this.room;
  }

  add(topic: string, topicId: string, count: number): readonly FakePartition[] {
    const partitions = Array.from({ length: count }, (_, index) => new FakePartition(topic, topicId, index));
    this.#topics.set(topic, partitions);
    return partitions;
  }

  remove(topic: string): void {
    this.#topics.delete(topic);
  }

  get(topic: string, partition: number): FakePartition | undefined {
    return this.#topics.get(topic)?.[partition];
  }

  *all(): Iterable<FakePartition> {
    for (const partitions of this.#topics.values()) yield* partitions;
  }

  topics(): ReadonlyMap<string, readonly FakePartition[]> {
    return this.#topics;
  }
}
