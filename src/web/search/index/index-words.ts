import type { Analyzer } from '../../values/index.ts';
import { DATE_MARK, dateOf, isText, type Leaf, valueWord } from '../../values/index.ts';

/** Separates two leaves of a field, so that no phrase spans both. No word contains this character. */
const BORDER = ' \u00a6 ';

/** Matches text that SQLite might split differently from `wordsOf`. */
const NEEDS_HELP = /[^\0-\x7f]|\w[.:',;]\w|\b_/;
const LONG_WORD = /\w{256}/;

/**
 * Substitutes for word characters at which SQLite would split. SQLite keeps all non-ASCII characters, and no word
 * contains the substitutes.
 */
const ENCODED: Readonly<Record<string, string>> = {
  '.': '\u00a8',
  ':': '\u00af',
  "'": '\u00b4',
  ',': '\u00b8',
  ';': '\u00ac',
  '-': '\u00b1',
  '+': '\u00d7',
};

export function encodeWord(word: string): string {
  return word.replace(/[.:',;+-]/g, (character) => ENCODED[character]!);
}

/** The text of a leaf for the index. */
export function indexText(leaf: Leaf, analyzer: Analyzer): string {
  if (typeof leaf !== 'string') return leaf instanceof Uint8Array ? '' : encodeWord(valueWord(leaf));
  const ms = dateOf(leaf);
  if (ms === undefined) return textWords(leaf, analyzer);
  const date = encodeWord(DATE_MARK + ms);
  return isText(leaf) ? `${textWords(leaf, analyzer)} ${date}` : date;
}

function textWords(text: string, analyzer: Analyzer): string {
  const isPlain =
    !analyzer.hasStems &&
    !analyzer.splits(text) &&
    !NEEDS_HELP.test(text) &&
    (text.length < 256 || !LONG_WORD.test(text));
  return isPlain ? text : encodeWord(analyzer.words(text).join(' '));
}

export function joinTexts(before: string | null | undefined, text: string): string {
  return before === null || before === undefined || before === '' ? text : before + BORDER + text;
}

/** A vector has only this word. Its column is named like its field with this suffix, so queries can tell. */
export const [VECTOR_WORD, VECTOR_SUFFIX] = ['\u00b0', '.[vector]'];
