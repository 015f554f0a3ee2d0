import { stemmer } from 'stemmer';

/** Precedes a stop word. No other word contains this character. */
export const STOP_MARK = '\u00b6';
/** Those of Elasticsearch's english analyzer. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  'a an and are as at be but by for if in into is it no not of on or such that the their then there these they this to was will with'.split(
    ' ',
  ),
);
const POSSESSIVE = /['\u2019]s$/;
/** A stem is the beginning of its word, and perhaps one of these letters: happi, hope from hoping, sensibl. */
const ADDED_LETTERS = ['e', 'i', 'l'];
/** Maximum number of words whose stem a thread keeps. The stemmer takes about a microsecond for each. */
const KNOWN_MAX = 20_000;
const known = new Map<string, string>();

/** The stem of a word in lower case, by Porter's algorithm. A stop word is only marked, so that it keeps its position. */
export function stemOf(token: string): string {
  let stem = known.get(token);
  if (stem !== undefined) return stem;
  // A piece of a string would keep all of that string in memory.
  const own = structuredClone(token);
  const word = own.replace(POSSESSIVE, '');
  stem = STOP_WORDS.has(word) ? STOP_MARK + word : stemmer(word);
  if (known.size >= KNOWN_MAX) known.clear();
  known.set(own, stem);
  return stem;
}

export function isStopWord(word: string): boolean {
  return word[0] === STOP_MARK;
}

/** What all words with this stem begin with. */
export function writtenPart(stem: string): string {
  return ADDED_LETTERS.includes(stem.at(-1)!) ? stem.slice(0, -1) : stem;
}

/** The stems that a word with this beginning can have, besides those that have the same beginning. */
export function otherStems(start: string): readonly string[] {
  const stems = [...STOP_WORDS].filter((word) => `${word}'s`.startsWith(start.replace('\u2019', "'")));
  const found = stems.map((word) => STOP_MARK + word);
  const letters = [...start];
  for (let count = 1; count < letters.length; count++) {
    const head = letters.slice(0, count).join('');
    found.push(head, ...ADDED_LETTERS.map((letter) => head + letter));
  }
  return found;
}
