import { assert } from '../../base/index.ts';
import type { Index } from '../../raft/index.ts';

interface Waiter {
  readonly index: Index;
  readonly deadlineMs: number;
  readonly settle: (outcome: AckOutcome) => void;
}

/** Result of a wait for an acknowledgement. */
export type AckOutcome = 'reached' | 'timed-out' | 'failed';

/**
 * Producers that wait until an index is written or committed, ordered by index. Appends arrive in that order, so adding
 * needs no search. Bounded by the requests in flight, which the connection layer limits.
 */
export class AckQueue {
  #waiters: Waiter[] = [];
  #head = 0;

  get size(): number {
    return this.#waiters.length - this.#head;
  }

  /** Calls `settle` once. `deadlineMs` is on the monotonic clock. */
  add(index: Index, deadlineMs: number, settle: (outcome: AckOutcome) => void): void {
    const last = this.#waiters.at(-1);
    if (last === undefined || last.index <= index) {
      this.#waiters.push({ index, deadlineMs, settle });
      return;
    }
    // A duplicate waits for the index of the original batch, which belongs further ahead in the queue.
    let place = this.#waiters.length;
    while (place > this.#head && this.#waiters[place - 1]!.index > index) place--;
    this.#waiters.splice(place, 0, { index, deadlineMs, settle });
  }

  /** Settles the waiters for `index` or less as reached. */
  reach(index: Index): void {
    while (this.#head < this.#waiters.length && this.#waiters[this.#head]!.index <= index) {
      const waiter = this.#waiters[this.#head]!;
      this.#head++;
      waiter.settle('reached');
    }
    this.#shrink();
  }

  /** Fails the waiters for indexes above `index`. */
  failAfter(index: Index): void {
    const all = this.#waiters.splice(this.#head);
    this.#waiters = [];
    this.#head = 0;
    for (const waiter of all) {
      if (waiter.index > index) waiter.settle('failed');
      else this.#waiters.push(waiter);
    }
  }

  /** Fails the waiters for `index` or less. */
  failUpTo(index: Index): void {
    while (this.#head < this.#waiters.length && this.#waiters[this.#head]!.index <= index) {
      const waiter = this.#waiters[this.#head]!;
      this.#head++;
      waiter.settle('failed');
    }
    this.#shrink();
  }

  /** Settles the waiters whose deadline has passed. Their entries may still be written or committed later. */
  expire(nowMs: number): void {
    if (this.size === 0) return;
    const all = this.#waiters.splice(this.#head);
    this.#waiters = [];
    this.#head = 0;
    for (const waiter of all) {
      if (waiter.deadlineMs <= nowMs) waiter.settle('timed-out');
      else this.#waiters.push(waiter);
    }
    assert(this.#head === 0, 'an expired queue starts at its head');
  }

  #shrink(): void {
    if (this.#head === 0) return;
    if (this.#head === this.#waiters.length) {
      this.#waiters = [];
      this.#head = 0;
    } else if (this.#head > 1024) {
      this.#waiters.splice(0, this.#head);
      this.#head = 0;
    }
  }
}
