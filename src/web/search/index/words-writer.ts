import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { AnalyzerName } from '../../../config/index.ts';
import { isVector } from '../../store/index.ts';
import { Analyzer, isLeaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { keyWord } from '../keys/key-matcher.ts';
import { indexText, joinTexts, VECTOR_SUFFIX, VECTOR_WORD } from './index-words.ts';
import { createWords, NAMED_COLUMNS, openWords, readState } from './words-file.ts';

/** Pages that one step of merging writes: some milliseconds of work. */
const MERGE_PAGES = 200;
/** Maximum number of field names whose column is cached, since names can be data. */
const NAMES_MAX = 5_000;

/** A field's full name, which is put together only once. */
interface Name {
  readonly text: string;
  column: number | undefined;
  readonly nested: Map<string, Name>;
}

const nameOf = (text: string): Name => ({ text, column: undefined, nested: new Map() });

/** Adds the words of documents to an index file. `commit` stores them atomically. */
export class WordsWriter {
  readonly path: string;
  readonly first: number;
  readonly analyzer: Analyzer;
  next: number;
  isClosed: boolean;
  readonly #database: DatabaseSync;
  readonly #columns: Map<string, number>;
  readonly #roots = { key: nameOf('key'), value: nameOf('value'), headers: nameOf('headers'), whole: nameOf('_key') };
  #nameCount = 0;
  /** The offset, and the text of each column that is in use. Binding the unused ones would take a fifth of the time. */
  readonly #row: (string | number | null)[] = [0];
  #insert: { readonly statement: StatementSync; readonly length: number } | undefined;

  private constructor(path: string, database: DatabaseSync) {
    const state = readState(database);
    this.path = path;
    this.first = state.first;
    this.analyzer = new Analyzer(state.analyzer);
    this.next = state.next;
    this.isClosed = state.isClosed;
    this.#database = database;
    this.#columns = new Map(state.names.map((name, index) => [name, index]));
  }

  static create(path: string, first: number, analyzer: AnalyzerName): WordsWriter {
    return new WordsWriter(path, createWords(path, first, analyzer));
  }

  /** Throws if the file is damaged. */
  static open(path: string): WordsWriter {
    const database = openWords(path);
    try {
      return new WordsWriter(path, database);
    } catch (error) {
      database.close();
      throw error;
    }
  }

  add({ offset, key, value, headers }: Pick<Document, 'offset' | 'key' | 'value' | 'headers'>): void {
    if (!this.#database.isTransaction) this.#database.exec('begin');
    const row = this.#row.fill(null);
    row[0] = offset;
    this.#addWords(this.#roots.key, key);
    if (key !== null) this.#addText(this.#roots.whole, keyWord(key));
    this.#addWords(this.#roots.value, value);
    this.#addWords(this.#roots.headers, headers);
    if (this.#insert?.length !== row.length) {
      const names = row.map((_, at) => (at === 0 ? 'rowid' : `c${at - 1}`));
      const sql = `insert into words (${names.join(', ')}) values (${row.map(() => '?').join(', ')})`;
      this.#insert = { statement: this.#database.prepare(sql), length: row.length };
    }
    this.#insert.statement.run(...row);
  }

  /** `next`: all records before this offset are in the index now. */
  commit(next: number): void {
    if (!this.#database.isTransaction) this.#database.exec('begin');
    this.#database
      .prepare('update state set next = ?, names = ?, is_closed = ?')
      .run(next, JSON.stringify([...this.#columns.keys()]), this.isClosed ? 1 : 0);
    this.#database.exec('commit');
    this.next = next;
  }

  /** Marks the file as complete. */
  finish(): void {
    this.isClosed = true;
    this.commit(this.next);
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
    this.#database.close();
  }

  #changes(): number {
    return Number(this.#database.prepare('select total_changes() as n').get()!['n']);
  }

  #addWords(name: Name, value: unknown): void {
    if (value === null || value === undefined) return;
    if (Array.isArray(value) && isVector(value)) this.#addText(this.#nested(name, VECTOR_SUFFIX.slice(1)), VECTOR_WORD);
    else if (Array.isArray(value)) for (const each of value) this.#addWords(name, each);
    else if (!isLeaf(value))
      for (const part in value) this.#addWords(this.#nested(name, part), (value as Record<string, unknown>)[part]);
    else this.#addText(name, indexText(value, this.analyzer));
  }

  #addText(name: Name, text: string): void {
    if (text === '') return;
    name.column ??= this.#columnOf(name.text);
    const at = name.column + 1;
    while (this.#row.length <= at) this.#row.push(null);
    this.#row[at] = joinTexts(this.#row[at] as string | null, text);
  }

  #nested(parent: Name, part: string): Name {
    const known = parent.nested.get(part);
    if (known !== undefined) return known;
    const name = nameOf(`${parent.text}.${part}`);
    if (this.#nameCount++ < NAMES_MAX) parent.nested.set(part, name);
    return name;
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
