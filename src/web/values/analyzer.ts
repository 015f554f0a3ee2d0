import folder from 'fold-to-ascii';
import type { AnalyzerName } from '../../config/index.ts';
import { colouredPositions, withoutColours } from './colours.ts';
import { stemOf } from './english.ts';
import { folded, type WordSpan, wordSpans, wordsOf } from './words.ts';

/** What joins the parts of names in logs. A period between digits belongs to a number, version or address. */
const JOINTS = /[_:]|(?<!\p{Nd})\.|\.(?!\p{Nd})/gu;
/** Other signs would be folded to punctuation, which no word may contain. */
const FOLDABLE = /[[\p{L}\p{Nd}\u2018\u2019]--[\0-\x7f\u24c2]]+/gv;

/** Turns texts into the words that are compared. A topic has one, for its records and for the queries on them. */
export class Analyzer {
  readonly name: AnalyzerName;
  /** Words are stems or stop words: see english.ts. */
  readonly hasStems: boolean;
  readonly foldsAccents: boolean;
  readonly #splitsNames: boolean;

  constructor(name: AnalyzerName = 'standard') {
    this.name = name;
    this.hasStems = name.startsWith('english');
    this.foldsAccents = name.endsWith('_folded');
    this.#splitsNames = name.startsWith('logs');
  }

  /** The words before stemming. Each can be analyzed again, and then yields its word. */
  tokens(text: string): readonly string[] {
    const tokens = wordsOf(this.#split(text));
    return this.foldsAccents ? tokens.map(withoutAccents) : tokens;
  }

  words(text: string): readonly string[] {
    const tokens = this.tokens(text);
    return this.hasStems ? tokens.map(stemOf) : tokens;
  }

  spans(text: string): readonly WordSpan[] {
    const positionOf = colouredPositions(text);
    return wordSpans(this.#split(text)).map(({ word, from, to }) => {
      const token = this.foldsAccents ? withoutAccents(word) : word;
      return { word: this.hasStems ? stemOf(token) : token, from: positionOf(from), to: positionOf(to - 1) + 1 };
    });
  }

  /** For a pattern or a misspelled word, which is neither split nor stemmed. */
  normalized(text: string): string {
    return this.foldsAccents ? withoutAccents(folded(text)) : folded(text);
  }

  /** Whether the text has colours, or signs at which only this analyzer splits. */
  splits(text: string): boolean {
    return this.#split(text) !== text;
  }

  /** Keeps the positions that the words have without colours. */
  #split(text: string): string {
    const shown = withoutColours(text);
    return this.#splitsNames ? shown.replace(JOINTS, ' ') : shown;
  }
}

function withoutAccents(word: string): string {
  const plain = word.replace(FOLDABLE, (letters) => folder.foldMaintaining(letters));
  // Small capitals become capitals, and ß becomes two letters.
  return plain === word ? word : folded(plain);
}
