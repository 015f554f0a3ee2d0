import { SearchError } from '../request/search-error.ts';

/** Maximum total of buckets and distinct values in the aggregations of one search, per thread. */
const ENTRIES_MAX = 500_000;

/** Bounds the memory of nested aggregations. */
export class Entries {
  #left = ENTRIES_MAX;

  reset(): void {
    this.#left = ENTRIES_MAX;
  }

  /** Throws SearchError if there are too many. */
  take(): void {
    if (--this.#left >= 0) return;
    throw new SearchError(
      `the aggregations have more than ${ENTRIES_MAX} buckets and different values: ask for fewer, or for fewer records`,
      'too_many_buckets_exception',
    );
  }
}
