import type { IsoTime } from '../../base/index.ts';
import type { TimeFields, TimeUnit } from '../../config/index.ts';
import { Decimal, isObject } from '../../decoding/index.ts';

/** The power of ten that turns a unit into nanoseconds. */
export const UNIT_DIGITS: Readonly<Record<TimeUnit, number>> = { s: 9, ms: 6, us: 3, ns: 0 };
const NUMBER = /^(-?)(0|[1-9]\d{0,29})(?:\.(\d{1,30}))?(?:[eE]([+-]?\d\d?))?$/;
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
  const point = Math.max(0, whole.length + Number(exponent) + UNIT_DIGITS[unit]);
  const digits = (whole + fraction).padEnd(point, '0').slice(0, point);
  const [ms, nanos] = [Number(digits.slice(0, -6)), Number(digits.slice(-6))];
  const time = sign === '' ? { ms, nanos } : nanos === 0 ? { ms: 0 - ms, nanos } : { ms: -ms - 1, nanos: 1e6 - nanos };
  return time.ms >= MS_MIN && time.ms < MS_END ? time : undefined;
}

/** A number that is a time. Whatever does not know this class still sees the number. */
export class EpochTime extends Decimal {
  readonly unit: TimeUnit;

  constructor(text: string, unit: TimeUnit) {
    super(text);
    this.unit = unit;
  }
}

/** The OpenTelemetry Collector's exporter for Elasticsearch writes milliseconds with a fraction, in quotes. */
const OF_COLLECTOR = /^\d{13}\.\d{1,6}$/;
const COLLECTOR_FIELD = '@timestamp';

/** Returns the fields of a value with an EpochTime for each number that is a time. Changes nothing in `fields`. */
export function withEpochTimes<Fields extends Readonly<Record<string, unknown>>>(
  fields: Fields,
  timeFields: TimeFields,
): Fields {
  let all: unknown = fields;
  for (const [path, unit] of timeFields) all = marked(all, path, unit);
  const text = (all as Fields)[COLLECTOR_FIELD];
  return (typeof text === 'string' && OF_COLLECTOR.test(text) ? marked(all, COLLECTOR_FIELD, 'ms') : all) as Fields;
}

/** As in search, a dot in `path` is one in a name, or leads into an object; lists are passed. */
function marked(value: unknown, path: string, unit: TimeUnit): unknown {
  if (Array.isArray(value)) return value.map((each) => marked(each, path, unit));
  if (path === '') return epochTime(value, unit) ? new EpochTime(String(value), unit) : value;
  if (!isObject(value)) return value;
  let copy = value;
  for (let end = 0; end < path.length;) {
    end = `${path}.`.indexOf('.', end + 1);
    const name = path.slice(0, end);
    if (Object.hasOwn(value, name)) copy = { ...copy, [name]: marked(value[name], path.slice(end + 1), unit) };
  }
  return copy;
}
