import { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import type { AnalyzerName } from '../../../config/index.ts';
import { DamagedStoreError } from '../../store/index.ts';
import { isRejectedStatement } from './damage.ts';

/** Raise this when the tables, their words or the columns change. Index files of another format are built again. */
const FORMAT = 8;
/** Number of fields with their own column of words. One more column has the words of all other fields. */
export const NAMED_COLUMNS = 47;
export const REST_COLUMN = `c${NAMED_COLUMNS}`;
const COLUMNS = Array.from({ length: NAMED_COLUMNS + 1 }, (_, index) => `c${index}`);

/** The words of an index file are an SQLite database that stores no text, only the offsets at which each word occurs. */
const SCHEMA = `
create table state (format integer, first integer, next integer, names text, is_closed integer, analyzer text);
create virtual table words using fts5(${COLUMNS.join(', ')}, content='', columnsize=0, tokenize="ascii tokenchars '_'");
`;
/** Uses every column and the tokenizer, so that SQLite rejects it if the file defines its tables differently. */
const PROBE = `select format, first, next, names, is_closed, analyzer, ${COLUMNS.join(', ')} from state, words limit 0;
select 1 from words where words match 'a' limit 1`;

/** Written in the same transaction as the words. */
export interface WordsState {
  readonly first: number;
  /** The first offset that is not indexed. */
  readonly next: number;
  /** Names of fields, by their column. */
  readonly names: readonly string[];
  readonly isClosed: boolean;
  readonly analyzer: AnalyzerName;
}

function connect(path: string | URL, firstStatements: string): DatabaseSync {
  const database = new DatabaseSync(path, { timeout: 5_000 });
  try {
    // After a crash the file has a recent, consistent state; the rest is indexed again.
    database.exec(
      'pragma journal_mode = wal; pragma synchronous = normal; pragma cache_size = -2048; pragma journal_size_limit = 1048576',
    );
    database.exec(firstStatements);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** `isDamage` tells whether an error is due to the content of the file. */
export function openWords(path: string): DatabaseSync {
  try {
    // Without this mode, SQLite would create a file that was just deleted.
    return connect(new URL(`${pathToFileURL(path)}?mode=rw`), PROBE);
  } catch (error) {
    if (!isRejectedStatement(error)) throw error;
    throw new DamagedStoreError(`${path} lacks the tables of an index file`, { cause: error });
  }
}

export function createWords(path: string, first: number, analyzer: AnalyzerName): DatabaseSync {
  const database = connect(path, `begin; ${SCHEMA}`);
  database.prepare("insert into state values (?, ?, ?, '[]', 0, ?)").run(FORMAT, first, first, analyzer);
  database.exec('commit');
  return database;
}

/** Throws if the file is damaged, incomplete or of another format. */
export function readState(database: DatabaseSync): WordsState {
  const row = database.prepare('select * from state').get();
  if (row === undefined || row['format'] !== FORMAT) throw new DamagedStoreError('the index file has another format');
  try {
    const names = JSON.parse(String(row['names'])) as string[];
    return {
      first: Number(row['first']),
      next: Number(row['next']),
      names,
      isClosed: row['is_closed'] === 1,
      analyzer: row['analyzer'] as AnalyzerName,
    };
  } catch (error) {
    throw new DamagedStoreError('the state of the index file is not JSON', { cause: error });
  }
}
