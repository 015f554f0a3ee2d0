import { LRUCache } from 'lru-cache';
import type { UsablePart } from '../../store/index.ts';
import { Table } from './table.ts';

/** A table that no search has used for this long is forgotten, since its part may be deleted. */
const KEPT_MS = 600_000;

/** The tables of one thread, with the columns and words that searches have read. */
export class TableCache {
  readonly #tables: LRUCache<string, { readonly table: Table }>;

  constructor(bytesMax: number) {
    this.#tables = new LRUCache({ maxSize: bytesMax, ttl: KEPT_MS });
  }

  /** `check` is called now and then, and may throw to end the work. */
  use<Result>(topic: string, part: UsablePart, check: () => void, work: (table: Table) => Result): Result {
    const { partition, path, description } = part;
    const table = this.#tables.get(path)?.table ?? new Table({ topic, partition, path, description });
    table.open(check);
    try {
      return work(table);
    } finally {
      table.close();
      // The cache takes a new size only with a new value.
      this.#tables.set(path, { table }, { size: table.sizeBytes });
    }
  }

  forgetUnused(): void {
    this.#tables.purgeStale();
  }
}
