import { SearchError } from '../request/search-error.ts';

/** Maximum total of buckets and distinct values in the aggregations of one search, per thread. */
const ENTRIES_MAX = 500_000;
/** Estimated heap of an entry without its key. */
const ENTRY_BYTES = 128;
/** Estimated heap of the largest empty state of a sub-aggregation, which is a Map. */
const SUB_AGGREGATION_BYTES = 256;

/** Bounds the number and the memory of the buckets and distinct values of one search. */
export class Entries {
  bytes = 0;
  readonly #bytesMax: number;
  #left = ENTRIES_MAX;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  reset(): void {
    this.#left = ENTRIES_MAX;
    this.bytes = 0;
  }

  /** Throws SearchError if the entries are too large. */
  takeBytes(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > this.#bytesMax) throw aggregationsTooLarge(this.#bytesMax);
  }

  /** Throws SearchError if the entries are too many or too large. */
  take(key?: unknown, subAggregations = 0): void {
    const keyBytes = typeof key === 'string' ? Buffer.byteLength(key) : 0;
    this.takeBytes(ENTRY_BYTES + keyBytes + subAggregations * SUB_AGGREGATION_BYTES);
    if (--this.#left >= 0) return;
    throw new SearchError(
      `the aggregations have more than ${ENTRIES_MAX} buckets and different values: ask for fewer, or for fewer records`,
      'too_many_buckets_exception',
    );
  }
}

export function aggregationsTooLarge(bytesMax: number): SearchError {
  return new SearchError(
    `the buckets of the aggregations take more than ${bytesMax / 2 ** 20} MB: choose a field with fewer or shorter values, or search fewer records`,
    'too_many_buckets_exception',
  );
}
