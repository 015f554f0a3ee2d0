import type { Document } from '../document/document.ts';
import { type Leaf, scalarOf } from '../document/values.ts';
import { parseDate, parseDateMath, parseZone, startOf } from '../query/dates.ts';
import { extremesOf } from '../query/exact.ts';
import { Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Aggregation, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import { leavesOf, type ValueSource, valueSource } from './metrics.ts';

/** Buckets in an answer, also the empty ones between others. */
const BUCKETS_MAX = 10_000;

interface Grid {
  /** Start of the bucket that a value is in. */
  readonly startOf: (value: number) => number;
  /** Start of the bucket after the one with this start. */
  readonly next: (start: number) => number;
}

export function histogram(options: Options, buckets: Buckets): Aggregation {
  const source = valueSource(options, 'histogram');
  const interval = options.number('interval');
  if (interval === undefined || interval <= 0) throw options.wrong('interval', 'a number above 0');
  const offset = options.number('offset') ?? 0;
  const grid: Grid = {
    startOf: (value) => Math.floor((value - offset) / interval) * interval + offset,
    next: (start) => Math.floor((start + interval * 1.5 - offset) / interval) * interval + offset,
  };
  return gridAggregation(options, buckets, source, grid, numberIn, (key) => ({ key }), Number);
}

export function dateHistogram(options: Options, buckets: Buckets, nowMs: number): Aggregation {
  const source = valueSource(options, 'date_histogram');
  const zone = options.string('time_zone') ?? 'Z';
  const zoneMs = parseZone(zone);
  if (zoneMs === undefined)
    throw new SearchError(`[date_histogram] does not know the time zone [${zone}]: write it as +02:00`);
  const offsetMs = signedDuration(options.string('offset') ?? '0s');
  const fixed = options.string('fixed_interval');
  const calendar = options.string('calendar_interval');
  const interval = fixed ?? calendar ?? options.string('interval');
  options.accept('interval');
  if (options.boolean('keyed') === true) throw new SearchError('[date_histogram] does not support [keyed]');
  if (interval === undefined)
    throw new SearchError(
      '[date_histogram] needs a [fixed_interval] such as 5m, or a [calendar_interval] such as month',
    );
  const shiftMs = zoneMs - offsetMs;
  const grid = fixed === undefined ? calendarGrid(interval, shiftMs) : fixedGrid(durationMs(interval), shiftMs);
  const toMs = (bound: unknown): number =>
    timeIn(bound as Leaf) ?? parseDateMath(String(bound), { nowMs, zoneMs }) ?? Number.NaN;
  return gridAggregation(options, buckets, source, grid, timeIn, dateKey, toMs);
}

const dateKey = (key: number): Readonly<Record<string, unknown>> => ({
  key_as_string: new Date(key).toISOString(),
  key,
});

function fixedGrid(intervalMs: number, shiftMs: number): Grid {
  return {
    startOf: (ms) => Math.floor((ms + shiftMs) / intervalMs) * intervalMs - shiftMs,
    next: (start) => start + intervalMs,
  };
}

const CALENDAR: Readonly<Record<string, string>> = {
  minute: 'm',
  '1m': 'm',
  hour: 'h',
  '1h': 'h',
  day: 'd',
  '1d': 'd',
  week: 'w',
  '1w': 'w',
  month: 'M',
  '1M': 'M',
  year: 'y',
  '1y': 'y',
};
const DAY_MS = 86_400_000;

function calendarGrid(interval: string, shiftMs: number): Grid {
  const isQuarter = interval === 'quarter' || interval === '1q';
  const unit = isQuarter ? 'M' : CALENDAR[interval];
  if (unit === undefined) return fixedGrid(durationMs(interval), shiftMs);
  const start = (ms: number): number => {
    const shifted = startOf(ms + shiftMs, unit);
    if (!isQuarter) return shifted - shiftMs;
    const date = new Date(shifted);
    return Date.UTC(date.getUTCFullYear(), Math.floor(date.getUTCMonth() / 3) * 3) - shiftMs;
  };
  // A time in the middle of the next bucket, whose lengths differ.
  const lengths: Readonly<Record<string, number>> = {
    m: 60_000,
    h: 3_600_000,
    d: DAY_MS,
    w: 7 * DAY_MS,
    M: 30 * DAY_MS,
    y: 365 * DAY_MS,
  };
  const stepMs = isQuarter ? 91 * DAY_MS : lengths[unit]!;
  return { startOf: start, next: (from) => start(from + stepMs * 1.5) };
}

const UNITS_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: DAY_MS,
  w: 7 * DAY_MS,
};

/** `5m`, `1.5h` or `100ms`, as Elasticsearch writes durations. */
export function durationMs(text: string): number {
  const found = /^(\d+(?:\.\d+)?)\s*(ms|[smhdw])$/.exec(text.trim());
  const ms = found === null ? 0 : Number(found[1]) * UNITS_MS[found[2]!]!;
  if (ms < 1)
    throw new SearchError(`[${text}] is no duration: write 500ms, 30s, 5m, 1h or 1d`, 'illegal_argument_exception');
  return ms;
}

function signedDuration(text: string): number {
  if (/^[+-]?0/.test(text)) return 0;
  return text.startsWith('-') ? -durationMs(text.slice(1)) : durationMs(text.replace(/^\+/, ''));
}

function numberIn(leaf: Leaf): number | undefined {
  const value = typeof leaf === 'string' ? undefined : scalarOf(leaf);
  return typeof value === 'number' ? value : undefined;
}

/** Milliseconds, or a date in ISO 8601. */
function timeIn(leaf: Leaf): number | undefined {
  return typeof leaf === 'string' ? parseDate(leaf) : numberIn(leaf);
}

