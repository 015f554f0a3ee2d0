import type { Zone } from '../../values/index.ts';
import type { Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { parseDateMath } from './date-math.ts';
import { dateFormat } from './formats.ts';
import { parseZone } from './zone.ts';

/** How a part of a request reads and prints dates. */
export interface DateStyle {
  readonly zone: Zone;
  readonly hasFormat: boolean;
  /** Undefined if the value is no date. Without a format, a number is milliseconds. */
  readonly read: (value: unknown, roundsUp?: boolean) => number | undefined;
  readonly print: (ms: number) => string;
}

export function dateStyle(nowMs: number, formatName?: string, zoneName?: string): DateStyle {
  const zone = parseZone(zoneName);
  const { parse, print } = dateFormat(formatName);
  const hasFormat = formatName !== undefined;
  return {
    zone,
    hasFormat,
    read: (value, roundsUp = false) =>
      typeof value === 'number' && !hasFormat
        ? value
        : parseDateMath(String(value).trim(), { nowMs, zone, parse, roundsUp }),
    print: (ms) => print(ms, zone),
  };
}

/** Reads `format` and `time_zone`. */
export function dateStyleIn(options: Options, nowMs: number): DateStyle {
  return dateStyle(nowMs, options.string('format'), options.string('time_zone'));
}

export function noDate(value: unknown, { hasFormat }: DateStyle): SearchError {
  const advice = hasFormat ? 'write it as [format] says' : 'write 2026-01-31T12:00:00Z, now-1h or milliseconds';
  return new SearchError(`[${String(value)}] is no date: ${advice}`, 'parse_exception');
}
