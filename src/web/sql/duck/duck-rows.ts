import type { DuckDBConnection, DuckDBDataChunk, DuckDBResult, DuckDBType } from '@duckdb/node-api';
import { identifier } from '../engine/typed-values.ts';
import type { RowFormat, SqlColumn } from '../messages.ts';
import { dataRows } from '../postgres/data-rows.ts';
import { boundValues } from './bound-values.ts';
import { textRows } from './rows.ts';
import type { DuckRun, FromDuck } from './types.ts';

/** DuckDB keeps a row group of a Parquet file in memory. Its default size is used with the default memory. */
const [FULL_GROUP_ROWS, FULL_GROUP_BYTES] = [122_880, 512 * 1024 * 1024];
const BYTES_PER_ROW = 16 * 1024;

/** Rows are sent in pieces of about this many characters. */
const PIECE_LENGTH = 128 * 1024;
/** PostgreSQL's clients get no row early, so fewer messages between the processes only save time. */
const POSTGRES_PIECE_LENGTH = 512 * 1024;
/** Maximum number of pieces in flight. */
const PIECES_MAX = 4;
const PLAN = /^\s*explain\b/i;

/** Runs a query and sends its rows, with backpressure. */
export class DuckRows {
  readonly #groupRows: number;
  readonly #connection: DuckDBConnection;
  readonly #tell: (message: FromDuck, transfer?: readonly ArrayBuffer[]) => void;
  #isInterrupted = false;
  #underWay = 0;
  #onTaken = (): void => {};
  /** The text that precedes the query in the running statement. */
  #prefix = '';
  #result: DuckDBResult | undefined;

