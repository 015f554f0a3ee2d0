// Turns a pattern into a deterministic automaton over UTF-8, whose states are made when a term first reaches them.
import { LRUCache } from 'lru-cache';
import { ALPHABET_BITS, ID_LETTERS_MAX } from './format.ts';
import { bitCount } from './text-sets.ts';

/** A set of terms, as a machine that reads one code point after the other. */
export interface TermPattern<State = unknown> {
  /** Patterns with the same key accept the same terms, and share an automaton. */
  readonly key: string;
  /** Each accepted term begins with this text. */
  readonly prefix: string;
  readonly start: State;
  /** Undefined if no term can go on with this code point. */
  after(state: State, code: number): State | undefined;
  accepts(state: State): boolean;
  /** Equal for equal states. */
  nameOf(state: State): string | number;
}

/** No term that leads to this state is accepted, however it goes on. */
export const DEAD = 1;
/** The automaton has no room for further states, so the pattern itself reads each term that gets here. */
const UNDECIDED = 2;
export const START = 3;
const STATES_MAX = 4_096;
/** Limits of the search for a term of an alphabet, which must cost less than to read the blocks. */
const [SEARCHED_STATES_MAX, SEARCHES_MAX] = [256, 1_024];
const ASCII = Array.from({ length: 128 }, (_, byte) => byte);
/** The estimated memory of a state, with its row of the table and what its pattern keeps. */
const STATE_BYTES = 2_048;

/** A state of the pattern, or one within a character of which `left` bytes are missing and `code` has the others. */
interface Node {
  readonly state: unknown;
  readonly left: number;
  readonly code: number;
}

export class Automaton {
  /** By 256 times the state plus the byte; 0 until it is needed. */
  #table = new Uint16Array(256 * 16);
  readonly #pattern: TermPattern;
  readonly #nodes: Node[] = [];
  readonly #accepts: boolean[] = [];
  readonly #byName = new Map<string, number>();

  /** By alphabet, and then by state. */
  readonly #reaches = new Map<number, Map<number, boolean>>();
  #searches = 0;

  constructor(pattern: TermPattern) {
    this.#pattern = pattern;
    this.#table.fill(DEAD, 256 * DEAD, 256 * (DEAD + 1)).fill(UNDECIDED, 256 * UNDECIDED, 256 * (UNDECIDED + 1));
    this.#numberOf({ state: pattern.start, left: 0, code: 0 });
  }

  get sizeBytes(): number {
    return STATE_BYTES * (16 + this.#nodes.length);
  }

  next(state: number, byte: number): number {
    return this.#table[(state << 8) | byte]! || this.#compute(state, byte);
  }

  /** `state`: the one that the first `length` bytes of `term` lead to. */
  accepts(state: number, term: Buffer, length: number): boolean {
    if (state !== UNDECIDED) return state !== DEAD && this.#accepts[state - START]!;
    let own: unknown = this.#pattern.start;
    for (const character of term.toString('utf8', 0, length)) {
      own = this.#pattern.after(own, character.codePointAt(0)!);
      if (own === undefined) return false;
    }
    return this.#pattern.accepts(own);
  }

  /**
   * False if no accepted term has only bytes of the alphabet and lies between two ranges of `bytes`, the first of which
   * sorts before the second.
   */
  mayAcceptBetween(bytes: Uint8Array, low: number, lowEnd: number, high: number, alphabet: number): boolean {
    let state = START;
    let at = 0;
    for (; low + at < lowEnd && bytes[low + at] === bytes[high + at]; at++) state = this.next(state, bytes[low + at]!);
    if (state === DEAD || low + at === lowEnd) return state !== DEAD;
    for (let byte = bytes[low + at]!; byte <= bytes[high + at]!; byte++)
      if ((ALPHABET_BITS[byte]! & alphabet) !== 0 && this.mayAcceptWithin(alphabet, this.next(state, byte)))
        return true;
    return false;
  }

  /** False if no bytes of this alphabet lead from the state to an accepted term. */
  mayAcceptWithin(alphabet: number, from = START): boolean {
    if (from === DEAD) return false;
    // Blocks of words each have another alphabet.
    if (alphabet >= ALPHABET_BITS[0x80]! || bitCount(alphabet) > ID_LETTERS_MAX) return true;
    const known = this.#reaches.get(alphabet)?.get(from);
    if (known !== undefined || this.#searches === SEARCHES_MAX) return known ?? true;
    this.#searches++;
    return this.#reaches.getOrInsert(alphabet, new Map()).getOrInsert(from, this.#reachesAcceptance(from, alphabet));
  }

  #reachesAcceptance(from: number, alphabet: number): boolean {
    const bytes = ASCII.filter((byte) => (ALPHABET_BITS[byte]! & alphabet) !== 0);
    const reached = new Set([from]);
    for (const state of reached) {
      if (state === DEAD) continue;
      if (state === UNDECIDED || this.#accepts[state - START] || reached.size > SEARCHED_STATES_MAX) return true;
      for (const byte of bytes) reached.add(this.next(state, byte));
    }
    return false;
  }

  #compute(from: number, byte: number): number {
    const { state, left, code } = this.#nodes[from - START]!;
    const isLead = left === 0 && byte >= 0xc0;
    const missing = isLead ? Math.clz32(~byte << 24) - 1 : Math.max(0, left - 1);
    const bits = isLead ? byte & (0x3f >> missing) : left === 0 ? byte : (code << 6) | (byte & 0x3f);
    const next = missing > 0 ? state : this.#pattern.after(state, bits);
    const number =
      next === undefined ? DEAD : this.#numberOf({ state: next, left: missing, code: missing > 0 ? bits : 0 });
    this.#table[(from << 8) | byte] = number;
    return number;
  }

  #numberOf(node: Node): number {
    const name = `${node.left} ${node.code} ${this.#pattern.nameOf(node.state)}`;
    const known = this.#byName.get(name);
    if (known !== undefined) return known;
    const number = START + this.#nodes.length;
    if (number === STATES_MAX) return UNDECIDED;
    this.#byName.set(name, number);
    this.#nodes.push(node);
    this.#accepts.push(this.#pattern.accepts(node.state));
    if (256 * number === this.#table.length) {
      const larger = new Uint16Array(2 * this.#table.length);
      larger.set(this.#table);
      this.#table = larger;
    }
    return number;
  }
}

/** One limit for all patterns of a thread, since a request can have thousands. */
const automata = new LRUCache<string, { readonly automaton: Automaton }>({ maxSize: 16 * 2 ** 20 });

export function withAutomaton(pattern: TermPattern, use: (automaton: Automaton) => void): void {
  const automaton = automata.get(pattern.key)?.automaton ?? new Automaton(pattern);
  try {
    use(automaton);
  } finally {
    // The cache takes a new size only with a new value.
    automata.set(pattern.key, { automaton }, { size: automaton.sizeBytes + 2 * pattern.key.length });
  }
}