function gridAggregation(
  options: Options,
  buckets: Buckets,
  source: ValueSource,
  grid: Grid,
  numberOf: (leaf: Leaf) => number | undefined,
  keyOf: (key: number) => Readonly<Record<string, unknown>>,
  boundOf: (bound: unknown) => number,
): Aggregation {
  const minCount = options.integer('min_doc_count', 0, Number.MAX_SAFE_INTEGER) ?? 0;
  const given = options.any('extended_bounds');
  const bounds = given === undefined ? undefined : new Options(given, 'extended_bounds');
  const [low, high] = [bounds?.any('min'), bounds?.any('max')].map((each) =>
    each === undefined ? undefined : grid.startOf(boundOf(each)),
  );
  bounds?.end();
  return aggregation<Map<number, Bucket>>({
    start: () => new Map(),
    add: (state, document) =>
      addTo(state, buckets, keysOf(leavesOf(source, document), numberOf, grid.startOf), document),
    merge: (into, from) => buckets.mergeMaps(into, from),
    finish(state) {
      const keys = [...state.keys()].sort((a, b) => a - b);
      const found: Readonly<Record<string, unknown>>[] = [];
      const first = Math.min(
        keys[0] ?? Number.POSITIVE_INFINITY,
        minCount === 0 ? (low ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY,
      );
      const last = Math.max(
        keys.at(-1) ?? Number.NEGATIVE_INFINITY,
        minCount === 0 ? (high ?? Number.NEGATIVE_INFINITY) : Number.NEGATIVE_INFINITY,
      );
      const add = (key: number): void => {
        if (found.length >= BUCKETS_MAX)
          throw new SearchError(
            `the histogram has more than ${BUCKETS_MAX} buckets: choose a larger interval, or min_doc_count 1`,
            'too_many_buckets_exception',
          );
        found.push({ ...keyOf(key), ...buckets.finish(state.get(key)) });
      };
      if (minCount > 0) for (const key of keys.filter((each) => state.get(each)!.count >= minCount)) add(key);
      else for (let key = first; key <= last; key = grid.next(key)) add(key);
      return { buckets: found };
    },
    isPlace: source.field.place !== undefined && buckets.isPlace,
  });
}

function keysOf(
  leaves: readonly Leaf[],
  numberOf: (leaf: Leaf) => number | undefined,
  start: (value: number) => number,
): Iterable<number> {
  if (leaves.length === 1) {
    const value = numberOf(leaves[0]!);
    return value === undefined ? [] : [start(value)];
  }
  return new Set(
    leaves
      .map(numberOf)
      .filter((value) => value !== undefined)
      .map(start),
  );
}

function addTo(state: Map<number, Bucket>, buckets: Buckets, keys: Iterable<number>, document: Document): void {
  for (const key of keys) {
    let bucket = state.get(key);
    if (bucket === undefined) {
      bucket = buckets.create();
      state.set(key, bucket);
    }
    buckets.add(bucket, document);
  }
}

/** Each is a multiple of the one before, so that finer buckets can be joined. */
const STEPS = [
  '1s',
  '5s',
  '10s',
  '30s',
  '1m',
  '5m',
  '10m',
  '30m',
  '1h',
  '3h',
  '12h',
  '1d',
  '7d',
  '28d',
  '364d',
  '3640d',
];

interface AutoState {
  step: number;
  buckets: Map<number, Bucket>;
}

/** Chooses the interval so that the number of buckets stays within the limit. */
export function autoDateHistogram(options: Options, buckets: Buckets): Aggregation {
  const source = valueSource(options, 'auto_date_histogram');
  const countMax = options.integer('buckets', 1, 1_000) ?? 10;
  options.accept('minimum_interval');
  const steps = STEPS.map(durationMs);
  const startIn = (step: number) => (ms: number) => Math.floor(ms / steps[step]!) * steps[step]!;
  const coarsen = (state: AutoState, step: number): void => {
    const before = state.buckets;
    state.step = step;
    state.buckets = new Map();
    for (const [key, bucket] of before) buckets.mergeMaps(state.buckets, new Map([[startIn(step)(key), bucket]]));
  };
  const fit = (state: AutoState): void => {
    while (state.step < steps.length - 1) {
      const keys = [...state.buckets.keys()];
      const { min: first, max: last } = extremesOf(keys);
      if (keys.length === 0 || (last - first) / steps[state.step]! < countMax) return;
      coarsen(state, state.step + 1);
    }
  };
  return aggregation<AutoState>({
    start: () => ({ step: 0, buckets: new Map() }),
    add(state, document) {
      const before = state.buckets.size;
      addTo(state.buckets, buckets, keysOf(leavesOf(source, document), timeIn, startIn(state.step)), document);
      if (state.buckets.size > before && state.buckets.size > 1) fit(state);
    },
    merge(into, from) {
      if (from.step > into.step) coarsen(into, from.step);
      const copy = { step: from.step, buckets: from.buckets };
      if (copy.step < into.step) coarsen(copy, into.step);
      buckets.mergeMaps(into.buckets, copy.buckets);
      fit(into);
    },
    finish(state) {
      const stepMs = steps[state.step]!;
      const keys = [...state.buckets.keys()].sort((a, b) => a - b);
      const found: Readonly<Record<string, unknown>>[] = [];
      for (let key = keys[0] ?? 1; key <= (keys.at(-1) ?? 0); key += stepMs)
        found.push({ ...dateKey(key), ...buckets.finish(state.buckets.get(key)) });
      return { buckets: found, interval: STEPS[state.step] };
    },
    isPlace: source.field.place !== undefined && buckets.isPlace,
  });
}
