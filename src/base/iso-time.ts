// What counts as a time in ISO 8601, for searches, SQL, Iceberg tables, imports and the command line alike.

const DAY_MS = 86_400_000;
const DATE = String.raw`(?:\d{4}|[+-]\d{4,6})-\d\d-\d\d`;

/**
 * The text between a date and its zone, as a regular expression that DuckDB reads too. Seconds are optional, as Java
 * omits them at a full minute. Python's logging writes a comma.
 */
export const clockPattern = (fraction = String.raw`\d{1,9}`): string =>
  String.raw`[Tt ](?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d(?:[.,]${fraction})?)?`;

/** Go writes the zone's name after the offset, and Java in brackets. The offset decides. */
export const ZONE_PATTERN = String.raw` ?(?:[Zz]|UTC|GMT|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?(?: [A-Z]{3,5})?)(?:\[[\w/+-]{2,40}\])?`;

const ONLY_DATE = new RegExp(`^${DATE}$`);
const TIME = new RegExp(`^${DATE}${clockPattern()}(?:${ZONE_PATTERN})?$`);

export interface IsoTime {
  /** Whole milliseconds since 1970. A time without a zone counts as UTC. */
  readonly ms: number;
  /** The rest of the fraction: 0 to 999,999. */
  readonly nanos: number;
  readonly hasZone: boolean;
  readonly hasSeconds: boolean;
  readonly fractionDigits: number;
}

/** Undefined unless the text is a valid date with a time of day. */
export function parseIsoTime(text: string): IsoTime | undefined {
  if (!TIME.test(text)) return undefined;
  const monthAt = text.indexOf('-', 4) + 1;
  const days = daysAt(text, monthAt);
  if (days === undefined) return undefined;
  let seconds = 3_600 * twoDigits(text, monthAt + 6) + 60 * twoDigits(text, monthAt + 9);
  let at = monthAt + 11;
  const hasSeconds = text[at] === ':';
  if (hasSeconds) {
    seconds += twoDigits(text, at + 1);
    at += 3;
  }
  let fraction = 0;
  let fractionDigits = 0;
  if (text[at] === '.' || text[at] === ',')
    for (let unit = 1e8; isDigit(text, ++at); unit /= 10, fractionDigits++)
      fraction += (text.charCodeAt(at) - 48) * unit;
  const ms = days * DAY_MS + (seconds - offsetSeconds(text, at)) * 1_000 + Math.floor(fraction / 1e6);
  return { ms, nanos: fraction % 1e6, hasZone: at < text.length, hasSeconds, fractionDigits };
}

/** Days since 1970; undefined unless the text is a valid date without a time. */
export function parseIsoDate(text: string): number | undefined {
  return ONLY_DATE.test(text) ? daysAt(text, text.length - 5) : undefined;
}

/** Milliseconds since 1970 of a time, or of a date's midnight in UTC. */
export function parseIsoMs(text: string): number | undefined {
  const days = parseIsoDate(text);
  return days === undefined ? parseIsoTime(text)?.ms : days * DAY_MS;
}

/** In UTC, without the fraction's trailing zeros. */
export function isoTimeText({ ms, nanos }: Pick<IsoTime, 'ms' | 'nanos'>): string {
  const text = new Date(ms).toISOString().slice(0, -1) + String(nanos).padStart(6, '0');
  return `${text.replace(/\.?0+$/, '')}Z`;
}

/** Most times are of the same day as the one before, and `Date.UTC` is slow. */
let lastDay = { date: 0, days: 0 };

function daysAt(text: string, monthAt: number): number | undefined {
  const year = monthAt === 5 ? 100 * twoDigits(text, 0) + twoDigits(text, 2) : Number(text.slice(0, monthAt - 1));
  const [month, day] = [twoDigits(text, monthAt) - 1, twoDigits(text, monthAt + 3)];
  if (month < 0 || month > 11 || day < 1) return undefined;
  const date = (12 * year + month) * 100 + day;
  if (date === lastDay.date) return lastDay.days;
  // Date.UTC takes the years up to 99 for 19xx, and 30 February for a day in March.
  const ms = year >= 0 && year < 100 ? new Date(0).setUTCFullYear(year, month, day) : Date.UTC(year, month, day);
  if (Number.isNaN(ms) || (day > 28 && new Date(ms).getUTCDate() !== day)) return undefined;
  lastDay = { date, days: ms / DAY_MS };
  return lastDay.days;
}

function offsetSeconds(text: string, zoneAt: number): number {
  const at = text[zoneAt] === ' ' ? zoneAt + 1 : zoneAt;
  if (text[at] !== '+' && text[at] !== '-') return 0;
  const minutesAt = text[at + 3] === ':' ? at + 4 : at + 3;
  const minutes = 60 * twoDigits(text, at + 1) + (isDigit(text, minutesAt) ? twoDigits(text, minutesAt) : 0);
  return (text[at] === '-' ? -60 : 60) * minutes;
}

function twoDigits(text: string, at: number): number {
  return (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48;
}

function isDigit(text: string, at: number): boolean {
  return text.charCodeAt(at) >= 48 && text.charCodeAt(at) <= 57;
}
