// BM25 for words, phrases, prefixes and fuzzy words: of a document from its values, and of rows from their postings.
import { type Frequencies, firstNumbers, newTextSet, textsInSet } from '../../store/index.ts';
import { type Analyzer, compareTexts, isStopWord } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, leavesNamed, namesIn } from '../document/field.ts';
import { NO_MATCH, orZero, type Score, withColumns } from '../query/clause.ts';
import type { Prefilter } from '../query/prefilter.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';
import { normOf, type Scoring } from './bm25.ts';
import { NamedValues } from './named-values.ts';
import { type FieldStatistics, scoredWords } from './statistics.ts';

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
  const scoredIn = (table: Table): readonly Scored[] =>
    table.remember(
      scorer,
      table,
      () =>
        table
          .names(field)
          .flatMap((name) => scoredField(new NamedValues(table, name), scorer, statisticsOf(name)) ?? []),
      (all) => all.reduce((sum, { units, scores }) => sum + units.byteLength + scores.byteLength, 0),
    );
  const ofRows = (table: Table, rows: Rows): Float64Array => {
    const [first, ...others] = scoredIn(table);
    const scores = new Float64Array(rows.length);
    if (first === undefined) return scores.fill(NO_MATCH);
    gather(scores, rows, first, copy);
    for (const scored of others) gather(scores, rows, scored, raise);
    return scores;
  };
  return withColumns(score, {
    ofRows,
    findsMatches: true,
    ceiling: (table) => scoredIn(table).reduce((best, { max }) => Math.max(best, max), NO_MATCH),
    addTo(sums, table, rows) {
      table.tick(rows.length >> 6);
      const all = scoredIn(table);
      if (all.length === 1) gather(sums, rows, all[0]!, add);
      else if (all.length > 1) add(sums, firstNumbers(rows.length), ofRows(table, rows));
    },
  });
}

/** The scores of one field of a table. Its *units* are the texts of its column if it has `onlyTexts`, and otherwise the rows. */
interface Scored {
  readonly values: NamedValues;
  /** Those that match, and their scores. */
  readonly units: Int32Array;
  readonly scores: Float64Array;
  readonly max: number;
}

function scoredField(values: NamedValues, scorer: TermScorer, statistics: FieldStatistics): Scored | undefined {
  const { onlyTexts } = values;
  const all = onlyTexts === undefined ? values.termsInRows(scorer.inVector, scorer.truth) : scorer.inVector(onlyTexts);
  const terms = all.filter(([, { texts }]) => texts.length > 0);
  if (terms.length === 0) return undefined;
  const lengths = onlyTexts === undefined ? values.rowLengths() : onlyTexts.terms!.lengths;
  const each = terms.map(([term, found]) => scoresOf(found, scorer.weightOf(term, statistics), lengths, statistics));
  let [units, scores] = [terms[0]![1].texts, each[0]!];
  if (terms.length > 1) {
    const [sums, set] = [byUnit(lengths.length), newTextSet(lengths.length)];
    for (const [index, [, { texts }]] of terms.entries()) addUp(sums, set, texts, each[index]!);
    units = textsInSet(set);
    scores = new Float64Array(units.length);
    copy(scores, units, sums);
    clear(sums, units);
  }
  return { values, units, scores, max: largest(scores) };
}

function largest(scores: Float64Array): number {
  let max = 0;
  for (let at = 0; at < scores.length; at++) if (scores[at]! > max) max = scores[at]!;
  return max;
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

let spare = new Float64Array(0);

/** A score for each unit, which is {@link NO_MATCH} for all. The caller must `clear` what it sets, before any call that can throw. */
function byUnit(count: number): Float64Array {
  if (spare.length < count) spare = new Float64Array(count).fill(NO_MATCH);
  return spare;
}

function clear(scores: Float64Array, units: Int32Array): void {
  for (let at = 0; at < units.length; at++) scores[units[at]!] = NO_MATCH;
}

function addUp(sums: Float64Array, set: Int32Array, units: Int32Array, scores: Float64Array): void {
  for (let at = 0; at < units.length; at++) {
    const unit = units[at]!;
    sums[unit] = orZero(sums[unit]!) + scores[at]!;
    set[unit >> 5]! |= 1 << unit;
  }
}

/** Combines a number for each row with the score that the row has in this field. */
function gather(into: Float64Array, rows: Rows, { values, units, scores }: Scored, combine: typeof copy): void {
  const { onlyTexts } = values;
  const own =
    onlyTexts === undefined
      ? rows
      : values.table.remember(
          rows,
          onlyTexts,
          () => onlyTexts.textOfEach(rows),
          (texts) => texts.byteLength,
        );
  // The last unit stands for rows without a text.
  const all = byUnit(1 + (onlyTexts?.distinctCount ?? values.table.rowCount));
  scatter(all, units, scores);
  combine(into, own, all);
  clear(all, units);
}

// Each loop is a function of its own, which the compiler optimizes for just that loop.

function scatter(all: Float64Array, units: Int32Array, scores: Float64Array): void {
  for (let at = 0; at < units.length; at++) all[units[at]!] = scores[at]!;
}

function copy(into: Float64Array, units: Int32Array, all: Float64Array): void {
  for (let at = 0; at < into.length; at++) into[at] = all[units[at]!]!;
}

function raise(into: Float64Array, units: Int32Array, all: Float64Array): void {
  for (let at = 0; at < into.length; at++) into[at] = Math.max(into[at]!, all[units[at]!]!);
}

function add(into: Float64Array, units: Int32Array, all: Float64Array): void {
  for (let at = 0; at < into.length; at++) into[at]! += orZero(all[units[at]!]!);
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
