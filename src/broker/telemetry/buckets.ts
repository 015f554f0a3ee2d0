/** Limit for the buckets of a histogram; what is above the last one counts for +Inf. */
const BUCKETS_MAX = 200;

/** How often values were observed, by upper bound. */
export interface Buckets {
  /** Ascending and inclusive. */
  readonly bounds: readonly number[];
  /** One more than there are bounds: the last one counts what is above all of them. Not cumulative. */
  readonly counts: readonly number[];
}

/** The buckets of a histogram with the given bounds. If they make no sense, only the count remains. */
export function plainBuckets(bounds: readonly number[], counts: readonly number[], count: number): Buckets {
  const isValid =
    counts.length === bounds.length + 1 &&
    bounds.every((bound, index) => Number.isFinite(bound) && (index === 0 || bound > bounds[index - 1]!));
  return isValid ? limited(bounds, counts) : { bounds: [], counts: [count] };
}

/**
 * The buckets of an exponential histogram, whose bounds are the powers of 2^(2^-scale), `offset` being the power below
 * the first count. Finer ones are merged to powers of 2, so that reports with different scales can be added up. `count`
 * includes the values up to 0.
 */
export function exponentialBuckets(
  scale: number,
  { offset, counts }: { readonly offset: number; readonly counts: readonly number[] },
  count: number,
): Buckets {
  const merged = new Map<number, number>();
  let positive = 0;
  for (const [index, observed] of counts.entries()) {
    positive += observed;
    const bound = 2 ** Math.ceil((offset + index + 1) / 2 ** scale);
    if (observed > 0) merged.set(bound, (merged.get(bound) ?? 0) + observed);
  }
  if (count > positive) merged.set(0, (merged.get(0) ?? 0) + count - positive);
  return fromBounds(merged);
}

/** Adds what was observed since the previous report. */
export function addBuckets(before: Buckets, change: Buckets): Buckets {
  const merged = new Map<number, number>();
  for (const { bounds, counts } of [before, change]) {
    for (const [index, count] of counts.entries()) {
      const bound = bounds[index] ?? Number.POSITIVE_INFINITY;
      merged.set(bound, (merged.get(bound) ?? 0) + count);
    }
  }
  return fromBounds(merged);
}

function fromBounds(merged: ReadonlyMap<number, number>): Buckets {
  const bounds = [...merged.keys()].filter(Number.isFinite).sort((a, b) => a - b);
  const above = merged.get(Number.POSITIVE_INFINITY) ?? 0;
  return limited(bounds, [...bounds.map((bound) => merged.get(bound)!), above]);
}

function limited(bounds: readonly number[], counts: readonly number[]): Buckets {
  if (bounds.length <= BUCKETS_MAX) return { bounds, counts };
  const above = counts.slice(BUCKETS_MAX).reduce((total, count) => total + count, 0);
  return { bounds: bounds.slice(0, BUCKETS_MAX), counts: [...counts.slice(0, BUCKETS_MAX), above] };
}
