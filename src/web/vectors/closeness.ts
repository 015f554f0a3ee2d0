// One number for all metrics that grows as vectors get nearer: the cosine, the product, or the negated squared distance.
import type { VectorMetric } from '../../config/index.ts';
import { dot } from './codes.ts';

/** `queryLength` is the length of `query`. A zero vector has no cosine, which gives NaN. */
export function closenessOf(
  metric: VectorMetric,
  query: Float32Array,
  queryLength: number,
  vector: Float32Array,
): number {
  if (metric === 'dot') return dot(query, vector);
  let product = 0;
  let square = 0;
  if (metric === 'euclidean') {
    for (let at = 0; at < query.length; at++) square += (query[at]! - vector[at]!) ** 2;
    return -square;
  }
  for (let at = 0; at < query.length; at++) {
    product += query[at]! * vector[at]!;
    square += vector[at]! * vector[at]!;
  }
  return Math.min(1, product / (queryLength * Math.sqrt(square)));
}

/** The same from the product and the lengths of two vectors. */
export function closenessBy(metric: VectorMetric, product: number, queryLength: number, length: number): number {
  if (metric === 'cosine') return product / (queryLength * length);
  return metric === 'dot' ? product : 2 * product - queryLength ** 2 - length ** 2;
}

/** The score that Elasticsearch and OpenSearch give. */
export function scoreOf(metric: VectorMetric, closeness: number): number {
  if (metric === 'cosine') return Math.max(0, (1 + closeness) / 2);
  return metric === 'dot' && closeness >= 0 ? closeness + 1 : 1 / (1 - closeness);
}

export function closenessOfScore(metric: VectorMetric, score: number): number {
  if (metric === 'cosine') return 2 * score - 1;
  return metric === 'dot' && score >= 1 ? score - 1 : 1 - 1 / Math.max(0, score);
}

/** The distance of the Rust server's `/_vector` routes. */
export function distanceOf(metric: VectorMetric, closeness: number): number {
  if (metric === 'cosine') return 1 - closeness;
  return metric === 'dot' ? -closeness : Math.sqrt(-closeness);
}
