import { linkSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { LRUCache } from 'lru-cache';
import { isMissingPath } from '../../../base/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { offsetCount } from '../../scan/index.ts';
import { type Chunk, DamagedStoreError, eachShape, PartFile, restOf, type Shape, shapeAt } from '../../store/index.ts';
import type { Store } from '../engine/parts.ts';
import { FetchedParts } from './fetched-parts.ts';
import { chunkOf, misfitOffsets, type Suspect } from './misfits.ts';
import type { DescribedPart } from './parquet-rows.ts';
import { parquetRows, type UsedColumn } from './parquet-rows.ts';

/** Maximum number of stored records that a query scans because of their types. */
export const MISFITS_MAX = 50;

/** Columns whose values all fit a type. */
const fitting = new LRUCache<string, true>({ max: 200_000 });

/** These parts cannot be used for this query, which scans their offsets instead. */
export class UnusableError extends Error {
  readonly parts: readonly DescribedPart[];

  constructor(parts: readonly DescribedPart[]) {
    super('some parts cannot be used');
    this.parts = parts;
  }
}

/**
 * The parts of a topic that one query reads. DuckDB has no access to the store, but only to a folder with hard links to
 * these parts. They also keep a part readable that is merged or deleted while the query runs.
 */
export class StoredTopic {
  readonly #ranges: readonly ScanRange[];
  readonly #empty: readonly DescribedPart[];
  readonly #links = new Map<DescribedPart, string>();
  readonly #store: Store;
  readonly #fetched: FetchedParts;

  constructor(found: readonly DescribedPart[], ranges: readonly ScanRange[], store: Store) {
    const { folder } = store;
    this.#store = store;
    this.#ranges = ranges;
    this.#fetched = new FetchedParts(store);
    mkdirSync(folder, { recursive: true });
    this.#empty = found.filter(({ description }) => description.rowCount === 0);
    for (const part of found) if (part.description.rowCount > 0) this.#link(part, folder);
  }

  get parts(): readonly DescribedPart[] {
    return [...this.#links.keys()];
  }

  /** The offsets that the query has to scan. */
  get rest(): readonly ScanRange[] {
    return restOf(this.#ranges, [...this.#empty, ...this.parts]);
  }

  get offsetCount(): number {
    return offsetCount(this.#empty) + offsetCount(this.parts);
  }

  leaveOut(parts: readonly DescribedPart[]): void {
    for (const part of parts) {
      this.#links.delete(part);
      this.#fetched.delete(part);
    }
  }

  /**
   * Some records in which a suspect does not fit; all of them if they are few. More are not needed, since each attempt
   * widens the types by one. Throws UnusableError.
   */
  async misfits(suspectsIn: (shape: Shape) => readonly Suspect[]): Promise<ScanRange[]> {
    const doubtsIn = ({ path, description: { shape } }: DescribedPart) =>
      suspectsIn(shape).flatMap((suspect) => {
        const chunk = chunkOf(shape, suspect);
        const key = chunk && `${path} ${chunk.at} ${JSON.stringify(suspect.type)}`;
        return key === undefined || fitting.has(key) ? [] : { suspect, chunk: chunk!, key };
      });
    const doubts = new Map(this.parts.map((part) => [part, doubtsIn(part)]));
    await this.#fetch((part) => doubts.get(part)!.flatMap(({ chunk }) => [chunk, offsetChunk(part)]));
    const found: ScanRange[] = [];
    for (const [part, own] of doubts) {
      for (const { suspect, chunk, key } of own) {
        if (found.length >= MISFITS_MAX) return found;
        const offsets = this.#read(part, (file) =>
          misfitOffsets(file, suspect, chunk, part.from, MISFITS_MAX - found.length),
        );
        if (offsets.length === 0 && part.from === part.description.first) fitting.set(key, true);
        for (const from of offsets) if (from < part.to) found.push({ partition: part.partition, from, to: from + 1 });
      }
    }
    return found;
  }

  /** A query for these columns of some parts, within the ranges. Throws UnusableError. */
  async source(parts: readonly DescribedPart[], used: readonly UsedColumn[]): Promise<string> {
    const links = new Map(parts.map((part) => [part, this.#links.get(part)!]));
    const rows = parquetRows(links, used);
    // They have too many different columns.
    if (rows === undefined) throw new UnusableError(this.parts);
    await this.#fetch((part) => (links.has(part) ? selectedChunks(part, used) : []));
    for (const part of parts) this.#check(part, used);
    return rows;
  }

  async #fetch(columnsOf: (part: DescribedPart) => readonly Chunk[]): Promise<void> {
    const failed = await this.#fetched.fetch(columnsOf);
    if (failed.length > 0) throw new UnusableError(failed);
  }

  /** Without an extension, the name of a link cannot be used as the name of a table. */
  #link(part: DescribedPart, folder: string): void {
    if (part.description.object !== undefined) {
      this.#links.set(part, this.#fetched.add(part));
      return;
    }
    const link = join(folder, `${basename(dirname(part.path))}-${basename(part.path)}`.replaceAll('.', '-'));
    try {
      linkSync(part.path, link);
    } catch (error) {
      if (isMissingPath(error)) return;
      // The query names the topic twice.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    this.#links.set(part, link);
  }

  /** DuckDB verifies no checksums, and a disk can change a file at any time. */
  #check(part: DescribedPart, used: readonly UsedColumn[]): void {
    this.#read(part, (file) => file.check(new Set(selectedChunks(part, used))));
  }

  #read<Result>(part: DescribedPart, read: (file: PartFile) => Result): Result {
    try {
      using file = new PartFile(this.#links.get(part)!);
      return read(file);
    } catch (error) {
      if (!(error instanceof DamagedStoreError)) throw error;
      const key = part.description.object?.key;
      // The indexer knows only the parts of this node.
      if (key !== undefined) this.#store.report(`${key} is damaged, so SQL scans its records`);
      this.#store.invalidate({ kind: 'damaged', path: part.path });
      throw new UnusableError([part]);
    }
  }
}

function offsetChunk({ description }: DescribedPart): Chunk {
  return shapeAt(description.shape, ['_offset'])!.columns.integer!;
}

/** The columns that DuckDB may decode: it selects the outermost list around a column as a whole. */
function selectedChunks(part: DescribedPart, used: readonly UsedColumn[]): Chunk[] {
  const { shape } = part.description;
  const chunks = used.flatMap(({ path, kind }) => {
    if (!path.includes(null)) return shapeAt(shape, path)?.columns[kind] ?? [];
    const item = shapeAt(shape, path.slice(0, path.indexOf(null) + 1));
    return item === undefined ? [] : [...eachShape(item)].flatMap(([, { columns }]) => Object.values(columns));
  });
  return [offsetChunk(part), ...chunks];
}
