import { LRUCache } from 'lru-cache';
import type { PartReader } from '../../read/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { describePart, type UsablePart } from '../../store/index.ts';
import { FieldTexts, type TextCache } from './field-texts.ts';
import { Table } from './table.ts';

/** A table that no search has used for this long is forgotten, since its part may be deleted. */
const KEPT_MS = 600_000;
const TIDY_MS = 30_000;

/** The tables of one thread, with the columns and terms that searches have read. */
class TableCache implements TextCache {
  readonly #tables: LRUCache<string, { readonly table: Table }>;
  /** By topic and field. */
  readonly #texts: LRUCache<string, { readonly texts: FieldTexts }>;
  #lastUsed: Table | undefined;

  constructor(bytesMax: number) {
    this.#tables = new LRUCache({ maxSize: bytesMax, ttl: KEPT_MS });
    // The strings of deleted parts stay in an entry, so its use does not prolong it.
    this.#texts = new LRUCache({ maxSize: Math.ceil(bytesMax / 4), ttl: KEPT_MS, noUpdateTTL: true });
    setInterval(() => this.#forgetUnused(), TIDY_MS).unref();
  }

  /** As `PartReader.read`, with the table of the part. */
  read(reader: PartReader, part: UsablePart, use: (table: Table, range: ScanRange) => boolean): Promise<void> {
    return reader.read(part, (range) => this.#use(reader, part, (table) => use(table, range)));
  }

  #use({ topic, check }: PartReader, part: UsablePart, work: (table: Table) => boolean): boolean {
    const { partition, path } = part;
    const table =
      this.#tables.get(path)?.table ?? new Table({ topic, partition, path, description: describePart(path) }, this);
    if (table !== this.#lastUsed) this.#lastUsed?.forgetResults();
    this.#lastUsed = table;
    table.open(check);
    try {
      return work(table);
    } finally {
      table.close();
      // The cache takes a new size only with a new value.
      this.#tables.set(path, { table }, { size: table.sizeBytes });
    }
  }

  textsOf(name: string): FieldTexts {
    return this.#texts.get(name)?.texts ?? new FieldTexts();
  }

  /** Keeps the texts, unless they have grown too large. */
  keepTexts(name: string, texts: FieldTexts): void {
    this.#texts.set(name, { texts }, { size: 1 + texts.table.bytes });
  }

  #forgetUnused(): void {
    this.#lastUsed?.forgetResults();
    this.#lastUsed = undefined;
    this.#texts.purgeStale();
    this.#tables.purgeStale();
  }
}

let ofThread: TableCache | undefined;

/** The tables of this thread, which all of its collectors share. */
export function threadTables(bytesMax: number): TableCache {
  ofThread ??= new TableCache(bytesMax);
  return ofThread;
}
