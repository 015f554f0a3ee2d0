import type { Place } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { compareTexts, dateOf, type Leaf, numberOf } from '../document/values.ts';
import { SearchError } from '../request/search-error.ts';
import type { Interval, LeafTest } from '../table/vector.ts';
import { type DateStyle, noDate } from '../time/date-style.ts';
import { type Clause, leafClause } from './clause.ts';
import { type Bounds, UNKNOWN } from './prefilter.ts';

export interface RangeLimit {
  readonly value: unknown;
  readonly isIncluded: boolean;
}

export interface RangeOptions {
  readonly min?: RangeLimit | undefined;
  readonly max?: RangeLimit | undefined;
  readonly dates: DateStyle;
}

/** One end of a range, parsed as each type that values can be compared with. */
interface Limit {
  readonly number: number | bigint | undefined;
  readonly timeMs: number | undefined;
  readonly text: string;
  readonly isIncluded: boolean;
}

/**
 * Compares numbers, dates, and other text by its characters. With `.keyword`, all text is compared by its characters.
 */
export function rangeClause(field: Field, options: RangeOptions): Clause {
  const min = options.min && limitOf(field, options.min, options.dates, !options.min.isIncluded);
  const max = options.max && limitOf(field, options.max, options.dates, options.max.isIncluded);
  if (field.place !== undefined && field.place !== 'topic') return placeRange(field, field.place, min, max);
  const isMatch = (leaf: Leaf): boolean => {
    const low = min === undefined ? 1 : compare(leaf, min, field.isKeyword);
    if (low === undefined || low < 0 || (low === 0 && !min!.isIncluded)) return false;
    const high = max === undefined ? -1 : compare(leaf, max, field.isKeyword);
    return high !== undefined && (high < 0 || (high === 0 && max!.isIncluded));
  };
  const numbers = intervalOf(min, max, ({ number, timeMs }) => (number === undefined ? timeMs : Number(number)));
  const times = field.isKeyword ? undefined : intervalOf(min, max, ({ timeMs }) => timeMs);
  return leafClause(field, { matches: isMatch, numbers, times }, UNKNOWN);
}

function intervalOf(
  min: Limit | undefined,
  max: Limit | undefined,
  numberAt: (limit: Limit) => number | undefined,
): Interval | undefined {
  const low = min === undefined ? Number.NEGATIVE_INFINITY : numberAt(min);
  const high = max === undefined ? Number.POSITIVE_INFINITY : numberAt(max);
  return low === undefined || high === undefined ? undefined : [low, high];
}

function limitOf(field: Field, { value, isIncluded }: RangeLimit, dates: DateStyle, roundsUp: boolean): Limit {
  const text = String(value);
  const number = numberOf(typeof value === 'string' ? value.trim() : (value as Leaf));
  // For dates in a value, 2026 is a year.
  const timeMs = field.isKeyword && !field.isTime ? undefined : dates.read(field.isTime ? value : text, roundsUp);
  // An invalid date, such as 30 February, would otherwise be compared as text.
  const looksLikeDate = !field.isKeyword && /^\d{4}-\d\d-\d\d(?:$|T\d)/.test(text);
  if (timeMs === undefined && (field.isTime || looksLikeDate || (dates.hasFormat && number === undefined)))
    throw noDate(value, dates);
  return { number: field.isTime ? undefined : number, timeMs, text, isIncluded };
}

/** Negative if the leaf is below the limit; undefined if the two can't be compared. */
function compare(leaf: Leaf, { number, timeMs, text }: Limit, isKeyword: boolean): number | undefined {
  if (typeof leaf === 'boolean') return /^(?:true|false)$/.test(text) ? compareTexts(String(leaf), text) : undefined;
  if (typeof leaf === 'string' && isKeyword) return compareTexts(leaf, text);
  const own = numberOf(leaf);
  if (number !== undefined && own !== undefined) return own < number ? -1 : own > number ? 1 : 0;
  const ownMs = own ?? dateOf(leaf);
  if (timeMs !== undefined) return ownMs === undefined ? undefined : Number(ownMs) - timeMs;
  return typeof leaf === 'string' && number === undefined ? compareTexts(leaf, text) : undefined;
}

/** Offsets, partitions and times are integers, so both limits can be inclusive. */
function placeRange(field: Field, place: Bounds['field'], low: Limit | undefined, high: Limit | undefined): Clause {
  const numberAt = (limit: Limit): number => {
    const number = place === 'timestamp' ? limit.timeMs : Number(limit.number);
    if (number === undefined || Number.isNaN(number))
      throw new SearchError(`[range] needs numbers for [${field.asked}]`);
    return number;
  };
  const min = low === undefined ? Number.NEGATIVE_INFINITY : above(numberAt(low), low.isIncluded);
  const max = high === undefined ? Number.POSITIVE_INFINITY : -above(-numberAt(high), high.isIncluded);
  const matches = (at: Place): boolean => at[place] >= min && at[place] <= max;
  const test: LeafTest = { matches: (leaf) => Number(leaf) >= min && Number(leaf) <= max, numbers: [min, max] };
  return leafClause(field, test, { kind: 'place', field: place, matches, bounds: { field: place, min, max } });
}

/** The smallest integer that is in the range. */
function above(number: number, isIncluded: boolean): number {
  const next = Math.ceil(number);
  return next === number && !isIncluded ? next + 1 : next;
}
