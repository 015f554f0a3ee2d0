import { compileQuery, type QueryContext } from '../query/compile.ts';
import { isObject, Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Aggregation, Aggregations, Buckets, type NamedAggregations } from './aggregation.ts';
import { Entries } from './entries.ts';
import { autoDateHistogram, dateHistogram, histogram } from './histogram.ts';
import { cardinality, numericMetrics, valueCount, valueSource } from './metrics.ts';
import { filter, filters, missing, ranges } from './ranges.ts';
import { terms } from './terms.ts';

const DEPTH_MAX = 5;
const COUNT_MAX = 100;

interface Context extends QueryContext {
  readonly entries: Entries;
}

type Compile = (options: Options, buckets: Buckets, context: QueryContext) => Aggregation;

const BUCKETS: Readonly<Record<string, Compile>> = {
  terms: (options, buckets) => terms(options, buckets),
  histogram: (options, buckets) => histogram(options, buckets),
  date_histogram: (options, buckets, { nowMs }) => dateHistogram(options, buckets, nowMs),
  auto_date_histogram: (options, buckets) => autoDateHistogram(options, buckets),
  range: (options, buckets, { nowMs }) => ranges('range', options, buckets, nowMs),
  date_range: (options, buckets, { nowMs }) => ranges('date_range', options, buckets, nowMs),
  filters: (options, buckets, context) => filters(options, buckets, (query) => compileQuery(query, context)),
  missing: (options, buckets) => missing(options, buckets),
};

const METRICS: Readonly<Record<string, (options: Options, entries: Entries) => Aggregation>> = {
  value_count: (options) => valueCount(valueSource(options, 'value_count')),
  cardinality: (options, entries) => {
    options.accept('precision_threshold');
    return cardinality(valueSource(options, 'cardinality'), entries);
  },
  ...Object.fromEntries(
    Object.entries(numericMetrics).map(([name, make]) => [
      name,
      (options: Options) => make(valueSource(options, name)),
    ]),
  ),
};

/** Compiles `aggs`. Throws SearchError for what is wrong or not supported. */
export function compileAggregations(given: unknown, context: QueryContext): Aggregations {
  const entries = new Entries();
  return new Aggregations(compileAll(given, { ...context, entries }, 1), entries);
}

function compileAll(given: unknown, context: Context, depth: number): NamedAggregations {
  if (given === undefined || given === null) return [];
  if (!isObject(given)) throw new SearchError('[aggs] must be an object');
  if (depth > DEPTH_MAX) throw new SearchError(`aggregations may be nested ${DEPTH_MAX} deep`);
  const entries = Object.entries(given);
  if (entries.length > COUNT_MAX) throw new SearchError(`[aggs] may have ${COUNT_MAX} aggregations`);
  return entries.map(([name, each]) => [name, compileOne(name, each, context, depth)] as const);
}

function compileOne(name: string, given: unknown, context: Context, depth: number): Aggregation {
  if (!isObject(given)) throw new SearchError(`the aggregation [${name}] must be an object`);
  const { aggs, aggregations, meta: _, ...types } = given;
  const [[type, settings] = ['', undefined], ...more] = Object.entries(types);
  if (more.length > 0)
    throw new SearchError(`the aggregation [${name}] must have one type, and not also [${more[0]![0]}]`);
  const within = new Aggregations(compileAll(aggs ?? aggregations, context, depth + 1));
  const buckets = new Buckets(within, context.entries);
  if (type === 'filter') return filter(compileQuery(settings, context), buckets);
  const compileBuckets = Object.hasOwn(BUCKETS, type) ? BUCKETS[type] : undefined;
  const compileMetric = Object.hasOwn(METRICS, type) ? METRICS[type] : undefined;
  if (compileBuckets === undefined && compileMetric === undefined) {
    const known = ['filter', ...Object.keys(BUCKETS), ...Object.keys(METRICS)].join(', ');
    throw new SearchError(`unknown aggregation type [${type}] in [${name}]; there are ${known}`);
  }
  if (compileMetric !== undefined && !within.isEmpty)
    throw new SearchError(
      `[${type}] in [${name}] cannot have aggregations within it`,
      'aggregation_initialization_exception',
    );
  const options = new Options(settings, type);
  const compiled = compileBuckets?.(options, buckets, context) ?? compileMetric!(options, context.entries);
  options.end();
  return compiled;
}
