import type { Document, Place } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import type { RequestFields } from '../document/request-fields.ts';
import { compareScalars, dateOf, isLeaf, type Leaf, numberOf, type Scalar } from '../document/values.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Interval, LeafTest } from '../table/vector.ts';
import { dateStyle } from '../time/date-style.ts';
import { isObject, listOf, Options } from './json-object.ts';
import { SearchError } from './search-error.ts';

/** Null: the document has no such value. */
export type SortValue = Exclude<Scalar, boolean> | null;

export interface SortKey {
  readonly name: string;
  readonly isDescending: boolean;
  readonly valueOf: (document: Document, score: number) => SortValue;
  /** Converts a value for the response. */
  readonly shown: (value: SortValue) => SortValue;
  /** Parses a value of `search_after`. */
  readonly read: (given: unknown) => SortValue;
  /** Sorts documents without a value first, instead of last. */
  readonly isMissingFirst: boolean;
  /** Leaves out rows that rank below this value. Undefined if that takes their documents. */
  readonly narrow?: ((table: Table, rows: Rows, limit: NonNullable<SortValue>) => Rows) | undefined;
}

/** How hits are sorted. Ties are broken by the record's location, so that the order is total. */
export interface Sort {
  readonly keys: readonly SortKey[];
  /** Set if the sort is by time alone, which lets a search end early. */
  readonly time: 'newest' | 'oldest' | undefined;
  readonly usesScore: boolean;
}

export type Ranked = Pick<Place, 'topic' | 'partition' | 'offset'> & { readonly sort: readonly SortValue[] };

const KEYS_MAX = 8;
const MODES = ['min', 'max', 'sum', 'avg', 'median'] as const;

/** Without a sort the newest records come first. */
export function parseSort(sort: unknown, nowMs: number, fields: RequestFields): Sort {
  const given = listOf(sort).flatMap(entriesOf);
  if (given.length > KEYS_MAX) throw new SearchError(`[sort] may have ${KEYS_MAX} fields`);
  const keys = (given.length === 0 ? entriesOf('timestamp:desc') : given).map(([name, options]) =>
    sortKey(name, new Options(isObject(options) ? options : { order: options }, 'sort'), nowMs, fields),
  );
  const [first] = keys;
  const time = keys.length > 1 || first!.name !== 'timestamp' ? undefined : first!.isDescending ? 'newest' : 'oldest';
  return { keys, time, usesScore: keys.some(({ name }) => name === '_score') };
}

function entriesOf(entry: unknown): [name: string, options: unknown][] {
  if (isObject(entry)) return Object.entries(entry);
  if (typeof entry !== 'string') throw new SearchError('[sort] needs names of fields, or objects such as {"a":"desc"}');
  const [, name = '', order] = /^(.*?)(?::(asc|desc))?$/s.exec(entry)!;
  return [[name, order]];
}

function sortKey(asked: string, options: Options, nowMs: number, fields: RequestFields): SortKey {
  if (asked === '_script' || asked === '_geo_distance') throw new SearchError(`[sort] does not support [${asked}]`);
  const isScore = asked === '_score';
  const field = fields.find(asked === '_doc' || asked === '_shard_doc' ? 'offset' : asked);
  const isDescending = (options.choice('order', ['asc', 'desc']) ?? (isScore ? 'desc' : 'asc')) === 'desc';
  const missing = options.any('missing') ?? '_last';
  const mode = options.choice('mode', MODES) ?? (isDescending ? 'max' : 'min');
  const dates = dateStyle(nowMs, options.string('format'));
  // No field is mapped, and each value has its own type.
  options.accept('unmapped_type');
  options.only('numeric_type', 'long', 'double', 'date');
  options.end();
  const read = (given: unknown): SortValue => {
    if (given === null || given === undefined) return null;
    if (!isLeaf(given)) throw new SearchError('[search_after] and [missing] need single values');
    const isDate = typeof given === 'string' && (dates.hasFormat || field.isTime);
    return (isDate ? dates.read(given) : undefined) ?? sortValueOf(given, field) ?? null;
  };
  const shown = (value: SortValue): SortValue =>
    dates.hasFormat && typeof value === 'number' ? dates.print(value) : value;
  const shared = { isDescending, isMissingFirst: missing === '_first', read, shown };
  if (isScore) return { ...shared, name: '_score', valueOf: (_, score) => score };
  const { place, name } = fields.need(field);
  const narrow: SortKey['narrow'] = (table, rows, limit) =>
    table.select(field, ranksWith(limit, field, isDescending), rows);
  if (place !== undefined) return { ...shared, name, valueOf: (document) => document[place], narrow };
  const instead = missing === '_first' || missing === '_last' ? null : read(missing);
  const isOwnValue = missing === '_last' && (mode === 'min' || mode === 'max');
  const ofDocument: SortKey['valueOf'] = (document) => chosen(field, document, mode) ?? instead;
  return { ...shared, name, valueOf: ofDocument, narrow: isOwnValue ? narrow : undefined };
}

