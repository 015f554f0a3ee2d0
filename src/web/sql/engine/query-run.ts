import type { ScanRange } from '../../scan/index.ts';
import type { FromDuck } from '../duck/types.ts';
import type { EngineQuery } from '../messages.ts';
import { queryError, SqlError } from '../sql-error.ts';
import { type EngineFailure, explainFailure, readFailure, readMismatch } from './failures.ts';
import { Feeds } from './feeds.ts';
import { fillTable } from './metadata-tables.ts';
import type { TypedQuery } from './nested-fields.ts';
import { readOnlyNewest } from './newest.ts';
import { NoTextError } from './page-builder.ts';
import type { EngineParts } from './parts.ts';
import { parseQuery, type Syntax } from './syntax.ts';
import { RECORD_COLUMNS } from './topic-table.ts';
import { Views } from './views.ts';

/** Rows if neither the request nor the query has a limit, and for JSON at most. As in the original. */
const ROWS_DEFAULT = 1_000;
const JSON_ROWS_MAX = 100_000;
/** How often a query may start again because a value did not fit its column. */
const ATTEMPTS_MAX = 100;
const PROGRESS_MS = 250;
const EXPLAIN = /^\s*explain\s+(?:analyze\s+)?/i;
const SHOW_TABLES = /^\s*show\s+(?:all\s+)?tables\s*;?\s*$/i;

/** One query, from its text to its last row. */
export class QueryRun {
  readonly #parts: EngineParts;
  readonly #query: EngineQuery;
  readonly #signal: AbortSignal;
  readonly #file: string;
  readonly #rowsMax: number;
  #syntax!: Syntax;
  /** Of each table, from the first attempt on: the query sees what was there when it began. */
  readonly #ranges = new Map<string, readonly ScanRange[]>();
  #sentRows = 0;
  #sentBytes = 0;
  #hasAllColumns = false;
  #hasSearchedFields = false;

  /** `file` is where a Parquet file is written. */
  constructor(parts: EngineParts, query: EngineQuery, file: string, signal: AbortSignal) {
    this.#parts = parts;
    this.#query = SHOW_TABLES.test(query.sql)
      ? { ...query, sql: 'select topic as name from chronik.topics order by topic' }
      : query;
    this.#file = file;
    this.#signal = signal;
    this.#rowsMax = query.rowsMax ?? Number.POSITIVE_INFINITY;
  }

  /** Sends columns and rows. Returns how many, and whether there were more. Throws SqlError, KafkaError and others. */
  async run(): Promise<{ readonly rowCount: number; readonly isTruncated: boolean }> {
    const { send } = this.#parts;
    const { sql } = this.#query;
    // Tells that the engine has started, which takes longer than most queries.
    send({ kind: 'progress', progress: { scannedRecords: 0, scannedBytes: 0, totalRecords: 0 } });
    this.#syntax = await this.#parse(sql);
    await this.#fillMetadataTables();
    for (let attempt = 1; ; attempt++) {
      this.#signal.throwIfAborted();
      const views = new Views(this.#parts, this.#ranges);
      try {
        const typed = await views.create(sql, this.#syntax, this.#hasAllColumns, this.#signal);
        const outcome = await this.#execute(views, typed.sql);
        if (!('type' in outcome)) return outcome;
        const canGoOn = attempt < ATTEMPTS_MAX && (await this.#adapt(views, outcome));
        if (!canGoOn) throw await this.#explain(views, typed, outcome);
      } finally {
        await views.drop();
      }
    }
  }

  #parse(sql: string): Promise<Syntax> {
    return parseQuery(
      this.#parts.duck,
      sql.replace(EXPLAIN, (prefix) => ' '.repeat(prefix.length)),
    );
  }

  async #explain(views: Views, typed: TypedQuery, failure: EngineFailure): Promise<SqlError> {
    const fields = [...views.byId.values()].flatMap(({ table }) => table.fieldColumns().map(({ name }) => name));
    const columns = views.byId.size === 0 ? [] : [...new Set([...fields, ...RECORD_COLUMNS])];
    const tables = await this.#parts.catalog.topicNames();
    const { position, ...explained } = explainFailure(failure, typed.sql, tables, columns);
    const place = position === undefined ? {} : { position: typed.originalPosition(position) };
    return new SqlError({ ...explained, ...place });
  }

  async #fillMetadataTables(): Promise<void> {
    const { duck, kafka } = this.#parts;
    const names = this.#syntax.tables.filter(({ schema }) => schema.toLowerCase() === 'chronik');
    for (const name of new Set(names.map((each) => each.name.toLowerCase()))) await fillTable(name, kafka, duck);
  }

