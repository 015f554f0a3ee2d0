import { DAY_MS, parseOffset, UTC, type Zone } from '../../values/index.ts';
import { SearchError } from '../request/search-error.ts';

/** Maximum days whose offset a zone caches; a call to Intl takes microseconds. */
const DAYS_MAX = 10_000;
const ZONES_MAX = 16;
/** The latest time that Intl supports. */
const TIME_MS_MAX = 8.64e15;

const zones = new Map<string | undefined, Zone>();

/** An offset, or a name such as Europe/Berlin. Throws SearchError. */
export function parseZone(name: string | undefined): Zone {
  const fixedMs = parseOffset(name ?? 'Z');
  if (fixedMs !== undefined) return fixedMs === 0 ? UTC : () => fixedMs;
  try {
    const zone =
      zones.get(name) ?? namedZone(new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' }));
    if (zones.size >= ZONES_MAX) zones.clear();
    zones.set(name, zone);
    return zone;
  } catch {
    throw new SearchError(
      `there is no time zone [${name}]: write it as Europe/Berlin or +02:00`,
      'illegal_argument_exception',
    );
  }
}

function namedZone(format: Intl.DateTimeFormat): Zone {
  const ask: Zone = (ms) => {
    const text = format.format(Math.max(-TIME_MS_MAX, Math.min(TIME_MS_MAX, ms)));
    const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(text) ?? [];
    return (sign === '-' ? -1_000 : 1_000) * (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds));
  };
  const days = new Map<number, readonly [before: number, changeMs: number, after: number]>();
  return (ms) => {
    const start = Math.floor(ms / DAY_MS) * DAY_MS;
    let day = days.get(start);
    if (day === undefined) {
      const [before, after] = [ask(start), ask(start + DAY_MS)];
      day = [before, before === after ? start : changeBetween(ask, start, start + DAY_MS), after];
      if (days.size >= DAYS_MAX) days.clear();
      days.set(start, day);
    }
    return ms < day[1] ? day[0] : day[2];
  };
}

/** The first time that has the offset of `toMs`, which differs from that of `fromMs`. */
export function changeBetween(zone: Zone, fromMs: number, toMs: number): number {
  const offset = zone(toMs);
  let [low, high] = [fromMs, toMs];
  while (high - low > 1) {
    const middle = low + Math.floor((high - low) / 2);
    if (middle <= low || middle >= high) break;
    if (zone(middle) === offset) high = middle;
    else low = middle;
  }
  return high;
}
