import type { TermPattern } from '../../store/index.ts';
import type { Analyzer } from '../../values/index.ts';
import { compareTexts, isStopWord, type Leaf, valueWord, wordsOfLeaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, leavesNamed, namesIn } from '../document/field.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import { NamedValues } from './named-values.ts';

/** Maximum words counted for one prefix or fuzzy term; the alphabetically first are kept. */
const VARIANTS_MAX = 50;
/** Maximum number of fields counted, since field names can be data. */
const FIELDS_MAX = 10_000;

/** The entry of a field that every record has. */
const ALL = '_offset';

/** Numbers of records, by word. */
export type Counts = Map<string, number>;

export interface FieldStatistics {
  /** Records with words in this field. */
  records: number;
  /** Total words of this field in those records. */
  length: number;
  readonly words: Counts;
  /** Counts of the words that match a prefix or fuzzy term, by the key registered in `Wanted`. */
  readonly variants: Map<string, Counts>;
}

/** A topic's statistics for scoring, by full field name. Can be sent between threads. */
export type Statistics = Map<string, FieldStatistics>;

/** Numbers and dates have no weight, but `true` and `false` count as words. */
export function scoredWords(leaf: Leaf, analyzer: Analyzer): readonly string[] {
  return typeof leaf === 'boolean' ? [valueWord(leaf)] : wordsOfLeaf(leaf, analyzer);
}

/** The statistics that a query needs. */
export class Wanted {
  readonly analyzer: Analyzer;
  readonly #fields = new Map<string, Field>();
  readonly #words = new Set<string>();
  readonly #variants = new Map<
    string,
    { readonly isVariant: (word: string) => boolean; readonly terms: string | TermPattern }
  >();

  constructor(analyzer: Analyzer) {
    this.analyzer = analyzer;
  }

  get isEmpty(): boolean {
    return this.#fields.size === 0;
  }

  /** Whether each field of the scores has a dictionary in this table. */
  hasRepeatedTexts(table: Table): boolean {
    return this.#fields.values().every((field) => table.onlyTexts(field)?.hasDictionary === true);
  }

  words(field: Field, words: readonly string[]): void {
    this.#fields.set(field.name, field);
    for (const word of words) this.#words.add(word);
  }

  /** `terms`: the prefix or the pattern of the words that pass the test. */
  variants(field: Field, key: string, isVariant: (word: string) => boolean, terms: string | TermPattern): void {
    this.#fields.set(field.name, field);
    this.#variants.set(key, { isVariant, terms });
  }

  count(statistics: Statistics, document: Document): void {
    entryOf(statistics, ALL)!.records++;
    for (const name of new Set([...this.#fields.values()].flatMap((field) => namesIn(document, field)))) {
      const words = leavesNamed(document, name).flatMap(this.#countedWords);
      const own = words.length === 0 ? undefined : entryOf(statistics, name);
      if (own === undefined) continue;
      own.records++;
      own.length += words.length;
      for (const word of new Set(words)) {
        if (this.#words.has(word)) add(own.words, word, 1);
        for (const [key, { isVariant }] of this.#variants) if (isVariant(word)) addVariant(own, key, word, 1);
      }
    }
  }

  /** As `count` for each row, from terms and postings. Returns false, and counts nothing, if the table lacks values. */
  countRows(statistics: Statistics, table: Table, rows: Rows): boolean {
    const fields = [...this.#fields.values()];
    if (fields.some((field) => table.lacks(field))) return false;
    if (rows.length > 0) entryOf(statistics, ALL)!.records += rows.length;
    for (const name of new Set(fields.flatMap((field) => table.names(field))))
      this.#countField(statistics, table, rows, name);
    return true;
  }

  readonly #countedWords = (leaf: Leaf): readonly string[] => {
    const words = scoredWords(leaf, this.analyzer);
    return this.analyzer.hasStems ? words.filter((word) => !isStopWord(word)) : words;
  };

  #countField(statistics: Statistics, table: Table, rows: Rows, name: string): void {
    const values = new NamedValues(table, name);
    const { records, length } = values.sizeOf(rows);
    const own = records === 0 ? undefined : entryOf(statistics, name);
    if (own === undefined) return;
    own.records += records;
    own.length += length;
    for (const word of this.#words) {
      const { length: count } = values.rowsWith(word, rows);
      if (count > 0) add(own.words, word, count);
    }
    for (const [key, { terms }] of this.#variants) {
      const found = new Set<string>();
      for (const vector of values.strings) {
        let left = VARIANTS_MAX;
        vector.terms!.each(terms, (postings, text) => {
          if (left === 0 || isStopWord(text()) || vector.rowsWith(postings.textSet(), rows).length === 0) return;
          found.add(text());
          left--;
        });
      }
      for (const word of found) addVariant(own, key, word, values.rowsWith(word, rows).length);
    }
  }
}

export function countedRecords(statistics: Statistics): number {
  return statistics.get(ALL)?.records ?? 0;
}

export function mergeStatistics(all: readonly Statistics[]): Statistics {
  const merged: Statistics = new Map();
  for (const [name, { records, length, words, variants }] of all.flatMap((each) => [...each])) {
    const own = entryOf(merged, name);
    if (own === undefined) continue;
    own.records += records;
    own.length += length;
    for (const [word, count] of words) add(own.words, word, count);
    for (const [key, counts] of variants) for (const [word, count] of counts) addVariant(own, key, word, count);
  }
  return merged;
}

function entryOf(statistics: Statistics, name: string): FieldStatistics | undefined {
  if (!statistics.has(name) && statistics.size < FIELDS_MAX)
    statistics.set(name, { records: 0, length: 0, words: new Map(), variants: new Map() });
  return statistics.get(name);
}

function add(counts: Counts, word: string, count: number): void {
  counts.set(word, (counts.get(word) ?? 0) + count);
}

/** Which words are kept does not depend on the order in which they come. */
function addVariant({ variants }: FieldStatistics, key: string, word: string, count: number): void {
  const counts = variants.get(key) ?? new Map<string, number>();
  variants.set(key, counts);
  const isLater = (other: string): boolean => compareTexts(other, word) >= 0;
  if (counts.size === VARIANTS_MAX && ![...counts.keys()].some(isLater)) return;
  add(counts, word, count);
  if (counts.size > VARIANTS_MAX) counts.delete([...counts.keys()].sort(compareTexts).at(-1)!);
}
