import { linkSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isMissingPath } from '../../../base/index.ts';
import {
  ColumnFile,
  commonShape,
  DamagedStoreError,
  type InvalidFile,
  type Kind,
  type Path,
  restOf,
  type Shape,
  shapeAt,
  type UsablePart,
} from '../../columns/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { literal } from '../engine/typed-values.ts';

/** Maximum number of checked columns that the process remembers. */
const CHECKED_MAX = 200_000;

/** DuckDB verifies no checksums, so each column is checked before the process first uses it. */
const checked = new Set<string>();

/** The columns cannot be used for this query, which scans instead. */
export class UnusableError extends Error {}

/**
 * The parts of a topic that one query reads. DuckDB has no access to the store, but only to a folder with hard links to
 * these parts. They also keep a part readable that is merged or deleted while the query runs.
 */
export class StoredTopic {
  readonly parts: readonly UsablePart[];
  readonly shape: Shape;
  /** The offsets that the query has to scan. */
  readonly rest: readonly ScanRange[];
  readonly offsetCount: number;
  readonly #links = new Map<UsablePart, string>();
  readonly #onInvalid: (file: InvalidFile) => void;

  constructor(
    found: readonly UsablePart[],
    ranges: readonly ScanRange[],
    folder: string,
    onInvalid: (file: InvalidFile) => void,
  ) {
    this.#onInvalid = onInvalid;
    mkdirSync(folder, { recursive: true });
    const covered = found.filter(
      (part) => isLikeRecords(part) && (part.description.rowCount === 0 || this.#link(part, folder)),
    );
    this.parts = [...this.#links.keys()];
    this.shape = commonShape(
      this.parts.map(({ description }) => description.shape),
      false,
    );
    this.rest = restOf(ranges, covered);
    this.offsetCount = covered.reduce((sum, { from, to }) => sum + to - from, 0);
  }

  /** A query for the stored rows within the ranges. Throws UnusableError if one of the `used` columns is damaged. */
  source(used: readonly { readonly path: Path; readonly kind: Kind }[], offset: string): string {
    for (const part of this.parts) this.#check(part, used);
    const files = [...this.#links.values()].map(literal).join(', ');
    const all = `select * from read_parquet([${files}], union_by_name = true, hive_partitioning = false)`;
    const ofFile = (bound: 'from' | 'to'): string =>
      `list_extract([${this.parts.map((part) => part[bound]).join(', ')}]::bigint[], file_index::bigint + 1)`;
    const conditions = [
      ...(this.parts.some(({ from, description }) => from > description.first)
        ? [`${offset} >= ${ofFile('from')}`]
        : []),
      ...(this.parts.some(({ to, description }) => to < description.next) ? [`${offset} < ${ofFile('to')}`] : []),
    ];
    return conditions.length === 0 ? all : `${all} where ${conditions.join(' and ')}`;
  }

  /** Without an extension, the name of a link cannot be used as the name of a table. */
  #link(part: UsablePart, folder: string): boolean {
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

  #check(part: UsablePart, used: readonly { readonly path: Path; readonly kind: Kind }[]): void {
    const link = this.#links.get(part)!;
    const chunks = used.flatMap(({ path, kind }) => shapeAt(part.description.shape, path)?.columns[kind] ?? []);
    const unchecked = new Set(chunks.filter(({ at }) => !checked.has(`${link} ${at}`)));
    if (unchecked.size === 0) return;
    if (checked.size > CHECKED_MAX) checked.clear();
    try {
      using file = new ColumnFile(link);
      file.checkFooter();
      for (const chunk of unchecked) file.bytesOf(chunk);
      for (const { at } of unchecked) checked.add(`${link} ${at}`);
    } catch (error) {
      if (!(error instanceof DamagedStoreError)) throw error;
      this.#onInvalid({ kind: 'damaged', path: part.wordsPath });
      throw new UnusableError(error.message);
    }
  }
}

/** A part knows only its first undecodable record, so it cannot say whether there is one after that was deleted. */
function isLikeRecords({ isExact, description, from }: UsablePart): boolean {
  const { isIrregular, undecoded } = description;
  return isExact && !isIrregular && (undecoded.value === undefined || undecoded.value.offset >= from);
}
