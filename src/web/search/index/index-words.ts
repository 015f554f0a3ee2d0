import { type Leaf, wordsOfLeaf } from '../document/values.ts';

/** Between two leaves of a field, so that no phrase goes from one to the other. No word contains it. */
const BORDER = ' \u00a6 ';

/** SQLite splits other text into the same words as `wordsOf`, without help. */
const NEEDS_HELP = /[^\0-\x7f]|\w{256}|\d\.\d/;

/** Characters of words that SQLite would split at. It keeps everything that is not ASCII. */
const ENCODED: Readonly<Record<string, string>> = { '.': '\u00b7', '-': '\u2010', '+': '\u2a01' };

export function encodeWord(word: string): string {
  return word.replace(/[.+-]/g, (character) => ENCODED[character]!);
}

/** The text of a leaf for the index. */
export function indexText(leaf: Leaf): string {
  if (typeof leaf === 'string' && !NEEDS_HELP.test(leaf)) return leaf;
  return wordsOfLeaf(leaf).map(encodeWord).join(' ');
}

export function joinTexts(before: string | null | undefined, text: string): string {
  return before === null || before === undefined || before === '' ? text : before + BORDER + text;
}
