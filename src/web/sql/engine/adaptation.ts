import { RESCALE } from '../postgres/computed/decimals.ts';
import { VARYING_SCALES } from '../postgres/types.ts';
import { UNSTORED } from '../stored/stored-values.ts';
import { type EngineFailure, nearest, readMismatch } from './failures.ts';
import type { EngineParts } from './parts.ts';
import type { Syntax } from './syntax.ts';
import type { TopicTable } from './topic-table.ts';
import { type Concessions, NO_CONCESSIONS } from './view-columns.ts';
import type { TopicView, Views } from './views.ts';

/**
 * Number of records sampled after one that did not fit its type. Grows with each retry, to keep the number of attempts
 * low.
 */
const FIRST_RECORDS = 200;
const GROWTH = 4;
/** Number of newest records searched for a missing field; fewer if its name looks like a typo. */
const SEARCHED_RECORDS = 1_000_000;
const MISTYPED_RECORDS = 20_000;
/** The engine takes the first name of `error.code` for a table if there is no such column. */
const NO_COLUMN = /does not have a column|^Referenced table .* not found/;
const NO_FIELD = /^(Could not find key|Cannot extract field)/;
const TIME_AS_TEXT =
  /^(No function matches .*\((TIMESTAMP|DATE)|invalid (timestamp|date) field format|(timestamp|date) field value out of range)/;

/** Adapts types and fallbacks after each failed attempt of a query. */
export class Adaptation {
  readonly concessions: Concessions = { ...NO_CONCESSIONS };
  /** Number of records searched for a missing field; undefined if the whole topic was searched. */
  searchedRecords: number | undefined;
  /** The scale for PostgreSQL's numerics that have none. */
  numericScale: number = VARYING_SCALES.usual;
  readonly #parts: EngineParts;
  readonly #signal: AbortSignal;
  #records = FIRST_RECORDS;
  #hasSearched = false;
  /** Tables switched to decoding on a guess, since the query's own JSON functions fail with the same message. */
  #guessed: TopicTable[] = [];

  constructor(parts: EngineParts, signal: AbortSignal) {
    this.#parts = parts;
    this.#signal = signal;
  }

  /** Returns false if another attempt would not help. */
  async adapt(failure: EngineFailure, views: Views, syntax: Syntax): Promise<boolean> {
    if (failure.type === 'NoText') return true;
    if (failure.message.startsWith(RESCALE) && this.numericScale === VARYING_SCALES.usual) {
      this.numericScale = failure.message.endsWith('whole') ? VARYING_SCALES.whole : VARYING_SCALES.fraction;
      return true;
    }
    const mismatch = readMismatch(failure);
    if (mismatch !== undefined) {
      await this.#widen(views.byId.get(mismatch.view)!, mismatch);
      return true;
    }
    const topics = [...views.byId.values()];
    const unstored = views.byId.get(Number(new RegExp(`${UNSTORED} (\\d+)`).exec(failure.message)?.[1]))?.read;
    if (unstored?.usesColumns === true) {
      unstored.needRecords();
      return true;
    }
    const inColumns = topics.filter(({ read }) => read.usesColumns);
    if (inColumns.length > 0 && failure.message.includes(this.#parts.store!.folder)) {
      for (const { read } of inColumns) read.giveUp(failure.message);
      return true;
    }
    if (failure.message.startsWith('Malformed JSON')) {
      for (const table of this.#guessed) table.isDecoded = false;
      const unread = topics.map(({ table }) => table).filter((table) => !table.isDecoded);
      this.#guessed = this.#guessed.length > 0 ? [] : unread;
      for (const table of this.#guessed) table.isDecoded = true;
      return this.#guessed.length > 0;
    }
    if (TIME_AS_TEXT.test(failure.message) && topics.length > 0 && this.#concede('hasTextTimes')) return true;
    if (failure.type !== 'Binder' || topics.length === 0) return false;
    const isMissing = failure.subtype === 'COLUMN_NOT_FOUND' || NO_COLUMN.test(failure.message);
    const isAbsent = NO_FIELD.test(failure.message);
    if (isMissing && this.#concede('hasAllColumns')) return true;
    if (failure.message.includes('TIMESTAMP_NS') && this.#concede('hasNoNanos')) return true;
    if (isMissing || isAbsent || topics.some(({ columns }) => columns.hasUnknownTypes))
      if (await this.#search(topics, failure, syntax)) return true;
    return isAbsent && this.#concede('hasAbsentFields');
  }

  #concede(name: keyof Concessions): boolean {
    const isNew = !this.concessions[name];
    this.concessions[name] = true;
    return isNew;
  }

  async #widen(
    { table, checks, read }: TopicView,
    { check, partition, offset }: { readonly check: number; readonly partition: number; readonly offset: number },
  ): Promise<void> {
    const { catalog } = this.#parts;
    const { version } = table;
    const held = read.all.find((range) => range.partition === partition)?.held;
    await catalog.learn(table, [{ partition, held, from: offset, to: offset + 1 }], this.#signal);
    if (table.version === version && check < checks.length) table.widen(checks[check]!);
    // Partitions are read in order.
    const next = read.all
      .filter((range) => range.partition >= partition)
      .map((range) => (range.partition === partition ? { ...range, from: offset + 1 } : range));
    let left = this.#records;
    const first = next.map((range) => {
      const to = Math.min(range.to, range.from + left);
      left -= Math.max(0, to - range.from);
      return { ...range, to };
    });
    await catalog.learn(table, first, this.#signal);
    this.#records *= GROWTH;
  }

  /** Searches many more records for a missing field, at most once for each query. */
  async #search(topics: readonly TopicView[], { name }: EngineFailure, { words }: Syntax): Promise<boolean> {
    if (this.#hasSearched) return false;
    this.#hasSearched = true;
    const names = topics.flatMap(({ columns }) => [...columns.names.values()]);
    const count = name !== undefined && nearest(name, names) !== undefined ? MISTYPED_RECORDS : SEARCHED_RECORDS;
    for (const { table } of topics)
      if (!(await this.#parts.catalog.search(table, count, words, this.#signal))) this.searchedRecords = count;
    return true;
  }
}
