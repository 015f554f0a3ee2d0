import { type IsoTime, isoTimeText } from '../../../base/index.ts';
import { compareScalars, dateOf, isLeaf, type Leaf, nanosOf, numberOf, type Scalar } from '../../values/index.ts';
import { compareAddresses } from '../document/addresses.ts';
import type { Document, Place } from '../document/document.ts';
import { type Field, forOrder } from '../document/field.ts';
import type { RequestFields } from '../document/request-fields.ts';
import { extremeOf, type PartBounds } from '../table/bounds.ts';
import type { Interval } from '../table/narrowing.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { LeafTest } from '../table/vector.ts';
import { dateStyle } from '../time/date-style.ts';
import { isObject, listOf, Options } from './json-object.ts';
import { SearchError } from './search-error.ts';

/** A time with digits that are finer than milliseconds, which no double holds. */
type FineTime = Pick<IsoTime, 'ms' | 'nanos'>;

/** Null: the document has no such value. */
export type SortValue = Exclude<Scalar, boolean> | FineTime | null;

export interface SortKey {
  readonly name: string;
  readonly isDescending: boolean;
  /** The ascending order. */
  readonly compare: (a: NonNullable<SortValue>, b: NonNullable<SortValue>) => number;
  readonly valueOf: (document: Document, score: number) => SortValue;
  /** Converts a value for the response. */
  readonly shown: (value: SortValue) => SortValue;
  /** Parses a value of `search_after`. */
  readonly read: (given: unknown) => SortValue;
  /** Sorts documents without a value first, instead of last. */
  readonly isMissingFirst: boolean;
  /** No record of a part ranks above this value. Undefined if that is not known. */
  readonly bestIn?: ((part: PartBounds) => number | undefined) | undefined;
  /** As `valueOf` for the rows of a table, where that needs no document. */
  readonly ofRows?: ((table: Table) => ((row: number, score: number) => SortValue) | undefined) | undefined;
  /** The rows that rank above a value, or with `orEqual` not below it. Undefined if that takes their documents. */
  readonly rowsAbove?: ((table: Table, rows: Rows, limit: SortValue, orEqual: boolean) => Rows) | undefined;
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
  const keys = (given.length === 0 ? entriesOf('_timestamp:desc') : given).map(([name, options]) =>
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
  const field = forOrder(fields.find(asked === '_doc' || asked === '_shard_doc' ? '_offset' : asked));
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
    const isDate = typeof given === 'string' && (dates.hasFormat || field.isTime) && nanosOf(given) === 0;
    return (isDate ? dates.read(given) : undefined) ?? sortValueOf(given, field) ?? null;
  };
  const shown = (value: SortValue): SortValue => {
    // Whatever the format, `search_after` needs all digits.
    if (typeof value === 'object') return value && isoTimeText(value);
    return dates.hasFormat && typeof value === 'number' ? dates.print(value) : value;
  };
  const shared = { isDescending, compare: orderOf(field), isMissingFirst: missing === '_first', read, shown };
  if (isScore) return { ...shared, name: '_score', valueOf: (_, score) => score, ofRows: () => (_, score) => score };
  const { place, name } = fields.need(field);
  const rowsAbove: SortKey['rowsAbove'] = (table, rows, limit, orEqual) =>
    limit === null && orEqual ? rows : table.select(field, ranksAbove(limit, orEqual, field, isDescending), rows);
  const bestIn: SortKey['bestIn'] = (part) => extremeOf(part, field, isDescending);
  if (place !== undefined) return { ...shared, name, valueOf: (document) => document[place], rowsAbove, bestIn };
  const instead = missing === '_first' || missing === '_last' ? null : read(missing);
  const ofDocument: SortKey['valueOf'] = (document) => chosen(field, document, mode) ?? instead;
  const ofRows: SortKey['ofRows'] = (table) => {
    const [vector, other] = table.vectorsOf(field) ?? [];
    if (field.isKeyword || other !== undefined || vector?.times?.inEachRow() === undefined) return undefined;
    return (row) => {
      const time = vector.timeAt(row);
      return time.nanos === 0 ? time.ms : time;
    };
  };
  // The best of a row's values decides, so the row ranks above a limit exactly if one of them does.
  const isBestValue = missing === '_last' && mode === (isDescending ? 'max' : 'min');
  const isOwnValue = missing === '_last' && (mode === 'min' || mode === 'max');
  return {
    ...shared,
    name,
    valueOf: ofDocument,
    ofRows,
    ...(isBestValue && { rowsAbove }),
    ...(isOwnValue && { bestIn }),
  };
}

