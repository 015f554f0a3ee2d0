import {
  batchHeader,
  buildEmptyBatch,
  buildTransactionMarker,
  isAbortMarker,
  iterateBatches,
} from '../protocol/index.ts';
import { EMPTY_LEDGER, type Ledger, type Outcome, type Transaction } from './ledger.ts';
import { type AbortedTransaction, TransactionTracker } from './tracker.ts';

/**
 * A log that lacks its end skips this many offsets beyond the last known one. The lost nodes may have given them to
 * records, and whoever has stored such an offset would miss new ones.
 */
export const UNKNOWN_OFFSETS = 1_000_000_000;
/** Leader epochs that a restore skips. A recovery skips more. */
export const UNKNOWN_EPOCHS = 10_000;

/** The offsets to skip behind a log that lacks its last `epochs`. Each restore or recovery among them has skipped some too. */
export function offsetsToSkip(epochs: number): number {
  return (1 + Math.floor(Math.max(0, epochs) / UNKNOWN_EPOCHS)) * UNKNOWN_OFFSETS;
}

const URGENCY: readonly Outcome[] = ['aborted', 'whole', 'partial'];

interface Ending extends Transaction {
  readonly outcome: Outcome;
}

/**
 * Turns the batches of a stored log (a backup or uploaded segments) into a complete log. Adds the missing marker of
 * each transaction: a commit if the source committed it and all its records are stored, otherwise an abort. The result
 * depends only on the stored log, so an interrupted restore can resume.
 */
export class RestoredLog {
  readonly #ledger: Ledger;
  readonly #tracker = new TransactionTracker(EMPTY_LEDGER);
  /** Markers for the next unused offsets, by producer id. */
  readonly #due = new Map<number, Ending>();
  #broken: Ledger['broken'];
  #nextOffset: number;
  #timestampMs: number;
  /**
   * Committed transactions whose marker was never seen: they may lack records. Set by {@link end}.
   */
  unverified: readonly Transaction[] = [];
  /** An aborted transaction for whose marker no gap had room, and that the added batches would commit. */
  unaborted: Transaction | undefined;

  /** `from`: the base offset of the first batch. `timestampMs`: for markers that follow no batch. */
  constructor(ledger: Ledger, from: number, timestampMs: number) {
    this.#ledger = ledger;
    this.#broken = ledger.broken.filter(({ gapOffset }) => gapOffset > from);
    this.#nextOffset = from;
    this.#timestampMs = timestampMs;
  }

  /** To be called before the batches of each segment. */
  beginSegment(): void {
    // Without a ledger, the marker of any open transaction may have been deleted before the next segment was stored.
    // Ending a transaction that continues is harmless, since both parts get the same outcome.
    const unknown = this.#tracker.ledger.open.filter(({ firstOffset }) => firstOffset < this.#ledger.knownFrom);
    const abortedFirst = unknown.map(asItEnded).sort((a, b) => Number(isCommit(a)) - Number(isCommit(b)));
    for (const each of abortedFirst) this.#due.set(each.producerId, each);
  }

  /** Sets the aborted transactions of the current segment; needed before its first transactional batch. */
  expect(aborted: readonly AbortedTransaction[]): void {
    this.#tracker.expect(aborted);
  }

  /** Returns these batches, with markers in their gaps and in place of emptied ones. */
  add(batches: Buffer): Buffer {
    const parts: Buffer[] = [];
    let from = 0;
    for (const at of iterateBatches(batches)) {
      const markers = this.#markersBefore(batchHeader.baseOffset(batches, at));
      if (markers.length > 0) {
        parts.push(batches.subarray(from, at), Buffer.concat(markers));
        from = at;
      }
      if (batchHeader.isControl(batches, at) && batchHeader.recordsCount(batches, at) === 0) {
        parts.push(batches.subarray(from, at), asAbortMarker(batches, at));
        from = at + batchHeader.sizeBytes(batches, at);
      }
      this.#tracker.add(batches, at);
      if (batchHeader.isTransactional(batches, at)) this.#dropDue(batches, at);
      this.#nextOffset = batchHeader.lastOffset(batches, at) + 1;
      this.#timestampMs = Math.max(this.#timestampMs, batchHeader.maxTimestamp(batches, at));
    }
    return parts.length === 0 ? batches : Buffer.concat([...parts, batches.subarray(from)]);
  }

