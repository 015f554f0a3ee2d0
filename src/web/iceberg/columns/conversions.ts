// Converts decoded values to those of date and time columns. Each function returns undefined if the value does not fit.
import { parseDate, parseMoment, parseTime } from '../../../decoding/index.ts';

const MICROS_PER_SECOND = 1_000_000;
/** Most readers support the years 1 to 9999. */
const [DAYS_MIN, DAYS_MAX] = [-719_162, 2_932_896];
const DAY_MICROS = 86_400_000_000n;
const [MICROS_MIN, MICROS_END] = [BigInt(DAYS_MIN) * DAY_MICROS, BigInt(DAYS_MAX + 1) * DAY_MICROS];
/** A time in milliseconds or microseconds as the decoders write it, from the year 1000 on. */
const DECODED_TIME =
  /^[1-9]\d{3}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}(?:\d{3})?Z$/;

export function daysOf(value: unknown): number | undefined {
  const days = typeof value === 'string' ? parseDate(value) : undefined;
  return days !== undefined && days >= DAYS_MIN && days <= DAYS_MAX ? days : undefined;
}

/** A time without a zone counts as UTC. */
export function microsOf(value: unknown): bigint | undefined {
  if (typeof value !== 'string') return undefined;
  return DECODED_TIME.test(value) ? decodedMicros(value) : inRange(parseMoment(value, MICROS_PER_SECOND));
}

/** Fast path of parseMoment for texts that match DECODED_TIME. */
function decodedMicros(text: string): bigint | undefined {
  const digits = (from: number, to: number): number => {
    let number = 0;
    for (let at = from; at < to; at++) number = 10 * number + text.charCodeAt(at) - 48;
    return number;
  };
  const [year, month] = [digits(0, 4), digits(5, 7) - 1];
  const ms = Date.UTC(year, month, digits(8, 10), digits(11, 13), digits(14, 16), digits(17, 19), digits(20, 23));
  if (ms >= Date.UTC(year, month + 1)) return undefined;
  return BigInt(ms) * 1_000n + BigInt(digits(23, text.length - 1));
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
