// Converts decoded values to those of date and time columns. Each function returns undefined if the value does not fit.
import { parseTime } from '../../../decoding/index.ts';
import { DAY_MS, EpochTime, epochTime, writtenTime } from '../../values/index.ts';

const MICROS_PER_SECOND = 1_000_000;
/** Most readers support the years 1 to 9999. */
const [DAYS_MIN, DAYS_MAX] = [-719_162, 2_932_896];
const DAY_MICROS = 86_400_000_000n;
const [MICROS_MIN, MICROS_END] = [BigInt(DAYS_MIN) * DAY_MICROS, BigInt(DAYS_MAX + 1) * DAY_MICROS];

export function daysOf(value: unknown): number | undefined {
  if (typeof value !== 'string') return undefined;
  const time = writtenTime(value);
  const days = time?.isDay === true ? time.ms / DAY_MS : undefined;
  return days !== undefined && days >= DAYS_MIN && days <= DAYS_MAX ? days : undefined;
}

/** A time without a zone counts as UTC. A number is cut to microseconds, or most lines of a log would be misfits. */
export function microsOf(value: unknown): bigint | undefined {
  const isNumber = value instanceof EpochTime;
  const time = isNumber ? epochTime(value, value.unit) : typeof value === 'string' ? writtenTime(value) : undefined;
  if (time === undefined || (!isNumber && time.nanos % 1_000 > 0)) return undefined;
  return inRange(BigInt(time.ms) * 1_000n + BigInt(Math.floor(time.nanos / 1_000)));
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
