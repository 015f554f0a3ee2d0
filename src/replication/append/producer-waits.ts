import { ErrorCode } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import type { Acks } from '../types.ts';
import { AckQueue } from './ack-queue.ts';
import type { PendingAppend } from './pending-append.ts';

/** Why the records of a wait were not acknowledged. */
export interface WaitEnd {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** Completes the batches whose wait has ended. */
export interface WaitOwner {
  onReached(batch: PendingAppend): void;
  onWaitFailed(batch: PendingAppend, end: WaitEnd): void;
}

/** Producers that wait until their records are written (acks=1), or committed and on enough replicas (acks=all). */
export class ProducerWaits {
  readonly #owner: WaitOwner;
  /** Created when needed, since most producers use acks=all. */
  #written: AckQueue | undefined;
  readonly #committed = new AckQueue();
  #writtenIndex: Index;
  /**
   * Does not start at the commit index: what is committed may be on fewer replicas than min.insync.replicas requires.
   */
  #ackedIndex: Index = 0;

  constructor(owner: WaitOwner, writtenIndex: Index) {
    this.#owner = owner;
    this.#writtenIndex = writtenIndex;
  }

  get size(): number {
    return (this.#written?.size ?? 0) + this.#committed.size;
  }
  get waitingForCommit(): number {
    return this.#committed.size;
  }

  /** Whether `index` is acknowledged already, so that there is no need to wait. */
  isReached(acks: Acks, index: Index): boolean {
    return acks === 0 || index <= (acks === 1 ? this.#writtenIndex : this.#ackedIndex);
  }

  add(acks: Acks, batch: PendingAppend): void {
    if (acks === 1) this.#written ??= new AckQueue();
    (acks === 1 ? this.#written! : this.#committed).add(batch);
  }

  written(index: Index): void {
    if (index <= this.#writtenIndex) return;
    this.#writtenIndex = index;
    if (this.#written !== undefined) this.#reach(this.#written, index);
  }

  acknowledged(index: Index): void {
    if (index <= this.#ackedIndex) return;
    this.#ackedIndex = index;
    this.#reach(this.#committed, index);
  }

  /** Fails the waits for entries above `index`, which were removed. */
  failAfter(index: Index, end: WaitEnd): void {
    this.#writtenIndex = Math.min(this.#writtenIndex, index);
    this.#ackedIndex = Math.min(this.#ackedIndex, index);
    for (const batch of this.#takeAll(({ awaitedIndex }) => awaitedIndex > index)) this.#owner.onWaitFailed(batch, end);
  }

  /** Fails the waits up to `index`, whose records are committed but will not be on enough replicas. */
  failCommittedUpTo(index: Index, end: WaitEnd): void {
    for (const batch of this.#committed.takeAll(({ awaitedIndex }) => awaitedIndex <= index))
      this.#owner.onWaitFailed(batch, end);
  }

  /** Fails all waits. Their records may still be committed. */
  failAll(end: WaitEnd): void {
    for (const batch of this.#takeAll(() => true)) this.#owner.onWaitFailed(batch, end);
  }

  /** Fails the waits whose time is over on the monotonic clock. Their records may still be committed. */
  expire(nowMs: number): void {
    for (const batch of this.#takeAll(({ since, options }) => since.monotonicMs + options!.timeoutMs <= nowMs)) {
      const errorMessage = `not acknowledged within ${batch.options!.timeoutMs} ms`;
      this.#owner.onWaitFailed(batch, { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage });
    }
  }

  #reach(queue: AckQueue, index: Index): void {
    for (let batch = queue.takeUpTo(index); batch !== undefined; batch = queue.takeUpTo(index))
      this.#owner.onReached(batch);
  }

  #takeAll(isTaken: (batch: PendingAppend) => boolean): readonly PendingAppend[] {
    const committed = this.#committed.takeAll(isTaken);
    return this.#written?.takeAll(isTaken).concat(committed) ?? committed;
  }
}
