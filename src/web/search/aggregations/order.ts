import { compareScalars, type Scalar } from '../../values/index.ts';
import { isObject, type JsonObject, listOf } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import type { Bucket, Buckets } from './aggregation.ts';
import { doubleText } from './source.ts';

/** `finished` is computed lazily, only for buckets in the response or when sorting needs it. */
export interface Entry<Key extends Scalar = Scalar> {
  readonly key: Key;
  readonly count: number;
  readonly finished: () => JsonObject;
}

type Compare = (a: Entry, b: Entry) => number;

export function entryOf<Key extends Scalar>(key: Key, bucket: Bucket | undefined, buckets: Buckets): Entry<Key> {
  let finished: JsonObject | undefined;
  return {
    key,
    count: bucket?.count ?? 0,
    finished() {
      finished ??= buckets.finish(bucket);
      return finished;
    },
  };
}

/** The first `size` of the entries that `each` adds, in order, without sorting the others. */
export function firstOf(size: number, compare: Compare, each: (add: (entry: Entry) => void) => void): Entry[] {
  const first: Entry[] = [];
  let last: Entry | undefined;
  each((entry) => {
    if ((last !== undefined && compare(entry, last) >= 0) || first.push(entry) < 2 * size) return;
    first.sort(compare).length = size;
    last = first.at(-1);
  });
  return first.sort(compare).slice(0, size);
}

/** Parses `order`. Ties are ordered by key. */
export function orderOf(order: unknown, buckets: Buckets, usual: JsonObject): Compare {
  const given = listOf(order).flatMap((each) => {
    if (!isObject(each)) throw new SearchError('[order] must be an object such as {"_count":"desc"}');
    return Object.entries(each);
  });
  const all = (given.length === 0 ? Object.entries(usual) : given).map(([name, direction]): Compare => {
    if (!/^(?:asc|desc)$/i.test(String(direction))) throw new SearchError('[order] needs asc or desc');
    const sign = String(direction).toLowerCase() === 'asc' ? 1 : -1;
    if (name === '_key' || name === '_term') return (a, b) => sign * compareScalars(a.key, b.key);
    return name === '_count' ? (a, b) => sign * (a.count - b.count) : byMetric(name, sign, buckets);
  });
  return (a, b) => {
    for (const compare of all) {
      const found = compare(a, b);
      if (found !== 0) return found;
    }
    return compareScalars(a.key, b.key);
  };
}

/**
 * Reads a number of a sub-aggregation from finished buckets: `average_price`, `price_stats.max`, `price_stats[max]`,
 * `price_percentiles[99.9]` or `paid>average_price`. `kind` is its statistic. Throws SearchError, which names `option`.
 */
export function metricReader(
  path: string,
  buckets: Buckets,
  option: string,
): { readonly read: (bucket: JsonObject) => unknown; readonly kind: string | undefined } {
  const outer = path.replace(/>_count$/, '').split('>');
  const own = outer.pop()!;
  const [, name = own, written] = /^(.*)\[([\w.]+)\]$/s.exec(own) ?? /^(.*?)\.(\w+|\d+\.\d+)$/s.exec(own) ?? [];
  const type = buckets.typeOf([...outer, name]);
  const part =
    written?.replace(/^_count$/, 'doc_count') ?? (type === 'filter' || type === 'missing' ? 'doc_count' : 'value');
  const read = (bucket: JsonObject): unknown => {
    const result = [...outer, name].reduce<unknown>(
      (within, each) => (isObject(within) ? within[each] : undefined),
      bucket,
    );
    if (!isObject(result)) return undefined;
    return type === 'percentiles' ? percentileIn(result, Number(part)) : result[part];
  };
  const empty = read(buckets.finish(undefined));
  if (empty !== null && typeof empty !== 'number')
    throw new SearchError(
      `[${option}] names [${path}], which is no number among the aggregations directly within this one`,
    );
  return { read, kind: part === 'value' ? type : part };
}

function byMetric(path: string, sign: number, buckets: Buckets): Compare {
  const { read, kind } = metricReader(path, buckets, 'order');
  // In a bucket without values, min is +Infinity and max is -Infinity; other metrics sort last.
  const withoutValues = (kind === 'min' ? 1 : kind === 'max' ? -1 : sign) * Number.POSITIVE_INFINITY;
  const metricOf = (entry: Entry): number => Number(read(entry.finished()) ?? withoutValues);
  return (a, b) => sign * compareScalars(metricOf(a), metricOf(b));
}

function percentileIn({ values }: JsonObject, percent: number): unknown {
  if (Array.isArray(values)) return values.find(({ key }) => key === percent)?.value;
  return (values as JsonObject)[doubleText(percent)];
}
