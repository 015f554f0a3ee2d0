import { join } from 'node:path';
import { isMissingPath } from '../../base/index.ts';
import type { ScanRange } from '../scan/index.ts';
import { firstFrom } from '../search/index.ts';
import { DamagedStoreError, namesIn, restOf } from '../store/index.ts';
import { covering, parseNames } from './file-names.ts';
import { type Head, VectorFile } from './vector-file.ts';

/** Vectors and failures. `vectorCount` includes deleted records until their files are written again. */
export interface Counts {
  vectorCount: number;
  failedRecords: number;
  failure: string | null;
}

/** `allowed`: the sorted offsets that a filter matches. The failures of other records do not concern the search. */
export function addCounts(
  counts: Counts,
  head: Head,
  { from, to }: Omit<ScanRange, 'partition'>,
  allowed?: ArrayLike<number>,
): void {
  const failed = head.failedOffsets.filter((offset) => offset >= from && offset < to && isAllowed(allowed, offset));
  counts.vectorCount += head.count;
  counts.failedRecords += failed.length;
  if (failed.length > 0) counts.failure = head.failure!.reason;
}

export function isAllowed(allowed: ArrayLike<number> | undefined, offset: number): boolean {
  return allowed === undefined || allowed[firstFrom(allowed, offset)] === offset;
}

/** Whether the folder has files for all offsets of the ranges. */
export function isCovered(folder: string, ranges: readonly ScanRange[]): boolean {
  const named = parseNames(namesIn(folder));
  const files = ranges.flatMap((range) => covering(named.get(range.partition) ?? [], range));
  return restOf(ranges, files).every(({ from, to }) => from >= to);
}

/** What a folder has for each of the ranges. A file that is damaged or was just replaced counts as lag. */
export function storedCounts(folder: string | undefined, ranges: readonly ScanRange[]) {
  const named = parseNames(folder === undefined ? [] : namesIn(folder));
  return ranges.map((range) => {
    const counts: Counts = { vectorCount: 0, failedRecords: 0, failure: null };
    let lagRecords = range.to - range.from;
    let dimensions: number | null = null;
    for (const each of covering(named.get(range.partition) ?? [], range)) {
      try {
        using file = new VectorFile(join(folder!, each.name));
        addCounts(counts, file.head, each);
        lagRecords -= each.to - each.from;
        if (file.head.count > 0) ({ dimensions } = file.head);
      } catch (error) {
        if (!(error instanceof DamagedStoreError || isMissingPath(error))) throw error;
      }
    }
    return { partition: range.partition, ...counts, lagRecords, dimensions };
  });
}
