import type { Options } from '../request/json-object.ts';
import { calendarGrid, type Unit } from '../time/calendar.ts';
import { type Aggregation, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import { filled, keysOf, rowsByKey } from './histogram.ts';
import { pipelineRunner } from './pipelines.ts';
import type { ValueSource } from './source.ts';

/** Units with their usual length, and how many of them may make up one bucket. */
const LEVELS: readonly (readonly [name: string, unit: Unit, ms: number, multiples: readonly number[]])[] = [
  ['second', 's', 1_000, [1, 5, 10, 30]],
  ['minute', 'm', 60_000, [1, 5, 10, 30]],
  ['hour', 'h', 3_600_000, [1, 3, 12]],
  ['day', 'd', 86_400_000, [1, 7]],
  ['month', 'M', 2_629_746_000, [1, 3]],
  ['year', 'y', 31_556_952_000, [1, 5, 10, 20, 50, 100]],
];

/** Rows are added in steps, so that the interval grows before there are many buckets. */
const STEP_ROWS = 2_048;

interface State {
  level: number;
  /** One bucket for each unit of the level. */
  buckets: Map<number, Bucket>;
  minMs: number;
  maxMs: number;
}

/** Chooses the interval so that the number of buckets stays within the limit. */
export function autoDateHistogram(options: Options, source: ValueSource, buckets: Buckets): Aggregation {
  const countMax = options.integer('buckets', 1, 1_000) ?? 10;
  const withPipelines = pipelineRunner(buckets.pipelines, buckets);
  const names = LEVELS.map(([name]) => name);
  const firstLevel = names.indexOf(options.choice('minimum_interval', names) ?? 'second');
  const grids = LEVELS.map(([, unit]) => calendarGrid(unit, source.dates.zone));
  const unitsMax = (level: number): number => countMax * LEVELS[level]![3].at(-1)!;
  const mergeInto = (into: State['buckets'], from: State['buckets'], keyOf: (key: number) => number): typeof into => {
    for (const [key, bucket] of from) buckets.mergeMaps(into, new Map([[keyOf(key), bucket]]));
    return into;
  };
  const coarsen = (state: State, level: number): void => {
    state.level = level;
    state.buckets = mergeInto(new Map(), state.buckets, grids[level]!.startOf);
  };
  /** Coarsens only when the level is certainly too fine; `finish` counts exactly. */
  const fit = (state: State): void => {
    const isTooFine = (level: number): boolean => (state.maxMs - state.minMs) / LEVELS[level]![2] > unitsMax(level) + 1;
    while (state.level < LEVELS.length - 1 && isTooFine(state.level)) coarsen(state, state.level + 1);
  };
  const widen = (state: State, keys: Iterable<number>): void => {
    for (const key of keys) {
      state.minMs = Math.min(state.minMs, key);
      state.maxMs = Math.max(state.maxMs, key);
    }
    fit(state);
  };
  const keysIn = (state: State): readonly number[] =>
    filled(
      [...state.buckets.keys()].sort((a, b) => a - b),
      [],
      grids[state.level]!,
    );
  return aggregation<State>({
    start: () => ({ level: firstLevel, buckets: new Map(), minMs: Infinity, maxMs: -Infinity }),
    add(state, document) {
      const keys = [...keysOf(source, document, grids[state.level]!.startOf)];
      for (const key of keys) buckets.addTo(state.buckets, key, document);
      widen(state, keys);
    },
    addRows(state, table, rows) {
      for (let at = 0; at < rows.length; at += STEP_ROWS) {
        const groups = rowsByKey(source, table, rows.subarray(at, at + STEP_ROWS), grids[state.level]!);
        if (groups === undefined) return false;
        for (const [key, own] of groups) buckets.addRowsTo(state.buckets, key, table, own);
        widen(
          state,
          groups.map(([key]) => key),
        );
      }
      return true;
    },
    merge(into, from) {
      if (from.level > into.level) coarsen(into, from.level);
      mergeInto(into.buckets, from.buckets, grids[into.level]!.startOf);
      into.minMs = Math.min(into.minMs, from.minMs);
      into.maxMs = Math.max(into.maxMs, from.maxMs);
      fit(into);
    },
    finish(given) {
      const state = { ...given };
      while (state.level < LEVELS.length - 1 && keysIn(state).length > unitsMax(state.level))
        coarsen(state, state.level + 1);
      const keys = keysIn(state);
      const [, unit, , multiples] = LEVELS[state.level]!;
      const multiple = multiples.find((each) => keys.length <= each * countMax) ?? multiples.at(-1)!;
      const starts = new Map(keys.map((key, at) => [key, keys[at - (at % multiple)]!]));
      const joined = mergeInto(new Map(), state.buckets, (key) => starts.get(key)!);
      const found = [...new Set(starts.values())].map((key) => ({
        key_as_string: source.dates.print(key),
        key,
        ...buckets.finish(joined.get(key)),
      }));
      return { buckets: withPipelines(found), interval: `${multiple}${unit}` };
    },
  });
}
