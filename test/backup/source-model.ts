import type { RawBatches } from '../../src/client/index.ts';
import { batchHeader, buildEmptyBatch } from '../../src/protocol/index.ts';
import { batchesOf } from '../recovery-points/batches.ts';
import type { SeededRandom } from '../support/system/random.ts';

const KEYS = 6;
const PRODUCER_IDS = [undefined, 7, 8, 9];

interface Transaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Undefined while it is open. */
  end?: { readonly outcome: 'commit' | 'abort'; readonly offset: number };
}

/** A batch with one record, or a marker. */
export interface Entry {
  readonly offset: number;
  /** Undefined for a marker. */
  readonly key?: number;
  readonly transaction?: Transaction;
}

const isMarker = ({ key }: Entry): boolean => key === undefined;

export const isAborted = ({ transaction }: Entry): boolean => transaction?.end?.outcome === 'abort';

/** The notation of `batchesOf`. */
function wordOf(entry: Entry): string {
  const word = `${entry.offset}:${entry.transaction?.producerId ?? '-'}`;
  return isMarker(entry) ? `${word} ${entry.transaction!.end!.outcome}` : word;
}

function batchOf(entry: Entry): Buffer {
  const batch = batchesOf(wordOf(entry));
  batchHeader.setPartitionLeaderEpoch(batch, 0, 0);
  return batch;
}

/** A partition with random transactions, deletions and compactions, which remembers all that was written to it. */
export class SourceModel {
  /** By offset, including removed entries. */
  readonly written: Entry[] = [];
  startOffset = 0;
  #present: Entry[] = [];
  /** By producer id. */
  readonly #open = new Map<number, Transaction>();
  /** Markers that a compaction has found without records. Fetches no longer list their transactions as aborted. */
  readonly #expiring = new Set<Entry>();
  readonly #random: SeededRandom;
  /** The probability that a producer's next write ends its open transaction. */
  readonly #endChance: number;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.#endChance = random.next() < 0.5 ? 0.5 : 0.25;
  }

  get stableOffset(): number {
    return Math.min(this.written.length, ...Array.from(this.#open.values(), ({ firstOffset }) => firstOffset));
  }

  /** The records that are neither removed nor aborted. */
  get liveRecords(): Entry[] {
    return this.#present.filter((entry) => !isMarker(entry) && !isAborted(entry));
  }

  has(offset: number): boolean {
    return this.#present.includes(this.written[offset]!);
  }

  /** Appends a record or a marker. */
  write(): void {
    const entry = this.#nextEntry(this.written.length);
    this.written.push(entry);
    this.#present.push(entry);
  }

  #nextEntry(offset: number): Entry {
    const random = this.#random;
    const producerId = PRODUCER_IDS[random.between(0, PRODUCER_IDS.length)];
    const key = random.between(0, KEYS);
    if (producerId === undefined) return { offset, key };
    const open = this.#open.get(producerId);
    if (open !== undefined && random.next() < this.#endChance) {
      open.end = { outcome: random.next() < 0.5 ? 'abort' : 'commit', offset };
      this.#open.delete(producerId);
      return { offset, transaction: open };
    }
    const transaction = open ?? { producerId, firstOffset: offset };
    this.#open.set(producerId, transaction);
    return { offset, key, transaction };
  }

  /** Raises the start, at most to the last stable offset. */
  deleteRecords(): void {
    this.startOffset = Math.max(this.startOffset, this.#random.between(0, this.stableOffset + 1));
    this.#present = this.#present.filter(({ offset }) => offset >= this.startOffset);
  }

  /**
   * Compacts up to a stable offset, and never the last batch. A marker without records stays until a later compaction.
   */
  compact(): void {
    const { stableOffset } = this;
    const wanted = this.#random.between(0, stableOffset + 1) + this.#random.between(0, 10);
    const to = Math.min(wanted, stableOffset, this.written.length - 1);
    const newest = new Map(this.liveRecords.filter(({ offset }) => offset < to).map((entry) => [entry.key, entry]));
    const kept = this.#present.filter((each) => each.offset >= to || isMarker(each) || newest.get(each.key) === each);
    const withRecords = new Set(kept.filter((entry) => !isMarker(entry)).map(({ transaction }) => transaction));
    const unused = kept.filter((each) => isMarker(each) && each.offset < to && !withRecords.has(each.transaction));
    const expired = unused.filter((marker) => this.#expiring.has(marker));
    for (const marker of unused) this.#expiring.add(marker);
    this.#present = kept.filter((entry) => !expired.includes(entry));
  }

  /** Returns a few batches. Like a broker, it returns a gap at the end as an empty batch. */
  fetch(from: number, isStableOnly: boolean): RawBatches {
    const lastStableOffset = this.stableOffset;
    const to = isStableOnly ? lastStableOffset : this.written.length;
    const rest = this.#present.filter(({ offset }) => offset >= from);
    const entries = rest.filter(({ offset }) => offset < to).slice(0, this.#random.between(1, 5));
    const bytes = entries.length === 0 && from < to ? buildEmptyBatch(from, to) : Buffer.concat(entries.map(batchOf));
    const aborted = rest
      .filter((entry) => isMarker(entry) && isAborted(entry) && !this.#expiring.has(entry))
      .map(({ transaction }) => ({ producerId: transaction!.producerId, firstOffset: transaction!.firstOffset }))
      .filter(({ firstOffset }) => firstOffset <= (entries.at(-1)?.offset ?? to))
      .sort((a, b) => a.firstOffset - b.firstOffset);
    return { bytes, lastStableOffset, aborted };
  }

  toString(): string {
    return this.#present.map(wordOf).join();
  }
}
