// Aggregations that compute with the finished buckets of a histogram.
import { isObject, type JsonObject, listOf, type Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { durationMs } from '../time/calendar.ts';
import type { Buckets, Pipeline } from './aggregation.ts';
import { metricReader } from './order.ts';

const GAP_POLICIES = ['skip', 'insert_zeros', 'keep_values'] as const;
const UNITS: Readonly<Record<string, string>> = {
  second: '1s',
  minute: '1m',
  hour: '1h',
  day: '1d',
  week: '7d',
  '1w': '7d',
};

type Compile = (options: Options) => Pick<Pipeline, 'gapPolicy' | 'run'>;

const known = (value: number): number | null => (Number.isNaN(value) ? null : value);

export const PIPELINES: Readonly<Record<string, Compile>> = {
  derivative(options) {
    const unit = options.string('unit');
    const unitMs = unit === undefined ? undefined : durationMs(Object.hasOwn(UNITS, unit) ? UNITS[unit]! : unit);
    const run: Pipeline['run'] = (values, keys) =>
      values.map((value, at) => {
        const before = values[at - 1];
        if (value === undefined || before === undefined) return undefined;
        const units = unitMs && (keys[at]! - keys[at - 1]!) / unitMs;
        return { value: known(value - before), ...(units && { normalized_value: known((value - before) / units) }) };
      });
    return { gapPolicy: options.choice('gap_policy', GAP_POLICIES) ?? 'skip', run };
  },
  cumulative_sum: () => ({
    gapPolicy: 'insert_zeros',
    run(values) {
      let sum = 0;
      return values.map((value = 0) => {
        sum += value;
        return { value: sum };
      });
    },
  }),
};

export function pipelineOf(name: string, type: string, options: Options): Pipeline {
  const [path, other] = listOf(options.any('buckets_path'));
  if (typeof path !== 'string' || other !== undefined) throw options.wrong('buckets_path', 'one name');
  const pipeline = { name, path, ...PIPELINES[type]!(options) };
  options.end();
  return pipeline;
}

/** Returns a function that adds the results of the pipelines to a histogram's buckets. Throws SearchError. */
export function pipelineRunner(
  pipelines: readonly Pipeline[],
  buckets: Buckets,
): (all: readonly JsonObject[]) => JsonObject[] {
  const sourceOf = ({ path }: Pipeline): Pipeline | undefined =>
    pipelines.find(({ name }) => name === path.replace(/\.(?:normalized_)?value$/, ''));
  // One that reads another runs after it.
  const depthOf = (pipeline: Pipeline | undefined, depth = 0): number => {
    if (depth > pipelines.length) throw new SearchError(`[buckets_path] of [${pipeline?.name}] leads back to itself`);
    return pipeline === undefined ? depth : depthOf(sourceOf(pipeline), depth + 1);
  };
  const readerOf = (pipeline: Pipeline): ((bucket: JsonObject) => unknown) => {
    const [source, { path }] = [sourceOf(pipeline), pipeline];
    if (path === '_count' || path === '_key') return (bucket) => bucket[path === '_key' ? 'key' : 'doc_count'];
    if (source === undefined) return metricReader(path, buckets, 'buckets_path').read;
    const part = path.endsWith('.normalized_value') ? 'normalized_value' : 'value';
    return ({ [source.name]: result }) => (isObject(result) ? result[part] : undefined);
  };
  const steps = pipelines
    .map((pipeline) => ({ ...pipeline, depth: depthOf(pipeline), read: readerOf(pipeline) }))
    .sort((a, b) => a.depth - b.depth);
  return (all) =>
    steps.reduce(
      (before, { name, meta, path, gapPolicy, read, run }) => {
        const values = before.map((bucket) => {
          const value = read(bucket);
          if (value === undefined) return undefined;
          const isEmpty = bucket['doc_count'] === 0 && path !== '_count' && gapPolicy !== 'keep_values';
          if (value !== null && !isEmpty) return Number(value);
          return gapPolicy === 'insert_zeros' ? 0 : Number.NaN;
        });
        const results = run(
          values,
          before.map(({ key }) => key as number),
        );
        return before.map((bucket, at) =>
          results[at] === undefined
            ? bucket
            : { ...bucket, [name]: { ...(meta !== undefined && { meta }), ...results[at] } },
        );
      },
      [...all],
    );
}
