import { type DateParser, type DateParts, parseDate, timeOf, type Zone } from '../../values/index.ts';
import { SearchError } from '../request/search-error.ts';

/** The date format of a request and its response. */
export interface DateFormat {
  readonly parse: DateParser;
  readonly print: (ms: number, zone: Zone) => string;
}

const FORMAT_LENGTH_MAX = 200;
const MONTHS = 'January February March April May June July August September October November December'.split(' ');
const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** Elasticsearch's names for patterns; each may have `strict_` before it. */
const NAMED: ReadonlyMap<string, string> = new Map([
  ['basic_date', 'yyyyMMdd'],
  ['basic_date_time', "yyyyMMdd'T'HHmmss.SSSXXX"],
  ['basic_date_time_no_millis', "yyyyMMdd'T'HHmmssXXX"],
  ['date', 'yyyy-MM-dd'],
  ['date_hour', "yyyy-MM-dd'T'HH"],
  ['date_hour_minute', "yyyy-MM-dd'T'HH:mm"],
  ['date_hour_minute_second', "yyyy-MM-dd'T'HH:mm:ss"],
  ['date_hour_minute_second_millis', "yyyy-MM-dd'T'HH:mm:ss.SSS"],
  ['date_hour_minute_second_fraction', "yyyy-MM-dd'T'HH:mm:ss.SSS"],
  ['date_time_no_millis', "yyyy-MM-dd'T'HH:mm:ssXXX"],
  ['hour_minute', 'HH:mm'],
  ['hour_minute_second', 'HH:mm:ss'],
  ['year', 'yyyy'],
  ['year_month', 'yyyy-MM'],
  ['year_month_day', 'yyyy-MM-dd'],
]);
const ISO_NAMES = /^(?:date_optional_time(?:_nanos)?|date_time|iso8601)$/;

/** A run of pattern letters, with how it parses and prints a local time. */
interface Piece {
  readonly pattern: string;
  readonly print: (local: Date, offsetMs: number) => string;
  readonly part?: keyof DateParts;
  readonly read?: (text: string) => string;
}

const padded = (number: number, length: number): string => String(number).padStart(length, '0');

function digits(part: keyof DateParts, length: number, of: (local: Date) => number): Piece {
  return { part, pattern: length === 1 ? '\\d\\d?' : `\\d{${length}}`, print: (local) => padded(of(local), length) };
}

function yearText(year: number): string {
  return year < 0 ? `-${padded(-year, 4)}` : year > 9_999 ? `+${year}` : padded(year, 4);
}

function offsetPiece(colon: string, zero: string | undefined): Piece {
  const print = (_: Date, offsetMs: number): string => {
    if (offsetMs === 0 && zero !== undefined) return zero;
    const minutes = Math.trunc(Math.abs(offsetMs) / 60_000);
    return `${offsetMs < 0 ? '-' : '+'}${padded(Math.trunc(minutes / 60), 2)}${colon}${padded(minutes % 60, 2)}`;
  };
  return { part: 'offset', pattern: 'Z|[+-]\\d\\d(?::?\\d\\d)?', print };
}

function namePiece(all: readonly string[], isShort: boolean, of: (local: Date) => number): Piece {
  const names = all.map((name) => (isShort ? name.slice(0, 3) : name));
  return {
    pattern: names.join('|'),
    print: (local) => names[of(local)]!,
    read: (text) => `${names.indexOf(text) + 1}`,
  };
}

