import { isObject, type JsonObject } from '../request/json-object.ts';

/**
 * Prefixes each aggregation's name with its type, as in `sterms#statuses`, for typed clients such as Java's and Go's
 * (`typed_keys`). `given` is the request's `aggs`, which has already been compiled.
 */
export function withTypes(finished: JsonObject, given: unknown): JsonObject {
  if (!isObject(given)) return finished;
  // The first bucket has no derivative.
  const typed = Object.entries(given)
    .filter(([name]) => name in finished)
    .map(([name, definition]) => {
      const { aggs, aggregations, meta: _, ...types } = definition as JsonObject;
      const [type = ''] = Object.keys(types);
      const result = finished[name] as JsonObject;
      return [`${typeName(type, result)}#${name}`, bucketsWithTypes(result, aggs ?? aggregations)] as const;
    });
  const names = new Set(Object.keys(given));
  const others = Object.entries(finished).filter(([name]) => !names.has(name));
  return Object.fromEntries([...others, ...typed]);
}

function bucketsWithTypes(result: JsonObject, within: unknown): JsonObject {
  if (within === undefined) return result;
  const { buckets } = result;
  if (Array.isArray(buckets)) return { ...result, buckets: buckets.map((bucket) => withTypes(bucket, within)) };
  if (!isObject(buckets)) return withTypes(result, within);
  const named = Object.entries(buckets).map(([name, bucket]) => [name, withTypes(bucket as JsonObject, within)]);
  return { ...result, buckets: Object.fromEntries(named) };
}

/** Elasticsearch distinguishes terms by their values. */
function typeName(type: string, { buckets }: JsonObject): string {
  if (type === 'cumulative_sum') return 'simple_value';
  if (type === 'percentiles') return 'tdigest_percentiles';
  if (type !== 'terms' || !Array.isArray(buckets)) return type;
  const keys = buckets.map(({ key }) => key as unknown);
  if (keys.length === 0 || keys.some((key) => typeof key === 'string')) return 'sterms';
  return keys.every((key) => typeof key === 'bigint' || Number.isInteger(key)) ? 'lterms' : 'dterms';
}
