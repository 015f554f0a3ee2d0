/** Longer words are truncated to this length. */
export const WORD_LENGTH_MAX = 255;

/**
 * Word boundaries follow Unicode (UAX #29), as in Elasticsearch's standard analyzer. A period, colon or apostrophe
 * between two letters is part of the word, and so is a period or comma between two digits.
 */
const ASCII_WORD = /\w+(?:(?:(?<=[a-z])[.:'](?=[a-z])|(?<=\d)[.,;'](?=\d))\w+)*/gi;

/** Scripts without spaces, in which each character is a word. */
const SINGLE = String.raw`[\p{sc=Han}\p{sc=Hiragana}]`;
const KATAKANA = String.raw`[\p{sc=Katakana}\u30fc\uff70]`;
const SOUTHEAST_ASIAN = String.raw`[[\p{sc=Thai}\p{sc=Lao}\p{sc=Myanmar}\p{sc=Khmer}]&&[\p{L}\p{M}]]`;
const LETTER = String.raw`[[\p{L}\p{Nl}]--${SINGLE}--${KATAKANA}--${SOUTHEAST_ASIAN}]`;
const ATTACHED = String.raw`[[\p{M}\p{Cf}]--\u200b]`;
const START = String.raw`[${LETTER}\p{Nd}\p{Pc}]`;
const RUN = `${START}[${START}${ATTACHED}]*`;
const BETWEEN_LETTERS = String.raw`[.:'\u00b7\u2018\u2019\u2027](?<=${LETTER}\p{M}*.)(?=${LETTER})`;
const BETWEEN_DIGITS = String.raw`[.,;'\u2018\u2019\u066c](?<=\p{Nd}.)(?=\p{Nd})`;
const PICTURE = String.raw`\p{Extended_Pictographic}[\p{Emoji_Modifier}\ufe0f]*`;
const WORD = new RegExp(
  [
    `${RUN}(?:(?:${BETWEEN_LETTERS}|${BETWEEN_DIGITS})${RUN})*`,
    `${SINGLE}${ATTACHED}*`,
    `${KATAKANA}[${KATAKANA}${ATTACHED}]*`,
    `${SOUTHEAST_ASIAN}+`,
    String.raw`${PICTURE}(?:\u200d${PICTURE})*|\p{Regional_Indicator}{2}`,
  ].join('|'),
  'gv',
);
const ASCII = /^[\0-\x7f]*$/;
const ONLY_CONNECTORS = /^\p{Pc}[\p{Pc}\p{M}\p{Cf}]*$/u;

/** A word with its position in the text. */
export interface WordSpan {
  readonly word: string;
  readonly from: number;
  readonly to: number;
}

/** The words of a text in lower case, from which each analyzer starts. */
export function wordsOf(text: string): readonly string[] {
  if (!ASCII.test(text)) return (text.match(WORD) ?? []).filter(isWord).map(folded);
  const words = text.toLowerCase().match(ASCII_WORD);
  if (words === null) return [];
  const found = text.includes('_') ? words.filter(isWord) : words;
  return text.length > WORD_LENGTH_MAX ? found.map((word) => word.slice(0, WORD_LENGTH_MAX)) : found;
}

export function wordSpans(text: string): readonly WordSpan[] {
  const pattern = ASCII.test(text) ? ASCII_WORD : WORD;
  return Array.from(text.matchAll(pattern))
    .filter(([found]) => isWord(found))
    .map(({ 0: found, index }) => ({ word: folded(found), from: index, to: index + found.length }));
}

function isWord(found: string): boolean {
  return !ONLY_CONNECTORS.test(found);
}

/** Normalizes a word: accented letters have two encodings, and the form of a sigma depends on what follows. */
export function folded(word: string): string {
  return word.normalize('NFC').replaceAll('İ', 'i').toLowerCase().replaceAll('ς', 'σ').slice(0, WORD_LENGTH_MAX);
}
