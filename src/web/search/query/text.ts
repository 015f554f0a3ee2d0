import { isStopWord, type Leaf, type PhraseWord, sloppyCount, wordsOfLeaf } from '../../values/index.ts';
import { parseNetwork, withoutAddresses } from '../document/addresses.ts';
import type { Field } from '../document/field.ts';
import { rarity, weightOf } from '../score/bm25.ts';
import type { FieldStatistics } from '../score/statistics.ts';
import { eachTerm, termScore } from '../score/term-score.ts';
import { type Clause, leafClause, NOTHING, withMinimum } from './clause.ts';
import { bestOf, listClause } from './combine.ts';
import type { QueryContext } from './context.ts';
import { prefixClause } from './patterns.ts';
import { UNKNOWN, type WordsPrefilter } from './prefilter.ts';
import { type Fuzziness, similarClause } from './similar.ts';
import { typedClause, wholeClause } from './whole-values.ts';

/**
 * Matches consecutive words in one value of the field. With `isPrefix`, the last word is a prefix. With `slop`, words
 * may be moved by that many positions.
 */
export function phraseClause(
  field: Field,
  words: readonly string[],
  { scoring, analyzer, isConsole = false }: QueryContext,
  isPrefix = false,
  slop = 0,
): Clause {
  const last = words.length - 1;
  const isLast = (word: string): boolean => (isPrefix ? word.startsWith(words[last]!) : word === words[last]);
  const isGap = words.map((word) => !isConsole && isStopWord(word));
  const isSloppy = slop > 0 && last > 0;
  const fits = (word: string, at: number): boolean => (at === last ? isLast(word) : word === words[at] || isGap[at]!);
  const countIn = (found: readonly string[]): number => {
    if (isSloppy) {
      const wordAt = (at: number): PhraseWord => {
        const positions = found.flatMap((word, position) => (fits(word, at) ? position : []));
        return { at, positions, from: 0, to: positions.length };
      };
      return sloppyCount(
        words.flatMap((_, at) => (isGap[at] && at < last ? [] : wordAt(at))),
        slop,
      );
    }
    let count = 0;
    for (let at = 0; at + last < found.length; at++) {
      let index = 0;
      while (index < last && (found[at + index] === words[index] || isGap[index])) index++;
      if (index === last && isLast(found[at + last]!)) count++;
    }
    return count;
  };
  const prefilter: WordsPrefilter = {
    kind: 'words',
    field: field.name,
    words: words.map((word, at) => (isGap[at] && at < last ? '' : word)),
    isPrefix,
    slop: isSloppy ? slop : 0,
  };
  const isMarked = (word: string): boolean => isLast(word) || (words.includes(word) && !isStopWord(word));
  const marks = [
    last === 0 || isSloppy
      ? { field, isMarked }
      : { field, isMarked: () => false, phrase: { length: words.length, fits } },
  ];
  const plain = leafClause(field, { matches: (leaf) => countIn(wordsOfLeaf(leaf, analyzer)) > 0 }, prefilter, marks);
  if (scoring === undefined) return plain;
  const complete = (isPrefix ? words.slice(0, -1) : words).filter((word) => !isStopWord(word));
  const key = `${words[last]}*`;
  scoring.wanted.words(field, complete);
  if (isPrefix) scoring.wanted.variants(field, key, isLast, words[last]!);
  // A lone prefix is scored as the words that begin with it.
  if (isPrefix && last === 0) {
    const weightOf = (word: string, own: FieldStatistics): number => rarity(own, own.variants.get(key)?.get(word));
    return { ...plain, score: termScore(field, scoring, { ...eachTerm(isLast, prefilter), weightOf }) };
  }
  const score = termScore(field, scoring, {
    inValues(values) {
      const count = values.reduce((sum, found) => sum + countIn(found), 0);
      return count === 0 ? [] : [['', count]];
    },
    inVector: (vector) => [['', vector.frequenciesOf(prefilter)]],
    hasOneTerm: true,
    weightOf(_, statistics) {
      const weight = complete.reduce((sum, word) => sum + weightOf(word, statistics, scoring), 0);
      const variants = isPrefix ? (statistics.variants.get(key)?.values() ?? [1]) : [];
      return [...variants].reduce((sum, each) => sum + rarity(statistics, each), weight);
    },
  });
  return { ...plain, score };
}

