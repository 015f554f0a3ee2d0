import { type WordSpan, wordSpans } from '../../values/index.ts';

/** A piece of a value with words that were found. */
export interface Passage {
  readonly text: string;
  readonly from: number;
  readonly to: number;
  readonly marked: readonly WordSpan[];
  /** Total length of the field's preceding values. */
  readonly before: number;
}

/** A period does not end a sentence before a lowercase letter or a digit. */
const SENTENCE_END = /[!?。！？]["')\]]*(?![!?])\s*|\.["')\]]*\s+(?=[^\p{Ll}\p{N}\s])/gu;
/** Passages are rated by BM25, as documents of this usual length. */
const USUAL_LENGTH = 87;
const K1 = 1.2;
const B = 0.75;

/**
 * The sentences with marked words, extended by following ones up to `size` (0 means unlimited). Longer sentences are
 * cut between words.
 */
export function passagesOf(text: string, marked: readonly WordSpan[], size: number, before: number): Passage[] {
  const sentences = [0, ...Array.from(text.matchAll(SENTENCE_END), (end) => end.index + end[0].length), text.length];
  const words = wordBorders(text);
  const passages: Passage[] = [];
  let [to, sentenceEnd] = [0, 0];
  for (let next = 0; next < marked.length;) {
    const at = marked[next]!.from;
    let from = to;
    if (at >= sentenceEnd) {
      from = Math.max(to, borderUpTo(sentences, at));
      sentenceEnd = Math.max(borderAfter(sentences, at), borderUpTo(sentences, from + size));
    }
    to = sentenceEnd;
    if (size > 0 && to - from > size) {
      from = Math.max(from, borderUpTo(words, at - size));
      to = Math.min(to, borderAfter(words, Math.max(at + 1, from + size)));
    }
    const first = next;
    while (next < marked.length && marked[next]!.from < to) next++;
    to = Math.max(to, marked[next - 1]!.to);
    passages.push({ text, from, to, marked: marked.slice(first, next), before });
  }
  return passages;
}

/**
 * The best passages, in text order. Rare words, brevity and an early position score higher. `length` is the total
 * length of the field's values.
 */
export function bestPassages(passages: readonly Passage[], countMax: number, length: number): readonly Passage[] {
  if (passages.length <= countMax) return passages;
  const byWord = (spans: readonly WordSpan[]) => Map.groupBy(spans, ({ word }) => word);
  const all = byWord(passages.flatMap(({ marked }) => marked));
  const scoreOf = ({ from, to, marked, before }: Passage): number => {
    const damping = K1 * (1 - B + (B * (to - from)) / USUAL_LENGTH);
    let score = 0;
    for (const [word, { length: count }] of byWord(marked))
      score +=
        (count / (count + damping)) * Math.log(1 + (1.5 + length / USUAL_LENGTH) / (all.get(word)!.length + 0.5));
    return score * (1 + 1 / Math.log(USUAL_LENGTH + before + from));
  };
  const rated = passages.map((passage) => ({ passage, score: scoreOf(passage) })).sort((a, b) => b.score - a.score);
  const best = new Set(rated.slice(0, countMax).map(({ passage }) => passage));
  return passages.filter((passage) => best.has(passage));
}

/** Punctuation after a word, such as a comma, counts as a separate word. */
function wordBorders(text: string): number[] {
  const hasSign = (at: number): boolean => /^\p{P}\s/u.test(text.slice(at, at + 2));
  return [
    0,
    ...wordSpans(text).flatMap(({ from, to }) => (hasSign(to) ? [from, to, to + 1] : [from, to])),
    text.length,
  ];
}

function borderUpTo(borders: readonly number[], at: number): number {
  return borders[countUpTo(borders, at) - 1] ?? 0;
}

function borderAfter(borders: readonly number[], at: number): number {
  return borders[countUpTo(borders, at)] ?? borders.at(-1)!;
}

function countUpTo(borders: readonly number[], at: number): number {
  let [low, high] = [0, borders.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (borders[middle]! <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}