/** Tests for values that are at least as good as `limit`. */
function ranksWith(limit: NonNullable<SortValue>, field: Field, isDescending: boolean): LeafTest {
  const matches = (leaf: Leaf): boolean => {
    const value = sortValueOf(leaf, field);
    return value !== undefined && compareScalars(value, limit) * (isDescending ? 1 : -1) >= 0;
  };
  if (typeof limit === 'string') return { matches };
  const numbers: Interval = isDescending ? [Number(limit), Infinity] : [-Infinity, Number(limit)];
  return { matches, numbers, times: field.isKeyword ? undefined : numbers };
}

/** Date and numeric strings sort by their value, unless requested as `.keyword`. `007` stays text. */
function sortValueOf(leaf: Leaf, { isKeyword, place }: Field): NonNullable<SortValue> | undefined {
  if (typeof leaf === 'boolean') return Number(leaf);
  if (typeof leaf !== 'string') return Number.isNaN(leaf) ? undefined : numberOf(leaf);
  if (isKeyword && (place === undefined || place === 'topic')) return leaf;
  return dateOf(leaf) ?? (/^-?0\d|e/i.test(leaf) ? undefined : numberOf(leaf)) ?? leaf;
}

function chosen(field: Field, document: Document, mode: (typeof MODES)[number]): SortValue | undefined {
  const leaves = field.leaves(document);
  if (leaves.length === 1) return sortValueOf(leaves[0]!, field);
  const values = leaves.flatMap((leaf) => sortValueOf(leaf, field) ?? []).sort(compareScalars);
  if (mode === 'min' || mode === 'max') return values.at(mode === 'min' ? 0 : -1);
  const all = values.filter((value) => typeof value !== 'string').map(Number);
  if (all.length === 0) return undefined;
  const numbers = mode === 'median' ? all.slice((all.length - 1) >> 1, (all.length >> 1) + 1) : all;
  return numbers.reduce((sum, number) => sum + number, 0) / (mode === 'sum' ? 1 : numbers.length);
}

/** Negative if `a` comes before `b`. */
export function compareRanked(sort: Sort, a: Ranked, b: Ranked): number {
  return compareValues(sort.keys, a.sort, b.sort) || comparePlaces(sort, a, b);
}

export function compareValues(keys: readonly SortKey[], a: readonly SortValue[], b: readonly SortValue[]): number {
  for (let at = 0; at < keys.length; at++) {
    const left = a[at]!;
    const right = b[at]!;
    if (left === right) continue;
    const { isDescending, isMissingFirst } = keys[at]!;
    if (left === null || right === null) return (left === null) === isMissingFirst ? -1 : 1;
    const order = compareScalars(left, right);
    if (order !== 0) return isDescending ? -order : order;
  }
  return 0;
}

/** Ties are in log order, reversed if the newest come first. */
export function comparePlaces({ time }: Sort, a: Omit<Ranked, 'sort'>, b: Omit<Ranked, 'sort'>): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition || (time === 'newest' ? b.offset - a.offset : a.offset - b.offset);
}
