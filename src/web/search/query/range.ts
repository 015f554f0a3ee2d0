import { parseIsoTime } from '../../../base/index.ts';
import { compareTexts, dateOf, type Leaf, nanosOf, numberOf } from '../../values/index.ts';
import { type AddressRange, parseAddress, versionRange } from '../document/addresses.ts';
import type { Place } from '../document/document.ts';
import { type Field, forOrder, inUnitOf } from '../document/field.ts';
import { isWholeKey, longIn } from '../document/long-keys.ts';
import { SearchError } from '../request/search-error.ts';
import type { Interval } from '../table/narrowing.ts';
import type { LeafTest } from '../table/vector.ts';
import { type DateStyle, noDate } from '../time/date-style.ts';
import { type Clause, leafClause } from './clause.ts';
import type { QueryContext } from './context.ts';
import { ALL, type Bounds, UNKNOWN } from './prefilter.ts';
import { addressClause } from './whole-values.ts';

export interface RangeLimit {
  readonly value: unknown;
  readonly isIncluded: boolean;
}

export interface RangeOptions {
  readonly min?: RangeLimit | undefined;
  readonly max?: RangeLimit | undefined;
  readonly dates: DateStyle;
  /** `10:00` is that instant, as in SQL. Elasticsearch takes `> 10:00` and `<= 10:00` for the end of that minute. */
  readonly hasExactTimes?: boolean | undefined;
}

/** One end of a range, parsed as each type that values can be compared with. */
interface Limit {
  readonly number: number | bigint | undefined;
  readonly timeMs: number | undefined;
  /** Nanoseconds after `timeMs`. */
  readonly nanos: number;
  readonly text: string;
  readonly isIncluded: boolean;
}

/**
 * Compares numbers, dates, IP addresses, and other text by its characters. With `.keyword`, all text is compared by its
 * characters.
 */
export function rangeClause(given: Field, options: RangeOptions, { fields }: QueryContext): Clause {
  const field = forOrder(given);
  const min = options.min && limitOf(field, options.min, options, !options.min.isIncluded);
  const max = options.max && limitOf(field, options.max, options, options.max.isIncluded);
  const addresses = field.isContent && !field.isKeyword ? addressRange(min, max) : undefined;
  if (addresses !== undefined) return addressClause(field, [addresses]);
  if (field.place !== undefined && field.place !== 'topic') return placeRange(field, field.place, min, max);
  const limits = [min, max].filter((limit) => limit !== undefined);
  if (limits.some(({ number, timeMs }) => number === undefined && timeMs !== undefined))
    fields.compared.asTimes.add(field.asked);
  const isKeyRange = isWholeKey(field) && limits.some(({ number }) => number !== undefined);
  fields.compared.hasKeyRange ||= isKeyRange;
  const isMatch = (given: Leaf): boolean => {
    const leaf = isKeyRange ? (longIn(given) ?? given) : given;
    const low = min === undefined ? 1 : compare(leaf, min, field.isKeyword);
    if (low === undefined || low < 0 || (low === 0 && !min!.isIncluded)) return false;
    const high = max === undefined ? -1 : compare(leaf, max, field.isKeyword);
    return high !== undefined && (high < 0 || (high === 0 && max!.isIncluded));
  };
  const numbers = intervalOf(min, max, ({ number, timeMs }) => (number === undefined ? timeMs : Number(number)));
  const times = field.isKeyword ? undefined : intervalOf(min, max, ({ timeMs }) => timeMs);
  const clause = leafClause(field, { matches: isMatch, numbers, times }, UNKNOWN);
  if (numbers === undefined || times === undefined) return clause;
  const range = { field, min: Math.min(numbers[0], times[0]), max: Math.max(numbers[1], times[1]) };
  return { ...clause, prefilter: { kind: 'maybe', of: ALL, range } };
}

/** Undefined unless all limits are addresses. An open end stays within the version of the other. */
function addressRange(min: Limit | undefined, max: Limit | undefined): AddressRange | undefined {
  const [low, high] = [min, max].map((limit) => limit && parseAddress(limit.text));
  const known = low ?? high;
  if (known === undefined || (min && low === undefined) || (max && high === undefined)) return undefined;
  const [first, last] = versionRange(known);
  return [
    low === undefined ? first : low + BigInt(!min!.isIncluded),
    high === undefined ? last : high - BigInt(!max!.isIncluded),
  ];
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

function limitOf(field: Field, limit: RangeLimit, options: RangeOptions, isEnd: boolean): Limit {
  const { dates, hasExactTimes = false } = options;
  const [value, isIncluded] = [inUnitOf(field, limit.value, dates.hasFormat), limit.isIncluded];
  const text = String(value);
  const time = parseIsoTime(text);
  const roundsUp = isEnd && (time === undefined || !(hasExactTimes || time.fractionDigits > 0));
  const number = numberOf(typeof value === 'string' ? value.trim() : (value as Leaf));
  // For dates in a value, 2026 is a year.
  const timeMs = field.isKeyword && !field.isTime ? undefined : dates.read(field.isTime ? value : text, roundsUp);
  // An invalid date, such as 30 February, would otherwise be compared as text.
  const looksLikeDate = !field.isKeyword && /^\d{4}-\d\d-\d\d(?:$|[T ]\d)/.test(text);
  if (timeMs === undefined && (field.isTime || looksLikeDate || (dates.hasFormat && number === undefined)))
    throw noDate(value, dates);
  const nanos = roundsUp ? 999_999 : (time?.nanos ?? 0);
  return { number: field.isTime ? undefined : number, timeMs, nanos, text, isIncluded };
}

/** Negative if the leaf is below the limit; undefined if the two can't be compared. */
function compare(leaf: Leaf, { number, timeMs, nanos, text }: Limit, isKeyword: boolean): number | undefined {
  if (typeof leaf === 'boolean') return /^(?:true|false)$/.test(text) ? compareTexts(String(leaf), text) : undefined;
  if (typeof leaf === 'string' && isKeyword) return compareTexts(leaf, text);
  const own = numberOf(leaf);
  if (number !== undefined && own !== undefined) return own < number ? -1 : own > number ? 1 : 0;
  const ownMs = own ?? dateOf(leaf);
  if (timeMs !== undefined) return ownMs === undefined ? undefined : Number(ownMs) - timeMs || nanosOf(leaf) - nanos;
  return typeof leaf === 'string' && number === undefined ? compareTexts(leaf, text) : undefined;
}

/** Offsets, partitions and times are integers, so both limits can be inclusive. */
function placeRange(field: Field, place: Bounds['field'], low: Limit | undefined, high: Limit | undefined): Clause {
  const numberAt = (limit: Limit): number => {
    const number = place === 'timestamp' ? limit.timeMs! + (limit.nanos > 0 ? 0.5 : 0) : Number(limit.number);
    if (Number.isNaN(number)) throw new SearchError(`[range] needs numbers for [${field.asked}]`);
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
