// The columns of an index file are in parts: immutable Parquet files for consecutive offsets, named after it.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isMissingPath } from '../../../base/index.ts';
import type { SearchablePartition } from '../../api/index.ts';

export interface Part {
  readonly path: string;
  readonly first: number;
  readonly next: number;
}

/** An index file: the path of its words, and its parts in offset order, without those that were replaced. */
export interface ListedFile {
  readonly path: string;
  readonly parts: readonly Part[];
}

/** In the folder of all indexes. Each SQL process has a folder in it. */
export const LINK_FOLDER = 'in-use';

const WORDS = /^\d+-[a-z0-9]+\.db$/;
const PART = /^(\d+-[a-z0-9]+\.db)\.(\d+)-(\d+)-[a-z0-9]+\.parquet$/;

let lastName = 0;

/** Names are never used again, so that a file is not confused with its successor. Later ones sort after earlier ones. */
function newName(): string {
  lastName = Math.max(lastName + 1, Date.now());
  return lastName.toString(36);
}

export function newIndexFile(folder: string, first: number): string {
  return join(folder, `${first}-${newName()}.db`);
}

export function createdMs(path: string): number {
  return Number.parseInt(/-([a-z0-9]+)\.db$/.exec(path)![1]!, 36);
}

export function newPart(wordsPath: string, first: number, next: number): Part {
  return { path: `${wordsPath}.${first}-${next}-${newName()}.parquet`, first, next };
}

export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if (isMissingPath(error)) return [];
    throw error;
  }
}

/** The index files of a partition, by first offset. */
export function indexFiles(folder: string): readonly ListedFile[] {
  const names = namesIn(folder);
  const found = names.flatMap((name) => {
    const [, words, first, next] = PART.exec(name) ?? [];
    return words === undefined ? [] : [{ words, path: join(folder, name), first: Number(first), next: Number(next) }];
  });
  found.sort((a, b) => a.first - b.first || b.next - a.next || (a.path < b.path ? 1 : -1));
  const byFile = Map.groupBy(found, ({ words }) => words);
  return names
    .filter((name) => WORDS.test(name))
    .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
    .map((name) => {
      const parts: Part[] = [];
      for (const part of byFile.get(name) ?? []) if (part.first >= (parts.at(-1)?.next ?? 0)) parts.push(part);
      return { path: join(folder, name), parts };
    });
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
