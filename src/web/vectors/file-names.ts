// Files of vectors never change, and have the same names on all nodes. The names say which offsets they cover.
import { createHash } from 'node:crypto';
import type { VectorSource } from '../../config/index.ts';
import type { ScanRange } from '../scan/index.ts';

/** Raise this when the files or the rotation change. All vectors are then made again, which costs users money. */
const FORMAT = 1;
const NAME = /^(\d+)-(\d+)-(\d+)-(\d+)-(\d+)\.vectors$/;

export interface NamedFile {
  readonly name: string;
  readonly partition: number;
  /** The file has the vectors of the offsets [first, next). */
  readonly first: number;
  readonly next: number;
  /** The leader epoch of the last offset. */
  readonly epoch: number;
  /** When it last had no deleted records. Of two files for the same offsets, the later one counts. */
  readonly createdMs: number;
}

/** A file, with those of its offsets that no file before it covers. */
export type Covering = NamedFile & ScanRange;

/** Another model or field gives another folder, and so does a topic that is created again. */
export function folderOf(topicId: string, { field, model, dimensions, textLengthMax }: VectorSource): string {
  const source = JSON.stringify([FORMAT, field, model, dimensions, textLengthMax]);
  return `${topicId}-${createHash('sha256').update(source).digest('hex').slice(0, 16)}`;
}

export function named(file: Omit<NamedFile, 'name'>): NamedFile {
  const { partition, first, next, epoch, createdMs } = file;
  return {
    partition,
    first,
    next,
    epoch,
    createdMs,
    name: `${partition}-${first}-${next}-${epoch}-${createdMs}.vectors`,
  };
}

/** By partition. Other names are left out. */
export function parseNames(names: readonly string[]): Map<number, NamedFile[]> {
  const files = names.flatMap((name) => {
    const [, partition = -1, first = 0, next = 0, epoch = 0, createdMs = 0] = NAME.exec(name)?.map(Number) ?? [];
    return partition < 0 ? [] : { name, partition, first, next, epoch, createdMs };
  });
  return Map.groupBy(files, ({ partition }) => partition);
}

/** The files that cover a range, in offset order. A larger file replaces those within it, and a newer one its equal. */
export function covering(files: readonly NamedFile[], { from, to }: Omit<ScanRange, 'partition'>): Covering[] {
  const startOf = ({ first }: NamedFile): number => Math.max(first, from);
  const found: Covering[] = [];
  for (const file of files.toSorted(
    (a, b) => startOf(a) - startOf(b) || b.next - a.next || b.createdMs - a.createdMs,
  )) {
    const own = { ...file, from: Math.max(file.first, found.at(-1)?.to ?? from), to: Math.min(file.next, to) };
    if (own.from < own.to) found.push(own);
  }
  return found;
}
