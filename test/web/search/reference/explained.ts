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
  if (/doc_count_error_upper_bound is 0 instead of -1/.test(difference))
    return 'counts are exact, also with the rarest first';
  if (/^total.* instead of 0$/.test(difference) && /"regexp".*(?:#|&.*\))\*/.test(toJson(request.query)))
    return 'in Lucene, * after a pattern that matches nothing does not match the empty text';
  const [, own, other] = /score (0\.0\d+) instead of \S+ with (0\.0\d+)$/.exec(difference) ?? [];
  if (Math.abs(Number(own) - Number(other)) < 1e-6 && /slop|~/.test(toJson(request.query)))
    return 'with 32 bits, the low score of distant words has only five digits';
  return undefined;
}
