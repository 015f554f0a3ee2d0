import { Decimal, toJson } from '../../../../src/decoding/index.ts';
import type { Json } from './recorded.ts';

/** OpenSearch's sort values for a missing field. Chronik returns null, because it has no type for the field. */
const MISSING = /^"?-?(?:Infinity|922337203685477580[78]|214748364[78])"?$/;

function isNear(a: number, b: number, share: number): boolean {
  return Math.abs(a - b) <= share * Math.max(1e-3, Math.abs(a), Math.abs(b));
}

/** The first place at which two values differ. Fractions may differ in their last digits. */
function difference(own: Json, expected: Json, path: string): string | undefined {
  const isNumber = (value: Json): boolean => typeof value === 'number' || value instanceof Decimal;
  if (isNumber(own) && isNumber(expected)) {
    const share = Number.isSafeInteger(own) && Number.isSafeInteger(expected) ? 0 : 1e-9;
    if (isNear(Number(own), Number(expected), share)) return undefined;
  } else if (typeof own === 'object' && typeof expected === 'object' && own !== null && expected !== null) {
    for (const name of new Set([...Object.keys(expected), ...Object.keys(own)])) {
      // OpenSearch adds it unasked to some filters.
      if (name === 'meta' && toJson(expected[name]) === '{}') continue;
      const found = difference(own[name], expected[name], `${path}.${name}`);
      if (found !== undefined) return found;
    }
    return undefined;
  } else if (own === expected) return undefined;
  const shown = (value: Json): string => (value === undefined ? 'nothing' : toJson(value).slice(0, 200));
  return `${path} is ${shown(own)} instead of ${shown(expected)}`;
}

/** Scores are sums of 32-bit numbers there, so hits whose scores are that near may change places. */
function scoreDifference(own: readonly Json[], expected: readonly Json[]): string | undefined {
  const isSame = (a: Json, b: Json): boolean => isNear(Number(a._score), Number(b._score), 1e-5);
  for (const [at, hit] of expected.entries()) {
    const there = expected.find(({ _id }) => _id === own[at]._id) ?? expected.at(-1);
    if (!isSame(own[at], hit) || !isSame(own[at], there))
      return `hit ${at} is ${own[at]._id} with the score ${own[at]._score} instead of ${hit._id} with ${hit._score}`;
  }
  return undefined;
}

/** How an answer of Chronik differs from that of OpenSearch; undefined if it does not. */
export function differenceOf(request: Json, { hits, aggregations = null }: Json, expected: Json): string | undefined {
  const found =
    difference(hits.total ?? null, expected.total, 'total') ??
    difference(hits.hits.length, expected.hits.length, 'the number of hits') ??
    difference(aggregations, expected.aggregations, 'aggregations');
  if (found !== undefined) return found;
  if (request.sort?.[0] === '_score') return scoreDifference(hits.hits, expected.hits);
  const short = ({ _id, fields, matched_queries: names }: Json, sort: Json): Json => ({
    _id,
    sort,
    fields,
    names: names?.toSorted(),
  });
  return difference(
    hits.hits.map((hit: Json) => short(hit, hit.sort.slice(0, -1))),
    expected.hits.map((hit: Json) =>
      short(
        hit,
        hit.sort.map((value: Json) => (MISSING.test(toJson(value)) ? null : value)),
      ),
    ),
    'hits',
  );
}
