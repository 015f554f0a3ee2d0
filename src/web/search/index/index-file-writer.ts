import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { Document } from '../document/document.ts';
import { eachNamedLeaf } from '../document/field.ts';
import {
  createIndexFile,
  type IndexFileState,
  NAMED_COLUMNS,
  newIndexFile,
  openIndexFile,
  readState,
  SCHEMAS_MAX,
} from './index-file.ts';
import { indexText, joinTexts } from './index-words.ts';
import { TimeWriter } from './time-blocks.ts';

/** Pages that one step of merging writes: some milliseconds of work. */
const MERGE_PAGES = 200;

/** Adds documents to an index file. `commit` stores them atomically. */
export class IndexFileWriter {
  readonly path: string;
  readonly first: number;
  readonly #database: DatabaseSync;
  readonly #insert: StatementSync;
  readonly #columns: Map<string, number>;
  readonly #schemas: Map<number | string, string>;
  #times: TimeWriter;
  #next: number;
  #records: number;
  #isClosed: boolean;
  #isWriting = false;

  private constructor(path: string, database: DatabaseSync, state: IndexFileState) {
    this.path = path;
    this.first = state.first;
    this.#database = database;
    this.#next = state.next;
    this.#records = state.records;
    this.#isClosed = state.isClosed;
    this.#columns = new Map(state.names.map((name, index) => [name, index]));
    this.#schemas = new Map(state.schemas);
    const places = Array.from({ length: NAMED_COLUMNS + 1 }, () => '?').join(', ');
    this.#insert = database.prepare(`insert into words (rowid, ${columnNames()}) values (?, ${places})`);
    this.#times = new TimeWriter(database);
  }

  static create(folder: string, first: number): IndexFileWriter {
    const path = newIndexFile(folder, first);
    const database = createIndexFile(path, first);
    return new IndexFileWriter(path, database, readState(database));
  }

  /** Throws if the file is damaged. */
  static open(path: string): IndexFileWriter {
    const database = openIndexFile(path);
    try {
      return new IndexFileWriter(path, database, readState(database));
    } catch (error) {
      database.close();
      throw error;
    }
  }

  get next(): number {
    return this.#next;
  }

  get records(): number {
    return this.#records;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  add(document: Document): void {
    if (!this.#isWriting) this.#database.exec('begin');
    this.#isWriting = true;
    const row: (string | number | null)[] = new Array(NAMED_COLUMNS + 2).fill(null);
    row[0] = document.offset;
    eachNamedLeaf(document, (name, leaf) => {
      const text = indexText(leaf);
      if (text === '') return;
      const at = this.#columnOf(name) + 1;
      row[at] = joinTexts(row[at] as string | null, text);
    });
    this.#insert.run(...row);
    this.#times.add(document.offset, document.timestamp);
    this.#records++;
  }

  /** Notes the schema that decoded a record. If one id resolved to different schemas, the file matches none of them. */
  noteSchema(key: number | string, fingerprint: string): void {
    const known = this.#schemas.get(key);
    if (known === fingerprint) return;
    if (known !== undefined) this.#schemas.set(key, 'mixed');
    else if (this.#schemas.size <= SCHEMAS_MAX) this.#schemas.set(key, fingerprint);
  }

  /** `next`: all records before this offset are in the index now. */
  commit(next: number): void {
    if (!this.#isWriting) this.#database.exec('begin');
    this.#times.write();
    this.#database
      .prepare('update state set next = ?, records = ?, names = ?, is_closed = ?, schemas = ?')
      .run(
        next,
        this.#records,
        JSON.stringify([...this.#columns.keys()]),
        this.#isClosed ? 1 : 0,
        JSON.stringify([...this.#schemas]),
      );
    this.#database.exec('commit');
    this.#isWriting = false;
    this.#next = next;
  }

  /** Marks the file as complete. */
  finish(): void {
    this.#isClosed = true;
    this.commit(this.#next);
  }

  /** Runs one step of merging the index, so that searches read less. Returns whether there is more to do. */
  merge(isFirst: boolean): boolean {
    // A negative number starts a full merge, which later steps continue. The change count shows whether FTS5 did work.
    const before = this.#changes();
    this.#database
      .prepare("insert into words (words, rank) values ('merge', ?)")
      .run(isFirst ? -MERGE_PAGES : MERGE_PAGES);
    return this.#changes() - before >= 2;
  }

  close(): void {
    if (this.#isWriting) this.#database.exec('rollback');
    this.#database.close();
  }

  #changes(): number {
    return Number(this.#database.prepare('select total_changes() as n').get()!['n']);
  }

  /** Fields get columns in order of appearance; once these run out, all further fields share the last column. */
  #columnOf(name: string): number {
    const known = this.#columns.get(name);
    if (known !== undefined) return known;
    const next = this.#columns.size;
    if (next >= NAMED_COLUMNS) return NAMED_COLUMNS;
    this.#columns.set(name, next);
    return next;
  }
}

function columnNames(): string {
  return Array.from({ length: NAMED_COLUMNS + 1 }, (_, index) => `c${index}`).join(', ');
}
