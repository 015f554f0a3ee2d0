import { offsetCount, type ScanRange } from '../scan/index.ts';

/** With up to this many offsets, a rest is read by the pool, which costs less than to begin a scan. */
export const SHORT_OFFSETS = 2_000;

/** Splits ranges into rounds with at most one range for each partition, newest first. */
export function rounds(ranges: readonly ScanRange[]): readonly (readonly ScanRange[])[] {
  const found: ScanRange[][] = [];
  const counts = new Map<number, number>();
  for (const range of [...ranges].sort((a, b) => b.from - a.from)) {
    const round = counts.get(range.partition) ?? 0;
    counts.set(range.partition, round + 1);
    found[round] ??= [];
    found[round].push(range);
  }
  return found;
}

/** Equal shares. Consecutive offsets stay together, so that a thread gets the parts again that it has in its cache. */
export function divided(ranges: readonly ScanRange[], count: number): ScanRange[][] {
  const size = Math.ceil(offsetCount(ranges) / count);
  const shares = Array.from({ length: count }, (): ScanRange[] => []);
  let done = 0;
  for (const range of ranges)
    for (let { from } = range; from < range.to;) {
      const to = Math.min(range.to, from + size - (done % size));
      shares[Math.floor(done / size)]!.push({ ...range, from, to });
      done += to - from;
      from = to;
    }
  return shares;
}

/** Takes `count` offsets from the ends of the partitions. The unused share of small partitions goes to the others. */
export function newestOffsets(ranges: readonly ScanRange[], count: number): readonly ScanRange[] {
  let left = count;
  return ranges
    .toSorted((a, b) => a.to - a.from - (b.to - b.from) || a.partition - b.partition)
    .map((range, at) => {
      const own = Math.min(range.to - range.from, Math.ceil(left / (ranges.length - at)));
      left -= own;
      return { ...range, from: range.to - own };
    })
    .filter(({ from, to }) => from < to);
}
