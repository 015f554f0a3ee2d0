/** A word of a phrase, and the positions in a text at which it fits: those of `positions` in [from, to), ascending. */
export interface PhraseWord {
  /** Its position in the phrase. */
  readonly at: number;
  readonly positions: ArrayLike<number>;
  from: number;
  to: number;
}

/**
 * How often a text has a phrase whose words may be moved by `slop` positions, as Lucene counts it: an occurrence that
 * needs n moves counts 1 / (n + 1). A word that the phrase repeats must be in the text as often. Advances each `from`.
 */
export function sloppyCount(words: readonly PhraseWord[], slop: number): number {
  if (!separate(words)) return 0;
  for (let count = 0; ;) {
    const word = earliest(words, undefined)!;
    const second = earliest(words, word);
    const next = second === undefined ? Number.POSITIVE_INFINITY : startOf(second);
    let moves = latestStart(words) - startOf(word);
    let isLeft = true;
    for (;;) {
      word.from++;
      isLeft = separate(words);
      if (!isLeft || startOf(word) > next) break;
      moves = Math.min(moves, latestStart(words) - startOf(word));
    }
    if (moves <= slop) count += 1 / (moves + 1);
    if (!isLeft) return count;
  }
}

/** Where the phrase would begin, judging by this word. */
function startOf({ positions, from, at }: PhraseWord): number {
  return positions[from]! - at;
}

/** Advances the later of two words that are at the same position. False if one runs out. */
function separate(words: readonly PhraseWord[]): boolean {
  for (let index = 0; index < words.length; index++) {
    const word = words[index]!;
    if (word.from >= word.to) return false;
    for (let before = 0; before < index; before++) {
      const other = words[before]!;
      if (other.positions[other.from] !== word.positions[word.from]) continue;
      word.from++;
      index--;
      break;
    }
  }
  return true;
}

function earliest(words: readonly PhraseWord[], except: PhraseWord | undefined): PhraseWord | undefined {
  let best: PhraseWord | undefined;
  for (const word of words) if (word !== except && (best === undefined || startOf(word) < startOf(best))) best = word;
  return best;
}

function latestStart(words: readonly PhraseWord[]): number {
  let latest = Number.NEGATIVE_INFINITY;
  for (const word of words) latest = Math.max(latest, startOf(word));
  return latest;
}
