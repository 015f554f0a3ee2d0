/** Longer words count by their beginning, as long as this. */
const WORD_LENGTH_MAX = 255;

/** A number keeps its decimal points, so that versions and IP addresses are one word. */
const ASCII_WORD = /\d+(?:\.\d+)+|\w+/g;
/** Scripts that are written without spaces: each character is a word, as in Elasticsearch. */
const WORD = /\d+(?:\.\d+)+|[\p{sc=Han}\p{sc=Hiragana}]\p{M}*|[[\p{L}\p{N}\p{M}_]--[\p{sc=Han}\p{sc=Hiragana}]]+/gv;
const ASCII = /^[\0-\x7f]*$/;

/** A word with its place in the text. */
export interface WordSpan {
  readonly word: string;
  readonly from: number;
  readonly to: number;
}

/** The words of a text in lower case. Scan, index and highlighting all get them here, so that they agree. */
export function wordsOf(text: string): readonly string[] {
  if (ASCII.test(text)) {
    const words = text.toLowerCase().match(ASCII_WORD);
    if (words === null) return [];
    for (let at = 0; at < words.length; at++)
      if (words[at]!.length > WORD_LENGTH_MAX) words[at] = words[at]!.slice(0, WORD_LENGTH_MAX);
    return words;
  }
  return (text.match(WORD) ?? []).map(folded);
}

export function wordSpans(text: string): readonly WordSpan[] {
  const pattern = ASCII.test(text) ? ASCII_WORD : WORD;
  return Array.from(text.matchAll(pattern), ({ 0: found, index }) => ({
    word: folded(found),
    from: index,
    to: index + found.length,
  }));
}

/** One form for what reads the same: letters with accents can be written in two ways, and a final sigma depends on what follows. */
function folded(word: string): string {
  return word.normalize('NFC').toLowerCase().replaceAll('ς', 'σ').slice(0, WORD_LENGTH_MAX);
}

/** For comparisons of whole values. */
export function normalText(text: string): string {
  return ASCII.test(text) ? text : text.normalize('NFC');
}
