import type { Offset } from '../../../log/index.ts';
import { isDeliverable, type RecordRange, type Run } from './record-ranges.ts';

/**
 * Offsets that one acquisition takes of a batch. Each can become a range of 20 bytes, and the whole state, with up to
 * 10,000 locks before them, must fit into one record of 1 MiB.
 */
const BATCH_PART_MAX = 10_000;

/** A record batch that was read from the log. */
export interface ReadBatch {
  readonly first: Offset;
  /** Inclusive. */
  readonly last: Offset;
  /** Consumers never see its records: it is a marker, or belongs to an aborted transaction. */
  readonly isHidden: boolean;
}

export interface AcquireTerms {
  readonly memberId: string;
  readonly recordsMax: number;
  /** Acquire exactly `recordsMax`, instead of completing the last batch (KIP-1206). */
  readonly isStrict: boolean;
  /** Records that the consumer likes to acknowledge together. */
  readonly batchSize: number;
  /** Records between the start and the end, from which on no more are read. */
  readonly locksMax: number;
  readonly deliveriesMax: number;
  readonly lockedUntilMs: number;
}

/** Records that a consumer has acquired, as the response of ShareFetch reports them. */
export interface AcquiredRecords {
  readonly firstOffset: Offset;
  lastOffset: Offset;
  readonly deliveryCount: number;
}

/** The planned outcome for the records that were read. */
export interface AcquisitionPlan {
  readonly runs: readonly (Run & { readonly isHidden: boolean })[];
  readonly acquired: readonly AcquiredRecords[];
}

/**
 * Chooses the records for one consumer. `ranges`, of which the one at `at` contains `from`, covers all of `batches`.
 * These follow each other in the log; offsets between them belong to records that compaction has removed. `endOffset`:
 * the records from there on were not delivered before.
 */
export function planAcquisition(
  ranges: readonly Readonly<RecordRange>[],
  at: number,
  from: Offset,
  batches: readonly ReadBatch[],
  endOffset: Offset,
  terms: AcquireTerms,
): AcquisitionPlan {
  const plan = new Plan(terms);
  const startOffset = ranges[0]?.first ?? endOffset;
  let next = from;
  for (const batch of batches) {
    if (plan.isComplete) break;
    // At the limit, records that were delivered before can still be delivered again.
    const isFull = Math.max(next, endOffset) - startOffset >= terms.locksMax;
    const first = Math.max(from, batch.first);
    const partLast = batch.isHidden ? batch.last : Math.min(batch.last, first + BATCH_PART_MAX - 1);
    const last = isFull ? Math.min(partLast, endOffset - 1) : partLast;
    for (; at < ranges.length && ranges[at]!.first <= last; at++) {
      const range = ranges[at]!;
      if (isDeliverable(range) && range.last >= next) {
        plan.hide(Math.max(range.first, next), Math.min(range.last, first - 1, last));
        const low = Math.max(range.first, first);
        const high = Math.min(range.last, last);
        if (batch.isHidden) plan.hide(low, high);
        else if (!plan.acquire(range, low, high)) return plan;
      }
      if (range.last > last) break;
    }
    if (last < batch.last) break;
    next = batch.last + 1;
    plan.endBatch();
  }
  return plan;
}

class Plan implements AcquisitionPlan {
  readonly runs: (Run & { readonly isHidden: boolean })[] = [];
  readonly acquired: AcquiredRecords[] = [];
  readonly #terms: AcquireTerms;
  #left: number;
  #isStrict: boolean;
  /** The only range from which records are taken, because its records may be why their consumers failed. */
  #suspect: Readonly<RecordRange> | undefined;
  /** The last entry of `acquired` has the size that the consumer likes. */
  #isCut = false;

  constructor(terms: AcquireTerms) {
    this.#terms = terms;
    this.#left = terms.recordsMax;
    this.#isStrict = terms.isStrict;
  }

  get isComplete(): boolean {
    return this.#left <= 0;
  }

  hide(first: Offset, last: Offset): void {
    if (last >= first) this.runs.push({ first, last, isHidden: true });
  }

  /** Returns false if nothing after these records may be acquired. */
  acquire(range: Readonly<RecordRange>, first: Offset, end: Offset): boolean {
    if (end < first) return true;
    if (!this.#isolate(range)) return false;
    const last = this.#isStrict ? Math.min(end, first + this.#left - 1) : end;
    this.runs.push({ first, last, isHidden: false });
    this.#left -= last - first + 1;
    this.#report(first, last, range.deliveryCount + 1);
    return last === end && !(this.#isStrict && this.#left <= 0);
  }

  /** To be called after the last record of a batch, where a consumer may divide its acknowledgements. */
  endBatch(): void {
    const last = this.acquired.at(-1);
    this.#isCut = last !== undefined && last.lastOffset - last.firstOffset + 1 >= this.#terms.batchSize;
  }

  /**
   * A record that crashes its consumers takes the records beside it to the limit as well. So records that were
   * delivered several times are delivered in smaller and smaller groups, and alone the last time, as in Kafka. Returns
   * false if the range has to wait for the next fetch.
   */
  #isolate(range: Readonly<RecordRange>): boolean {
    const { deliveryCount, first, last } = range;
    const { deliveriesMax } = this.#terms;
    const isLastDelivery = deliveryCount > 0 && deliveryCount + 1 >= deliveriesMax;
    const suspiciousFrom = Math.max(2, Math.floor(deliveriesMax / 2));
    if (deliveryCount < suspiciousFrom && !isLastDelivery) return this.#suspect === undefined;
    if (this.#suspect !== undefined) return this.#suspect === range;
    if (this.acquired.length > 0) return false;
    this.#suspect = range;
    const together = isLastDelivery ? 1 : Math.floor((last - first + 1) / 2 ** (deliveryCount - suspiciousFrom + 1));
    this.#left = Math.min(this.#left, Math.max(1, together));
    this.#isStrict = true;
    return true;
  }

  #report(firstOffset: Offset, lastOffset: Offset, deliveryCount: number): void {
    const previous = this.acquired.at(-1);
    const continues =
      !this.#isCut && previous?.lastOffset === firstOffset - 1 && previous.deliveryCount === deliveryCount;
    if (continues) previous.lastOffset = lastOffset;
    else this.acquired.push({ firstOffset, lastOffset, deliveryCount });
    this.#isCut = false;
  }
}
