import { offsetCount } from '../../scan/index.ts';
import type { DuckRun } from '../duck/types.ts';
import type { EngineQuery, SqlEnd } from '../messages.ts';
import { TABLE_FUNCTIONS } from '../postgres/dialect/postgres-dialect.ts';
import { SqlError, stateError } from '../sql-error.ts';
import { bareStatement } from '../statement-text.ts';
import type { TopicRead } from '../stored/topic-read.ts';
import { Adaptation } from './adaptation.ts';
import { attempt, type Result, type RowTarget, tooLarge } from './attempt.ts';
import { addressWarnings } from './compared-addresses.ts';
import { DuckError } from './duck-thread.ts';
import { type EngineFailure, explainFailure, located, nestedNames, readFailure, readMismatch } from './failures.ts';
import { fillTable } from './metadata-tables.ts';
import { MissingPartitions } from './missing-partitions.ts';
import type { EngineParts } from './parts.ts';
import type { RowOutbox } from './row-outbox.ts';
import { mayBeView, SavedViews } from './saved-views.ts';
import { type Lengthened, positionBefore, withFullName } from './short-names.ts';
import { parseQuery, type Syntax } from './syntax.ts';
import { RECORD_COLUMNS } from './topic-table.ts';
import { type Translated, translate } from './translation.ts';
import { literal } from './typed-values.ts';
import { assertOnlyListed } from './undecoded.ts';
import { Uses } from './uses.ts';
import { ColumnChoice, timestampNames } from './view-columns.ts';
import { findTopics, type NamedTopic, Views } from './views.ts';
import { withTimesInUtc } from './zoned-times.ts';

/**
 * Row limit if neither the request nor the query has one, and the maximum for JSON. Both as in the original Chronik
 * Stream.
 */
const ROWS_DEFAULT = 1_000;
const JSON_ROWS_MAX = 100_000;
/** Maximum number of attempts of a query whose values do not fit their columns. */
const ATTEMPTS_MAX = 100;
/** A larger export is computed twice: first without its rows, to find the types. */
const HELD_BYTES_MAX = 8 * 1024 * 1024;
const EXPLAIN = /^\s*explain\s+(?:analyze\s+)?/i;
const READS_NO_RECORDS = /^\s*(?:describe\b|desc\b|show\b|explain\s+(?!\s|analyze\b))/i;
const SHOW_TABLES = /^\s*show\s+(?:all\s+)?tables$/i;
const TABLE_NAMES =
  'select name from (select unnest([topic, current_table]) as name from chronik.topics) where name is not null';

/**
 * One query, from its text to its last row. A value that does not fit its column restarts the query with wider types,
 * so no row is sent before the types are final.
 */
export class QueryRun {
  readonly #parts: EngineParts;
  #query: EngineQuery;
  readonly #signal: AbortSignal;
  /** Where a Parquet file is written. */
  #file = '';
  readonly #adaptation: Adaptation;
  #syntax!: Syntax;
  #topics!: ReadonlyMap<string, NamedTopic>;
  #translated: Translated | undefined;
  readonly #reads = new Map<string, TopicRead>();
  readonly #missing = new MissingPartitions();
  /** Insertions into the query text, the latest first. */
  readonly #insertions: Lengthened[] = [];

