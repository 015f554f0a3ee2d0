import { compileQuery } from '../query/compile.ts';
import type { QueryContext } from '../query/context.ts';
import { isObject, Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import {
  type Aggregation,
  Aggregations,
  type AllValues,
  Buckets,
  type NamedAggregations,
  type Pipeline,
} from './aggregation.ts';
import { autoDateHistogram } from './auto-histogram.ts';
import { cardinality } from './cardinality.ts';
import { Entries } from './entries.ts';
import { dateHistogram, histogram } from './histogram.ts';
import { METRICS } from './metrics.ts';
import { percentiles } from './percentiles.ts';
import { PIPELINES, pipelineOf } from './pipelines.ts';
import { filter, filters, missing, ranges } from './ranges.ts';
import { type ValueSource, valueSource } from './source.ts';
import { terms } from './terms.ts';

const DEPTH_MAX = 5;
const COUNT_MAX = 100;

interface Context extends QueryContext {
  readonly entries: Entries;
  readonly allValues: AllValues[];
}

type Compile = (options: Options, source: ValueSource, buckets: Buckets, context: Context) => Aggregation;

const BUCKETS: Readonly<Record<string, Compile>> = {
  terms,
  histogram,
  date_histogram: dateHistogram,
  auto_date_histogram: autoDateHistogram,
  range: (options, source, buckets) => ranges(options, source, buckets, false),
  date_range: (options, source, buckets) => ranges(options, source, buckets, true),
  missing,
};

/** The aggregations that take a field. */
const OF_FIELD: Readonly<Record<string, Compile>> = {
  ...BUCKETS,
  ...METRICS,
  percentiles: (options, source, _, { entries }) => percentiles(options, source, entries),
  cardinality: (options, source, _, { entries }) => {
    options.accept('precision_threshold', 'execution_hint');
    return cardinality(source, entries);
  },
};

/** Compiles `aggs`. Throws SearchError for what is wrong or not supported. */
export function compileAggregations(given: unknown, context: QueryContext, bytesMax: number): Aggregations {
  const entries = new Entries(bytesMax);
  const own = { ...context, scoring: undefined, named: new Map(), entries, allValues: [] };
  return new Aggregations(...compileAll(given, own, 1, ''), entries, own.allValues);
}

/** `parent`: the type of the aggregation around these. */
function compileAll(given: unknown, context: Context, depth: number, parent: string): [NamedAggregations, Pipeline[]] {
  if (given === undefined || given === null) return [[], []];
  if (!isObject(given)) throw new SearchError('[aggs] must be an object');
  if (depth > DEPTH_MAX) throw new SearchError(`aggregations may be nested ${DEPTH_MAX} deep`);
  const entries = Object.entries(given);
  if (entries.length > COUNT_MAX) throw new SearchError(`[aggs] may have ${COUNT_MAX} aggregations`);
  const pipelines: Pipeline[] = [];
  const all = entries.flatMap(([name, each]): NamedAggregations => {
    if (!isObject(each)) throw new SearchError(`the aggregation [${name}] must be an object`);
    const { aggs, aggregations, meta, ...types } = each;
    const [[type, settings] = ['', undefined], ...more] = Object.entries(types);
    if (more.length > 0)
      throw new SearchError(`the aggregation [${name}] must have one type, and not also [${more[0]![0]}]`);
    if (aggs !== undefined && aggregations !== undefined)
      throw new SearchError(`the aggregation [${name}] cannot have both [aggs] and [aggregations]`);
    if (Object.hasOwn(PIPELINES, type)) {
      if (!parent.endsWith('histogram') || (aggs ?? aggregations) !== undefined)
        throw new SearchError(
          `[${type}] in [${name}] must be directly within a histogram, and have no aggregations itself`,
        );
      pipelines.push({ ...pipelineOf(name, type, new Options(settings, type)), meta });
      return [];
    }
    const within = new Aggregations(...compileAll(aggs ?? aggregations, context, depth + 1, type));
    const plain = compileOne(name, type, settings, within, context);
    const finish: Aggregation['finish'] = (state) => ({ meta, ...plain.finish(state) });
    return [[name, meta === undefined ? plain : { ...plain, finish }, type, within]];
  });
  return [all, pipelines];
}

function compileOne(name: string, type: string, given: unknown, within: Aggregations, context: Context): Aggregation {
  const buckets = new Buckets(within, context.entries);
  if (type === 'filter') return filter(compileQuery(given, context), buckets);
  if (type !== 'filters' && !Object.hasOwn(OF_FIELD, type)) {
    const known = ['filter', 'filters', ...Object.keys(OF_FIELD), ...Object.keys(PIPELINES)].join(', ');
    throw new SearchError(`unknown aggregation type [${type}] in [${name}]; there are ${known}`);
  }
  if (type !== 'filters' && !Object.hasOwn(BUCKETS, type) && !within.isEmpty)
    throw new SearchError(
      `[${type}] in [${name}] cannot have aggregations within it`,
      'aggregation_initialization_exception',
    );
  const options = new Options(given, type);
  if (options.has('script')) throw new SearchError(`[${type}] does not support [script]`);
  const compiled =
    type === 'filters'
      ? filters(options, buckets, (query) => compileQuery(query, context))
      : OF_FIELD[type]!(options, valueSource(options, context, type.includes('date_')), buckets, context);
  options.end();
  return compiled;
}
