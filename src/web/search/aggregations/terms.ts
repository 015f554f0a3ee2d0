import { compareScalars, type Scalar, scalarOf } from '../document/values.ts';
import { isObject, listOf, type Options, onlyEntry } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Aggregation, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import { leavesOf, valueSource } from './metrics.ts';

/** Different values that one thread counts. Documents with further ones are only counted together. */
const VALUES_MAX = 50_000;
const SIZE_MAX = 10_000;

interface State {
  readonly buckets: Map<Scalar, Bucket>;
  /** Documents whose value came when there were too many. */
  uncounted: number;
}

/** `finished` is only worked out for what is in the answer, or sorted by it. */
interface Entry {
  readonly key: Scalar;
  readonly count: number;
  readonly finished: () => Readonly<Record<string, unknown>>;
}

/** The most frequent values of a field. */
export function terms(options: Options, buckets: Buckets): Aggregation {
  const source = valueSource(options, 'terms');
  const size = options.integer('size', 1, SIZE_MAX) ?? 10;
  const minCount = options.integer('min_doc_count', 1, Number.MAX_SAFE_INTEGER) ?? 1;
  const compare = orderOf(options.any('order'));
  options.accept('shard_size', 'collect_mode', 'execution_hint', 'show_term_doc_count_error');
  return aggregation<State>({
    start: () => ({ buckets: new Map(), uncounted: 0 }),
    add(state, document) {
      const leaves = leavesOf(source, document);
      const values = leaves.length > 1 ? new Set(leaves.map(scalarOf)) : leaves.map(scalarOf);
      for (const value of values) {
        if (value === undefined) continue;
        let bucket = state.buckets.get(value);
        if (bucket === undefined) {
          if (state.buckets.size >= VALUES_MAX) {
            state.uncounted++;
            continue;
          }
          bucket = buckets.create();
          state.buckets.set(value, bucket);
        }
        buckets.add(bucket, document);
      }
    },
    merge(into, from) {
      into.uncounted += from.uncounted;
      buckets.mergeMaps(into.buckets, from.buckets);
    },
    finish(state) {
      const all = [...state.buckets].filter(([, { count }]) => count >= minCount);
      const entries = all.map(([key, bucket]): Entry => {
        let finished: Readonly<Record<string, unknown>> | undefined;
        return {
          key,
          count: bucket.count,
          finished() {
            finished ??= buckets.finish(bucket);
            return finished;
          },
        };
      });
      entries.sort(compare);
      const rest = entries.slice(size).reduce((sum, { count }) => sum + count, 0);
      return {
        doc_count_error_upper_bound: state.uncounted,
        sum_other_doc_count: rest + state.uncounted,
        buckets: entries.slice(0, size).map(({ key, finished }) => ({ ...keyOf(key), ...finished() })),
      };
    },
    isPlace: source.field.place !== undefined && buckets.isPlace,
  });
}

function keyOf(key: Scalar): Readonly<Record<string, unknown>> {
  return typeof key === 'boolean' ? { key: key ? 1 : 0, key_as_string: String(key) } : { key };
}

function orderOf(order: unknown): (a: Entry, b: Entry) => number {
  const keys = listOf(order).map((entry) => {
    const [name, direction] = onlyEntry(entry, 'order');
    if (direction !== 'asc' && direction !== 'desc') throw new SearchError('[order] needs asc or desc');
    return { name, sign: direction === 'asc' ? 1 : -1 };
  });
  const compareBy = (name: string, a: Entry, b: Entry): number => {
    if (name === '_key' || name === '_term') return compareScalars(a.key, b.key);
    if (name === '_count') return a.count - b.count;
    return metricOf(a.finished(), name) - metricOf(b.finished(), name);
  };
  const [first] = keys;
  const all = first === undefined ? [{ name: '_count', sign: -1 }] : keys;
  return (a, b) => {
    for (const { name, sign } of all) {
      const order = sign * compareBy(name, a, b);
      if (order !== 0) return order;
    }
    return compareScalars(a.key, b.key);
  };
}

/** `average_price` or `price_stats.max` of the aggregations within. */
function metricOf(finished: Readonly<Record<string, unknown>>, path: string): number {
  const [name = '', part = 'value'] = path.split('.', 2);
  const metric = finished[name];
  if (!isObject(metric) || !(part in metric))
    throw new SearchError(`[order] names [${path}], which is no aggregation within this one`);
  return Number(metric[part] ?? Number.NEGATIVE_INFINITY);
}