  constructor(parts: EngineParts, query: EngineQuery, signal: AbortSignal) {
    const sql = bareStatement(query.sql);
    this.#parts = parts;
    this.#query = {
      ...query,
      sql: SHOW_TABLES.test(sql) ? TABLE_NAMES : sql,
    };
    this.#signal = signal;
    this.#adaptation = new Adaptation(parts, signal);
    // The engine's times with a zone have only microseconds.
    this.#adaptation.concessions.hasNoNanos = query.timeZone !== undefined;
  }

  /**
   * Sends warnings, columns and rows. Returns the row count and whether the result was truncated. Throws SqlError,
   * KafkaError and others. `file` is where a Parquet file is written.
   */
  async run(outbox: RowOutbox, file: string): Promise<SqlEnd> {
    const { send } = this.#parts;
    const { format, bytesMax } = this.#query;
    this.#file = file;
    if (this.#query.saved?.isDescription) {
      send({ kind: 'columns', columns: (await this.describe()).columns });
      return { rowCount: 0, isTruncated: false };
    }
    await this.#begin();
    const isExport = format === 'csv' || format === 'ndjson';
    if (isExport && this.#topics.size === 0) return this.#stream(outbox);
    const held = await this.#settle(format, { heldBytesMax: isExport ? HELD_BYTES_MAX : bytesMax });
    if (held === 'too large' && !isExport) throw tooLarge(bytesMax);
    const result = held === 'too large' ? ((await this.#settle('none', { heldBytesMax: 0 })) as Result) : held;
    this.#review(result);
    if (held === 'too large') return this.#stream(outbox);
    if (format !== 'parquet') send({ kind: 'columns', columns: held.columns });
    await outbox.sendAll(held.pieces);
    return { rowCount: held.rowCount, isTruncated: held.isTruncated };
  }

  /** Like `run`, but sends the columns and rows of each attempt at once, and the warnings after the last one. */
  async stream(outbox: RowOutbox): Promise<SqlEnd> {
    await this.#begin();
    const result = (await this.#settle(this.#query.format, { outbox, mayRepeat: true })) as Result;
    this.#review(result);
    return { rowCount: result.rowCount, isTruncated: result.isTruncated };
  }

  /** The columns and parameters that the query has with the types that are known so far. */
  async describe(): Promise<Pick<Result, 'columns'> & Pick<Translated, 'parameterTypes'>> {
    await this.#begin();
    const { columns } = (await this.#settle('columns', { heldBytesMax: 0 })) as Result;
    return { ...this.#translated, columns };
  }

  async #begin(): Promise<void> {
    // Signals that the engine has started, which takes longer than most queries.
    this.#parts.send({ kind: 'progress', progress: { scannedRecords: 0, scannedBytes: 0, totalRecords: 0 } });
    await this.#parts.duck.setTimeZone(this.#query.timeZone);
    await this.#parts.duck.setArithmetic(this.#query.format === 'postgres');
    if (this.#query.sql === TABLE_NAMES) {
      const views = (await this.#parts.views()).map(([name]) => ` union select ${literal(name)}`);
      this.#query = { ...this.#query, sql: `${TABLE_NAMES}${views.join('')} order by name` };
    }
    this.#syntax = await this.#parse();
    this.#topics = await this.#findTopics(this.#syntax);
    await this.#expandViews();
    await this.#fillMetadataTables();
  }

  async #expandViews(): Promise<void> {
    const [{ sql, saved }, syntax] = [this.#query, this.#syntax];
    const known = new Set([...this.#topics.values()].flatMap(({ references }) => references));
    if (syntax.tables.every((table) => known.has(table) || !mayBeView(table, syntax))) return;
    const views = new SavedViews(this.#parts, await this.#parts.views());
    const steps = await views.expand(sql, syntax, saved === undefined ? [] : [saved.name], new Set());
    for (const step of steps) this.#insertions.unshift(step);
    if (steps.length > 0) await this.#rewrite(steps.at(-1)!.sql);
  }

  /** Sends the warnings of a result. Throws SqlError if it depends on values that cannot be decoded. */
  #review(result: Result): void {
    for (const each of this.#query.allowsPartial || READS_NO_RECORDS.test(this.#query.sql) ? [] : result.undecoded)
      for (const { table } of this.#topics.values())
        if (table.topic === each.topic) assertOnlyListed(each, table, this.#syntax);
    const warnings = [...this.#missing.warnings, ...result.warnings, ...addressWarnings(this.#syntax.statement)];
    if (warnings.length > 0) this.#parts.send({ kind: 'warnings', warnings });
  }

  #findTopics(syntax: Syntax): Promise<ReadonlyMap<string, NamedTopic>> {
    const path = this.#query.postgres?.session.settings['search_path'] ?? 'public';
    const bare = syntax.tables.find(({ schema, name }) => schema === '' && !syntax.parts.has(name.toLowerCase()));
    if (bare !== undefined && !/\bpublic\b/i.test(path))
      throw stateError('42P01', `search_path has no schema with ${bare.name}`, `write public.${bare.name}`);
    return findTopics(syntax, this.#parts, this.#signal, this.#query.format === 'postgres');
  }

  async #stream(outbox: RowOutbox): Promise<SqlEnd> {
    const { rowCount, isTruncated } = (await this.#settle(this.#query.format, { outbox })) as Result;
    return { rowCount, isTruncated };
  }

  /** Repeats the query until all values fit their types. */
  async #settle(format: DuckRun['format'], target: RowTarget): Promise<Result | 'too large'> {
    const mayRepeat = !('outbox' in target) || target.mayRepeat === true;
    const { timeZone, postgres } = this.#query;
    for (let count = 1; ; count++) {
      this.#signal.throwIfAborted();
      const uses = new Uses(
        this.#syntax.statement,
        this.#syntax.hasHiddenUses,
        format === 'parquet',
        this.#query.format === 'postgres',
      );
      const translated = await this.#translate(uses, count < ATTEMPTS_MAX);
      if (translated === 'adapted') continue;
      this.#translated = translated;
      const { sql, parameters } = { ...this.#withTimesInUtc(uses), ...translated };
      const syntax = sql === this.#query.sql && translated === undefined ? this.#syntax : await this.#parse(sql);
      const topics = syntax === this.#syntax ? this.#topics : await this.#findTopics(syntax);
      const views = new Views(this.#parts, this.#reads, (topic, gap) => this.#missing.add(topic, gap));
      // Creating a view may run a query in the columns.
      const interrupt = (): void => this.#parts.duck.interrupt();
      this.#signal.addEventListener('abort', interrupt, { once: true });
      try {
        await views.create(
          topics,
          {
            syntax,
            written: this.#syntax,
            parameters,
            uses,
            saved: this.#query.saved,
            snapshot: format === 'columns' ? undefined : postgres?.snapshot,
          },
          this.#adaptation.concessions,
        );
        if (!this.#query.allowsPartial && !READS_NO_RECORDS.test(sql))
          this.#missing.assertNone([...topics.values()].some(({ isCurrent }) => isCurrent));
        const sizes = [...views.byId.values()].map(({ topic, ranges }) => [topic, offsetCount(ranges)] as const);
        const readsCluster = syntax.tables.some(({ schema }) => schema.toLowerCase() === 'chronik');
        this.#parts.send({ kind: 'topics', offsets: new Map(sizes), readsCluster });
        const resultFormats = postgres?.resultFormats ?? [];
        const run = { sql, parameters, format, timeZone, resultFormats, rowsMax: this.#rowsMax(), file: this.#file };
        const outcome = await attempt(this.#parts, { views, syntax, run }, target, this.#signal);
        if (outcome === 'too large' || !('type' in outcome)) return outcome;
        const lengthened =
          mayRepeat && translated === undefined ? withFullName(this.#query.sql, syntax.statement, outcome) : undefined;
        if (lengthened !== undefined && count < ATTEMPTS_MAX) {
          this.#insertions.unshift(lengthened);
          await this.#rewrite(lengthened.sql);
          continue;
        }
        const canGoOn = count < ATTEMPTS_MAX && (await this.#adaptation.adapt(outcome, views, syntax));
        if (!canGoOn || !mayRepeat)
          throw await this.#explain(translated ? located(outcome, this.#syntax.statement) : outcome);
      } finally {
        this.#signal.removeEventListener('abort', interrupt);
        views.drop();
      }
    }
  }

  /** Returns `adapted` if a column was missing, and another attempt may find it. */
  async #translate(uses: Uses, mayAdapt: boolean): Promise<Translated | undefined | 'adapted'> {
    const [query, syntax, { concessions, numericScale }] = [this.#query, this.#syntax, this.#adaptation];
    const views = new Views(this.#parts, new Map(), () => {});
    const declare = (): Promise<void> =>
      views.create(this.#topics, { syntax, written: syntax, parameters: [], uses, isDeclared: true }, concessions);
    try {
      const translated = await translate(this.#parts.duck, {
        query,
        statement: syntax.statement,
        numericScale,
        declare,
      });
      return translated && { ...translated, sql: (EXPLAIN.exec(query.sql)?.[0] ?? '') + translated.sql };
    } catch (error) {
      if (!(error instanceof DuckError)) throw error;
      const failure = located(readFailure(error.message), syntax.statement);
      if (mayAdapt && (await this.#adaptation.adapt(failure, views, syntax))) return 'adapted';
      throw await this.#explain(failure);
    } finally {
      views.drop();
    }
  }

  /** Without a text, parses the query as it is written. */
  #parse(sql?: string): Promise<Syntax> {
    const text = (sql ?? this.#query.sql).replace(EXPLAIN, (prefix) => ' '.repeat(prefix.length));
    return parseQuery(this.#parts.duck, text, sql === undefined && this.#query.postgres ? TABLE_FUNCTIONS : []);
  }

  /**
   * Rewrites the query for one attempt. The original text is kept, since a timestamp column may turn out to be text.
   */
  #withTimesInUtc(uses: Uses): Pick<EngineQuery, 'sql' | 'parameters'> {
    if (this.#query.timeZone !== undefined) return this.#query;
    const names = [...this.#topics.values()].flatMap(({ table }) =>
      timestampNames(new ColumnChoice(table, this.#syntax, uses, this.#adaptation.concessions)),
    );
    return withTimesInUtc(this.#query, this.#syntax.statement, new Set(['_timestamp', ...names]));
  }

  async #rewrite(sql: string): Promise<void> {
    this.#query = { ...this.#query, sql };
    this.#syntax = await this.#parse();
    this.#topics = await this.#findTopics(this.#syntax);
  }

  async #explain(failure: EngineFailure): Promise<SqlError> {
    if (readMismatch(failure) !== undefined) {
      const message = 'the types of the columns have changed while the query was running';
      return new SqlError({ status: 409, type: 'QueryError', message, hint: 'run it again' });
    }
    const fields = [...this.#topics.values()].flatMap(({ table }) => [...table.columnNames().values()]);
    const columns = this.#topics.size === 0 ? [] : [...new Set([...fields, ...RECORD_COLUMNS])];
    const nested = [...this.#topics.values()].flatMap(({ table }) => nestedNames(table.fields));
    const found = explainFailure(failure, this.#query.sql, await this.#parts.catalog.topicNames(), columns, nested);
    const explained = { ...found, position: positionBefore(this.#insertions, found.position) };
    const searched = this.#adaptation.searchedRecords?.toLocaleString('en-US');
    if (searched === undefined) return new SqlError(explained);
    const limit = `only the newest ${searched} records were searched for fields; _decoded_value->>'name' reads any of them`;
    return new SqlError({ ...explained, hint: [explained.hint, limit].filter(Boolean).join('\n') });
  }

  async #fillMetadataTables(): Promise<void> {
    const { duck, kafka } = this.#parts;
    const names = this.#syntax.tables.filter(({ schema }) => schema.toLowerCase() === 'chronik');
    for (const name of new Set(names.map((each) => each.name.toLowerCase()))) await fillTable(name, kafka, duck);
  }

  #rowsMax(): number {
    const { format, rowsMax, sql } = this.#query;
    // The LIMIT of a query does not apply to the rows of its plan.
    if (EXPLAIN.test(sql)) return Number.POSITIVE_INFINITY;
    if (format !== 'json' && format !== 'cells') return rowsMax ?? Number.POSITIVE_INFINITY;
    return Math.min(rowsMax ?? this.#syntax.limit ?? ROWS_DEFAULT, JSON_ROWS_MAX);
  }
}