const coarse = (value: NonNullable<SortValue>): Scalar => (typeof value === 'object' ? value.ms : value);
const finer = (value: NonNullable<SortValue>): number => (typeof value === 'object' ? value.nanos : 0);

/** IP addresses come before other text, in their own order, unless they are requested as `.keyword`. */
function orderOf({ isKeyword }: Field): SortKey['compare'] {
  return (a, b) =>
    (typeof a === 'string' && typeof b === 'string' && !isKeyword ? compareAddresses(a, b) : 0) ||
    compareScalars(coarse(a), coarse(b)) ||
    finer(a) - finer(b);
}

/** Any value ranks above null. */
function ranksAbove(limit: SortValue, orEqual: boolean, field: Field, isDescending: boolean): LeafTest {
  const compare = orderOf(field);
  const matches = (leaf: Leaf): boolean => {
    const value = sortValueOf(leaf, field);
    if (value === undefined || limit === null) return value !== undefined;
    const order = compare(value, limit) * (isDescending ? 1 : -1);
    return order > 0 || (order === 0 && orEqual);
  };
  if (typeof limit === 'string' || limit === null) return { matches };
  const end = Number(coarse(limit));
  const numbers: Interval = isDescending ? [end, Infinity] : [-Infinity, end];
  return { matches, numbers, times: field.isKeyword ? undefined : numbers };
}

/** Date and numeric strings sort by their value, unless requested as `.keyword`. `007` stays text. */
function sortValueOf(leaf: Leaf, { isKeyword, place }: Field): NonNullable<SortValue> | undefined {
  if (typeof leaf === 'boolean') return Number(leaf);
  if (typeof leaf !== 'string') return Number.isNaN(leaf) ? undefined : numberOf(leaf);
  if (isKeyword && (place === undefined || place === 'topic')) return leaf;
  const ms = dateOf(leaf);
  if (ms === undefined) return (/^-?0\d|e/i.test(leaf) ? undefined : numberOf(leaf)) ?? leaf;
  const nanos = nanosOf(leaf);
  return nanos === 0 ? ms : { ms, nanos };
}

function chosen(field: Field, document: Document, mode: (typeof MODES)[number]): SortValue | undefined {
  const leaves = field.leaves(document);
  if (leaves.length === 1) return sortValueOf(leaves[0]!, field);
  const values = leaves.flatMap((leaf) => sortValueOf(leaf, field) ?? []).sort(orderOf(field));
  if (mode === 'min' || mode === 'max') return values.at(mode === 'min' ? 0 : -1);
  const all = values.filter((value) => typeof value !== 'string').map((value) => Number(coarse(value)));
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
    const { isDescending, isMissingFirst, compare } = keys[at]!;
    if (left === null || right === null) return (left === null) === isMissingFirst ? -1 : 1;
    const order = compare(left, right);
    if (order !== 0) return isDescending ? -order : order;
  }
  return 0;
}

/** Ties are in log order, reversed if the newest come first. */
export function comparePlaces({ time }: Sort, a: Omit<Ranked, 'sort'>, b: Omit<Ranked, 'sort'>): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition || (time === 'newest' ? b.offset - a.offset : a.offset - b.offset);
}
