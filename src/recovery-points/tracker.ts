import { batchHeader, isAbortMarker, iterateBatches } from '../protocol/index.ts';
import { type BrokenTransaction, COMMITS_MAX, type Commit, type Ledger, type OpenTransaction } from './ledger.ts';

/** An aborted transaction, as a fetch response or the index of a segment lists it. */
export interface AbortedTransaction {
  readonly producerId: number | bigint;
  readonly firstOffset: number;
  /** Offset of its marker, if that is known. */
  readonly lastOffset?: number;
}

/**
 * Reads whole batches of the source from an offset, including open transactions. Returns an empty buffer at the end.
 */
export type ReadSource = (offset: number) => Promise<Buffer>;

type Tracked = { -readonly [Field in keyof OpenTransaction]: OpenTransaction[Field] };

/** Follows the transactions in the batches of a partition, and keeps the ledger of its stored log up to date. */
export class TransactionTracker {
  readonly #knownFrom: number;
  #isUsed: boolean;
  /** By producer id. */
  readonly #open = new Map<number, Tracked>();
  readonly #broken: BrokenTransaction[];
  readonly #commits: Commit[];
  /** The open transactions of the ledger. One that goes on gets a new entry in `#open`. */
  readonly #inherited: ReadonlySet<Tracked>;
  /** By producer id: entries of `#broken` whose marker may still come, since a broker forgets the abort first. */
  readonly #unlisted = new Map<number, BrokenTransaction>();
  /** By producer id, the newest first. */
  #aborted = new Map<number, AbortedTransaction[]>();

  /** Continues at the end of the stored log that has this ledger. */
  constructor({ knownFrom, isUsed, open, broken, commits }: Ledger) {
    this.#knownFrom = knownFrom;
    this.#isUsed = isUsed;
    for (const each of open) this.#open.set(each.producerId, { ...each });
    this.#inherited = new Set(this.#open.values());
    this.#broken = [...broken];
    this.#commits = [...commits];
  }

