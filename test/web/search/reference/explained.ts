import { toJson } from '../../../../src/decoding/index.ts';
import type { Json } from './recorded.ts';

/** Why a response may differ from that of OpenSearch; undefined if it may not. See docs/internals/search.md. */
export function explanationOf(request: Json, difference: string, expected: Json): string | undefined {
  const [answered, aggs] = [toJson(expected.aggregations), toJson(request.aggs)];
  if (/terms#\w+ is nothing/.test(difference) && /[ld]terms#\w+":\{[^{]*"buckets":\[\]/.test(answered))
    return 'without a mapping, terms without buckets have no type';
  if (
    /^aggregations.*inner\./.test(difference) &&
    /"inner":\{.*"(?:terms|auto_date_histogram)"/.test(aggs) &&
    request.aggs.a.auto_date_histogram
  )
    return 'auto_date_histogram of OpenSearch joins inner buckets that are already cut or rounded';
  return undefined;
}
