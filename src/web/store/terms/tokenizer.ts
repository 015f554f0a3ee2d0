import {
  type Analyzer,
  DATE_MARK,
  dateOf,
  IRREGULAR_MARK,
  isText,
  mayBeDate,
  WORD_LENGTH_MAX,
} from '../../values/index.ts';
import { TextTable } from '../columns/text-table.ts';
import { grown, type Texts, viewOf } from '../columns/texts.ts';

/** What a byte is to an analyzer. Only the analyzer itself reads those that are HARD. */
const [LETTER, DIGIT, CONNECTOR, CAPITAL, JOINS_LETTERS, JOINS_DIGITS, HARD] = [1, 2, 4, 8, 16, 32, 64];
const IN_WORD = LETTER | DIGIT | CONNECTOR;
const [ESCAPE, SPACE] = [0x1b, 0x20];

/** See IRREGULAR_MARK. */
const IRREGULAR = /[a-zA-Z\d]\p{M}|[\u212a\u0130]/u;

const known = new Map<string, Uint8Array>();

/** Asks the analyzer about each character of ASCII, so that words have only its definition. */
function classesOf(analyzer: Analyzer): Uint8Array {
  const isWord = (text: string): boolean => analyzer.tokens(text)[0] === text.toLowerCase();
  const classOf = (byte: number): number => {
    const sign = String.fromCharCode(byte);
    if (byte > 0x7f || byte === ESCAPE) return HARD;
    if (isWord(sign)) return /\d/.test(sign) ? DIGIT : LETTER | (sign === sign.toLowerCase() ? 0 : CAPITAL);
    if (isWord(`a${sign}`)) return CONNECTOR;
    return (isWord(`a${sign}a`) ? JOINS_LETTERS : 0) | (isWord(`1${sign}1`) ? JOINS_DIGITS : 0);
  };
  if (!known.has(analyzer.name))
    known.set(
      analyzer.name,
      new Uint8Array(256).map((_, byte) => classOf(byte)),
    );
  return known.get(analyzer.name)!;
}

/** Finds `Analyzer.tokens` in bytes, without a string for a text or a word in ASCII. It adds DATE_MARK and IRREGULAR_MARK. */
export class Tokenizer {
  readonly tokens = new TextTable();
  /** The numbers of the tokens of the last text. */
  found = new Int32Array(64);
  /** Some text so far was a date. */
  hasDates = false;
  #count = 0;
  #isIrregular = false;
  readonly #analyzer: Analyzer;
  readonly #classes: Uint8Array;
  readonly #small = viewOf(new Uint8Array(WORD_LENGTH_MAX));

  constructor(analyzer: Analyzer) {
    this.#analyzer = analyzer;
    this.#classes = classesOf(analyzer);
  }

  /** Returns the number of tokens in one of the texts. */
  split(texts: Texts, index: number): number {
    const { bytes } = texts;
    const from = texts.startOf(index);
    const to = texts.endOf(index);
    this.#count = 0;
    this.#isIrregular = false;
    const date = mayBeDate(bytes, from, to) ? bytes.toString('utf8', from, to) : undefined;
    if ((date === undefined || isText(date)) && !this.#addWords(texts, from, to)) {
      this.#count = 0;
      this.#analyze(bytes, from, to);
      this.#isIrregular = true;
    }
    if (this.#isIrregular) this.#add(this.tokens.numberOfString(IRREGULAR_MARK));
    if (date === undefined || dateOf(date) === undefined) return this.#count;
    this.hasDates = true;
    this.#add(this.tokens.numberOfString(DATE_MARK));
    return this.#count;
  }

  /** False if the text has a colour, which can be in the middle of a word. */
  #addWords({ bytes, view }: Texts, from: number, to: number): boolean {
    const classes = this.#classes;
    for (let at = from; at < to;) {
      const start = at;
      let seen = 0;
      let next = classes[bytes[at]!]!;
      if ((next & (IN_WORD | HARD)) === 0) {
        at++;
        continue;
      }
      for (let last = 0; ;) {
        while ((next & IN_WORD) !== 0) {
          seen |= last = next;
          next = ++at < to ? classes[bytes[at]!]! : 0;
        }
        if ((next & (JOINS_LETTERS | JOINS_DIGITS)) === 0 || at + 1 >= to) break;
        const after = classes[bytes[at + 1]!]!;
        const joined = ((next & JOINS_LETTERS) === 0 ? 0 : LETTER) | ((next & JOINS_DIGITS) === 0 ? 0 : DIGIT);
        if (after !== HARD && (last & after & joined) === 0) break;
        next = after;
        at++;
      }
      if (next === HARD || at - start > WORD_LENGTH_MAX) {
        // No word has a space, so the analyzer need not see more.
        for (; at < to && bytes[at] !== SPACE; at++) if (bytes[at] === ESCAPE) return false;
        this.#analyze(bytes, start, at);
      } else if ((seen & CAPITAL) !== 0) this.#addInSmall(bytes, start, at);
      else if (seen !== CONNECTOR) this.#add(this.tokens.numberOf(view, start, at));
    }
    return true;
  }

  #addInSmall(bytes: Buffer, from: number, to: number): void {
    const small = this.#small;
    const classes = this.#classes;
    for (let at = from; at < to; at++)
      small.setUint8(at - from, bytes[at]! + ((classes[bytes[at]!]! & CAPITAL) === 0 ? 0 : 32));
    this.#add(this.tokens.numberOf(small, 0, to - from));
  }

  #analyze(bytes: Buffer, from: number, to: number): void {
    const text = bytes.toString('utf8', from, to);
    this.#isIrregular ||= IRREGULAR.test(text);
    for (const token of this.#analyzer.tokens(text)) {
      this.#isIrregular ||= token.length >= WORD_LENGTH_MAX;
      this.#add(this.tokens.numberOfString(token));
    }
  }

  #add(token: number): void {
    if (this.#count === this.found.length) this.found = grown(this.found);
    this.found[this.#count++] = token;
  }
}
