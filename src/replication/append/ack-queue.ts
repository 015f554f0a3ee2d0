import type { Index } from '../../raft/index.ts';
import type { PendingAppend } from './pending-append.ts';

/**
 * Batches that wait until their index is written or committed, as a list in the order of these indexes. Appends arrive in
 * that order, so adding needs no search. Bounded by the requests in flight, which the connection layer limits.
 */
export class AckQueue {
  size = 0;
  #first: PendingAppend | undefined;
  #last: PendingAppend | undefined;

  add(batch: PendingAppend): void {
    this.size++;
    if (this.#last !== undefined && this.#last.awaitedIndex > batch.awaitedIndex) {
      this.#insert(batch);
      return;
    }
    if (this.#last === undefined) this.#first = batch;
    else this.#last.next = batch;
    this.#last = batch;
  }

  /** A duplicate waits for the index of the original batch, which belongs further ahead. */
  #insert(batch: PendingAppend): void {
    let before: PendingAppend | undefined;
    let after = this.#first!;
    for (; after.awaitedIndex <= batch.awaitedIndex; after = after.next!) before = after;
    batch.next = after;
    if (before === undefined) this.#first = batch;
    else before.next = batch;
  }

  /** Removes and returns the first batch if it waits for `index` or less. */
  takeUpTo(index: Index): PendingAppend | undefined {
    const batch = this.#first;
    if (batch === undefined || batch.awaitedIndex > index) return undefined;
    this.#first = batch.next;
    if (batch === this.#last) this.#last = undefined;
    batch.next = undefined;
    this.size--;
    return batch;
  }

  /** Removes and returns the batches that `isTaken` accepts, in order. */
  takeAll(isTaken: (batch: PendingAppend) => boolean): readonly PendingAppend[] {
    const taken: PendingAppend[] = [];
    let batch = this.#first;
    this.#first = undefined;
    this.#last = undefined;
    this.size = 0;
    while (batch !== undefined) {
      const { next } = batch;
      batch.next = undefined;
      if (isTaken(batch)) taken.push(batch);
      else this.add(batch);
      batch = next;
    }
    return taken;
  }
}
