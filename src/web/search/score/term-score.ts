// BM25 for words, phrases, prefixes and fuzzy words: of a document from its values, and of rows from their postings.
import type { Frequencies } from '../../store/index.ts';
import { type Analyzer, compareTexts, isStopWord } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, leavesNamed, namesIn } from '../document/field.ts';
import { NO_MATCH, type Score, withColumns } from '../query/clause.ts';
import type { Prefilter } from '../query/prefilter.ts';
import { areFew, firstFrom, type Rows, unionOf } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';
import { normOf, type Scoring } from './bm25.ts';
import { NamedValues } from './named-values.ts';
import { type FieldStatistics, scoredWords } from './statistics.ts';
import {
  bytesOfUnits,
  copy,
  gather,
  NO_UNITS,
  raise,
  rowsFrom,
  sumOfUnits,
  type UnitScores,
  unitScores,
} from './unit-scores.ts';

/** Statistics for a field that no counted record has. */
const UNSEEN: FieldStatistics = { records: 1, length: 1, words: new Map(), variants: new Map() };
/** The norms of shorter texts are looked up. */
const NORMS = 256;

/** The terms whose scores add up to that of a clause in one field. A phrase counts as one term. */
export interface TermScorer {
  /** The terms that the words of a field's values have, in their order, and how often. */
  readonly inValues: (values: readonly (readonly string[])[]) => readonly (readonly [term: string, count: number])[];
  /** The same for all texts of a column. */
  readonly inVector: (vector: Vector) => readonly (readonly [term: string, frequencies: Frequencies])[];
  /** Its only term is the empty string. */
  readonly hasOneTerm?: true;
  /** Set if the only term is this boolean. */
  readonly truth?: boolean;
  readonly weightOf: (term: string, statistics: FieldStatistics) => number;
}

/** For a clause that scores each word by itself that passes the test. `prefilter` is its prefix or pattern. */
export function eachTerm(
  isWanted: (word: string) => boolean,
  prefilter: Prefilter,
): Pick<TermScorer, 'inValues' | 'inVector'> {
  return {
    inValues: (values) =>
      [...Map.groupBy(values.flat().filter(isWanted), (word) => word)]
        .map(([word, { length }]) => [word, length] as const)
        .sort(([a], [b]) => compareTexts(a, b)),
    inVector: (vector) => vector.termsMatching(prefilter).map(([term, postings]) => [term, postings.frequencies()]),
  };
}

/** Scores each field at or below `field` by itself; the best one counts. */
export function termScore(field: Field, scoring: Scoring, scorer: TermScorer): Score {
  const statisticsOf = (name: string): FieldStatistics => scoring.statistics.get(name) ?? UNSEEN;
  const score = (document: Document): number => {
    let best = NO_MATCH;
    for (const name of field.isSingle ? [field.name] : namesIn(document, field)) {
      const { values, length } = wordsIn(document, name, scoring.wanted.analyzer);
      const terms = values.length === 0 ? [] : scorer.inValues(values);
      if (terms.length === 0) continue;
      const statistics = statisticsOf(name);
      const norm = normOf(length, statistics);
      let sum = 0;
      for (const [term, count] of terms) sum += scorer.weightOf(term, statistics) * (count / (count + norm));
      best = Math.max(best, sum);
    }
    return best;
  };
  const scoredIn = (table: Table): readonly UnitScores[] =>
    table.remember(
      scorer,
      table,
      () =>
        table
          .names(field)
          .map((name) => scoredField(new NamedValues(table, name), scorer, statisticsOf(name)))
          .filter(({ units }) => units.length > 0),
      (all) => all.reduce((sum, each) => sum + bytesOfUnits(each), 0),
    );
  const ceiling = (table: Table): number => scoredIn(table).reduce((best, { max }) => Math.max(best, max), NO_MATCH);
  const ofRows = (table: Table, rows: Rows): Float64Array => {
    const [name, other] = scorer.hasOneTerm && areFew(rows, table.rowCount) ? table.names(field) : [];
    const column = name === undefined || other !== undefined ? undefined : new NamedValues(table, name).onlyTexts;
    if (column !== undefined) return lookedUpScores(column, rows, scorer, statisticsOf(name!));
    const [first, ...others] = scoredIn(table);
    const scores = new Float64Array(rows.length);
    if (first === undefined) return scores.fill(NO_MATCH);
    gather(scores, table, rows, first, copy);
    for (const scored of others) gather(scores, table, rows, scored, raise);
    return scores;
  };
  return withColumns(score, {
    ofRows,
    findsMatches: true,
    ceiling,
    bound(table) {
      const [name, other] = scorer.hasOneTerm ? table.names(field) : [];
      if (name === undefined || other !== undefined) return ceiling(table);
      return scorer.weightOf('', statisticsOf(name));
    },
    contenders(table, rows, least) {
      const all = scoredIn(table).map((scored) => rowsFrom(scored, least, table, rows));
      return all.includes(undefined) ? undefined : unionOf(all as Rows[]);
    },
    ofUnits(table) {
      const all = scoredIn(table);
      return all.length > 1 ? undefined : (all[0] ?? NO_UNITS);
    },
  });
}

