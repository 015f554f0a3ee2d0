import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { isMissingPath } from '../../../base/index.ts';
import { DamagedIndexError, isRejectedStatement } from './damage.ts';

/** Raise this when the tables or their words change. Index files of another format are rebuilt from the log. */
export const FORMAT = 3;
/** An index file whose records name more schemas is not used, because each search would have to check all of them. */
export const SCHEMAS_MAX = 1_000;
/** Number of fields with their own column in an index file. One more column has the words of all other fields. */
export const NAMED_COLUMNS = 47;
export const REST_COLUMN = `c${NAMED_COLUMNS}`;
const COLUMNS = Array.from({ length: NAMED_COLUMNS + 1 }, (_, index) => `c${index}`);

/**
 * An index file is an SQLite database for a range of offsets, so that it can be deleted whole when retention has
 * deleted those records. It stores only the records' words and timestamps, by offset.
 */
const SCHEMA = `
create table state (format integer, first integer, next integer, records integer, names text, is_closed integer, schemas text);
create table times (first integer primary key, last integer, count integer, min integer, max integer, offsets blob, times blob);
create virtual table words using fts5(${COLUMNS.join(', ')}, content='', columnsize=0, tokenize="ascii tokenchars '_'");
`;
/** Uses every column and the tokenizer, so that SQLite rejects it if the file defines its tables differently. */
const PROBE = `select format, state.first, next, records, names, is_closed, schemas,
times.first, last, count, min, max, offsets, times, ${COLUMNS.join(', ')} from state, times, words limit 0;
select 1 from words where words match 'a' limit 1`;

const NAME = /^(\d+)-[a-z0-9]+\.db$/;

/** The contents and extent of an index file, written in the same transaction as the words. */
export interface IndexFileState {
  readonly first: number;
  /** The first offset that is not indexed. */
  readonly next: number;
  readonly records: number;
  /** Names of fields, by their column. */
  readonly names: readonly string[];
  readonly isClosed: boolean;
  /**
   * Ids or GUIDs of the schemas that the indexed records use, each with the fingerprint of the schema that decoded
   * them.
   */
  readonly schemas: readonly (readonly [key: number | string, fingerprint: string])[];
}

/**
 * Paths of the index files in a folder, by first offset. Names are never reused, so that a file is not confused with
 * its successor.
 */
export function indexFiles(folder: string): readonly string[] {
  let names: string[];
  try {
    names = readdirSync(folder);
  } catch (error) {
    if (isMissingPath(error)) return [];
    throw error;
  }
  const firstOf = (name: string): number => Number(NAME.exec(name)![1]);
  return names
    .filter((name) => NAME.test(name))
    .sort((a, b) => firstOf(a) - firstOf(b))
    .map((name) => join(folder, name));
}

export function newIndexFile(folder: string, first: number): string {
  return join(folder, `${first}-${Date.now().toString(36)}.db`);
}

function connect(path: string, firstStatements: string): DatabaseSync {
  const database = new DatabaseSync(path, { timeout: 5_000 });
  try {
    // After a crash the file has a recent, consistent state; the rest is indexed again.
    database.exec('pragma journal_mode = wal; pragma synchronous = normal; pragma cache_size = -8192');
    database.exec(firstStatements);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** `isDamage` tells whether an error is due to the content of the file. */
export function openIndexFile(path: string): DatabaseSync {
  try {
    return connect(path, PROBE);
  } catch (error) {
    if (!isRejectedStatement(error)) throw error;
    throw new DamagedIndexError(`${path} lacks the tables of an index file`, { cause: error });
  }
}

export function createIndexFile(path: string, first: number): DatabaseSync {
  const database = connect(path, `begin; ${SCHEMA}`);
  database.prepare('insert into state values (?, ?, ?, 0, ?, 0, ?)').run(FORMAT, first, first, '[]', '[]');
  database.exec('commit');
  return database;
}

/** Throws if the file is damaged, incomplete or of another format. */
export function readState(database: DatabaseSync): IndexFileState {
  const row = database.prepare('select * from state').get();
  if (row === undefined || row['format'] !== FORMAT) throw new DamagedIndexError('the index file has another format');
  return {
    first: Number(row['first']),
    next: Number(row['next']),
    records: Number(row['records']),
    names: parseList(row['names']) as string[],
    isClosed: row['is_closed'] === 1,
    schemas: parseList(row['schemas']) as IndexFileState['schemas'],
  };
}

function parseList(text: unknown): unknown {
  try {
    return JSON.parse(String(text));
  } catch (error) {
    throw new DamagedIndexError('the state of the index file is not JSON', { cause: error });
  }
}

export function deleteIndexFile(path: string): void {
  for (const suffix of ['', '-wal', '-shm']) rmSync(path + suffix, { force: true });
}

export function fileBytes(path: string): number {
  const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  return sizeOf(path) + sizeOf(`${path}-wal`);
}
