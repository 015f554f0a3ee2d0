import type { NameTest } from '../../../base/index.ts';
import type { FieldStatistics, Statistics, Wanted } from './statistics.ts';

const K1 = 1.2;
const B = 0.75;
/** Lucene stores a field's length in one byte: exactly up to this value, and the excess with four significant bits. */
const LENGTH_EXACT = 24;

/** A query registers the statistics it needs in `wanted`. Once they are counted, it is compiled again with them. */
export interface Scoring {
  readonly wanted: Wanted;
  readonly statistics: Statistics;
  /** Fields scored as one (cross_fields): all use roughly the word's highest document frequency among them. */
  readonly blended?: NameTest;
}

/** BM25's inverse document frequency for a word that occurs in `count` records. */
export function rarity({ records }: FieldStatistics, count = 1): number {
  return Math.log(1 + (records - count + 0.5) / (count + 0.5));
}

/** The weight of a word in a field. */
export function weightOf(word: string, own: FieldStatistics, { statistics, blended }: Scoring): number {
  const count = own.words.get(word);
  if (blended === undefined || count === undefined) return rarity(own, count);
  const counts = [...statistics].flatMap(([name, { words }]) => (blended(name) ? (words.get(word) ?? []) : []));
  // A word weighs slightly more in the fields where it is more common.
  const higher = new Set(counts.filter((each) => each > count));
  return rarity(own, Math.min(own.records, Math.max(count, ...higher) + higher.size));
}

/** A word that a field of this length has `count` times scores its weight times count / (count + norm). */
export function normOf(length: number, statistics: FieldStatistics): number {
  return K1 * (1 - B + (B * storedLength(length) * statistics.records) / statistics.length);
}

function storedLength(length: number): number {
  const more = length - LENGTH_EXACT;
  if (more < 16) return length;
  const shift = 28 - Math.clz32(more);
  return LENGTH_EXACT + ((more >>> shift) << shift);
}