function scoredField(values: NamedValues, scorer: TermScorer, statistics: FieldStatistics): UnitScores {
  const { onlyTexts } = values;
  const all = onlyTexts === undefined ? values.termsInRows(scorer.inVector, scorer.truth) : scorer.inVector(onlyTexts);
  const terms = all.filter(([, { texts }]) => texts.length > 0);
  if (terms.length === 0) return NO_UNITS;
  const lengths = onlyTexts === undefined ? values.rowLengths() : onlyTexts.terms!.lengths;
  const ofTerm = ([term, found]: (typeof terms)[number]): UnitScores =>
    unitScores(onlyTexts, found.texts, scoresOf(found, scorer.weightOf(term, statistics), lengths, statistics));
  return sumOfUnits(values.table, terms, ofTerm, 1)!;
}

/** For a scorer that `hasOneTerm`, without a pass over its postings. */
function lookedUpScores(column: Vector, rows: Rows, scorer: TermScorer, statistics: FieldStatistics): Float64Array {
  const [, all] = scorer.inVector(column)[0]!;
  if (all.texts.length === 0) return new Float64Array(rows.length).fill(NO_MATCH);
  const texts = column.textOfEach(rows);
  const counts = new Float64Array(texts.length);
  for (let index = 0; index < texts.length; index++) {
    const at = firstFrom(all.texts, texts[index]!);
    if (at < all.texts.length && all.texts[at] === texts[index]) counts[index] = all.counts?.[at] ?? 1;
  }
  // A row without a text has no length.
  const found = { texts: texts.map((text, at) => (counts[at] === 0 ? 0 : text)), counts };
  const scores = scoresOf(found, scorer.weightOf('', statistics), column.terms!.lengths, statistics);
  return scores.map((score, at) => (counts[at] === 0 ? NO_MATCH : score));
}

const knownNorms = new WeakMap<FieldStatistics, Float64Array>();

function scoresOf(
  { texts, counts }: Frequencies,
  weight: number,
  lengths: Uint8Array | Int32Array,
  statistics: FieldStatistics,
): Float64Array {
  const norms = knownNorms.getOrInsertComputed(statistics, () =>
    new Float64Array(NORMS).map((_, length) => normOf(length, statistics)),
  );
  const scores = new Float64Array(texts.length);
  for (let at = 0; at < texts.length; at++) {
    const length = lengths[texts[at]!]!;
    const count = counts === undefined ? 1 : counts[at]!;
    scores[at] = weight * (count / (count + (length < NORMS ? norms[length]! : normOf(length, statistics))));
  }
  return scores;
}

interface SplitField {
  /** The words of each value that has any. */
  readonly values: readonly (readonly string[])[];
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
