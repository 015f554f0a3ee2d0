import { parseIsoTime } from '../../base/index.ts';
import { fromLocal, parseOffset, UTC, type Zone } from './zone.ts';

/** Elasticsearch also takes a year, a month or an hour alone, and times without colons. */
const SHORTENED =
  /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d{1,9}))?)?)?\s?(Z|[+-]\d\d(?::?\d\d)?)?)?)?)?$/;
const WITH_SLASHES = /^(\d{4})\/(\d\d)\/(\d\d)(?: (\d\d):(\d\d):(\d\d))?$/;
/** The Common Log Format of nginx and Apache. */
const IN_ACCESS_LOG = /^(\d\d)\/([A-Z][a-z]{2})\/(\d{4}):(\d\d):(\d\d):(\d\d)(?:\.(\d{1,3}))?(?: ([+-]\d{4}))?$/;
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** The parts of a date as they are written. */
export type DateParts = Partial<
  Record<'year' | 'month' | 'day' | 'hour' | 'minute' | 'second' | 'fraction' | 'offset', string | undefined>
>;

/**
 * Returns epoch milliseconds; undefined if the text does not match. `zone` applies to dates without one. `roundsUp`:
 * see {@link timeOf}.
 */
export type DateParser = (text: string, zone: Zone, roundsUp: boolean) => number | undefined;

/** With `roundsUp`, missing time fields are taken from 23:59:59.999. A missing month or day is always the first. */
export function timeOf(parts: DateParts, zone: Zone, roundsUp: boolean): number | undefined {
  const [month, day] = [Number(parts.month ?? 1) - 1, Number(parts.day ?? 1)];
  const hour = Number(parts.hour ?? (roundsUp ? 23 : 0));
  const minute = Number(parts.minute ?? (roundsUp ? 59 : 0));
  const second = Number(parts.second ?? (roundsUp ? 59 : 0));
  const ms = Number(parts.fraction?.padEnd(3, '0').slice(0, 3) ?? (roundsUp ? 999 : 0));
  const date = new Date(0);
  date.setUTCFullYear(Number(parts.year ?? 1970), month, day);
  if (date.getUTCMonth() !== month || hour > 23 || minute > 59 || second > 59) return undefined;
  const localMs = date.getTime() + ((hour * 60 + minute) * 60 + second) * 1_000 + ms;
  if (parts.offset === undefined) return fromLocal(localMs, zone);
  const offsetMs = parseOffset(parts.offset);
  return offsetMs === undefined ? undefined : localMs - offsetMs;
}

/** ISO 8601 and `2026/01/31 12:00:00`, which Elasticsearch recognizes by itself, and the times of access logs. */
export function parseDate(text: string, zone: Zone = UTC, roundsUp = false): number | undefined {
  const time = parseIsoTime(text);
  if (time !== undefined) {
    const ms = time.ms + (!roundsUp || time.fractionDigits > 0 ? 0 : time.hasSeconds ? 999 : 59_999);
    return time.hasZone ? ms : fromLocal(ms, zone);
  }
  const found = SHORTENED.exec(text) ?? WITH_SLASHES.exec(text);
  if (found === null) return parseLogTime(text, zone);
  const [, year, month, day, hour, minute, second, fraction, offset] = found;
  return timeOf({ year, month, day, hour, minute, second, fraction, offset }, zone, roundsUp);
}

function parseLogTime(text: string, zone: Zone): number | undefined {
  const [, day, name = '', year, hour, minute, second, fraction, offset] = IN_ACCESS_LOG.exec(text) ?? [];
  const month = MONTHS.indexOf(name) + 1;
  if (month === 0) return undefined;
  return timeOf({ year, month: String(month), day, hour, minute, second, fraction, offset }, zone, false);
}

/** The digits of a time that `parseDate` leaves out, in nanoseconds. */
export function nanosOf(value: unknown): number {
  return typeof value === 'string' && value.length > 23 ? (parseIsoTime(value)?.nanos ?? 0) : 0;
}
