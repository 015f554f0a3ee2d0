import type { Document, Place } from '../document/document.ts';
import { idOf, placeOf } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { type Leaf, numberOf, textOf, wordsOfLeaf } from '../document/values.ts';
import { normalText, wordsOf } from '../text/words.ts';
import { type Clause, NOTHING, plainClause } from './clause.ts';
import { and, type Bounds, maybe, or, type Prefilter, UNKNOWN, wordsPrefilter } from './prefilter.ts';

/**
 * Elasticsearch's term query compares with whole values or with words, depending on how the field was mapped. Here fields have no mapping:
 * a term matches if it is the whole value, or one of its words; with `.keyword` only the whole value counts.
 */
export function termClause(field: Field, terms: readonly unknown[], ignoreCase = false): Clause {
  if (terms.length === 0) return NOTHING;
  if (field.place !== undefined) return placeClause(field, terms);
  const fold = (text: string): string => (ignoreCase ? text.toLowerCase() : text);
  const texts = new Set(terms.map((term) => fold(normalText(String(term)))));
  const numbers = new Set(terms.map((term) => numberOf(term as Leaf)).filter((number) => number !== undefined));
  const words = new Set(field.isKeyword ? [] : texts);
  const isMatch = (leaf: Leaf): boolean => {
    const text = textOf(leaf);
    if (text === undefined) return false;
    if (texts.has(fold(text))) return true;
    if (typeof leaf !== 'string' && typeof leaf !== 'boolean' && numbers.has(numberOf(leaf)!)) return true;
    return words.size > 0 && wordsOfLeaf(leaf).some((word) => words.has(word));
  };
  const prefilter = or([...texts].map((text) => termPrefilter(field, text)));
  const marked = new Set([...texts].flatMap(wordsOf));
  const mark = { field, isMarked: (word: string) => marked.has(word) };
  return plainClause((document) => field.leaves(document).some(isMatch), prefilter, 1, [mark]);
}

function termPrefilter(field: Field, text: string): Prefilter {
  const words = wordsOf(text);
  const number = text.trim() === '' ? Number.NaN : Number(text);
  // The number 42 is found as 42.0, and -5 is another word than the text "-5" has.
  if (!Number.isNaN(number) && (words[0] !== text || String(number) !== text)) {
    const exact = [wordsPrefilter(field.name, [String(number)]), wordsPrefilter(field.name, [text])];
    return words.length === 0 ? UNKNOWN : maybe(or([wordsPrefilter(field.name, words), ...exact]));
  }
  const isWord = !field.isKeyword && words.length === 1 && words[0] === text;
  const prefilter = wordsPrefilter(field.name, words);
  return isWord ? prefilter : maybe(prefilter);
}

/** Without spreading, which overflows the stack for long lists. */
export function extremesOf(numbers: Iterable<number>): { readonly min: number; readonly max: number } {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const number of numbers) {
    min = Math.min(min, number);
    max = Math.max(max, number);
  }
  return { min, max };
}

function placeClause(field: Field, terms: readonly unknown[]): Clause {
  const place = field.place!;
  const texts = new Set(terms.map(String));
  const matches = (at: Place): boolean => texts.has(String(at[place]));
  const numbers = terms.map(Number);
  const bounds: Bounds | undefined = place === 'topic' ? undefined : { field: place, ...extremesOf(numbers) };
  return plainClause(matches, { kind: 'place', field: place, matches, ...(bounds === undefined ? {} : { bounds }) }, 1);
}

export function idsClause(ids: readonly string[]): Clause {
  const wanted = new Set(ids);
  const places = ids.map(placeOf).filter((place) => place !== undefined);
  if (places.length === 0) return NOTHING;
  const matches = (place: Place): boolean => wanted.has(idOf(place));
  const offsets = places.map(({ offset }) => offset);
  const bounds = { field: 'offset', ...extremesOf(offsets) } as const;
  const topics = new Set(places.map(({ topic }) => topic));
  const prefilter = and([
    { kind: 'place', field: 'topic', matches: ({ topic }) => topics.has(topic) },
    { kind: 'place', field: 'id', matches, bounds },
  ]);
  return plainClause(matches, prefilter, 1);
}

