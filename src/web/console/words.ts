import { period } from './preview.ts';

/** A time without the smaller units, which would change with every look: 245000 is "4 min". */
export function roughly(ms: number): string {
  const unitMs = [86_400_000, 3_600_000, 60_000, 1_000].find((each) => ms >= 2 * each) ?? 1_000;
  return period(Math.max(1, Math.round(ms / unitMs)) * unitMs);
}

/** Partitions as commands take them: `0,2,5-7`. */
export function partitionRanges(partitions: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const partition of partitions.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last !== undefined && partition === last[1] + 1) last[1] = partition;
    else ranges.push([partition, partition]);
  }
  return ranges.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join(',');
}
