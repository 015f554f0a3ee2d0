import { ErrorCode } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import type { Acks } from '../types.ts';
import { type AckOutcome, AckQueue } from './ack-queue.ts';

/** Why the records of a wait were not acknowledged. */
export interface WaitEnd {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** Producers that wait until their records are written (acks=1), or committed and on enough replicas (acks=all). */
export class ProducerWaits {
  readonly #written = new AckQueue();
  readonly #committed = new AckQueue();
  #writtenIndex: Index;
  /**
   * Does not start at the commit index: what is committed may be on fewer replicas than min.insync.replicas requires.
   */
  #ackedIndex: Index = 0;
  /** The result for waits that fail. */
  #failure: WaitEnd | undefined;

  constructor(writtenIndex: Index) {
    this.#writtenIndex = writtenIndex;
  }

  get size(): number {
    return this.#written.size + this.#committed.size;
  }
  get waitingForCommit(): number {
    return this.#committed.size;
  }

  /** Whether `index` is acknowledged already, so that there is no need to wait. */
  isReached(acks: Acks, index: Index): boolean {
    return acks === 0 || index <= (acks === 1 ? this.#writtenIndex : this.#ackedIndex);
  }

  /** `deadlineMs` is on the monotonic clock. */
  add(acks: Acks, index: Index, deadlineMs: number, settle: (outcome: AckOutcome) => void): void {
    const queue = acks === 1 ? this.#written : this.#committed;
    queue.add(index, deadlineMs, settle);
  }

  written(index: Index): void {
    if (index <= this.#writtenIndex) return;
    this.#writtenIndex = index;
    this.#written.reach(index);
  }

  acknowledged(index: Index): void {
    if (index <= this.#ackedIndex) return;
    this.#ackedIndex = index;
    this.#committed.reach(index);
  }

  /** Fails the waits for entries above `index`, which were removed. */
  failAfter(index: Index, end: WaitEnd): void {
    this.#failure = end;
    this.#writtenIndex = Math.min(this.#writtenIndex, index);
    this.#ackedIndex = Math.min(this.#ackedIndex, index);
    this.#written.failAfter(index);
    this.#committed.failAfter(index);
  }

  /** Fails the waits up to `index`, whose records are committed but will not be on enough replicas. */
  failCommittedUpTo(index: Index, end: WaitEnd): void {
    this.#failure = end;
    this.#committed.failUpTo(index);
  }

  /** Fails all waits. Their records may still be committed. */
  failAll(end: WaitEnd): void {
    this.#failure = end;
    this.#written.failAfter(-1);
    this.#committed.failAfter(-1);
  }

  expire(nowMs: number): void {
    this.#written.expire(nowMs);
    this.#committed.expire(nowMs);
  }

  /** The error of a wait that is being settled. */
  endOf(outcome: Exclude<AckOutcome, 'reached'>, timeoutMs: number): WaitEnd {
    if (outcome === 'failed') return this.#failure!;
    return { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: `not acknowledged within ${timeoutMs} ms` };
  }
}
