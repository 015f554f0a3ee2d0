// Converts decoded values to those of date and time columns. Each function returns undefined if the value does not fit.
import { parseDate, parseMoment, parseTime } from '../../../decoding/index.ts';

const MICROS_PER_SECOND = 1_000_000;
/** Most readers support the years 1 to 9999. */
const [DAYS_MIN, DAYS_MAX] = [-719_162, 2_932_896];
const DAY_MS = 86_400_000;
const DAY_MICROS = 86_400_000_000n;
const [MICROS_MIN, MICROS_END] = [BigInt(DAYS_MIN) * DAY_MICROS, BigInt(DAYS_MAX + 1) * DAY_MICROS];
const DECODED_DATE = /^[1-9]\d{3}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])$/;
/** A time in milliseconds or microseconds as the decoders write it, from the year 1000 on. */
const DECODED_TIME =
  /^[1-9]\d{3}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}(?:\d{3})?Z$/;

export function daysOf(value: unknown): number | undefined {
  if (typeof value !== 'string') return undefined;
  const days = DECODED_DATE.test(value) ? decodedDays(value) : parseDate(value);
  return days !== undefined && days >= DAYS_MIN && days <= DAYS_MAX ? days : undefined;
}

/** A time without a zone counts as UTC. */
export function microsOf(value: unknown): bigint | undefined {
  if (typeof value !== 'string') return undefined;
  return DECODED_TIME.test(value) ? decodedMicros(value) : inRange(parseMoment(value, MICROS_PER_SECOND));
}

/** Fast path of parseDate for texts that begin with DECODED_DATE. */
function decodedDays(text: string): number | undefined {
  const [year, month, day] = [digits(text, 0, 4), digits(text, 5, 7) - 1, digits(text, 8, 10)];
  const ms = Date.UTC(year, month, day);
  return day > 28 && ms >= Date.UTC(year, month + 1) ? undefined : ms / DAY_MS;
}

/** Fast path of parseMoment for texts that match DECODED_TIME. */
function decodedMicros(text: string): bigint | undefined {
  const days = decodedDays(text);
  if (days === undefined) return undefined;
  const seconds = 3_600 * digits(text, 11, 13) + 60 * digits(text, 14, 16) + digits(text, 17, 19);
  const micros = seconds * MICROS_PER_SECOND + 1_000 * digits(text, 20, 23) + digits(text, 23, text.length - 1);
  return BigInt(days) * DAY_MICROS + BigInt(micros);
}

function digits(text: string, from: number, to: number): number {
  let number = 0;
  for (let at = from; at < to; at++) number = 10 * number + text.charCodeAt(at) - 48;
  return number;
}

export function inRange(micros: bigint | undefined): bigint | undefined {
  return micros !== undefined && micros >= MICROS_MIN && micros < MICROS_END ? micros : undefined;
}

export function timeOfDay(value: unknown): bigint | undefined {
  return typeof value === 'string' ? parseTime(value, MICROS_PER_SECOND) : undefined;
}

/** Cuts the digits of a time that are finer than microseconds. */
export function withoutNanos(value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/(\.\d{6})\d+/, '$1') : value;
}
