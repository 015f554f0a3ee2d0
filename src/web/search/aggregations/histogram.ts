import type { Leaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type JsonObject, Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Group, groupRows } from '../table/groups.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import { calendarGrid, durationMs, fixedGrid, type Grid, type Unit } from '../time/calendar.ts';
import { noDate } from '../time/date-style.ts';
import { type Aggregation, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import { entryOf, orderOf } from './order.ts';
import { pipelineRunner } from './pipelines.ts';
import { doubleText, timeIn, type ValueSource } from './source.ts';

/** Maximum buckets in a response, including empty ones (Elasticsearch's search.max_buckets). */
const BUCKETS_MAX = 65_535;

interface Axis extends Grid {
  readonly isTime: boolean;
  /** The start of the bucket that a limit in `extended_bounds` asks for. */
  readonly boundOf: (bound: unknown) => number;
}

export function histogram(options: Options, source: ValueSource, buckets: Buckets): Aggregation {
  const interval = options.number('interval');
  if (interval === undefined || interval <= 0) throw options.wrong('interval', 'a number above 0');
  const offset = options.number('offset') ?? 0;
  const startOf = (value: number): number => Math.floor((value - offset) / interval) * interval + offset;
  const boundOf = (bound: unknown): number => startOf(new Options({ bound }, 'extended_bounds').number('bound')!);
  const axis = { startOf, next: (start: number) => startOf(start + interval * 1.5), boundOf, isTime: source.isTime };
  return alongAxis(options, source, buckets, axis);
}

const CALENDAR: Readonly<Record<Unit, string>> = {
  s: 'second',
  m: 'minute',
  h: 'hour',
  d: 'day',
  w: 'week',
  M: 'month',
  q: 'quarter',
  y: 'year',
};

export function dateHistogram(options: Options, source: ValueSource, buckets: Buckets): Aggregation {
  const { dates } = source;
  const [name, other] = ['fixed_interval', 'calendar_interval', 'interval'].filter((each) => options.has(each));
  const interval = name === undefined ? undefined : options.string(name);
  if (interval === undefined || other !== undefined)
    throw new SearchError(
      '[date_histogram] needs either a [fixed_interval] such as 5m, or a [calendar_interval] such as month',
    );
  const units = name === 'fixed_interval' ? [] : (Object.keys(CALENDAR) as Unit[]);
  const unit = units.find((each) => interval === CALENDAR[each] || interval === `1${each}`);
  const grid = unit === undefined ? fixedGrid(durationMs(interval), dates.zone) : calendarGrid(unit, dates.zone);
  const offsetMs = signedDuration(options.string('offset') ?? '0');
  return alongAxis(options, source, buckets, {
    startOf: (ms) => grid.startOf(ms - offsetMs) + offsetMs,
    next: (start) => grid.next(start - offsetMs) + offsetMs,
    isSteady: (min, max) => grid.isSteady?.(min - offsetMs, max - offsetMs) ?? true,
    isTime: true,
    boundOf(bound) {
      const ms = typeof bound === 'number' ? bound : dates.read(bound);
      if (ms === undefined) throw noDate(bound, dates);
      // As in Elasticsearch, the limits are moved by the offset too.
      return grid.startOf(ms) + offsetMs;
    },
  });
}

function signedDuration(text: string): number {
  if (/^[+-]?\d+$/.test(text)) return Number(text);
  if (/^[+-]?0+[a-z]+$/.test(text)) return 0;
  return text.startsWith('-') ? -durationMs(text.slice(1)) : durationMs(text.replace(/^\+/, ''));
}

function alongAxis(options: Options, source: ValueSource, buckets: Buckets, axis: Axis): Aggregation {
  const minCount = options.integer('min_doc_count', 0, Number.MAX_SAFE_INTEGER) ?? 0;
  if (minCount > 0 && buckets.pipelines.length > 0)
    throw new SearchError(`the histogram around [${buckets.pipelines[0]!.name}] needs [min_doc_count] 0`);
  const withPipelines = pipelineRunner(buckets.pipelines, buckets);
  const isKeyed = options.boolean('keyed') === true;
  const compare = orderOf(options.any('order'), buckets, { _key: 'asc' });
  const bounds = new Options(options.any('extended_bounds') ?? {}, 'extended_bounds');
  const limits = [bounds.any('min'), bounds.any('max')].map((each) =>
    each === undefined || each === null ? undefined : axis.boundOf(each),
  );
  bounds.end();
  const nameOf = axis.isTime ? source.dates.print : doubleText;
  return aggregation<Map<number, Bucket>>({
    start: () => new Map(),
    add(state, document) {
      for (const key of keysOf(source, document, axis.startOf)) buckets.addTo(state, key, document);
    },
    addRows(state, table, rows) {
      const groups = rowsByKey(source, table, rows, axis);
      for (const [key, own] of groups ?? []) buckets.addRowsTo(state, key, table, own);
      return groups !== undefined;
    },
    merge: (into, from) => buckets.mergeMaps(into, from),
    finish(state) {
      const own = [...state.keys()].sort((a, b) => a - b);
      const keys = minCount > 0 ? own.filter((key) => state.get(key)!.count >= minCount) : filled(own, limits, axis);
      if (keys.length > BUCKETS_MAX)
        throw new SearchError(
          `the histogram has more than ${BUCKETS_MAX} buckets: choose a larger interval, or min_doc_count 1`,
          'too_many_buckets_exception',
        );
      const plain = keys
        .map((key) => entryOf(key, state.get(key), buckets))
        .sort(compare)
        .map(({ key, finished }): JsonObject & { key: number } => ({
          ...(axis.isTime && { key_as_string: nameOf(key) }),
          key,
          ...finished(),
        }));
      const found = withPipelines(plain);
      return {
        buckets: isKeyed ? Object.fromEntries(found.map((each) => [nameOf(each['key'] as number), each])) : found,
      };
    },
  });
}

/** Adds the empty buckets between the keys and up to the bounds. Stops when there are too many. */
export function filled(keys: readonly number[], [min, max]: readonly (number | undefined)[], { next }: Grid): number[] {
  const found: number[] = [];
  let at = min ?? keys[0] ?? Number.POSITIVE_INFINITY;
  for (const key of keys) {
    for (; at < key && found.length <= BUCKETS_MAX; at = next(at)) found.push(at);
    found.push(key);
    at = next(key);
  }
  for (; max !== undefined && at <= max && found.length <= BUCKETS_MAX; at = next(at)) found.push(at);
  return found;
}

/** The buckets of a document: it counts once in each. */
export function keysOf(source: ValueSource, document: Document, startOf: Grid['startOf']): Iterable<number> {
  const leaves = source.leaves(document);
  if (leaves.length === 1) {
    const value = timeIn(leaves[0]!);
    return value === undefined ? [] : [startOf(value)];
  }
  return new Set(leaves.flatMap((leaf) => timeIn(leaf) ?? []).map(startOf));
}

/** Groups rows by bucket key, using their columns; undefined if the documents must be decoded instead. */
export function rowsByKey(
  source: ValueSource,
  table: Table,
  rows: Rows,
  { startOf, isSteady }: Grid,
): readonly Group<number>[] | undefined {
  const vectors = source.vectors(table);
  const ofLeaf = (leaf: Leaf): number | undefined => {
    const value = timeIn(leaf);
    return value === undefined ? undefined : startOf(value);
  };
  return vectors && groupRows(vectors, rows, { ofLeaf, ofTime: startOf, isSteady });
}