  /** The ledger of a stored log that ends here. Without {@link lookAhead}, no open transaction counts as whole. */
  get ledger(): Ledger {
    return {
      knownFrom: this.#knownFrom,
      isUsed: this.#isUsed,
      open: Array.from(this.#open.values(), (each) => ({ ...each })),
      broken: [...this.#broken],
      commits: this.#commits.slice(-COMMITS_MAX),
    };
  }

  /** Sets the aborted transactions that overlap the next batches. */
  expect(aborted: readonly AbortedTransaction[]): void {
    const newestFirst = aborted.toSorted((a, b) => b.firstOffset - a.firstOffset);
    this.#aborted = Map.groupBy(newestFirst, ({ producerId }) => Number(producerId));
  }

  /** Whether the producer's open transaction is one of the aborted ones. */
  isAborting(producerId: number): boolean {
    return this.#open.get(producerId)?.outcome === 'aborted';
  }

  addAll(batches: Buffer): void {
    for (const at of iterateBatches(batches)) this.add(batches, at);
  }

  add(bytes: Buffer, at: number): void {
    if (!batchHeader.isTransactional(bytes, at)) return;
    this.#isUsed = true;
    if (batchHeader.isControl(bytes, at)) this.#addMarker(bytes, at);
    else if (batchHeader.recordsCount(bytes, at) > 0) this.#addRecords(bytes, at);
  }

  /** The source has deleted the offsets in [from, to), and the stored log continues after them. */
  skip(from: number, to: number): void {
    for (const open of this.#open.values()) if (open.nextOffset < to) this.#break(open, from);
  }

  /**
   * Compaction has removed the offsets in [from, to). Returns whether a transaction ends there: without its marker, it
   * would share the outcome of its producer's next one. A partial one goes on, since an abort would hide its records.
   */
  skipCompacted(from: number, to: number): boolean {
    // A marker whose offset is unknown may be in any gap.
    const isInGap = (offset: number): boolean => (offset === -1 ? from < to : offset >= from && offset < to);
    // An aborted transaction whose records this run has read keeps its marker as long as the source lists it.
    const goesOn = (each: Tracked): boolean => !this.#inherited.has(each) && this.#isAborted(each.producerId, from - 1);
    const ended = [...this.#open.values()].filter(
      (each) => each.outcome !== 'partial' && !goesOn(each) && isInGap(each.nextOffset),
    );
    for (const open of ended) {
      this.#break(open, from);
      if (!this.#inherited.has(open)) this.#unlisted.set(open.producerId, this.#broken.at(-1)!);
    }
    return ended.length > 0;
  }

  #break({ producerId, producerEpoch, firstOffset, outcome }: Tracked, gapOffset: number): void {
    this.#open.delete(producerId);
    this.#broken.push({ producerId, producerEpoch, firstOffset, outcome, gapOffset });
  }

  /**
   * Finds the next batch of each open transaction in the source: a marker means that all its records are stored.
   * `doubtsGaps`: a commit behind a gap stays unverified, since compaction may have removed further records of it.
   */
  async lookAhead(endOffset: number, read: ReadSource, { doubtsGaps = false } = {}): Promise<void> {
    let isInDoubt = false;
    const wanted = new Map([...this.#open].filter(([, { nextOffset }]) => nextOffset < endOffset));
    for (let offset = endOffset; wanted.size > 0;) {
      const bytes = await read(offset);
      if (bytes.length === 0) break;
      for (const at of iterateBatches(bytes)) {
        isInDoubt ||= doubtsGaps && batchHeader.baseOffset(bytes, at) > offset;
        offset = batchHeader.lastOffset(bytes, at) + 1;
        const open = batchHeader.isTransactional(bytes, at) && wanted.get(batchHeader.producerId(bytes, at));
        if (!open) continue;
        wanted.delete(open.producerId);
        noteNextBatch(open, bytes, at, isInDoubt);
      }
    }
    // An attached topic can end before the marker, and compaction removes markers. The source shows these transactions
    // as decided, and has no further records of them.
    for (const open of wanted.values()) {
      open.nextOffset = -1;
      if (open.outcome !== 'aborted') open.outcome = 'whole';
    }
  }

  #addMarker(bytes: Buffer, at: number): void {
    const producerId = batchHeader.producerId(bytes, at);
    const markerOffset = batchHeader.baseOffset(bytes, at);
    const aborted = this.#aborted.get(producerId) ?? [];
    // A marker that a restore inserts can lie within an aborted transaction.
    const endOf = ({ firstOffset, lastOffset = firstOffset }: AbortedTransaction): number => lastOffset;
    while (aborted.length > 0 && endOf(aborted.at(-1)!) <= markerOffset) aborted.pop();
    const unlisted = this.#unlisted.get(producerId);
    this.#unlisted.delete(producerId);
    if (unlisted !== undefined && isAbortMarker(bytes, at)) this.#broken.splice(this.#broken.indexOf(unlisted), 1);
    const open = this.#open.get(producerId);
    this.#open.delete(producerId);
    if (open === undefined || isAbortMarker(bytes, at)) return;
    const { producerEpoch, firstOffset } = open;
    const markerMs = batchHeader.maxTimestamp(bytes, at);
    this.#commits.push({ producerId, producerEpoch, firstOffset, markerOffset, markerMs });
    if (this.#commits.length >= 2 * COMMITS_MAX) this.#commits.splice(0, COMMITS_MAX);
  }

  #addRecords(bytes: Buffer, at: number): void {
    const producerId = batchHeader.producerId(bytes, at);
    const offset = batchHeader.baseOffset(bytes, at);
    const outcome = this.#isAborted(producerId, offset) ? 'aborted' : 'partial';
    if (outcome !== 'aborted') this.#unlisted.delete(producerId);
    const producerEpoch = batchHeader.producerEpoch(bytes, at);
    const open = this.#open.get(producerId);
    const { firstOffset = offset, wholeOffset = offset } = open ?? {};
    this.#open.set(producerId, { producerId, producerEpoch, firstOffset, outcome, nextOffset: -1, wholeOffset });
    if (open === undefined || outcome === 'aborted') return;
    // A stored log that ends where a later transaction begins would split this one.
    for (const other of this.#open.values()) {
      if (other.firstOffset > firstOffset) other.wholeOffset = Math.min(other.wholeOffset, wholeOffset);
    }
  }

  #isAborted(producerId: number, offset: number): boolean {
    const aborted = this.#aborted.get(producerId) ?? [];
    while ((aborted.at(-1)?.lastOffset ?? offset) < offset) aborted.pop();
    return aborted.length > 0 && aborted.at(-1)!.firstOffset <= offset;
  }
}

/** Updates an open transaction from the next batch of its producer. `isInDoubt`: that batch follows a gap. */
function noteNextBatch(open: Tracked, bytes: Buffer, at: number, isInDoubt: boolean): void {
  const isMarker = batchHeader.isControl(bytes, at);
  open.nextOffset = batchHeader.baseOffset(bytes, at);
  if (isMarker && isAbortMarker(bytes, at)) {
    // If the gap had a commit marker, this one ends a later transaction. A restore reports only a partial one as hidden.
    if (open.outcome !== 'aborted') open.outcome = isInDoubt ? 'partial' : 'aborted';
    return;
  }
  // If the gap had an abort marker, this batch belongs to a later transaction.
  if (open.outcome !== 'aborted') open.outcome = isMarker ? 'whole' : 'partial';
  if (isInDoubt && open.outcome !== 'partial') open.nextOffset = -1;
}

/** Whether some of these batches belong to transactions. */
export function hasTransactions(batches: Buffer): boolean {
  for (const at of iterateBatches(batches)) if (batchHeader.isTransactional(batches, at)) return true;
  return false;
}
