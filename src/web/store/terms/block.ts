// Decodes the terms of one block: see format.ts.
import { type Automaton, DEAD, START } from './automaton.ts';
import { HAS_OVERFLOW, HAS_POSITIONS, HEX, HEX_DIGITS, SAME_LENGTH, SAME_PLACE } from './format.ts';
import { Postings, Varints } from './postings.ts';
import { compareBytes } from './sorting.ts';

/** More bytes than any term has. */
const TERM_BYTES_MAX = 4_096;
/** The bytes of the current term. One cursor is used at a time. */
const term = Buffer.alloc(TERM_BYTES_MAX);
/** The state of an automaton before each byte of `term`. */
const states = new Uint16Array(TERM_BYTES_MAX + 1).fill(START, 0, 1);

/** Gets a term with its postings. `text` decodes the term, and is valid during the call. */
export type TermVisitor = (postings: Postings, text: () => string) => void;

export class BlockCursor {
  readonly #numbers: Varints;
  readonly #textCount: number;
  #length = 0;
  #flags = 0;
  /** Where the bytes are that the term does not share with the previous one. */
  #ownAt = 0;
  #head = 0;
  #textsAt = 0;
  #positionsAt = 0;
  #overflowAt = 0;

  constructor(block: Uint8Array, textCount: number) {
    this.#numbers = new Varints(block, 0);
    this.#textCount = textCount;
  }

  find(wanted: Uint8Array): Postings | undefined {
    while (this.#next()) {
      this.#decode();
      const order = compareBytes(term, 0, this.#length, wanted, 0, wanted.length);
      if (order >= 0) return order === 0 ? this.#postings() : undefined;
    }
    return undefined;
  }

  eachWithPrefix(prefix: Uint8Array, visit: TermVisitor): void {
    while (this.#next()) {
      this.#decode();
      const order = compareBytes(term, 0, Math.min(this.#length, prefix.length), prefix, 0, prefix.length);
      if (order > 0) return;
      if (order === 0) visit(this.#postings(), this.#text);
    }
  }

  /** The bytes that terms share are read once, and terms that share a rejected beginning are not decoded. */
  eachAccepted(automaton: Automaton, visit: TermVisitor): void {
    /** The index of the byte at which the automaton has rejected the previous terms. */
    let deadAt = TERM_BYTES_MAX;
    while (this.#next()) {
      let at = this.#flags >> 3;
      if (at > deadAt) continue;
      this.#decode();
      const length = this.#length;
      let state = states[at]!;
      while (at < length && state !== DEAD) {
        state = automaton.next(state, term[at]!);
        states[++at] = state;
      }
      deadAt = state === DEAD ? at - 1 : TERM_BYTES_MAX;
      if (automaton.accepts(state, term, length)) visit(this.#postings(), this.#text);
    }
  }

  readonly #text = (): string => term.toString('utf8', 0, this.#length);

  #next(): boolean {
    const numbers = this.#numbers;
    if (numbers.at >= numbers.bytes.length) return false;
    const flags = numbers.next();
    this.#flags = flags;
    if ((flags & SAME_LENGTH) === 0) this.#length = numbers.next();
    this.#ownAt = numbers.at;
    const own = this.#length - (flags >> 3);
    numbers.at += (flags & HEX) === 0 ? own : (own + 1) >> 1;
    const isSamePlace = (flags & SAME_PLACE) !== 0;
    const head = isSamePlace ? 4 : numbers.next();
    this.#head = head;
    this.#textsAt = numbers.at;
    const size = numbers.next();
    if (isSamePlace) return true;
    if (head >> 2 > 1) {
      this.#textsAt = numbers.at;
      numbers.at += size;
    }
    this.#positionsAt = numbers.at;
    numbers.at += (head & HAS_POSITIONS) === 0 ? 1 : head >> 2;
    if ((head & HAS_OVERFLOW) === 0) return true;
    const overflowSize = numbers.next();
    this.#overflowAt = numbers.at;
    numbers.at += overflowSize;
    return true;
  }

  #decode(): void {
    const { bytes } = this.#numbers;
    const length = this.#length;
    let from = this.#ownAt;
    if ((this.#flags & HEX) === 0) for (let at = this.#flags >> 3; at < length; at++) term[at] = bytes[from++]!;
    else
      for (let at = this.#flags >> 3; at < length; at += 2) {
        term[at] = HEX_DIGITS[bytes[from]! & 15]!;
        term[at + 1] = HEX_DIGITS[bytes[from++]! >> 4]!;
      }
  }

  #postings(): Postings {
    const head = this.#head;
    return new Postings(
      this.#numbers.bytes,
      this.#textCount,
      head >> 2,
      this.#textsAt,
      this.#positionsAt,
      (head & HAS_POSITIONS) !== 0,
      (head & HAS_OVERFLOW) === 0 ? -1 : this.#overflowAt,
    );
  }
}
