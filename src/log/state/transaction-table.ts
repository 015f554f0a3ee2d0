import { assert, type Limits } from '../../base/index.ts';
import type { Index } from '../../raft/index.ts';
import type { AbortedTransaction } from '../record-log.ts';
import type { Offset, ProducerId } from '../types.ts';
import { type AbortedRange, type AbortedRanges, AbortedTransactions } from './aborted-transactions.ts';
import { fromStoredId, type StoredProducerId, toStoredId } from './producer-state.ts';
import type { TransactionEnd } from './producer-table.ts';

/** A transaction that is open, or whose end marker is not committed yet. */
interface UnstableTransaction {
  readonly producerId: ProducerId;
  readonly firstOffset: Offset;
  readonly startIndex: Index;
  end: { readonly index: Index; readonly lastOffset: Offset; readonly aborted: boolean } | undefined;
  /** The end is committed. Such transactions leave the list when it is tidied. */
  isStable: boolean;
}

/** State from which the table is restored: everything up to the commit index. */
export interface TransactionsImage<Id = ProducerId> {
  readonly open: readonly { readonly producerId: Id; readonly firstOffset: Offset }[];
  readonly aborted: AbortedRanges<Id>;
}

/** The stored form, with producer ids that JSON can hold. */
export interface StoredTransactions extends TransactionsImage<StoredProducerId> {
  readonly aborted: readonly AbortedRange<StoredProducerId>[];
}

export function toStoredTransactions({ open, aborted }: TransactionsImage): StoredTransactions {
  return {
    open: open.map(({ producerId, firstOffset }) => ({ producerId: toStoredId(producerId), firstOffset })),
    aborted: Array.from(aborted, ({ producerId, firstOffset, lastOffset }) => ({
      producerId: toStoredId(producerId),
      firstOffset,
      lastOffset,
    })),
  };
}

export function fromStoredTransactions({ open, aborted }: StoredTransactions): TransactionsImage {
  return {
    open: open.map((each) => ({ ...each, producerId: fromStoredId(each.producerId) })),
    aborted: aborted.map((each) => ({ ...each, producerId: fromStoredId(each.producerId) })),
  };
}

/**
 * The transactions of one log, derived from its batches and markers. They determine the last stable offset, and what
 * readers must skip.
 */
export class TransactionTable {
  /** Transactions in the order of their first offsets; the first one is never stable. */
  #unstable: UnstableTransaction[] = [];
  #stableCount = 0;
  /** Transactions whose end is not committed, in the order of their markers. */
  readonly #ending: UnstableTransaction[] = [];
  readonly #aborted: AbortedTransactions;
  readonly #limits: Limits;

  constructor(limits: Limits) {
    this.#limits = limits;
    this.#aborted = new AbortedTransactions(limits);
  }

  /** The oldest transaction that is open, or whose end is not committed; undefined if there is none. */
  get oldest(): { readonly producerId: ProducerId; readonly firstOffset: Offset } | undefined {
    return this.#unstable[0];
  }

  begin(index: Index, producerId: ProducerId, firstOffset: Offset): void {
    this.#unstable.push({ producerId, firstOffset, startIndex: index, end: undefined, isStable: false });
  }

  end(index: Index, { producerId, firstOffset, lastOffset, aborted }: TransactionEnd): void {
    const all = this.#unstable;
    const isEnded = (each?: UnstableTransaction): boolean => each?.producerId === producerId && each.end === undefined;
    const expected = all[positionOf(all, firstOffset)];
    // Until they are truncated again, replaced entries that replay has found can begin transactions out of order.
    const ended = isEnded(expected) ? expected : all.findLast(isEnded);
    assert(ended?.firstOffset === firstOffset, 'a marker ends an open transaction');
    ended.end = { index, lastOffset, aborted };
    this.#ending.push(ended);
  }

  commitTo(index: Index): void {
    let count = 0;
    while (count < this.#ending.length && this.#ending[count]!.end!.index <= index) count++;
    if (count === 0) return;
    const ended = this.#ending.splice(0, count);
    for (const transaction of ended) transaction.isStable = true;
    this.#stableCount += count;
    this.#tidy();
    const aborted = ended.filter(({ end }) => end!.aborted);
    if (aborted.length > 0) this.#addAborted(aborted.map((each) => ({ ...each, lastOffset: each.end!.lastOffset })));
  }

  /** Whether a marker is not committed. */
  get awaitsCommit(): boolean {
    return this.#ending.length > 0;
  }

  truncateFrom(index: Index): void {
    while ((this.#ending.at(-1)?.end?.index ?? 0) >= index) this.#ending.pop()!.end = undefined;
    // Stable ones began at committed entries, so they are not among these.
    while ((this.#unstable.at(-1)?.startIndex ?? 0) >= index) this.#unstable.pop();
  }

  /** Like `abortedIn`, with the offsets of the markers. */
  abortedRanges(from: Offset, to: Offset): readonly AbortedRange[] {
    return [...this.#aborted.overlapping(from, to)];
  }

  /** Aborted transactions that overlap [from, to), in the order of their markers. */
  abortedIn(from: Offset, to: Offset): AbortedTransaction[] {
    return Array.from(this.#aborted.overlapping(from, to), ({ producerId, firstOffset }) => ({
      producerId: producerId as number,
      firstOffset,
    }));
  }

  /** Whether the batch of this producer at `offset` belongs to an aborted transaction, or ends one. */
  isAborted(producerId: ProducerId, offset: Offset): boolean {
    for (const range of this.#aborted.overlapping(offset, offset + 1)) if (range.producerId === producerId) return true;
    return false;
  }

  /** Forgets the aborted transactions that ended below `offset`. */
  forgetBefore(offset: Offset): void {
    this.#aborted.forgetBefore(offset);
  }

  image(commitIndex: Index): TransactionsImage {
    const open = this.#unstable.filter((each) => !each.isStable && each.startIndex <= commitIndex);
    return {
      open: open.map(({ producerId, firstOffset }) => ({ producerId, firstOffset })),
      aborted: this.#aborted.image(),
    };
  }

  load({ open, aborted }: TransactionsImage): void {
    for (const { producerId, firstOffset } of open) this.begin(0, producerId, firstOffset);
    this.#aborted.load(aborted, this.oldest?.firstOffset ?? Number.POSITIVE_INFINITY);
  }

  #addAborted(ranges: readonly AbortedRange[]): void {
    this.#aborted.push(ranges, this.oldest?.firstOffset ?? Number.POSITIVE_INFINITY);
  }

  /** Removes stable transactions: those before the oldest unstable one, and all once they are the majority. */
  #tidy(): void {
    const all = this.#unstable;
    let leading = 0;
    while (leading < all.length && all[leading]!.isStable) leading++;
    if (leading > 0) all.splice(0, leading);
    this.#stableCount -= leading;
    if (this.#stableCount <= Math.max(this.#limits.stableTransactionsMax, all.length / 2)) return;
    this.#unstable = all.filter((each) => !each.isStable);
    this.#stableCount = 0;
  }
}

/** Position of the first that begins at or after `offset`. */
function positionOf(sorted: readonly UnstableTransaction[], offset: Offset): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]!.firstOffset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}
