// The functions of PostgreSQL's dialect that DuckDB's SQL cannot express. Arguments and results are texts.
import { stateError } from '../../sql-error.ts';
import { doubleText, floatText } from '../numbers.ts';
import { intervalText } from '../times.ts';
import { ARITHMETIC, decimalText, fitted, type Rounding, readDecimal, rounded } from './decimals.ts';
import { unsupported } from './failures.ts';
import { arrayItems, arrayText, engineText } from './input.ts';
import { jsonbContains, jsonbHas, jsonbKey, jsonbText } from './jsonb.ts';
import { formatNumber } from './number-formats.ts';
import { finderOf, type Match, matchesIn, readPattern, replaceMatches, splitAtMatches } from './patterns.ts';
import { formatTime, parseTime } from './time-formats.ts';
import { engineZone, fixedZone } from './zones.ts';

/** The engine's function that calls these. Its first argument is the name of one. */
export const COMPUTED_FUNCTION = 'chronik_postgres';

const readFloat = (text: string): number => Number(text.replace('inf', 'Infinity'));
/** Without groups, the whole match stands for them. */
const groupsOf = ({ groups }: Match): readonly (string | null)[] => (groups.length > 1 ? groups.slice(1) : groups);

function format(pattern: string, list: string): string {
  const values = JSON.parse(list) as (string | null)[];
  let next = 0;
  return pattern.replaceAll(/%(?:([1-9]\d*)\$)?(-?)(\d*)(.?)/gs, (all, position, left, width, kind) => {
    if (all === '%%') return '%';
    if (kind !== 's' && kind !== 'L') throw unsupported(`${all} in format`, 'use %s or %L');
    next = position === undefined ? next + 1 : Number(position);
    const value = values[next - 1];
    if (value === undefined) throw stateError('22023', 'too few arguments for format()');
    const quoted =
      value === null ? 'NULL' : `${value.includes('\\') ? 'E' : ''}'${value.replaceAll(/['\\]/g, '$&$&')}'`;
    const text = kind === 's' ? (value ?? '') : quoted;
    const padding = ' '.repeat(Math.max(0, Number(width) - [...text].length));
    return left === '' ? padding + text : text + padding;
  });
}

/** A null argument gives null without a call. */
export const COMPUTED = {
  input: engineText,
  array_input: (type, text) => JSON.stringify(arrayItems(text).map((item) => item && engineText(type, item))),
  array_text: (list) => arrayText(JSON.parse(list)),
  float4_text: (text) => floatText(Math.fround(readFloat(text))),
  float8_text: (text) => doubleText(readFloat(text)),
  interval_text: (months, days, micros) => intervalText(Number(months), Number(days), BigInt(micros)),
  arithmetic: (operator, a, b) => decimalText(ARITHMETIC[operator]!(readDecimal(a), readDecimal(b))),
  round: (rounding, text, scale) => decimalText(rounded(readDecimal(text), Number(scale), rounding as Rounding)),
  fit: (text, scale) => fitted(readDecimal(text), Number(scale)),
  zone: engineZone,
  fixed_zone: (seconds) => fixedZone(Number(seconds) / 60),
  format,
  format_number: (text, pattern) => formatNumber(readDecimal(text), pattern, false),
  format_float: (text, pattern) => formatNumber(readDecimal(text), pattern, true),
  format_time: (local, offset, pattern) => formatTime(BigInt(local), Number(offset), pattern),
  parse_time: (text, pattern) => parseTime(text, pattern, false),
  parse_date: (text, pattern) => parseTime(text, pattern, true),
  initcap: (text) =>
    text.replaceAll(
      /([\p{L}\p{Nd}])([\p{L}\p{Nd}]*)/gu,
      (_, first: string, rest: string) =>
        (first.toUpperCase().length === first.length ? first.toUpperCase() : first) + rest.toLowerCase(),
    ),
  re2(text, flags) {
    const { source, ignoresCase } = readPattern(text, flags);
    return (ignoresCase ? '(?i)' : '') + source;
  },
  test: (text, pattern, flags) => String(finderOf(pattern, flags, true)(text, 0) !== undefined),
  matches: (text, pattern, flags) => JSON.stringify(matchesIn(text, pattern, flags).map(groupsOf)),
  first_group: (text, pattern) => matchesIn(text, pattern, '').map(groupsOf)[0]?.[0] ?? null,
  first_match: (text, pattern) => matchesIn(text, pattern, '')[0]?.groups[0] ?? null,
  replace: replaceMatches,
  split: (text, pattern, flags) => JSON.stringify(splitAtMatches(text, pattern, flags)),
  jsonb: jsonbText,
  jsonb_key: jsonbKey,
  contains: (whole, part) => String(jsonbContains(whole, part)),
  has_key: (text, key) => String(jsonbHas(text, key)),
} satisfies Record<string, (...texts: string[]) => string | null>;

/** The SQL that calls one of them. The arguments must be texts. */
export function computed(name: keyof typeof COMPUTED, ...texts: readonly string[]): string {
  return `${COMPUTED_FUNCTION}('${name}', ${texts.join(', ')})`;
}
