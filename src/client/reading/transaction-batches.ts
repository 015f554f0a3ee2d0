import { batchHeader, isAbortMarker, iterateBatches } from '../../protocol/index.ts';

/** An aborted transaction; `firstOffset` is the offset of its first record in the partition. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** Consecutive batches, and what their headers say about transactions. */
export class TransactionBatches {
  readonly #batches: Buffer;
  readonly #positions: number[] = [];
  /** Offset of each producer's last marker. */
  readonly #lastMarkers = new Map<number, number>();
  /** Offset of the last batch of each producer with records after its last marker. */
  readonly #open = new Map<number, number>();

  constructor(batches: Buffer) {
    this.#batches = batches;
    for (const at of iterateBatches(batches)) {
      this.#positions.push(at);
      if (!batchHeader.isTransactional(batches, at)) continue;
      const producerId = batchHeader.producerId(batches, at);
      if (batchHeader.isControl(batches, at)) {
        this.#lastMarkers.set(producerId, batchHeader.baseOffset(batches, at));
        this.#open.delete(producerId);
      } else this.#open.set(producerId, batchHeader.baseOffset(batches, at));
    }
  }

  /** The offset of the last batch of each transaction that continues past these batches. */
  get openOffsets(): readonly number[] {
    return [...this.#open.values()];
  }

  /**
   * Returns the batches that a consumer gets, in as few views as possible: no control batches or aborted records.
   * `aborted` must include the transactions that continue past the end, and is undefined for read_uncommitted. Omits
   * batches that end before `from`.
   */
  visible(aborted: readonly AbortedTransaction[] | undefined, from = 0): Buffer[] {
    const batches = this.#batches;
    const aborting = new Set<number>();
    const last = this.#positions.at(-1);
    const lastOffset = last === undefined ? -1 : batchHeader.lastOffset(batches, last);
    // Skip transactions that ended by the producer's last marker, or that begin after these batches.
    for (const { producerId, firstOffset } of aborted ?? []) {
      if (firstOffset > (this.#lastMarkers.get(producerId) ?? -1) && firstOffset <= lastOffset)
        aborting.add(producerId);
    }
    const views: Buffer[] = [];
    let end = -1;
    let next = batches.length;
    // Iterate backwards, because a marker decides the outcome of the records before it.
    for (const at of this.#positions.toReversed()) {
      if (
        this.#isVisible(at, aborted === undefined ? undefined : aborting) &&
        batchHeader.lastOffset(batches, at) >= from
      ) {
        if (end < 0) end = next;
      } else if (end >= 0) {
        views.push(batches.subarray(next, end));
        end = -1;
      }
      next = at;
    }
    if (end >= 0) views.push(batches.subarray(next, end));
    return views.reverse();
  }

  #isVisible(at: number, aborting: Set<number> | undefined): boolean {
    const batches = this.#batches;
    const isTransactional = batchHeader.isTransactional(batches, at);
    const producerId = batchHeader.producerId(batches, at);
    if (!batchHeader.isControl(batches, at)) return !isTransactional || aborting?.has(producerId) !== true;
    if (!isTransactional || aborting === undefined) return false;
    if (isAbortMarker(batches, at)) aborting.add(producerId);
    else aborting.delete(producerId);
    return false;
  }
}
