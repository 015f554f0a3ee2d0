import {
  BIGINT,
  BOOLEAN,
  DOUBLE,
  type DuckDBConnection,
  type DuckDBDataChunk,
  type DuckDBResult,
  type DuckDBType,
  type DuckDBValue,
  SQLNULL,
  VARCHAR,
} from '@duckdb/node-api';
import { rowWriter } from './rows.ts';
import type { DuckRun, FromDuck } from './types.ts';

/** Rows are sent in pieces of about this many characters. */
const PIECE_LENGTH = 128 * 1024;
/** Pieces that may be on their way. */
const PIECES_MAX = 4;

/** Runs a query and sends its rows, no faster than they are taken. */
export class DuckRows {
  readonly #connection: DuckDBConnection;
  readonly #tell: (message: FromDuck, transfer?: readonly ArrayBuffer[]) => void;
  #isInterrupted = false;
  #underWay = 0;
  #onTaken = (): void => {};
  /** What stands before the query in the statement that runs. */
  #prefix = '';

  constructor(connection: DuckDBConnection, tell: (message: FromDuck, transfer?: readonly ArrayBuffer[]) => void) {
    this.#connection = connection;
    this.#tell = tell;
  }

  interrupt(): void {
    this.#isInterrupted = true;
    this.#connection.interrupt();
    this.#onTaken();
  }

  taken(): void {
    this.#underWay--;
    this.#onTaken();
  }

  async run(run: DuckRun): Promise<void> {
    this.#isInterrupted = false;
    this.#underWay = 0;
    try {
      if (run.format === 'parquet') await this.#writeFile(run);
      else await this.#sendRows(run);
    } catch (error) {
      this.#tell({ kind: 'failed', error: (error as Error).message, prefixBytes: this.#prefix.length });
    }
  }

  async #writeFile({ sql, parameters, file, rowsMax }: DuckRun): Promise<void> {
    const limit = Number.isFinite(rowsMax) ? ` limit ${rowsMax}` : '';
    this.#prefix = 'copy (from (';
    const copy = `${this.#prefix}${withoutEnd(sql)}\n)${limit}) to '${file.replaceAll("'", "''")}' (format parquet)`;
    const reader = await this.#connection.runAndReadAll(copy, ...boundValues(parameters));
    this.#tell({ kind: 'end', rowCount: Number(reader.getRows()[0]![0]), isTruncated: false });
  }

  async #sendRows(run: DuckRun): Promise<void> {
    const { rowsMax, skipRows } = run;
    const isPlan = /^\s*explain\b/i.test(run.sql);
    const result = isPlan ? await this.#connection.run(run.sql) : await this.#stream(run);
    // The last column only tells the end.
    const names = result.columnNames().slice(0, isPlan ? undefined : -1);
    const types = result.columnTypes().slice(0, names.length);
    const writer = rowWriter(run.format, names, types);
    if (skipRows === 0) {
      const columns = names.map((name, index) => ({ name, type: types[index]!.alias ?? types[index]!.toString() }));
      this.#tell({ kind: 'columns', columns });
    }
    let text = skipRows === 0 ? writer.head : '';
    let position = 0;
    let unsent = 0;
    let hasEnded = false;
    while (!hasEnded && position <= rowsMax) {
      const chunk = await result.fetchChunk();
      const isLast = chunk === null || chunk.rowCount === 0;
      if (isLast && !isPlan) return this.#failAgain(run, position);
      if (isLast) break;
      const rowCount = isPlan ? chunk.rowCount : rowsBeforeEnd(chunk, names.length);
      hasEnded = rowCount < chunk.rowCount;
      const from = Math.min(rowCount, Math.max(0, skipRows - position));
      const to = Math.min(rowCount, rowsMax - position);
      if (to > from) {
        text += writer.write(chunk, names.length, from, to, position + from === 0);
        unsent += to - from;
      }
      position += rowCount;
      if (text.length < PIECE_LENGTH) continue;
      await this.#send(text, unsent);
      text = '';
      unsent = 0;
    }
    if (text !== '') await this.#send(text, unsent);
    const isTruncated = position > rowsMax;
    // What the engine has left of the query ends now.
    if (isTruncated) this.#connection.interrupt();
    this.#tell({ kind: 'end', rowCount: Math.min(position, rowsMax), isTruncated });
  }

  /** A stream that fails looks like one that ends, so a row behind all others tells that they are complete. */
  #stream({ sql, parameters }: DuckRun): Promise<DuckDBResult> {
    this.#prefix = 'select *, false as chronik_end from (';
    const complete = `${this.#prefix}${withoutEnd(sql)}\n) union all by name select true as chronik_end`;
    return this.#connection.stream(complete, ...boundValues(parameters));
  }

  /** Runs a query whose stream has failed in a way that tells why. */
  async #failAgain({ sql, parameters }: DuckRun, rowCount: number): Promise<never> {
    if (this.#isInterrupted) throw new Error('interrupted');
    this.#prefix = 'select bit_xor(hash(chronik_row)) from (';
    await this.#connection.run(`${this.#prefix}${withoutEnd(sql)}\n) chronik_row`, ...boundValues(parameters));
    throw new Error(`the engine has stopped after ${rowCount} rows, probably for lack of memory`);
  }

  async #send(text: string, rowCount: number): Promise<void> {
    const bytes = new TextEncoder().encode(text);
    this.#tell({ kind: 'rows', bytes, rowCount }, [bytes.buffer]);
    this.#underWay++;
    while (this.#underWay >= PIECES_MAX && !this.#isInterrupted) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#onTaken = resolve;
      await promise;
    }
    if (this.#isInterrupted) throw new Error('interrupted');
  }
}

/** How many rows of a chunk come before the one that tells the end. */
function rowsBeforeEnd(chunk: DuckDBDataChunk, column: number): number {
  const last = chunk.rowCount - 1;
  return chunk.getColumnVector(column).getItem(last) === true ? last : chunk.rowCount;
}

type Bound = Parameters<DuckDBConnection['run']>;

/** Values for the parameters of a statement, with their types: JavaScript's numbers could be integers or not. */
function boundValues(parameters: DuckRun['parameters']): [Bound[1]?, Bound[2]?] {
  if (Object.keys(parameters).length === 0) return [];
  if (Array.isArray(parameters)) {
    const bound = parameters.map(boundValue);
    return [bound.map(([value]) => value), bound.map(([, type]) => type)];
  }
  const bound = Object.entries(parameters).map(([name, value]) => [name, ...boundValue(value)] as const);
  return [
    Object.fromEntries(bound.map(([name, value]) => [name, value])),
    Object.fromEntries(bound.map(([name, , type]) => [name, type])),
  ];
}

function boundValue(value: unknown): readonly [DuckDBValue, DuckDBType] {
  if (value === null || value === undefined) return [null, SQLNULL];
  if (typeof value === 'boolean') return [value, BOOLEAN];
  if (typeof value === 'number') return Number.isSafeInteger(value) ? [BigInt(value), BIGINT] : [value, DOUBLE];
  return [typeof value === 'string' ? value : JSON.stringify(value), VARCHAR];
}

/** A statement to put into another one. */
function withoutEnd(sql: string): string {
  return sql.replace(/;\s*$/, '');
}
