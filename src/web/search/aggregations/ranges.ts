import type { Document } from '../document/document.ts';
import { findField } from '../document/field.ts';
import { type Clause, NO_MATCH } from '../query/clause.ts';
import { parseDateMath } from '../query/dates.ts';
import { rangeClause } from '../query/range.ts';
import { isObject, listOf, Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Aggregation, aggregation, type Bucket, type Buckets } from './aggregation.ts';

interface Part {
  readonly clause: Clause;
  /** What the answer says about the part besides its documents. */
  readonly head: Readonly<Record<string, unknown>>;
}

/** One bucket for each part; a document may be in several. */
function parted(
  parts: readonly Part[],
  buckets: Buckets,
  finish: (found: readonly object[]) => Readonly<Record<string, unknown>>,
): Aggregation {
  return aggregation<Bucket[]>({
    start: () => parts.map(() => buckets.create()),
    add(state, document: Document) {
      for (let at = 0; at < parts.length; at++)
        if (parts[at]!.clause.score(document) !== NO_MATCH) buckets.add(state[at]!, document);
    },
    merge(into, from) {
      for (const [at, bucket] of from.entries()) buckets.merge(into[at]!, bucket);
    },
    finish: (state) => finish(state.map((bucket, at) => ({ ...parts[at]!.head, ...buckets.finish(bucket) }))),
    isPlace: false,
  });
}

export function filter(clause: Clause, buckets: Buckets): Aggregation {
  return parted([{ clause, head: {} }], buckets, ([found]) => ({ ...found }));
}

export function filters(options: Options, buckets: Buckets, compile: (query: unknown) => Clause): Aggregation {
  const given = options.any('filters');
  if (!isObject(given)) throw new SearchError('[filters] needs an object of named queries in [filters]');
  const names = Object.keys(given);
  const parts = Object.values(given).map((query) => ({ clause: compile(query), head: {} }));
  return parted(parts, buckets, (found) => ({
    buckets: Object.fromEntries(found.map((each, at) => [names[at], each])),
  }));
}

export function missing(options: Options, buckets: Buckets): Aggregation {
  const asked = options.string('field');
  if (asked === undefined) throw new SearchError('[missing] needs a [field]');
  const field = findField(asked);
  const score = (document: Document): number => (field.leaves(document).length === 0 ? 1 : NO_MATCH);
  return filter({ score, prefilter: { kind: 'all' }, marks: [] }, buckets);
}

/** From each `from` up to, and without, its `to`. */
export function ranges(name: 'range' | 'date_range', options: Options, buckets: Buckets, nowMs: number): Aggregation {
  const asked = options.string('field');
  if (asked === undefined) throw new SearchError(`[${name}] needs a [field]`);
  const field = findField(asked);
  const toMs = (bound: unknown): unknown =>
    name === 'range' || typeof bound !== 'string' ? bound : parseDateMath(bound, { nowMs });
  const parts = listOf(options.any('ranges')).map((each): Part => {
    const range = new Options(each, 'ranges');
    const [from, to] = [toMs(range.any('from') ?? undefined), toMs(range.any('to') ?? undefined)];
    const key = range.string('key') ?? `${from ?? '*'}-${to ?? '*'}`;
    range.end();
    const clause = rangeClause(field, {
      min: from === undefined ? undefined : { value: from, isIncluded: true },
      max: to === undefined ? undefined : { value: to, isIncluded: false },
      nowMs,
    });
    return { clause, head: { key, ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) } };
  });
  if (parts.length === 0) throw new SearchError(`[${name}] needs [ranges]`);
  return parted(parts, buckets, (found) => ({ buckets: found }));
}
