import type { NameTest } from '../../../base/index.ts';
import type { Analyzer } from '../../values/index.ts';
import { isStopWord } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, leavesNamed, namesIn } from '../document/field.ts';
import { NO_MATCH } from '../query/clause.ts';
import { type FieldStatistics, type Statistics, scoredWords, type Wanted } from './statistics.ts';

const K1 = 1.2;
const B = 0.75;
/** Lucene stores a field's length in one byte: exactly up to this value, and the excess with four significant bits. */
const LENGTH_EXACT = 24;

/** Statistics for a field that no counted record has. */
const UNSEEN: FieldStatistics = { records: 1, length: 1, words: new Map(), variants: new Map() };

/** A query registers the statistics it needs in `wanted`. Once they are counted, it is compiled again with them. */
export interface Scoring {
  readonly wanted: Wanted;
  readonly statistics: Statistics;
  /** Fields scored as one (cross_fields): all use roughly the word's highest document frequency among them. */
  readonly blended?: NameTest;
}

/** One field of one record. */
export interface ScoredText {
  /** The words of each of the field's values. */
  readonly values: readonly (readonly string[])[];
  readonly statistics: FieldStatistics;
  /** BM25's term frequency factor, between 0 and 1, for this many occurrences. */
  readonly frequency: (count: number) => number;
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

/** Scores each field at or below `field` by itself; the best one counts. */
export function bestField(
  field: Field,
  { statistics: all, wanted: { analyzer } }: Scoring,
  scoreOf: (text: ScoredText) => number,
): (document: Document) => number {
  return (document) => {
    let best = NO_MATCH;
    for (const name of field.isSingle ? [field.name] : namesIn(document, field)) {
      const { values, length } = wordsIn(document, name, analyzer);
      if (values.length === 0) continue;
      const statistics = all.get(name) ?? UNSEEN;
      const norm = K1 * (1 - B + (B * storedLength(length) * statistics.records) / statistics.length);
      best = Math.max(best, scoreOf({ values, statistics, frequency: (count) => count / (count + norm) }));
    }
    return best;
  };
}

function storedLength(length: number): number {
  const more = length - LENGTH_EXACT;
  if (more < 16) return length;
  const shift = 28 - Math.clz32(more);
  return LENGTH_EXACT + ((more >>> shift) << shift);
}

interface SplitField extends Pick<ScoredText, 'values'> {
  /** The number of words, without stop words. */
  readonly length: number;
}

let splitDocument: Document | undefined;
const split = new Map<string, SplitField>();

/** All words of a query look at the same record one after the other, so its fields are split only once. */
function wordsIn(document: Document, name: string, analyzer: Analyzer): SplitField {
  if (document !== splitDocument) split.clear();
  splitDocument = document;
  const known = split.get(name);
  if (known !== undefined) return known;
  const values = leavesNamed(document, name)
    .map((leaf) => scoredWords(leaf, analyzer))
    .filter((words) => words.length > 0);
  let length = 0;
  for (const words of values) for (const word of words) if (!isStopWord(word)) length++;
  const found = { values, length };
  split.set(name, found);
  return found;
}
