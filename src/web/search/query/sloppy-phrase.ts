/** A word of a phrase, and the positions in a text at which it fits. */
export interface PhraseWord {
  /** Its position in the phrase. */
  readonly at: number;
  readonly positions: readonly number[];
}

/**
 * How often a text has a phrase whose words may be moved by `slop` positions, as Lucene counts it: an occurrence that
 * needs n moves counts 1 / (n + 1). A word that the phrase repeats must be in the text as often.
 */
export function sloppyCount(words: readonly PhraseWord[], slop: number): number {
  const cursors = words.map(() => 0);
  const position = (word: number): number | undefined => words[word]!.positions[cursors[word]!];
  /** Where the phrase would begin. */
  const start = (word: number): number => position(word)! - words[word]!.at;
  /** Moves on the later of two words that are at the same position. False if one runs out. */
  const separate = (): boolean => {
    for (let word = 0; word < words.length; word++) {
      if (position(word) === undefined) return false;
      if (!words.some((_, other) => other < word && position(other) === position(word))) continue;
      cursors[word--]!++;
    }
    return true;
  };
  const first = (except = -1): number =>
    words.reduce((best, _, word) => (word !== except && (best < 0 || start(word) < start(best)) ? word : best), -1);
  const last = (): number => words.reduce((end, _, word) => Math.max(end, start(word)), -Infinity);
  const weight = (moves: number): number => (moves <= slop ? 1 / (moves + 1) : 0);
  if (!separate()) return 0;
  for (let count = 0; ;) {
    const word = first();
    const next = start(first(word));
    let moves = last() - start(word);
    for (;;) {
      cursors[word]!++;
      if (!separate()) return count + weight(moves);
      if (start(word) > next) break;
      moves = Math.min(moves, last() - start(word));
    }
    count += weight(moves);
  }
}
