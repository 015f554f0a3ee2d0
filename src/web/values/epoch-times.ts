import type { IsoTime } from '../../base/index.ts';
import type { TimeUnit } from '../../config/index.ts';
import { Decimal } from '../../decoding/index.ts';

/** The power of ten that turns a unit into nanoseconds. */
const POWERS: Readonly<Record<TimeUnit, number>> = { s: 9, ms: 6, us: 3, ns: 0 };
const NUMBER = /^(-?)(\d{1,30})(?:\.(\d{1,30}))?(?:[eE]([+-]?\d\d?))?$/;
/** The years 1 to 9999, which SQL and most readers of Iceberg tables support. */
const [MS_MIN, MS_END] = [-62_135_596_800_000, 253_402_300_800_000];

/**
 * The time of a number, also one in quotes, that counts `unit` since 1970. Digits beyond nanoseconds are cut. Undefined
 * for other values, and outside the years 1 to 9999.
 */
export function epochTime(value: unknown, unit: TimeUnit): Pick<IsoTime, 'ms' | 'nanos'> | undefined {
  if (typeof value === 'object' && !(value instanceof Decimal)) return undefined;
  const [, sign, whole, fraction = '', exponent = '0'] = NUMBER.exec(String(value)) ?? [];
  if (whole === undefined) return undefined;
  // By digits, since a double cannot hold the nanoseconds of today.
  const point = Math.max(0, whole.length + Number(exponent) + POWERS[unit]);
  const digits = (whole + fraction).padEnd(point, '0').slice(0, point);
  const [ms, nanos] = [Number(digits.slice(0, -6)), Number(digits.slice(-6))];
  const time = sign === '' ? { ms, nanos } : nanos === 0 ? { ms: 0 - ms, nanos } : { ms: -ms - 1, nanos: 1e6 - nanos };
  return time.ms >= MS_MIN && time.ms < MS_END ? time : undefined;
}
