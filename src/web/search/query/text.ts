import type { Document, Place } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { askedWords, wordsOfLeaf } from '../document/values.ts';
import { type Clause, NO_MATCH, NOTHING } from './clause.ts';
import { type Prefilter, wordsPrefilter } from './prefilter.ts';

/** How much a further occurrence of a word adds: the first counts 1, all together less than 2.2 (BM25's k1 = 1.2). */
const SATURATION = 1.2;

/**
 * The score of a word with this number of occurrences. It depends on nothing but the document, so that scan and index agree, and a record keeps its
 * score while its topic grows.
 */
function frequencyScore(count: number): number {
  return (count * (1 + SATURATION)) / (count + SATURATION);
}

/** One word anywhere in a field. */
export function wordClause(field: Field, word: string, isPrefix = false): Clause {
  return phraseClause(field, [word], isPrefix);
}

/** Words one after the other in one value of the field. With `isPrefix`, the last may go on. */
export function phraseClause(field: Field, words: readonly string[], isPrefix = false): Clause {
  if (words.length === 0) return NOTHING;
  const last = words.length - 1;
  const isAt = (found: readonly string[], at: number): boolean => {
    for (let index = 0; index < last; index++) if (found[at + index] !== words[index]) return false;
    return isPrefix ? found[at + last]!.startsWith(words[last]!) : found[at + last] === words[last];
  };
  const score = (document: Document): number => {
    let count = 0;
    for (const leaf of field.leaves(document)) {
      const found = wordsOfLeaf(leaf);
      for (let at = 0; at + last < found.length; at++) if (isAt(found, at)) count++;
    }
    return count === 0 ? NO_MATCH : frequencyScore(count);
  };
  const isMarked = (word: string): boolean => words.includes(word) || (isPrefix && word.startsWith(words[last]!));
  const { place } = field;
  const matches = (at: Place): boolean => score(at as Document) !== NO_MATCH;
  const prefilter: Prefilter =
    place === undefined ? wordsPrefilter(field.name, words, isPrefix) : { kind: 'place', field: place, matches };
  return { score, prefilter, marks: [{ field, isMarked }] };
}

/** The clauses for the words of a text, one for each. */
export function wordClauses(field: Field, text: string, isLastPrefix = false): readonly Clause[] {
  const words = [...new Set(askedWords(text))];
  return words.map((word, index) => wordClause(field, word, isLastPrefix && index === words.length - 1));
}
