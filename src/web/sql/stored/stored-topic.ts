import { linkSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { LRUCache } from 'lru-cache';
import { isMissingPath } from '../../../base/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { offsetCount } from '../../scan/index.ts';
import {
  commonShape,
  DamagedStoreError,
  type InvalidFile,
  PartFile,
  restOf,
  type Shape,
  shapeAt,
} from '../../store/index.ts';
import { chunkOf, misfitOffsets, type Suspect } from './misfits.ts';
import type { DescribedPart } from './parquet-rows.ts';
import { parquetRows, type UsedColumn } from './parquet-rows.ts';

/** Maximum number of stored records that a query scans because of their types. */
export const MISFITS_MAX = 50;

/** Columns whose values all fit a type. */
const fitting = new LRUCache<string, true>({ max: 200_000 });

/** The columns cannot be used for this query, which scans instead. */
export class UnusableError extends Error {}

/**
 * The parts of a topic that one query reads. DuckDB has no access to the store, but only to a folder with hard links to
 * these parts. They also keep a part readable that is merged or deleted while the query runs.
 */
export class StoredTopic {
  readonly parts: readonly DescribedPart[];
  readonly shape: Shape;
  /** The offsets that the query has to scan. */
  readonly rest: readonly ScanRange[];
  readonly offsetCount: number;
  readonly #links = new Map<DescribedPart, string>();
  readonly #onInvalid: (file: InvalidFile) => void;

  constructor(
    found: readonly DescribedPart[],
    ranges: readonly ScanRange[],
    folder: string,
    onInvalid: (file: InvalidFile) => void,
  ) {
    this.#onInvalid = onInvalid;
    mkdirSync(folder, { recursive: true });
    const covered = found.filter((part) => part.description.rowCount === 0 || this.#link(part, folder));
    this.parts = [...this.#links.keys()];
    this.shape = commonShape(
      this.parts.map(({ description }) => description.shape),
      false,
    );
    this.rest = restOf(ranges, covered);
    this.offsetCount = offsetCount(covered);
  }

  /**
   * Some records in which a suspect does not fit; all of them if they are few. More are not needed, since each attempt
   * widens the types by one. Throws UnusableError.
   */
  misfits(suspectsIn: (shape: Shape) => readonly Suspect[]): ScanRange[] {
    const found: ScanRange[] = [];
    for (const [part, link] of this.#links) {
      for (const suspect of suspectsIn(part.description.shape)) {
        const chunk = found.length < MISFITS_MAX ? chunkOf(part.description.shape, suspect) : undefined;
        if (chunk === undefined) continue;
        const key = `${link} ${chunk.at} ${JSON.stringify(suspect.type)}`;
        if (fitting.has(key)) continue;
        const offsets = this.#read(part, (file) =>
          misfitOffsets(file, suspect, chunk, part.from, MISFITS_MAX - found.length),
        );
        if (offsets.length === 0 && part.from === part.description.first) fitting.set(key, true);
        for (const from of offsets) if (from < part.to) found.push({ partition: part.partition, from, to: from + 1 });
      }
    }
    return found;
  }

  /** A query for these columns of the stored rows within the ranges. Throws UnusableError. */
  source(used: readonly UsedColumn[]): string {
    for (const part of this.parts) this.#check(part, used);
    const rows = parquetRows(this.#links, used);
    if (rows === undefined) throw new UnusableError('the parts have too many different columns');
    return rows;
  }

  /** Without an extension, the name of a link cannot be used as the name of a table. */
  #link(part: DescribedPart, folder: string): boolean {
    const link = join(folder, `${basename(dirname(part.path))}-${basename(part.path)}`.replaceAll('.', '-'));
    try {
      linkSync(part.path, link);
    } catch (error) {
      if (isMissingPath(error)) return false;
      // The query names the topic twice.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    this.#links.set(part, link);
    return true;
  }

  /** DuckDB verifies no checksums, and a disk can change a file at any time. */
  #check(part: DescribedPart, used: readonly UsedColumn[]): void {
    const chunks = used.flatMap(({ path, kind }) => shapeAt(part.description.shape, path)?.columns[kind] ?? []);
    this.#read(part, (file) => file.check(new Set(chunks)));
  }

  #read<Result>(part: DescribedPart, read: (file: PartFile) => Result): Result {
    try {
      using file = new PartFile(this.#links.get(part)!);
      return read(file);
    } catch (error) {
      if (!(error instanceof DamagedStoreError)) throw error;
      this.#onInvalid({ kind: 'damaged', path: part.path });
      throw new UnusableError(error.message);
    }
  }
}