/** Values that begin with the text, or that have a word which does. */
export function prefixClause(field: Field, prefix: string, ignoreCase = false): Clause {
  const fold = (text: string): string => (ignoreCase ? text.toLowerCase() : text);
  const wanted = fold(normalText(prefix));
  const isMatch = (leaf: Leaf): boolean => {
    const text = textOf(leaf);
    if (text === undefined) return false;
    if (fold(text).startsWith(wanted)) return true;
    return !field.isKeyword && wordsOfLeaf(leaf).some((word) => word.startsWith(wanted));
  };
  const words = wordsOf(prefix);
  const isWord = !field.isKeyword && words.length === 1 && words[0] === wanted;
  // A number is one word, with its sign and exponent.
  const isNumber = /^-?\d/.test(wanted) && words[0] !== wanted;
  const prefilter = or([
    wordsPrefilter(field.name, words, true),
    ...(isNumber ? [wordsPrefilter(field.name, [wanted], true)] : []),
  ]);
  const mark = { field, isMarked: (word: string) => words.length > 0 && word.startsWith(words.at(-1)!) };
  return plainClause(
    (document) => field.leaves(document).some(isMatch),
    field.place !== undefined ? UNKNOWN : isWord ? prefilter : maybe(prefilter),
    1,
    [mark],
  );
}

/** `*` stands for any text, `?` for one character. Matches whole values, and words. */
export function wildcardClause(field: Field, pattern: string, ignoreCase = false): Clause {
  const isWhole = wildcardTest(normalText(pattern), ignoreCase);
  const isWord = wildcardTest(normalText(pattern), false);
  const isMatch = (leaf: Leaf): boolean => {
    const text = textOf(leaf);
    if (text === undefined) return false;
    return isWhole(text) || (!field.isKeyword && wordsOfLeaf(leaf).some(isWord));
  };
  const mark = { field, isMarked: isWord };
  return plainClause((document) => field.leaves(document).some(isMatch), UNKNOWN, 1, [mark]);
}

const ANY = Symbol('any text');
const ONE = Symbol('one character');

function wildcardParts(pattern: string): readonly (string | typeof ANY | typeof ONE)[] {
  return Array.from(pattern.matchAll(/\\?./gsu), ([part]) => {
    if (part === '*') return ANY;
    if (part === '?') return ONE;
    return part.length > 1 && part.startsWith('\\') ? part.slice(1) : part;
  });
}

/** The pattern is compared piece by piece, and never goes back further than to its last `*`. */
export function wildcardTest(pattern: string, ignoreCase: boolean): (text: string) => boolean {
  const wanted = wildcardParts(ignoreCase ? pattern.toLowerCase() : pattern);
  return (given) => {
    const text = ignoreCase ? given.toLowerCase() : given;
    const sizeAt = (at: number): number => (text.codePointAt(at)! > 0xffff ? 2 : 1);
    let at = 0;
    let next = 0;
    let star = -1;
    let resume = 0;
    while (at < text.length) {
      const part = wanted[next];
      if (part === ANY) {
        star = next++;
        resume = at;
      } else if (part === ONE || (typeof part === 'string' && text.startsWith(part, at))) {
        at += sizeAt(at);
        next++;
      } else if (star >= 0) {
        resume += sizeAt(resume);
        at = resume;
        next = star + 1;
      } else return false;
    }
    while (wanted[next] === ANY) next++;
    return next === wanted.length;
  };
}

export function existsClause(field: Field): Clause {
  const has = (document: Document): boolean => field.leaves(document).length > 0;
  return plainClause(has, field.place === undefined ? UNKNOWN : { kind: 'all' }, 1);
}