function pieceOf(letters: string): Piece | undefined {
  const { length } = letters;
  if (/^(?:yyyy|uuuu)$/.test(letters))
    return { part: 'year', pattern: '\\d{4}', print: (local) => yearText(local.getUTCFullYear()) };
  if (/^(?:yy|uu)$/.test(letters))
    return { ...digits('year', 2, (local) => local.getUTCFullYear() % 100), read: (text) => `20${text}` };
  if (/^MM?$/.test(letters)) return digits('month', length, (local) => local.getUTCMonth() + 1);
  if (/^MMMM?$/.test(letters))
    return { ...namePiece(MONTHS, length === 3, (local) => local.getUTCMonth()), part: 'month' };
  if (/^E{1,4}$/.test(letters)) return namePiece(DAYS, length < 4, (local) => local.getUTCDay());
  if (/^dd?$/.test(letters)) return digits('day', length, (local) => local.getUTCDate());
  if (/^HH?$/.test(letters)) return digits('hour', length, (local) => local.getUTCHours());
  if (/^mm?$/.test(letters)) return digits('minute', length, (local) => local.getUTCMinutes());
  if (/^ss?$/.test(letters)) return digits('second', length, (local) => local.getUTCSeconds());
  if (/^S{1,9}$/.test(letters)) {
    const print = (local: Date): string => padded(local.getUTCMilliseconds(), 3).padEnd(length, '0').slice(0, length);
    return { part: 'fraction', pattern: `\\d{${length}}`, print };
  }
  if (/^(?:XXX?|xxx?)$/.test(letters))
    return offsetPiece(length === 3 ? ':' : '', letters[0] === 'X' ? 'Z' : undefined);
  return /^Z{1,3}$/.test(letters) ? offsetPiece('', undefined) : undefined;
}

function unsupported(format: string): SearchError {
  return new SearchError(
    `the format [${format}] is not supported: use a format for dates, such as strict_date_optional_time, epoch_millis or yyyy-MM-dd HH:mm:ss`,
    'illegal_argument_exception',
  );
}

/** Compiles a date pattern in Java's syntax. */
function patternFormat(format: string): DateFormat {
  const pieces = Array.from(format.matchAll(/'([^']*)'|([a-zA-Z[\]#{}'])\2*|./gs), ([all, quoted, letter]): Piece => {
    const text = quoted === '' ? "'" : (quoted ?? all);
    const piece = letter === undefined ? { pattern: text.replace(/\W/g, '\\$&'), print: () => text } : pieceOf(all);
    if (piece === undefined) throw unsupported(format);
    return piece;
  });
  const parts = pieces.flatMap(({ part }) => part ?? []);
  if (pieces.every(({ part, read }) => (part ?? read) === undefined) || new Set(parts).size < parts.length)
    throw unsupported(format);
  const whole = new RegExp(`^${pieces.map(({ pattern }) => `(${pattern})`).join('')}$`);
  return {
    parse(text, zone, roundsUp) {
      const found = whole.exec(text);
      if (found === null) return undefined;
      const written: DateParts = {};
      for (const [at, { part, read }] of pieces.entries())
        if (part !== undefined) written[part] = read?.(found[at + 1]!) ?? found[at + 1];
      return timeOf(written, zone, roundsUp);
    },
    print(ms, zone) {
      const offsetMs = zone(ms);
      const local = new Date(Math.trunc(ms) + offsetMs);
      return Number.isNaN(local.getTime()) ? String(ms) : pieces.map(({ print }) => print(local, offsetMs)).join('');
    },
  };
}

function epochFormat(unitMs: number): DateFormat {
  return {
    parse(text, _, roundsUp) {
      if (!/^-?\d+(?:\.\d+)?$/.test(text)) return undefined;
      return Math.floor(Number(text) * unitMs) + (roundsUp && !text.includes('.') ? unitMs - 1 : 0);
    },
    print: (ms) => String(Math.trunc(ms) / unitMs),
  };
}

const ISO: DateFormat = { parse: parseDate, print: patternFormat("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").print };

function oneFormat(format: string): DateFormat {
  if (format === 'epoch_millis') return epochFormat(1);
  if (format === 'epoch_second') return epochFormat(1_000);
  const name = format.replace(/^strict_/, '');
  return ISO_NAMES.test(name) ? ISO : patternFormat(NAMED.get(name) ?? format);
}

/** Compiles formats separated by `||`: all are parsed, and the first is used for printing. Throws SearchError. */
export function dateFormat(format = 'strict_date_optional_time||epoch_millis'): DateFormat {
  if (format.length > FORMAT_LENGTH_MAX) throw new SearchError(`a [format] may have ${FORMAT_LENGTH_MAX} characters`);
  const all = format.split('||').map(oneFormat);
  const parse: DateParser = (text, zone, roundsUp) => {
    for (const each of all) {
      const ms = each.parse(text, zone, roundsUp);
      if (ms !== undefined) return ms;
    }
    return undefined;
  };
  return { parse, print: all[0]!.print };
}
