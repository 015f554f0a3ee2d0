import type { NameTest } from '../../../base/index.ts';
import { MANY } from '../../store/index.ts';
import type { Analyzer } from '../../values/index.ts';
import { isStopWord } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, leavesNamed, namesIn } from '../document/field.ts';
import { NO_MATCH, type ScoreLimits } from '../query/clause.ts';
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
      const norm = normOf(length, statistics);
      best = Math.max(best, scoreOf({ values, statistics, frequency: (count) => count / (count + norm) }));
    }
    return best;
  };
}

function normOf(length: number, statistics: FieldStatistics): number {
  return K1 * (1 - B + (B * storedLength(length) * statistics.records) / statistics.length);
}

/**
 * Limits of `bestField` for a score that is a weight times the frequency of one word. They are the scores themselves
 * where a field has one text with the word once.
 */
export function wordLimits(field: Field, word: string, scoring: Scoring): ScoreLimits {
  const byName = new Map<string, Float64Array>();
  const scoresIn = (name: string): Float64Array => {
    const statistics = scoring.statistics.get(name) ?? UNSEEN;
    const weight = weightOf(word, statistics, scoring);
    const scoreOf = (at: number): number => (at === MANY ? weight : weight * (1 / (1 + normOf(at - 1, statistics))));
    if (!byName.has(name))
      byName.set(
        name,
        new Float64Array(MANY + 1).map((_, at) => (at === 0 ? 0 : scoreOf(at))),
      );
    return byName.get(name)!;
  };
  return (table, rows) => {
    const limits = new Float64Array(rows.length);
    for (const name of table.names(field)) {
      const vectors = table.vectorsNamed(name).filter(({ kind }) => kind === 'string');
      for (const vector of vectors) vector.raiseByWord(limits, rows, word, scoresIn(name), vectors.length === 1);
    }
    return limits;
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