  /**
   * Returns the last batches: markers, and an empty batch up to `continueAt`, so that lost offsets are not used again
   * and consumers get past them. `endOffset`: the end of the stored log.
   */
  end(endOffset: number, continueAt = endOffset): Buffer {
    const batches = this.#markersBefore(endOffset);
    const known = new Map(this.#ledger.open.map((each) => [each.producerId, each]));
    const unknown = this.#tracker.ledger.open.filter(({ producerId }) => !known.has(producerId)).map(asItEnded);
    this.unverified = [...this.#ledger.open.filter(({ nextOffset }) => nextOffset === -1), ...unknown].filter(isCommit);
    const endings = [...known.values(), ...unknown].sort((a, b) => a.producerId - b.producerId);
    if (endings.length > 0) this.#nextOffset = Math.max(this.#nextOffset, endOffset);
    for (const each of endings) batches.push(this.#marker(each));
    // Offsets below the end of the stored log were deleted or compacted, not lost.
    const lostFrom = Math.max(this.#nextOffset, Math.min(endOffset, continueAt - 1));
    if (lostFrom < continueAt) batches.push(buildEmptyBatch(lostFrom, continueAt));
    return Buffer.concat(batches);
  }

  /** Builds as many pending markers as there are unused offsets before `offset`. */
  #markersBefore(offset: number): Buffer[] {
    const markers: Buffer[] = [];
    if (offset <= this.#nextOffset) return markers;
    const reached = this.#broken.filter(({ gapOffset }) => gapOffset < offset);
    if (reached.length > 0) this.#broken = this.#broken.filter(({ gapOffset }) => gapOffset >= offset);
    for (const each of reached) this.#due.set(each.producerId, each);
    const due = [...this.#due.values()];
    const room = offset - this.#nextOffset;
    // A transaction without a marker shares the outcome of its producer's next one.
    if (due.length > room) due.sort((a, b) => URGENCY.indexOf(a.outcome) - URGENCY.indexOf(b.outcome));
    for (const each of due.slice(0, room)) markers.push(this.#marker(each));
    return markers;
  }

  /** A transaction whose marker has found no room shares the outcome of this batch of its producer. */
  #dropDue(batches: Buffer, at: number): void {
    const isMarker = batchHeader.isControl(batches, at);
    const due = this.#due.get(batchHeader.producerId(batches, at));
    if (due === undefined || (!isMarker && batchHeader.recordsCount(batches, at) === 0)) return;
    this.#due.delete(due.producerId);
    const aborts = isMarker ? isAbortMarker(batches, at) : this.#tracker.isAborting(due.producerId);
    if (due.outcome === 'aborted' && !aborts) this.unaborted ??= due;
  }

  #marker(ending: Ending): Buffer {
    const { producerId, producerEpoch } = ending;
    const committed = isCommit(ending);
    const timestampMs = this.#timestampMs;
    const marker = buildTransactionMarker({ producerId, producerEpoch, coordinatorEpoch: 0, committed, timestampMs });
    batchHeader.setBaseOffset(marker, 0, this.#nextOffset++);
    this.#tracker.add(marker, 0);
    this.#due.delete(producerId);
    return marker;
  }
}

/** Replaces a marker that Kafka's compaction has emptied. A backup may still have the records of its transaction. */
function asAbortMarker(batches: Buffer, at: number): Buffer {
  const marker = buildTransactionMarker({
    producerId: batchHeader.producerId(batches, at),
    producerEpoch: batchHeader.producerEpoch(batches, at),
    coordinatorEpoch: 0,
    committed: false,
    timestampMs: batchHeader.maxTimestamp(batches, at),
  });
  batchHeader.setBaseOffset(marker, 0, batchHeader.baseOffset(batches, at));
  return marker;
}

/** Only decided transactions are stored, so one that the segment indexes do not list as aborted was committed. */
function asItEnded(transaction: Ending): Ending {
  return transaction.outcome === 'aborted' ? transaction : { ...transaction, outcome: 'whole' };
}

function isCommit({ outcome }: Ending): boolean {
  return outcome === 'whole';
}
