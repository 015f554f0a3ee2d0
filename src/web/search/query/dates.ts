import { SearchError } from '../request/search-error.ts';

const ISO =
  /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d{1,9}))?)?)?\s?(Z|[+-]\d\d(?::?\d\d)?)?)?)?)?$/;
const MATH = /([+-]\d+|\/)([yMwdhHms])/y;
const UNITS_MS: Readonly<Record<string, number>> = {
  w: 604_800_000,
  d: 86_400_000,
  h: 3_600_000,
  H: 3_600_000,
  m: 60_000,
  s: 1_000,
};

/** Milliseconds since 1970 of a date in ISO 8601; undefined if the text is none. `zoneMs`: of dates without a time zone. */
export function parseDate(text: string, zoneMs = 0): number | undefined {
  const found = ISO.exec(text);
  if (found === null) return undefined;
  const [, year, month = '01', day = '01', hour = '00', minute = '00', second = '00', fraction = '', zone] = found;
  const ms = Date.UTC(+year!, +month - 1, +day, +hour, +minute, +second, Number(fraction.padEnd(3, '0').slice(0, 3)));
  const isValid = +month >= 1 && +month <= 12 && +day >= 1 && +day <= 31 && +hour < 25 && +minute < 60 && +second < 61;
  return isValid ? ms - (zone === undefined ? zoneMs : parseZone(zone)!) : undefined;
}

/** Offset from UTC of a zone such as +02:00, in milliseconds. Undefined for a name such as Europe/Berlin. */
export function parseZone(zone: string): number | undefined {
  if (zone === 'Z' || zone === 'UTC') return 0;
  const found = /^([+-])(\d\d)(?::?(\d\d))?$/.exec(zone);
  if (found === null) return undefined;
  const minutes = Number(found[2]) * 60 + Number(found[3] ?? 0);
  return (found[1] === '-' ? -minutes : minutes) * 60_000;
}

interface DateOptions {
  readonly nowMs: number;
  readonly zoneMs?: number;
  /** Rounding (`now/d`) gives the last millisecond instead of the first. */
  readonly roundsUp?: boolean;
}

/**
 * A date, or a calculation with one: `now-1d/d`, `2026-01-31||+1M`. Undefined if the text begins like neither. Throws SearchError for a wrong
 * calculation.
 */
export function parseDateMath(text: string, { nowMs, zoneMs = 0, roundsUp = false }: DateOptions): number | undefined {
  let ms: number | undefined;
  let math = '';
  if (/^now(?![a-z])/i.test(text)) {
    ms = nowMs;
    math = text.slice(3);
  } else {
    const [date = '', more = ''] = text.split('||', 2);
    ms = parseDate(date, zoneMs);
    math = more;
  }
  if (ms === undefined || math === '') return ms;
  MATH.lastIndex = 0;
  while (MATH.lastIndex < math.length) {
    const step = MATH.exec(math);
    if (step === null)
      throw new SearchError(`[${text}] is no date: calculate as in now-7d/d`, 'illegal_argument_exception');
    const [, amount = '', unit = ''] = step;
    ms = amount === '/' ? rounded(ms, unit, zoneMs, roundsUp) : added(ms, Number(amount), unit);
  }
  return ms;
}

function added(ms: number, amount: number, unit: string): number {
  const unitMs = UNITS_MS[unit];
  if (unitMs !== undefined) return ms + amount * unitMs;
  const date = new Date(ms);
  const months = date.getUTCMonth() + amount * (unit === 'y' ? 12 : 1);
  // The last day of a shorter month, not the first days of the next one.
  const lastDay = new Date(Date.UTC(date.getUTCFullYear(), months + 1, 0)).getUTCDate();
  date.setUTCMonth(months, Math.min(date.getUTCDate(), lastDay));
  return date.getTime();
}

function rounded(ms: number, unit: string, zoneMs: number, up: boolean): number {
  const start = startOf(ms + zoneMs, unit) - zoneMs;
  return up ? added(start, 1, unit) - 1 : start;
}

/** The start of the year, month, week (from Monday), day, hour … that a time is in. */
export function startOf(ms: number, unit: string): number {
  const date = new Date(ms);
  if (unit === 'y') return Date.UTC(date.getUTCFullYear(), 0);
  if (unit === 'M') return Date.UTC(date.getUTCFullYear(), date.getUTCMonth());
  // 1970 began on a Thursday.
  const shiftMs = unit === 'w' ? 3 * UNITS_MS['d']! : 0;
  const unitMs = UNITS_MS[unit]!;
  return Math.floor((ms + shiftMs) / unitMs) * unitMs - shiftMs;
}
