import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { LRUCache } from 'lru-cache';
import { isMissingPath, LongSteps } from '../../../base/index.ts';
import type { SearchablePartition } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { epochAt, hasDiverged, partsIn } from './names.ts';
import { DamagedStoreError, type Summary, summaryOf } from './part-file.ts';
import { SCHEMAS_MAX } from './part-list.ts';

/** A partition that has a store on this node, as the server has just described it. Plain data. */
export interface StoredPartition extends SearchablePartition {
  readonly folder: string;
}

/** By path. */
const summaries = new LRUCache<string, Summary>({
  maxSize: 150_000,
  sizeCalculation: ({ schemas }) => 1 + schemas.length,
});

/** A part, with those of its offsets that a query needs. */
export interface UsablePart extends ScanRange {
  readonly path: string;
  /** `describePart` gives the rest of its description. */
  readonly summary: Summary;
  /** False: compaction may have removed some of its records, so its matches are only candidates. */
  readonly isExact: boolean;
}

/** A query could not read a part, or it was written with other schemas than the registry has now. */
export interface InvalidFile {
  readonly kind: 'damaged' | 'outdated';
  readonly path: string;
}

export interface PartTools {
  /** The fingerprint of what decodes the records of a schema now. */
  readonly fingerprintOf: (key: number | string) => Promise<string>;
  readonly onInvalid: (file: InvalidFile) => void;
}

/** The parts that hold what a scan of these ranges would find, in the order of the ranges. */
export async function usableParts(
  partitions: readonly StoredPartition[],
  ranges: readonly ScanRange[],
  { fingerprintOf, onInvalid }: PartTools,
  withOutlines = false,
): Promise<UsablePart[]> {
  const byNumber = new Map(partitions.map((each) => [each.partition, each]));
  const found: UsablePart[] = [];
  const steps = new LongSteps();
  for (const range of ranges)
    for (const part of partsFor(byNumber.get(range.partition), range, onInvalid)) {
      if (withOutlines || part.summary.isOutline !== true) found.push(part);
      if (steps.isOver) await steps.next();
    }
  const keys = new Set(found.flatMap(({ summary }) => summary.schemas.map(([key]) => key)));
  const current = new Map(await Promise.all([...keys].map(async (key) => [key, await fingerprintOf(key)] as const)));
  return found.filter(({ summary, path }) => {
    const isCurrent = summary.schemas.every(([key, fingerprint]) => current.get(key) === fingerprint);
    if (!isCurrent) onInvalid({ kind: 'outdated', path });
    return isCurrent;
  });
}

/** The part itself, or the file that has taken its place because it has left the disk or returned to it. */
export function presentPart(part: UsablePart): UsablePart {
  if (existsSync(part.path)) return part;
  const { first, next, epoch, revision, analyzer, schemas } = part.summary;
  const path = partsIn(dirname(part.path)).find((each) => each.first <= part.from && each.next === next)?.path;
  const summary = path === undefined ? undefined : keptSummary(path);
  const isSame =
    summary?.first === first &&
    summary.isOutline !== true &&
    isDeepStrictEqual(
      [summary.epoch, summary.revision, summary.analyzer, summary.schemas],
      [epoch, revision, analyzer, schemas],
    );
  return isSame ? { ...part, path: path!, summary } : part;
}

function keptSummary(path: string): Summary {
  const known = summaries.get(path);
  if (known !== undefined) return known;
  const { summary } = summaryOf(path);
  summaries.set(path, summary);
  return summary;
}

function* partsFor(
  own: StoredPartition | undefined,
  range: ScanRange,
  onInvalid: PartTools['onInvalid'],
): Generator<UsablePart, void> {
  if (own === undefined) return;
  for (const { path, first, next } of partsIn(own.folder)) {
    const [from, to] = [
      Math.max(first, range.from, own.from),
      Math.min(next, range.to, own.to, range.held?.from ?? next),
    ];
    if (from >= to) continue;
    try {
      const summary = keptSummary(path);
      if (summary.schemas.length > SCHEMAS_MAX || hasDiverged(own, summary)) continue;
      // Of a part that ends behind the log, only the last epoch is known, so the log's must be that one.
      if (next > own.to && epochAt(own, own.to - 1) !== summary.epoch) continue;
      const isExact = own.isExact && summary.revision === own.revision;
      yield { partition: range.partition, from, to, path, summary, isExact };
    } catch (error) {
      // A missing part was just merged or deleted.
      if (error instanceof DamagedStoreError) onInvalid({ kind: 'damaged', path });
      else if (!isMissingPath(error)) throw error;
    }
  }
}

/** The offsets of the ranges that are not covered. */
export function restOf(ranges: readonly ScanRange[], covered: readonly ScanRange[]): ScanRange[] {
  const byPartition = Map.groupBy(covered, ({ partition }) => partition);
  return ranges.flatMap(({ partition, from, to }) => {
    const rest: ScanRange[] = [];
    let next = from;
    for (const each of (byPartition.get(partition) ?? []).sort((a, b) => a.from - b.from)) {
      if (each.from >= to) break;
      if (each.from > next) rest.push({ partition, from: next, to: each.from });
      next = Math.max(next, each.to);
    }
    return next < to ? [...rest, { partition, from: next, to }] : rest;
  });
}
