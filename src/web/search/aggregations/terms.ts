import { type Leaf, type Scalar, scalarOf } from '../../values/index.ts';
import type { JsonObject, Options } from '../request/json-object.ts';
import { groupRows } from '../table/groups.ts';
import { type Aggregation, type AllValues, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import { entryOf, orderOf } from './order.ts';
import type { ValueSource } from './source.ts';

const SIZE_MAX = 2 ** 31 - 1;

interface State {
  readonly buckets: Map<Scalar, Bucket>;
  hasDates: boolean;
}

/** The most frequent values of a field. It counts all values exactly, and fails if they exceed the limits of `Entries`. */
export function terms(options: Options, source: ValueSource, buckets: Buckets, allValues: AllValues[]): Aggregation {
  const size = options.integer('size', 1, SIZE_MAX) ?? 10;
  const minCount = options.integer('min_doc_count', 0, Number.MAX_SAFE_INTEGER) ?? 1;
  const others: AllValues = { terms: { field: source.field.asked, missing: options.any('missing') ?? null } };
  if (minCount === 0) allValues.push(others);
  const compare = orderOf(options.any('order'), buckets, { _count: 'desc' });
  const showsError = options.boolean('show_term_doc_count_error') === true;
  options.accept('shard_size', 'collect_mode', 'execution_hint');
  options.only('shard_min_doc_count', 0, 1);
  const keyIn = (state: State, leaf: Leaf): Scalar | undefined => {
    const ms = source.dateOf(leaf);
    if (ms !== undefined) state.hasDates = true;
    return ms ?? scalarOf(leaf);
  };
  const headOf = (key: Scalar, { hasDates }: State): JsonObject => {
    if (typeof key === 'boolean') return { key: key ? 1 : 0, key_as_string: String(key) };
    const isDate = typeof key === 'number' && (hasDates || source.isTime);
    return isDate ? { key, key_as_string: source.dates.print(key) } : { key };
  };
  return aggregation<State>({
    start: () => ({ buckets: new Map(), hasDates: false }),
    add(state, document) {
      const keys = source.leaves(document).map((leaf) => keyIn(state, leaf));
      for (const key of keys.length > 1 ? new Set(keys) : keys)
        if (key !== undefined) buckets.addTo(state.buckets, key, document);
    },
    addRows(state, table, rows) {
      const vectors = source.vectors(table);
      if (vectors === undefined) return false;
      for (const [key, own] of groupRows(vectors, rows, { ofLeaf: (leaf) => keyIn(state, leaf) }))
        buckets.addRowsTo(state.buckets, key, table, own);
      return true;
    },
    merge(into, from) {
      into.hasDates ||= from.hasDates;
      buckets.mergeMaps(into.buckets, from.buckets);
    },
    finish(state) {
      const whole = (others.found as State | undefined) ?? state;
      const keys = whole === state ? state.buckets.keys() : new Set([...state.buckets.keys(), ...whole.buckets.keys()]);
      const all = Array.from(keys, (key) => entryOf(key, state.buckets.get(key), buckets)).sort(compare);
      const shown = all.filter(({ count }) => count >= minCount).slice(0, size);
      const countOf = (entries: typeof all): number => entries.reduce((sum, { count }) => sum + count, 0);
      const error = showsError ? { doc_count_error_upper_bound: 0 } : {};
      return {
        doc_count_error_upper_bound: 0,
        sum_other_doc_count: countOf(all.filter(({ count }) => count >= minCount)) - countOf(shown),
        buckets: shown.map(({ key, finished }) => ({ ...headOf(key, whole), ...error, ...finished() })),
      };
    },
  });
}
