// The store of a partition is a folder of parts: files for consecutive offsets that never change.
import { readdirSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { LRUCache } from 'lru-cache';
import { isMissingPath } from '../../../base/index.ts';
import type { SearchablePartition } from '../../api/index.ts';

export interface Part {
  readonly path: string;
  readonly first: number;
  readonly next: number;
}

export interface Offsets {
  readonly from: number;
  readonly to: number;
}

/** In the folder of all indexes. Each SQL process has a folder in it. */
export const LINK_FOLDER = 'in-use';
/** In the same folder, with one for each table of keys. */
export const MARKS_FOLDER = 'marks';

const PART = /^(\d+)-(\d+)-([a-z0-9]+)\.parquet$/;

let lastName = 0;

/** Names are never used again, so that a file is not confused with its successor. Later ones sort after earlier ones. */
function newName(): string {
  lastName = Math.max(lastName + 1, Date.now());
  return lastName.toString(36);
}

export function newPart(folder: string, first: number, next: number): Part {
  return { path: join(folder, `${first}-${next}-${newName()}.parquet`), first, next };
}

export function createdMs({ path }: Part): number {
  return Number.parseInt(PART.exec(basename(path))![3]!, 36);
}

export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if (isMissingPath(error)) return [];
    throw error;
  }
}

/** By folder. Most queries find the same files as the one before. */
const listed = new LRUCache<string, { readonly names: readonly string[]; readonly parts: readonly Part[] }>({
  maxSize: 150_000,
  sizeCalculation: ({ names }) => 1 + names.length,
});

/** The parts of a partition in offset order, without those that were replaced. */
export function partsIn(folder: string): readonly Part[] {
  const [names, known] = [namesIn(folder), listed.get(folder)];
  if (known?.names.length === names.length && known.names.every((name, at) => name === names[at])) return known.parts;
  const parts = partsNamed(folder, names);
  listed.set(folder, { names, parts });
  return parts;
}

export function partsNamed(folder: string, names: readonly string[]): Part[] {
  const found: Part[] = [];
  for (const name of names) {
    const match = PART.exec(name);
    if (match !== null) found.push({ path: folder + sep + name, first: Number(match[1]), next: Number(match[2]) });
  }
  found.sort((a, b) => a.first - b.first || b.next - a.next || (a.path < b.path ? 1 : -1));
  const parts: Part[] = [];
  for (const part of found) if (part.first >= (parts.at(-1)?.next ?? 0)) parts.push(part);
  return parts;
}

/** For parts in the order of their first offsets. */
export function joinedOffsets(parts: readonly Omit<Part, 'path'>[]): Offsets[] {
  const spans: { from: number; to: number }[] = [];
  for (const { first, next } of parts) {
    const last = spans.at(-1);
    if (last !== undefined && first <= last.to) last.to = Math.max(last.to, next);
    else spans.push({ from: first, to: next });
  }
  return spans;
}

/** The leader epoch of an offset; 0 if the log no longer knows it. */
export function epochAt({ epochs }: SearchablePartition, offset: number): number {
  return epochs.findLast(([, start]) => start <= offset)?.[0] ?? 0;
}

/** Whether the log has lost records of a part and given their offsets to others, as a recovery can. */
export function hasDiverged(
  partition: SearchablePartition,
  part: Omit<Part, 'path'> & { readonly epoch: number },
): boolean {
  if (part.first >= partition.to) return false;
  const epoch = epochAt(partition, Math.min(part.next, partition.to) - 1);
  return epoch > part.epoch || (part.next <= partition.to && epoch > 0 && epoch < part.epoch);
}
