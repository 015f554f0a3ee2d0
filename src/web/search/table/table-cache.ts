import { LRUCache } from 'lru-cache';
import type { PartReader, ReadPlan } from '../../read/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { describePart, ObjectReadError, type UsablePart } from '../../store/index.ts';
import { FieldTexts, type TextCache } from './field-texts.ts';
import type { Rows } from './rows.ts';
import { Table } from './table.ts';

/** A table that no search has used for this long is forgotten, since its part may be deleted. */
const KEPT_MS = 600_000;
const TIDY_MS = 30_000;

const NO_TEXTS: TextCache = { textsOf: () => new FieldTexts(), keepTexts() {} };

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
    return reader.read(part, (range, path) => this.#use(reader, part.partition, path, (table) => use(table, range)));
  }

  /** As `PartReader.expect`. `rehearse` gets a table of its own, since its reads throw at any place. */
  expect(
    reader: PartReader,
    plan: Omit<ReadPlan, 'rehearsalOf'>,
    rehearse: (table: Table, rows: Rows) => boolean,
  ): void {
    const rehearsalOf: ReadPlan['rehearsalOf'] = ({ partition, path, from, to }) => {
      const table = new Table({ topic: reader.topic, partition, path, description: describePart(path) }, NO_TEXTS);
      return (check) => {
        table.open(check);
        try {
          return rehearse(table, table.rowsIn(from, to));
        } finally {
          table.close();
        }
      };
    };
    reader.expect({ ...plan, rehearsalOf });
  }

  #use({ topic, check }: PartReader, partition: number, path: string, work: (table: Table) => boolean): boolean {
    const table =
      this.#tables.get(path)?.table ?? new Table({ topic, partition, path, description: describePart(path) }, this);
    if (table !== this.#lastUsed) this.#lastUsed?.forgetResults();
    this.#lastUsed = table;
    table.open(check);
    let isIntact = true;
    try {
      return work(table);
    } catch (error) {
      isIntact = !(error instanceof ObjectReadError);
      throw error;
    } finally {
      table.close();
      // The cache takes a new size only with a new value.
      if (isIntact) this.#tables.set(path, { table }, { size: table.sizeBytes });
      else this.#tables.delete(path);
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