  constructor(
    connection: DuckDBConnection,
    tell: (message: FromDuck, transfer?: readonly ArrayBuffer[]) => void,
    memoryBytes: number,
  ) {
    this.#groupRows = memoryBytes < FULL_GROUP_BYTES ? Math.floor(memoryBytes / BYTES_PER_ROW) : FULL_GROUP_ROWS;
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
      else if (run.format === 'none') await this.#compute(run);
      else if (run.format === 'columns') await this.#describe(run);
      else await this.#sendRows(run, run.format);
    } catch (error) {
      this.#tell({ kind: 'failed', error: (error as Error).message, prefixBytes: Buffer.byteLength(this.#prefix) });
    } finally {
      this.#closeResult();
    }
  }

  /** DuckDB refuses the next statement while a stream is open. */
  #closeResult(): void {
    this.#result?.closeSync();
    this.#result = undefined;
  }

  async #writeFile({ sql, parameters, file, rowsMax }: DuckRun): Promise<void> {
    this.#prefix = 'from (';
    const empty = await this.#connection.run(`${this.#prefix}${sql}) limit 0`, ...boundValues(parameters));
    const columns = empty
      .columnNames()
      .map((name, at) => `${exactInParquet(`#${at + 1}`, empty.columnType(at))} as ${identifier(name)}`);
    this.#prefix = `copy (select ${columns.join(', ')} from (`;
    const copy = `${this.#prefix}${sql})${limitClause(rowsMax)}) to '${file.replaceAll("'", "''")}' (format parquet, row_group_size ${this.#groupRows})`;
    const reader = await this.#connection.runAndReadAll(copy, ...boundValues(parameters));
    this.#tell({ kind: 'end', rowCount: Number(reader.getRows()[0]![0]), isTruncated: false });
  }

  async #sendRows(run: DuckRun, format: RowFormat): Promise<void> {
    const { rowsMax } = run;
    const isPlan = PLAN.test(run.sql);
    const described = format === 'postgres' && !isPlan ? await this.#columnsOf(run.sql) : undefined;
    const result = isPlan ? await this.#plan(run) : await this.#stream(run);
    this.#result = result;
    // The last column only marks the end of the rows.
    const names = described?.map(({ name }) => name) ?? result.columnNames().slice(0, isPlan ? undefined : -1);
    const types = result.columnTypes().slice(0, names.length);
    const typeNames = types.map(format === 'postgres' ? exactTypeName : typeName);
    const writer =
      format === 'postgres'
        ? dataRows(types, typeNames, run.resultFormats, run.timeZone!)
        : textRows(format, names, types, run.timeZone !== undefined);
    this.#tell({ kind: 'columns', columns: names.map((name, index) => ({ name, type: typeNames[index]! })) });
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
      const to = Math.min(rowCount, rowsMax - position);
      if (to > 0) {
        writer.add(chunk, to);
        unsent += to;
      }
      position += rowCount;
      if (writer.length < (format === 'postgres' ? POSTGRES_PIECE_LENGTH : PIECE_LENGTH)) continue;
      await this.#send(writer.take(), unsent);
      unsent = 0;
    }
    if (writer.length > 0) await this.#send(writer.take(), unsent);
    const isTruncated = position > rowsMax;
    // Cancel the rest of the query.
    if (isTruncated) this.#connection.interrupt();
    this.#tell({ kind: 'end', rowCount: Math.min(position, rowsMax), isTruncated });
  }

  /** Sends the columns of a query without reading records. */
  async #describe({ sql }: DuckRun): Promise<void> {
    this.#tell({ kind: 'columns', columns: await this.#columnsOf(sql) });
    this.#tell({ kind: 'end', rowCount: 0, isTruncated: false });
  }

  /** Unlike in the statement that streams a query, equal names have no suffix here. */
  async #columnsOf(sql: string): Promise<SqlColumn[]> {
    this.#prefix = '';
    const prepared = await this.#connection.prepare(sql);
    try {
      return Array.from({ length: prepared.columnCount }, (_, at) => ({
        name: prepared.columnName(at),
        type: exactTypeName(prepared.columnType(at)),
      }));
    } finally {
      prepared.destroySync();
    }
  }

  #plan({ sql, parameters }: DuckRun): Promise<DuckDBResult> {
    this.#prefix = '';
    return this.#connection.run(sql, ...boundValues(parameters));
  }

  /** A failed stream looks like a finished one, so a sentinel row marks the successful end. */
  #stream({ sql, parameters, rowsMax }: DuckRun): Promise<DuckDBResult> {
    this.#prefix = 'select *, false as chronik_end from (from (';
    const rows = `${this.#prefix}${sql})${limitClause(rowsMax + 1)})`;
    return this.#connection.stream(`${rows} union all by name select true as chronik_end`, ...boundValues(parameters));
  }

  async #compute(run: DuckRun): Promise<void> {
    await this.#hashRows(run);
    this.#tell({ kind: 'end', rowCount: 0, isTruncated: false });
  }

  /** Reruns a query whose stream failed, without streaming, to get the error. */
  async #failAgain(run: DuckRun, rowCount: number): Promise<never> {
    if (this.#isInterrupted) throw new Error('interrupted');
    this.#closeResult();
    await this.#hashRows(run);
    throw new Error(`the engine has stopped after ${rowCount} rows, probably for lack of memory`);
  }

  async #hashRows({ sql, parameters, rowsMax }: DuckRun): Promise<void> {
    this.#prefix = 'select bit_xor(hash(chronik_row)) from (from (';
    await this.#connection.run(
      `${this.#prefix}${sql})${limitClause(rowsMax + 1)}) chronik_row`,
      ...boundValues(parameters),
    );
  }

  async #send(bytes: Uint8Array<ArrayBuffer>, rowCount: number): Promise<void> {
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

/** Number of rows in a chunk before the sentinel row. */
function rowsBeforeEnd(chunk: DuckDBDataChunk, column: number): number {
  const last = chunk.rowCount - 1;
  return chunk.getColumnVector(column).getItem(last) === true ? last : chunk.rowCount;
}

/** The engine would write integers of 128 bits as doubles. The cast fails for those of 39 digits. */
function exactInParquet(column: string, type: DuckDBType): string {
  const exact = String(type).replace(/"[^"]*"|'[^']*'|\bU?HUGEINT\b/g, (token) =>
    /^["']/.test(token) ? token : 'DECIMAL(38,0)',
  );
  return exact === String(type) ? column : `${column}::${exact}`;
}

function limitClause(rowCount: number): string {
  return Number.isSafeInteger(rowCount) ? ` limit ${rowCount}` : '';
}

/** Also tells a list of JSON from one of text. */
function exactTypeName(type: DuckDBType): string {
  return 'valueType' in type && !('keyType' in type) ? `${typeName(type.valueType)}[]` : typeName(type);
}

function typeName(type: DuckDBType): string {
  return type.alias ?? type.toString();
}
