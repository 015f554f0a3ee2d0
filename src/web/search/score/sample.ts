import type { ScanRange } from '../../scan/index.ts';

/**
 * Records of a topic in which words are counted for scores. More would make each search slower, and hardly change the
 * order.
 */
const SAMPLE_RECORDS = 50_000;

/** Samples the newest records of each partition. The unused share of small partitions goes to the others. */
export function sampleOf(ranges: readonly ScanRange[]): readonly ScanRange[] {
  let left = SAMPLE_RECORDS;
  return ranges
    .toSorted((a, b) => a.to - a.from - (b.to - b.from) || a.partition - b.partition)
    .map((range, at) => {
      const count = Math.min(range.to - range.from, Math.ceil(left / (ranges.length - at)));
      left -= count;
      return { ...range, from: range.to - count };
    })
    .filter(({ from, to }) => from < to);
}
