import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Limiter } from '../../../base/index.ts';
import type { Section } from '../../store/index.ts';
import type { Store } from '../engine/parts.ts';
import type { DescribedPart } from './parquet-rows.ts';

const PARTS_AT_ONCE = 8;

/** Files for the parts in the object store or on other nodes, with only the columns that one query reads. */
export class FetchedParts {
  readonly #store: Store;
  /** With the places of the columns that each file has. */
  readonly #files = new Map<DescribedPart, { readonly path: string; columns?: ReadonlySet<number> }>();

  constructor(store: Store) {
    this.#store = store;
  }

  /** Returns the path of an empty file. No name is used again, since DuckDB may remember what a file had. */
  add(part: DescribedPart): string {
    const path = join(this.#store.folder, randomUUID());
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
    this.#files.set(part, { path });
    return path;
  }

  /** Returns the parts whose columns cannot be fetched. */
  async fetch(columnsOf: (part: DescribedPart) => readonly Section[]): Promise<DescribedPart[]> {
    const limiter = new Limiter(PARTS_AT_ONCE);
    const failed: DescribedPart[] = [];
    /** A failure that the other parts would have too. */
    let problem: string | undefined;
    const fetchPart = async (part: DescribedPart): Promise<void> => {
      const file = this.#files.get(part)!;
      const missing = columnsOf(part).filter(({ at }) => file.columns?.has(at) !== true);
      if (missing.length === 0) return;
      if (problem !== undefined) return void failed.push(part);
      const { object, dataBytes, footerBytes } = part.description;
      const { key, dataAt } = object!;
      const ranges = missing.map(({ at, length }) => ({ from: dataAt + at, to: dataAt + at + length }));
      if (file.columns === undefined)
        ranges.push({ from: 0, to: dataAt }, { from: dataAt + dataBytes, to: dataAt + dataBytes + footerBytes });
      const failure = await this.#store.fill({ key, path: file.path, ranges }).catch((error: Error) => error);
      if (failure === null) file.columns = new Set([...(file.columns ?? []), ...missing.map(({ at }) => at)]);
      else failed.push(part);
      if (failure === 'missing' || failure === 'damaged')
        this.#store.invalidate({ kind: failure === 'missing' ? 'outdated' : failure, path: part.path });
      else if (failure !== null) problem ??= failure === 'down' ? `${key} cannot be read` : failure.message;
    };
    await Promise.all(this.#files.keys().map((part) => limiter.run(() => fetchPart(part))));
    if (problem !== undefined) this.#store.report(`SQL cannot fetch some columns, and scans their records: ${problem}`);
    return failed;
  }

  delete(part: DescribedPart): void {
    this.#files.delete(part);
  }
}
