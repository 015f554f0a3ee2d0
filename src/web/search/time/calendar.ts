import { DAY_MS, fromLocal, UTC, type Zone } from '../../values/index.ts';
import { SearchError } from '../request/search-error.ts';
import { changeBetween } from './zone.ts';

/** `q` is a quarter. */
export type Unit = 'y' | 'q' | 'M' | 'w' | 'd' | 'h' | 'm' | 's';

/** The maximum length of each unit, ignoring daylight saving changes. */
const UNITS_MS: Readonly<Record<Unit, number>> = {
  y: 366 * DAY_MS,
  q: 92 * DAY_MS,
  M: 31 * DAY_MS,
  w: 7 * DAY_MS,
  d: DAY_MS,
  h: 3_600_000,
  m: 60_000,
  s: 1_000,
};
const MONTHS: Readonly<Partial<Record<Unit, number>>> = { y: 12, q: 3, M: 1 };

/** Divides times or numbers into buckets. */
export interface Grid {
  /** Start of the bucket that a value is in. */
  readonly startOf: (value: number) => number;
  /** Start of the bucket after the one with this start. */
  readonly next: (start: number) => number;
  /** False if a value between two of one bucket can be in another, because the clocks go back across its border. */
  readonly isSteady?: ((min: number, max: number) => boolean) | undefined;
}

/** Adds units to a time. Days and longer units preserve the local time of day. */
export function added(ms: number, amount: number, unit: Unit, zone: Zone): number {
  if (UNITS_MS[unit] < DAY_MS) return ms + amount * UNITS_MS[unit];
  const offset = zone(ms);
  const months = MONTHS[unit];
  if (months === undefined) return fromLocal(ms + offset + amount * UNITS_MS[unit], zone, offset);
  const date = new Date(ms + offset);
  const day = date.getUTCDate();
  // The last day of a shorter month, not the first days of the next one.
  date.setUTCMonth(date.getUTCMonth() + amount * months + 1, 0);
  date.setUTCDate(Math.min(day, date.getUTCDate()));
  return fromLocal(date.getTime(), zone, offset);
}

/** Buckets of calendar units in a zone's local time. Weeks begin on Monday. */
export function calendarGrid(unit: Unit, zone: Zone): Grid {
  const unitMs = UNITS_MS[unit];
  if (unitMs < DAY_MS) return fixedGrid(unitMs, zone, false);
  const months = MONTHS[unit];
  // 1970 began on a Thursday.
  const shiftMs = unit === 'w' ? 3 * DAY_MS : 0;
  const localStart = (localMs: number): number => {
    if (months === undefined) return Math.floor((localMs + shiftMs) / unitMs) * unitMs - shiftMs;
    const date = new Date(Math.floor(localMs / DAY_MS) * DAY_MS);
    return date.setUTCMonth(Math.floor(date.getUTCMonth() / months) * months, 1);
  };
  return gridOf((ms) => fromLocal(localStart(ms + zone(ms)), zone), unitMs, zone);
}

/**
 * Buckets of a fixed length. With `startsAtGap`, a bucket whose start is skipped by a clock change begins at that
 * change, instead of being omitted.
 */
export function fixedGrid(intervalMs: number, zone: Zone, startsAtGap = true): Grid {
  if (zone === UTC)
    return { startOf: (ms) => Math.floor(ms / intervalMs) * intervalMs, next: (start) => start + intervalMs };
  const startOf = (ms: number): number => {
    const offset = zone(ms);
    const localMs = Math.floor((ms + offset) / intervalMs) * intervalMs;
    const before = zone(localMs - offset);
    if (before === offset) return localMs - offset;
    const changeMs = changeBetween(zone, localMs - offset, ms);
    return startsAtGap && localMs >= changeMs + before ? changeMs : startOf(changeMs - 1);
  };
  return gridOf(startOf, intervalMs, zone);
}

function gridOf(startOf: Grid['startOf'], stepMs: number, zone: Zone): Grid {
  const next = (start: number): number => {
    let found = startOf(start + stepMs);
    if (found <= start) found = startOf(start + 2 * stepMs);
    if (found <= start) return start + stepMs;
    // Where the clocks change, a short bucket can be in between.
    for (let before = startOf(found - 1); before > start && before < found; before = startOf(found - 1)) found = before;
    return found;
  };
  // No clock goes back by more than a day.
  const isSteady = (min: number, max: number): boolean =>
    zone(min) === zone(Math.min(max, min + DAY_MS)) && zone(max) === zone(Math.max(min, max - DAY_MS));
  return { startOf, next, isSteady };
}

/** `5m`, `1.5h` or `100ms`, as Elasticsearch writes durations. */
export function durationMs(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)\s*(ms|[smhdw])$/.exec(text.trim()) ?? [];
  const ms = Number(amount ?? 0) * (unit === undefined || unit === 'ms' ? 1 : UNITS_MS[unit as Unit]);
  if (ms < 1)
    throw new SearchError(`[${text}] is no duration: write 500ms, 30s, 5m, 1h or 1d`, 'illegal_argument_exception');
  return ms;
}