  /** Runs the query once. */
  async #execute(views: Views, sql: string): Promise<{ rowCount: number; isTruncated: boolean } | EngineFailure> {
    const { duck, decoder, send } = this.#parts;
    const over = new AbortController();
    const feeds = new Feeds(decoder, duck, AbortSignal.any([over.signal, this.#signal]));
    const interrupt = (): void => duck.interrupt();
    this.#signal.addEventListener('abort', interrupt, { once: true });
    const [view, ...others] = views.byId.values();
    if (view !== undefined && others.length === 0) {
      const syntax = sql === this.#query.sql ? this.#syntax : await this.#parse(sql);
      await readOnlyNewest(syntax, view, this.#parts, feeds);
    }
    const outcome = Promise.withResolvers<{ rowCount: number; isTruncated: boolean } | EngineFailure>();
    duck.onMessage = (message: FromDuck) => {
      if (message.kind === 'scan') void feeds.feed(views.byId.get(message.table)!, message.columns, message.port);
      else if (message.kind === 'columns') send(message);
      else if (message.kind === 'rows') {
        this.#sentRows += message.rowCount;
        this.#sentBytes += message.bytes.length;
        send(message);
        if (this.#sentBytes > this.#query.bytesMax) outcome.reject(tooLarge(this.#query.bytesMax));
      } else if (message.kind === 'end') outcome.resolve(message);
      else if (message.kind === 'failed') outcome.resolve(readFailure(message.error, message.prefixBytes));
    };
    const timer = setInterval(() => send({ kind: 'progress', progress: feeds.progress }), PROGRESS_MS);
    try {
      const { parameters, format } = this.#query;
      const run = {
        sql,
        parameters,
        format,
        rowsMax: this.#effectiveRowsMax(),
        skipRows: this.#sentRows,
        file: this.#file,
      };
      duck.run({ kind: 'run', run });
      const result = await outcome.promise;
      this.#signal.throwIfAborted();
      if ('type' in result && feeds.failure !== undefined) {
        if (!(feeds.failure instanceof NoTextError)) throw feeds.failure;
        const table = [...views.byId.values()].find(({ topic }) => topic === feeds.failedTopic)!.table;
        if (feeds.failure.column === 'key') table.keyType = 'BLOB';
        else table.valueType = 'BLOB';
        return { type: 'NoText', message: feeds.failure.message };
      }
      return result;
    } catch (error) {
      duck.interrupt();
      throw error;
    } finally {
      clearInterval(timer);
      this.#signal.removeEventListener('abort', interrupt);
      over.abort();
      send({ kind: 'progress', progress: feeds.progress });
    }
  }

  #effectiveRowsMax(): number {
    const { format, rowsMax } = this.#query;
    if (format !== 'json' && format !== 'cells') return this.#rowsMax;
    return Math.min(rowsMax ?? this.#syntax.limit ?? ROWS_DEFAULT, JSON_ROWS_MAX);
  }

  /** Learns from a failure. False if the query can't do better with that. */
  async #adapt(views: Views, failure: EngineFailure): Promise<boolean> {
    const topics = [...views.byId.values()];
    if (failure.type === 'NoText') return true;
    const mismatch = readMismatch(failure);
    if (mismatch !== undefined) {
      const { table, columns } = views.byId.get(mismatch.view)!;
      const { path, type } = columns[mismatch.column]!;
      await this.#parts.catalog.learnAround(table, mismatch.partition, mismatch.offset, this.#signal);
      if (table.typeOf(path) === type) table.widen(path);
      return true;
    }
    if (failure.message.startsWith('Malformed JSON') && topics.some(({ table }) => !table.isMixed)) {
      for (const { table } of topics) table.isMixed = true;
      return true;
    }
    if (failure.subtype !== 'COLUMN_NOT_FOUND') return false;
    if (!this.#hasAllColumns) {
      this.#hasAllColumns = true;
      return true;
    }
    if (this.#hasSearchedFields) return false;
    this.#hasSearchedFields = true;
    for (const { table } of topics) await this.#parts.catalog.searchFields(table, this.#signal);
    return true;
  }
}

function tooLarge(bytesMax: number): SqlError {
  const message = `the result is larger than ${Math.round(bytesMax / 1024 / 1024)} MB`;
  return queryError(message, {
    type: 'ResultTooLarge',
    hint: 'select fewer columns or rows, or ask for NDJSON, CSV or Parquet',
  });
}
