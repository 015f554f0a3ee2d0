// Dates, times and intervals in PostgreSQL's text format, with DateStyle ISO and IntervalStyle postgres.

export const DAY_MICROS = 86_400_000_000;
/** The binary format counts from the year 2000, and DuckDB from 1970. */
export const EPOCH_DAYS = 10_957;
const DAY_SECONDS = 86_400;
/** The calendar repeats after 400 years, which lets `Date` handle any year. */
const CYCLE_DAYS = 146_097;
/** The days that `Date` and `Temporal` can represent, before and after 1970. */
const DATE_DAYS_MAX = 99_999_998;
const CACHED_DAYS_MAX = 50_000;

const two = (number: number): string => (number < 10 ? `0${number}` : String(number));

/** The date of a day since 1970, and what follows the whole value if it is before Christ. */
export function dateParts(days: number): readonly [date: string, era: string] {
  const cycles = Math.floor(days / CYCLE_DAYS);
  const date = new Date((days - cycles * CYCLE_DAYS) * DAY_SECONDS * 1_000);
  const year = date.getUTCFullYear() + 400 * cycles;
  const shown = String(year > 0 ? year : 1 - year).padStart(4, '0');
  return [`${shown}-${two(date.getUTCMonth() + 1)}-${two(date.getUTCDate())}`, year > 0 ? '' : ' BC'];
}

function clock(seconds: number, micros: number): string {
  const fraction = micros === 0 ? '' : `.${String(1e6 + micros).slice(1)}`.replace(/0+$/, '');
  return `${two(Math.floor(seconds / 3_600))}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60)}${fraction}`;
}

export function timeText(micros: bigint): string {
  return clock(Number(micros / 1_000_000n), Number(micros % 1_000_000n));
}

export function intervalText(months: number, days: number, micros: bigint): string {
  const parts: string[] = [];
  // A positive field that follows a negative one has its sign.
  let plus = '';
  for (const [count, unit] of [
    [Math.trunc(months / 12), 'year'],
    [months % 12, 'mon'],
    [days, 'day'],
  ] as const) {
    if (count === 0) continue;
    parts.push(`${count > 0 ? plus : ''}${count} ${unit}${count === 1 ? '' : 's'}`);
    plus = count < 0 ? '+' : '';
  }
  if (micros < 0n) parts.push(`-${timeText(-micros)}`);
  else if (micros > 0n || parts.length === 0) parts.push(plus + timeText(micros));
  return parts.join(' ');
}

/** What the timestamps of one local day with one offset have in common. */
export interface LocalDay {
  /** Seconds since 1970 at local midnight, and the range of seconds for which this holds. */
  readonly midnight: number;
  readonly from: number;
  readonly to: number;
  /** The texts before and after the time of day. */
  readonly before: string;
  readonly after: string;
}

/** Formats the timestamps of a column. */
export class Timestamps {
  /** Undefined for timestamps without a zone. */
  readonly #zone: string | undefined;
  /** By the day in UTC. */
  readonly #days = new Map<number, LocalDay[]>();
  #last: LocalDay | undefined;

  constructor(zone: string | undefined) {
    // DuckDB's name for a fixed offset begins with GMT.
    this.#zone = zone?.replace(/^GMT(?=[+-]\d\d:)/, '');
  }

  /** `micros` count from 1970. */
  text(micros: bigint): string {
    const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
    const seconds = Number((micros - fraction) / 1_000_000n);
    const { midnight, before, after } = this.dayOf(seconds);
    return before + clock(seconds - midnight, Number(fraction)) + after;
  }

  dayOf(seconds: number): LocalDay {
    const last = this.#last;
    if (last !== undefined && last.from <= seconds && seconds < last.to) return last;
    this.#last = this.#find(seconds);
    return this.#last;
  }

  #find(seconds: number): LocalDay {
    const key = Math.floor(seconds / DAY_SECONDS);
    const known = this.#days.get(key) ?? [];
    for (const day of known) if (day.from <= seconds && seconds < day.to) return day;
    const { offset, from, to } = this.#period(seconds);
    const days = Math.floor((seconds + offset) / DAY_SECONDS);
    const midnight = days * DAY_SECONDS - offset;
    const [date, era] = dateParts(days);
    const day = {
      midnight,
      from: Math.max(from, midnight),
      to: Math.min(to, midnight + DAY_SECONDS),
      before: `${date} `,
      after: (this.#zone === undefined ? '' : offsetText(offset)) + era,
    };
    if (this.#days.size >= CACHED_DAYS_MAX) this.#days.clear();
    this.#days.set(key, [...known, day]);
    return day;
  }

  /** The zone's offset at a time, and the seconds from which and up to which it holds. */
  #period(seconds: number): { offset: number; from: number; to: number } {
    if (this.#zone === undefined || Math.abs(seconds) > DATE_DAYS_MAX * DAY_SECONDS)
      return { offset: 0, from: -Infinity, to: Infinity };
    // Within the second, so that a transition at its start counts as previous.
    const time = Temporal.Instant.fromEpochMilliseconds(1_000 * seconds + 1).toZonedDateTimeISO(this.#zone);
    return {
      offset: time.offsetNanoseconds / 1e9,
      from: (time.getTimeZoneTransition('previous')?.epochMilliseconds ?? -Infinity) / 1_000,
      to: (time.getTimeZoneTransition('next')?.epochMilliseconds ?? Infinity) / 1_000,
    };
  }
}

function offsetText(seconds: number): string {
  return (seconds < 0 ? '-' : '+') + clock(Math.abs(seconds), 0).replace(/(:00)+$/, '');
}
