import type { Document, Place } from '../document/document.ts';
import { type Field, findField } from '../document/field.ts';
import { compareScalars, type Scalar, scalarOf } from '../document/values.ts';
import { isObject, listOf, Options, onlyEntry } from './json-object.ts';
import { SearchError } from './search-error.ts';

/** Null: the document has no such value. */
export type SortValue = Scalar | null;

export interface SortKey {
  readonly name: string;
  readonly isDescending: boolean;
  readonly valueOf: (document: Document, score: number) => SortValue;
  /** Sorts documents without a value first, instead of last. */
  readonly isMissingFirst: boolean;
  /** Needs no more than the place of a record. */
  readonly isPlace: boolean;
}

/** How hits are sorted. Documents with equal values are sorted by their place, so that there is only one order. */
export interface Sort {
  readonly keys: readonly SortKey[];
  /** By time alone: newest or oldest first. A search can then end when it has enough. */
  readonly time: 'newest' | 'oldest' | undefined;
  readonly usesScore: boolean;
}

export type Ranked = Pick<Place, 'topic' | 'partition' | 'offset'> & { readonly sort: readonly SortValue[] };

const KEYS_MAX = 8;

/** Without a sort the newest records come first. */
export function parseSort(sort: unknown): Sort {
  const given = listOf(sort);
  const keys = given.length === 0 ? [sortKey('timestamp', { order: 'desc' })] : given.map(parseKey);
  if (keys.length > KEYS_MAX) throw new SearchError(`[sort] may have ${KEYS_MAX} fields`);
  const [first] = keys;
  const time = keys.length > 1 || first!.name !== 'timestamp' ? undefined : first!.isDescending ? 'newest' : 'oldest';
  return { keys, time, usesScore: keys.some(({ name }) => name === '_score') };
}

function parseKey(entry: unknown): SortKey {
  if (typeof entry === 'string') {
    const [, name = '', order] = /^(.*?)(?::(asc|desc))?$/s.exec(entry)!;
    return sortKey(name, order === undefined ? {} : { order });
  }
  const [name, options] = onlyEntry(entry, 'sort');
  return sortKey(name, isObject(options) ? options : { order: options });
}

function sortKey(asked: string, given: unknown): SortKey {
  const options = new Options(given, 'sort');
  const isScore = asked === '_score';
  const isDescending = (options.choice('order', ['asc', 'desc']) ?? (isScore ? 'desc' : 'asc')) === 'desc';
  const missing = options.choice('missing', ['_first', '_last']) ?? '_last';
  const mode = options.choice('mode', ['min', 'max']) ?? (isDescending ? 'max' : 'min');
  options.accept('unmapped_type', 'format', 'numeric_type');
  options.end();
  const shared = { isDescending, isMissingFirst: missing === '_first' };
  if (isScore) return { ...shared, name: '_score', valueOf: (_, score) => score, isPlace: false };
  if (asked === '_doc' || asked === '_shard_doc')
    return { ...shared, name: 'offset', valueOf: ({ offset }) => offset, isPlace: true };
  const field = findField(asked);
  const { place } = field;
  if (place !== undefined) return { ...shared, name: place, valueOf: (document) => document[place], isPlace: true };
  return { ...shared, name: field.name, valueOf: (document) => extreme(field, document, mode), isPlace: false };
}

function extreme(field: Field, document: Document, mode: 'min' | 'max'): SortValue {
  let best: SortValue = null;
  for (const leaf of field.leaves(document)) {
    const value = scalarOf(leaf);
    if (value === undefined) continue;
    if (best === null || compareScalars(value, best) < 0 === (mode === 'min')) best = value;
  }
  return best;
}

/** Negative if `a` comes before `b`. */
export function compareRanked({ keys }: Sort, a: Ranked, b: Ranked): number {
  return compareValues(keys, a.sort, b.sort) || comparePlaces(a, b);
}

/** `after`: sort values, and perhaps the id of a document as the last one, as each hit has them. */
export function compareValues(keys: readonly SortKey[], a: readonly SortValue[], b: readonly SortValue[]): number {
  for (let at = 0; at < keys.length; at++) {
    const [left, right] = [a[at]!, b[at]!];
    if (left === right) continue;
    const { isDescending, isMissingFirst } = keys[at]!;
    if (left === null || right === null) return (left === null) === isMissingFirst ? -1 : 1;
    const order = compareScalars(left, right);
    if (order !== 0) return isDescending ? -order : order;
  }
  return 0;
}

/** Of records with equal values, the later ones of a partition come first. */
export function comparePlaces(a: Omit<Ranked, 'sort'>, b: Omit<Ranked, 'sort'>): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition || b.offset - a.offset;
}
