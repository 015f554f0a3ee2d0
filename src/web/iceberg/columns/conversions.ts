// Converts decoded values to those of date and time columns. Each function returns undefined if the value does not fit.
import { parseIsoDate } from '../../../base/index.ts';
import { parseMoment, parseTime } from '../../../decoding/index.ts';

const MICROS_PER_SECOND = 1_000_000;
/** Most readers support the years 1 to 9999. */
const [DAYS_MIN, DAYS_MAX] = [-719_162, 2_932_896];
const DAY_MICROS = 86_400_000_000n;
const [MICROS_MIN, MICROS_END] = [BigInt(DAYS_MIN) * DAY_MICROS, BigInt(DAYS_MAX + 1) * DAY_MICROS];

export function daysOf(value: unknown): number | undefined {
  if (typeof value !== 'string') return undefined;
  const days = parseIsoDate(value);
  return days !== undefined && days >= DAYS_MIN && days <= DAYS_MAX ? days : undefined;
}

/** A time without a zone counts as UTC. */
export function microsOf(value: unknown): bigint | undefined {
  if (typeof value !== 'string') return undefined;
  return inRange(parseMoment(value, MICROS_PER_SECOND));
}

export function inRange(micros: bigint | undefined): bigint | undefined {
  return micros !== undefined && micros >= MICROS_MIN && micros < MICROS_END ? micros : undefined;
}

export function timeOfDay(value: unknown): bigint | undefined {
  return typeof value === 'string' ? parseTime(value, MICROS_PER_SECOND) : undefined;
}

/** Cuts the digits of a time that are finer than microseconds. */
export function withoutNanos(value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/([.,]\d{6})\d+/, '$1') : value;
}
