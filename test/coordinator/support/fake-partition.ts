import { batchHeader, ErrorCode } from '../../../src/protocol/index.ts';
import type { AppendOptions, AppendResult, GuardedProducer, TransactionGuard } from '../../../src/replication/index.ts';

/** A partition whose log is a list of batches. Commits immediately, unless it is set to fail or to hold appends. */
export class FakePartition {
  readonly topic: string;
  readonly partition: number;
  readonly settings = { maxMessageBytes: 1_048_588 };
  readonly batches: Buffer[] = [];
  isLeader = true;
  /** The other nodes have elected a leader that this node does not know of. */
  isCutOff = false;
  leaderEpoch = 1;
  failsWith: number = ErrorCode.NONE;
  /** If set, reads wait for it. */
  readGate: Promise<void> | undefined;
  /** Appends wait for `settle`. Their records are in the log, but not committed. */
  holdsAppends = false;
  /** Whether the coordinators of transactions are asked before something is appended in one. */
  needsVerification = true;
  /** The number of guards that are not released. */
  guards = 0;
  /** The number of reads in progress. */
  reading = 0;
  readonly #held: ((errorCode: number) => void)[] = [];
  #uncommitted = 0;
  readonly #listeners = new Set<() => void>();

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  localStartOffset = 0;
  /** The leader while this node does not lead; -1 during an election. */
  otherLeaderId = 2;

  get status() {
    const endOffset = this.#endOffset;
    const { isLeader, leaderEpoch } = this;
    return {
      leaderId: isLeader ? 1 : this.otherLeaderId,
      isLeader,
      leaderEpoch,
      logStartOffset: 0,
      localStartOffset: this.localStartOffset,
      logEndOffset: endOffset,
      highWatermark: endOffset - this.#uncommitted,
    };
  }

  guardTransaction(producer: GuardedProducer): TransactionGuard {
    this.guards += 1;
    return { producer, needsVerification: this.needsVerification, release: () => (this.guards -= 1) };
  }

  append(records: Buffer, _options: AppendOptions): Promise<AppendResult> {
    const errorCode = this.isLeader ? this.failsWith : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const baseOffset = this.#endOffset;
    if (errorCode === ErrorCode.NONE) {
      batchHeader.setBaseOffset(records, 0, baseOffset);
      this.batches.push(records);
    }
    const result = { errorMessage: null, baseOffset, lastOffset: this.#endOffset - 1 };
    const facts = { ...result, logAppendTimeMs: -1, logStartOffset: 0, recordErrors: [] };
    if (!this.holdsAppends || errorCode !== ErrorCode.NONE) return Promise.resolve({ ...facts, errorCode });
    this.#uncommitted += this.#endOffset - baseOffset;
    return new Promise((resolve) => this.#held.push((outcome) => resolve({ ...facts, errorCode: outcome })));
  }

  /** Completes the held appends. Their records stay in the log, committed or with an uncertain result. */
  settle(errorCode: number, isCommitted = errorCode === ErrorCode.NONE): void {
    this.holdsAppends = false;
    if (isCommitted) this.commit();
    for (const answer of this.#held.splice(0)) answer(errorCode);
  }

  /** Commits everything in the log. */
  commit(): void {
    this.#uncommitted = 0;
    for (const listener of [...this.#listeners]) listener();
  }

  /** Removes uncommitted records, which the new leader does not have. */
  truncate(): void {
    while (this.#uncommitted > 0) this.#uncommitted -= batchHeader.recordsCount(this.batches.pop()!, 0);
  }

  async read(offset: number) {
    this.reading += 1;
    await this.readGate;
    this.reading -= 1;
    const batch = this.batches.find((bytes) => batchHeader.lastOffset(bytes, 0) >= offset)!;
    return {
      buffers: [batch],
      sizeBytes: batch.length,
      nextOffset: batchHeader.lastOffset(batch, 0) + 1,
      release() {},
    };
  }

  onStateChange(listener: () => void): () => void {
    return this.onAdvance(listener);
  }

  onAdvance(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Another object for the same log, in a newer term. */
  reopened(): FakePartition {
    const partition = new FakePartition(this.topic, this.partition);
    partition.batches.push(...this.batches);
    partition.leaderEpoch = this.leaderEpoch + 1;
    return partition;
  }

  async confirmLeadership(): Promise<boolean> {
    return this.isLeader && !this.isCutOff;
  }

  /** Ends the leadership, or starts it again in a newer term. With `isTold` false, the listeners are not called. */
  setLeader(isLeader: boolean, isTold = true): void {
    this.isLeader = isLeader;
    if (isLeader) this.leaderEpoch += 1;
    if (isTold) for (const listener of [...this.#listeners]) listener();
  }

  get #endOffset(): number {
    const last = this.batches.at(-1);
    return last === undefined ? 0 : batchHeader.lastOffset(last, 0) + 1;
  }
}
