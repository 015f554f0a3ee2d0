import { type IsoTime, parseIsoTime } from '../../base/index.ts';
import { type DatePart, MONTHS, NOTATIONS } from './time-notations.ts';
import { fromLocal, parseOffset, UTC, type Zone } from './zone.ts';

/** The parts of a date as they are written. */
export type DateParts = Partial<Record<DatePart, string | undefined>>;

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
  const parts = partsOf(text);
  // A line of an access log means the beginning of its second.
  return parts && timeOf(parts, zone, roundsUp && text[2] !== '/');
}

function partsOf(text: string): DateParts | undefined {
  for (const notation of NOTATIONS) {
    const found = notation.pattern.exec(text);
    if (found === null) continue;
    const parts: DateParts = {};
    for (const [at, name] of notation.parts.entries()) parts[name] = found[at + 1];
    if (parts.month?.length === 3) parts.month = String(MONTHS.indexOf(parts.month) + 1);
    return parts;
  }
  return undefined;
}

export interface WrittenTime extends Pick<IsoTime, 'ms' | 'nanos' | 'hasZone'> {
  /** The value has no time of day. */
  readonly isDay: boolean;
  /** The text is a complete day or time of ISO 8601. */
  readonly isIso: boolean;
}

/** A text in a record as a date with at least a day, in UTC unless it names its zone. Undefined if it is none. */
export function writtenTime(text: string): WrittenTime | undefined {
  const iso = parseIsoTime(text);
  if (iso !== undefined) return { ms: iso.ms, nanos: iso.nanos, hasZone: iso.hasZone, isDay: false, isIso: true };
  const parts = text.length < 10 ? undefined : partsOf(text);
  const ms = parts?.day === undefined ? undefined : timeOf(parts, UTC, false);
  if (ms === undefined) return undefined;
  const { hour, fraction = '', offset } = parts!;
  const isDay = hour === undefined;
  const nanos = Number(fraction.padEnd(9, '0').slice(3));
  return { ms, nanos, hasZone: offset !== undefined, isDay, isIso: isDay && text[4] === '-' };
}

/** The digits of a time that `parseDate` leaves out, in nanoseconds. */
export function nanosOf(value: unknown): number {
  return typeof value === 'string' && value.length > 23 ? (parseIsoTime(value)?.nanos ?? 0) : 0;
}