/** The words of a query's text, without the stop words that do not count. */
export function askedWords(text: string, { analyzer, isConsole }: QueryContext, isPhrase = false): readonly string[] {
  const words = analyzer.words(text);
  const counts = (word: string): boolean => isConsole === true || !isStopWord(word);
  return isPhrase ? words.slice(words.findIndex(counts), words.findLastIndex(counts) + 1) : words.filter(counts);
}

/** Words that begin with a word of a query. That is not analyzed again, since the stem of a stem can differ. */
export function startClause(field: Field, word: string, context: QueryContext): Clause {
  return phraseClause(field, [word], { ...context, scoring: undefined }, true);
}

/** Addresses decide, since different ones have the same words. But `Face::add` can also be a piece of a longer name. */
function networkClause(field: Field, text: string, words: readonly string[], context: QueryContext): Clause {
  const typed = typedClause(field, [text], context);
  if (words.length === 0) return typed;
  const written = text.toLowerCase();
  const matches = (leaf: Leaf): boolean =>
    typeof leaf === 'string' &&
    leaf.toLowerCase().includes(written) &&
    withoutAddresses(leaf).toLowerCase().includes(written) &&
    wordsOfLeaf(leaf, context.analyzer).includes(words.at(-1)!);
  const { marks } = phraseClause(field, words, { ...context, scoring: undefined });
  return bestOf([typed, leafClause(field, { matches }, UNKNOWN, marks)]);
}

export interface TextOptions {
  /** All words must match, and not only one. */
  readonly isAnd?: boolean;
  readonly minimum?: string | undefined;
  readonly fuzziness?: Fuzziness | undefined;
  /** The words must follow each other. */
  readonly isPhrase?: boolean;
  readonly slop?: number | undefined;
  /** The last word is a prefix. */
  readonly isPrefix?: boolean;
  /** The text is a piece of a longer one, and no number, date or boolean. */
  readonly hasOnlyWords?: boolean;
}

/**
 * Looks for a text: for its words in text, and for all of it in numbers, dates, booleans and `.keyword`. Undefined if
 * there is nothing to look for.
 */
export function textClause(
  field: Field,
  text: string,
  options: TextOptions,
  context: QueryContext,
): Clause | undefined {
  const { isAnd = false, minimum, fuzziness, isPhrase = false, isPrefix = false } = options;
  if (field.isKeyword || field.isTime || !field.isContent) {
    if (isPrefix) return prefixClause(field, text, context);
    const isSimilar = fuzziness !== undefined && field.place === undefined;
    return isSimilar ? similarClause(field, text, fuzziness, context) : wholeClause(field, [text], context);
  }
  const words = askedWords(text, context, isPhrase);
  if (!isPrefix && parseNetwork(text) !== undefined) return networkClause(field, text, words, context);
  if (words.length === 0) return undefined;
  const endsWithPrefix = isPrefix && !isStopWord(context.analyzer.words(text).at(-1)!);
  const wordClause = (word: string, at: number): Clause => {
    if (endsWithPrefix && at === words.length - 1) return startClause(field, word, context);
    return fuzziness === undefined
      ? phraseClause(field, [word], context)
      : similarClause(field, word, fuzziness, context);
  };
  const inText = isPhrase
    ? phraseClause(field, words, context, isPrefix, options.slop)
    : listClause(words.map(wordClause), isAnd);
  const typed = isPrefix || options.hasOnlyWords === true ? NOTHING : typedClause(field, [text], context);
  if (typed === NOTHING) return withMinimum(inText, minimum);
  const either = (each: string | undefined): Clause => bestOf([withMinimum(inText, each), typed]);
  return minimum === undefined ? { ...either(undefined), withMinimum: either } : either(minimum);
}
