import type { Texts } from '../../store/index.ts';
import { type Leaf, type Scalar, scalarOf } from '../../values/index.ts';
import type { JsonObject, Options } from '../request/json-object.ts';
import { groupRows } from '../table/groups.ts';
import { type Rows, without } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';
import { type Aggregation, type AllValues, aggregation, type Bucket, type Buckets } from './aggregation.ts';
import type { Entries } from './entries.ts';
import { type Entry, entryOf, firstOf, orderOf } from './order.ts';
import type { ValueSource } from './source.ts';
import { type CountedTexts, TextCounts } from './text-counts.ts';

const SIZE_MAX = 2 ** 31 - 1;
/** The counts of this many threads are kept as they are, which saves adding the largest to a table. Further ones share one. */
const UNMERGED_MAX = 2;

interface State {
  readonly buckets: Map<Scalar, Bucket>;
  /** Strings from columns, if buckets need no more than their counts. A thread adds to the first. */
  readonly counted: CountedTexts[];
  hasDates: boolean;
}

/** The most frequent values of a field. It counts all values exactly, and fails if they exceed the limits of `Entries`. */
export function terms(
  options: Options,
  source: ValueSource,
  buckets: Buckets,
  { allValues, entries }: { readonly allValues: AllValues[]; readonly entries: Entries },
): Aggregation {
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
  const countTexts = (state: State, table: Table, vector: Vector, rows: Rows): void => {
    state.counted[0] ??= new TextCounts();
    entries.takeBytes((state.counted[0] as TextCounts).addRows(table, source.field.name, vector, rows));
  };
  const eachEntry = (state: State, visit: (entry: Entry) => void): void => {
    const all = new TextCounts();
    for (const [key, bucket] of state.buckets)
      if (state.counted.length > 0 && typeof key === 'string' && key.isWellFormed()) all.addString(key, bucket.count);
      else visit(entryOf(key, bucket, buckets));
    all.visitWith(state.counted, (texts, at, count) => visit(new TextEntry(texts, at, count)));
  };
  return aggregation<State>({
    start: () => ({ buckets: new Map(), counted: [], hasDates: false }),
    add(state, document) {
      const keys = source.leaves(document).map((leaf) => keyIn(state, leaf));
      for (const key of keys.length > 1 ? new Set(keys) : keys)
        if (key !== undefined) buckets.addTo(state.buckets, key, document);
    },
    addRows(state, table, rows) {
      const vectors = table.vectorsOf(source.field);
      if (vectors === undefined) return false;
      if (source.missing !== undefined) {
        const lacking = without(rows, table.select(source.field, { matches: () => true, isAlwaysTrue: true }, rows));
        const key = lacking.length === 0 ? undefined : keyIn(state, source.missing);
        if (key !== undefined) buckets.addRowsTo(state.buckets, key, table, lacking);
      }
      const [vector] = vectors;
      if (
        buckets.areBare &&
        vectors.length === 1 &&
        vector!.hasPlainTexts &&
        (source.field.isKeyword || !vector!.hasDates)
      ) {
        countTexts(state, table, vector!, rows);
        return true;
      }
      for (const [key, own] of groupRows(vectors, rows, { ofLeaf: (leaf) => keyIn(state, leaf) }))
        buckets.addRowsTo(state.buckets, key, table, own);
      return true;
    },
    merge(into, from) {
      into.hasDates ||= from.hasDates;
      for (const each of from.counted) entries.takeBytes(addCounted(into.counted, each));
      buckets.mergeMaps(into.buckets, from.buckets);
    },
    finish(state) {
      const whole = (others.found as State | undefined) ?? state;
      let total = 0;
      const shown = firstOf(size, compare, (add) => {
        const seen = new Set<Scalar>();
        eachEntry(state, (entry) => {
          if (whole !== state) seen.add(entry.key);
          if (entry.count < minCount) return;
          total += entry.count;
          add(entry);
        });
        if (whole !== state) eachEntry(whole, ({ key }) => seen.has(key) || add(entryOf(key, undefined, buckets)));
      });
      const error = showsError ? { doc_count_error_upper_bound: 0 } : {};
      return {
        doc_count_error_upper_bound: 0,
        sum_other_doc_count: shown.reduce((left, { count }) => left - count, total),
        buckets: shown.map((entry) => ({ ...headOf(entry.key, whole), ...error, ...entry.finished() })),
      };
    },
  });
}

/** Returns the memory that it has taken. */
function addCounted(all: CountedTexts[], more: CountedTexts): number {
  if (all.length < UNMERGED_MAX) {
    all.push(more);
    return 0;
  }
  all[UNMERGED_MAX] ??= new TextCounts();
  return (all[UNMERGED_MAX] as TextCounts).addAll(more);
}

/** Most entries lose by their count, so that their text is never decoded. */
class TextEntry implements Entry {
  readonly count: number;
  readonly #texts: Texts;
  readonly #at: number;
  #key: string | undefined;

  constructor(texts: Texts, at: number, count: number) {
    this.count = count;
    this.#texts = texts;
    this.#at = at;
  }

  get key(): string {
    this.#key ??= this.#texts.at(this.#at);
    return this.#key;
  }

  finished(): JsonObject {
    return { doc_count: this.count };
  }
}
