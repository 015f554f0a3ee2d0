import type { Document, Place } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { type Leaf, numberOf, textOf } from '../document/values.ts';
import { SearchError } from '../request/search-error.ts';
import { normalText } from '../text/words.ts';
import { type Clause, plainClause } from './clause.ts';
import { parseDate, parseDateMath } from './dates.ts';
import { type Bounds, UNKNOWN } from './prefilter.ts';

export interface RangeLimit {
  readonly value: unknown;
  readonly isIncluded: boolean;
}

export interface RangeOptions {
  readonly min?: RangeLimit | undefined;
  readonly max?: RangeLimit | undefined;
  readonly nowMs: number;
  readonly zoneMs?: number;
  /** Numbers are seconds instead of milliseconds. */
  readonly isInSeconds?: boolean;
}

/** One end of a range, in each of the ways in which values can be compared with it. */
interface Limit {
  readonly number: number | bigint | undefined;
  readonly timeMs: number | undefined;
  readonly text: string | undefined;
  readonly isIncluded: boolean;
}

/** Compares numbers, dates, and other text by its characters. */
export function rangeClause(field: Field, options: RangeOptions): Clause {
  const isTime = field.place === 'timestamp';
  const min = options.min && limitOf(options.min, options, isTime, !options.min.isIncluded);
  const max = options.max && limitOf(options.max, options, isTime, options.max.isIncluded);
  if (field.place !== undefined && field.place !== 'topic') return placeRange(field, field.place, min, max);
  const isMatch = (leaf: Leaf): boolean => {
    const low = min === undefined ? 1 : compare(leaf, min);
    if (low === undefined || low < 0 || (low === 0 && !min!.isIncluded)) return false;
    const high = max === undefined ? -1 : compare(leaf, max);
    return high !== undefined && (high < 0 || (high === 0 && max!.isIncluded));
  };
  return plainClause((document: Document) => field.leaves(document).some(isMatch), UNKNOWN, 1);
}

function limitOf(limit: RangeLimit, options: RangeOptions, isTime: boolean, roundsUp: boolean): Limit {
  const { value, isIncluded } = limit;
  const text = typeof value === 'string' ? value.trim() : undefined;
  const number = numberOf((text ?? value) as Leaf);
  // Four digits are a year where a date is expected.
  const isYear = text !== undefined && /^\d{4}$/.test(text);
  const timeMs =
    text !== undefined && (number === undefined || isYear)
      ? parseDateMath(text, { ...options, roundsUp })
      : number === undefined
        ? undefined
        : Number(number) * (options.isInSeconds === true ? 1_000 : 1);
  if (isTime && timeMs === undefined)
    throw new SearchError(`[${String(value)}] is no date: write 2026-01-31T12:00:00Z, now-1h or milliseconds`);
  return { number, timeMs, text: text === undefined ? undefined : normalText(text), isIncluded };
}

/** Negative if the leaf is below the limit; undefined if the two can't be compared. */
function compare(leaf: Leaf, { number, timeMs, text }: Limit): number | undefined {
  if (typeof leaf === 'boolean') return undefined;
  const own = numberOf(leaf);
  if (number !== undefined && own !== undefined) return own < number ? -1 : own > number ? 1 : 0;
  if (timeMs !== undefined) {
    const ownMs = typeof leaf === 'string' && own === undefined ? parseDate(leaf) : own;
    return ownMs === undefined ? undefined : Number(ownMs) - timeMs;
  }
  const ownText = typeof leaf === 'string' ? textOf(leaf) : undefined;
  return ownText === undefined || text === undefined ? undefined : ownText < text ? -1 : ownText > text ? 1 : 0;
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
  return plainClause(matches, { kind: 'place', field: place, matches, bounds: { field: place, min, max } }, 1);
}

/** The smallest integer that is in the range. */
function above(number: number, isIncluded: boolean): number {
  const next = Math.ceil(number);
  return next === number && !isIncluded ? next + 1 : next;
}
