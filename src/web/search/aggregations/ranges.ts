import { type Leaf, numberOf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Clause, NO_MATCH, selectRows } from '../query/clause.ts';
import { isObject, type JsonObject, listOf, Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Rows, without } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { LeafTest } from '../table/vector.ts';
import { noDate } from '../time/date-style.ts';
import { type Aggregation, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import { doubleText, timeIn, type ValueSource } from './source.ts';

interface Part {
  readonly has: (document: Document) => boolean;
  /** Selects the bucket's rows from their columns; undefined if the documents must be decoded instead. */
  readonly select?: ((table: Table, rows: Rows) => Rows | undefined) | undefined;
  readonly key: string;
  /** The bucket's fields in the response, besides its count and sub-aggregations. */
  readonly head?: JsonObject;
}

/** One bucket for each part; a document may be in several. */
function parted(parts: readonly Part[], buckets: Buckets, finish: (found: JsonObject[]) => JsonObject): Aggregation {
  return aggregation<Bucket[]>({
    start: () => parts.map(() => buckets.create()),
    add(state, document: Document) {
      for (let at = 0; at < parts.length; at++) if (parts[at]!.has(document)) buckets.add(state[at]!, document);
    },
    addRows(state, table, rows) {
      for (const [at, { has, select }] of parts.entries())
        buckets.addRows(state[at]!, table, select?.(table, rows) ?? rows.filter((row) => has(table.document(row))));
      return true;
    },
    merge(into, from) {
      for (const [at, bucket] of from.entries()) buckets.merge(into[at]!, bucket);
    },
    finish: (state) => finish(state.map((bucket, at) => ({ ...parts[at]!.head, ...buckets.finish(bucket) }))),
  });
}

function byKey(parts: readonly Part[], found: readonly JsonObject[]): JsonObject {
  return Object.fromEntries(found.map((each, at) => [parts[at]!.key, each]));
}

function single(part: Omit<Part, 'key'>, buckets: Buckets): Aggregation {
  return parted([{ ...part, key: '' }], buckets, ([found]) => found!);
}

function matchesOf(clause: Clause): Omit<Part, 'key'> {
  return {
    has: (document) => clause.score(document) !== NO_MATCH,
    select: (table, rows) => selectRows(clause, table, rows),
  };
}

export function filter(clause: Clause, buckets: Buckets): Aggregation {
  return single(matchesOf(clause), buckets);
}

export function missing(_: Options, source: ValueSource, buckets: Buckets): Aggregation {
  const select: Part['select'] = (table, rows) =>
    source.vectors(table) &&
    without(rows, table.select(source.field, { matches: () => true, isAlwaysTrue: true }, rows));
  return single({ has: (document) => source.leaves(document).length === 0, select }, buckets);
}

export function filters(options: Options, buckets: Buckets, compile: (query: unknown) => Clause): Aggregation {
  const given = options.any('filters');
  if (!isObject(given) && !Array.isArray(given))
    throw new SearchError('[filters] needs named queries, or a list of queries, in [filters]');
  const own = Object.entries(given).map(([key, query]): Part => ({ key, ...matchesOf(compile(query)) }));
  const otherKey = options.string('other_bucket_key');
  const other: Part = {
    key: otherKey ?? '_other_',
    has: (document) => !own.some(({ has }) => has(document)),
    select: (table, rows) => own.reduce((left, { select }) => without(left, select!(table, left)!), rows),
  };
  const parts = (options.boolean('other_bucket') ?? otherKey !== undefined) ? [...own, other] : own;
  return parted(parts, buckets, (found) => ({ buckets: Array.isArray(given) ? found : byKey(parts, found) }));
}

/** Range buckets; `from` is inclusive and `to` exclusive. */
export function ranges(options: Options, source: ValueSource, buckets: Buckets, isOfDates: boolean): Aggregation {
  const { dates } = source;
  const isKeyed = options.boolean('keyed') === true;
  const given = listOf(options.any('ranges')).map((each) => {
    const range = new Options(each, 'ranges');
    const read = { key: range.string('key'), from: range.any('from') ?? undefined, to: range.any('to') ?? undefined };
    range.end();
    return read;
  });
  if (given.length === 0) throw options.wrong('ranges', 'at least one range');
  const isNumber = (bound: unknown): boolean => bound === undefined || numberOf(bound as Leaf) !== undefined;
  const isTime = isOfDates || source.isTime || !given.every(({ from, to }) => isNumber(from) && isNumber(to));
  const limitOf = (bound: unknown, open: number): number => {
    if (bound === undefined) return open;
    const limit = isTime ? dates.read(bound) : Number(bound);
    if (limit === undefined) throw noDate(bound, dates);
    return limit;
  };
  const textOf = (limit: number): string => (Number.isFinite(limit) ? (isTime ? dates.print : doubleText)(limit) : '*');
  const headOf = (name: string, limit: number): JsonObject =>
    Number.isFinite(limit) ? { [name]: limit, ...(isTime && { [`${name}_as_string`]: textOf(limit) }) } : {};
  const parts = given
    .map(({ key, from, to }) => ({ key, from: limitOf(from, -Infinity), to: limitOf(to, Infinity) }))
    .sort((a, b) => a.from - b.from || a.to - b.to || 0)
    .map(({ from, to, key = `${textOf(from)}-${textOf(to)}` }): Part => {
      const isWithin = (value: number | undefined): boolean => value !== undefined && value >= from && value < to;
      const head = { ...(!isKeyed && { key }), ...headOf('from', from), ...headOf('to', to) };
      const test: LeafTest = { matches: (leaf) => isWithin(timeIn(leaf)), numbers: [from, to], times: [from, to] };
      const select: Part['select'] = (table, rows) => source.vectors(table) && table.select(source.field, test, rows);
      return { key, head, select, has: (document) => source.leaves(document).some(test.matches) };
    });
  return parted(parts, buckets, (found) => ({ buckets: isKeyed ? byKey(parts, found) : found }));
}
