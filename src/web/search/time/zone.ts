import { DAY_MS, parseOffset, UTC, type Zone } from '../../values/index.ts';
import { SearchError } from '../request/search-error.ts';

/** Maximum days whose offset a zone caches; a call to Temporal takes microseconds. */
const DAYS_MAX = 10_000;
const ZONES_MAX = 16;
/** The latest time that Temporal supports. */
const TIME_MS_MAX = 8.64e15;

const zones = new Map<string | undefined, Zone>();

/** An offset, or a name such as Europe/Berlin. Throws SearchError. */
export function parseZone(name: string | undefined): Zone {
  const fixedMs = parseOffset(name ?? 'Z');
  if (fixedMs !== undefined) return fixedMs === 0 ? UTC : () => fixedMs;
  try {
    if (zones.size >= ZONES_MAX && !zones.has(name)) zones.clear();
    return zones.getOrInsertComputed(name, () => namedZone(new Temporal.ZonedDateTime(0n, name!).timeZoneId));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new SearchError(
      `there is no time zone [${name}]: write it as Europe/Berlin or +02:00`,
      'illegal_argument_exception',
    );
  }
}

function namedZone(name: string): Zone {
  const offsetOf = (time: Temporal.ZonedDateTime): number => time.offsetNanoseconds / 1e6;
  const days = new Map<number, readonly [before: number, changeMs: number, after: number]>();
  return (ms) => {
    const start = Math.floor(Math.max(-TIME_MS_MAX, Math.min(TIME_MS_MAX, ms)) / DAY_MS) * DAY_MS;
    let day = days.get(start);
    if (day === undefined) {
      const time = Temporal.Instant.fromEpochMilliseconds(start).toZonedDateTimeISO(name);
      const change = time.getTimeZoneTransition('next');
      day = [offsetOf(time), change?.epochMilliseconds ?? Number.POSITIVE_INFINITY, offsetOf(change ?? time)];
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
