import { grown } from '../columns/texts.ts';

const [ALL, SPAN] = [-1, 3];
/** A span costs as much as this many words, so shorter runs of equal words get none. */
const RUN_WORDS = 6;
/** Changes of more words are packed, which limits their memory. */
const CHANGES_MAX = 2 ** 19;

/**
 * An immutable bitmap of offsets, in words of 32 bits. Its size follows the number of offsets where they are sparse, and
 * the number of holes where they are dense. Threads share the arrays.
 */
export interface OffsetSet {
  /** For each span: its first word, its end, and its position in `words`, or -1 if all its bits are set. */
  readonly spans: Float64Array;
  readonly words: Int32Array;
}

export const NO_OFFSETS: OffsetSet = { spans: new Float64Array(0), words: new Int32Array(0) };

/** The position of the first span that ends behind a word. */
function spanFrom({ spans }: OffsetSet, word: number): number {
  let low = 0;
  for (let high = spans.length / SPAN; low < high;) {
    const middle = (low + high) >> 1;
    if (spans[SPAN * middle + 1]! <= word) low = middle + 1;
    else high = middle;
  }
  return SPAN * low;
}

function wordOf(set: OffsetSet, word: number): number {
  const { spans, words } = set;
  const at = spanFrom(set, word);
  if (at === spans.length || spans[at]! > word) return 0;
  return spans[at + 2]! < 0 ? ALL : words[spans[at + 2]! + word - spans[at]!]!;
}

/** Tests offsets, fastest in ascending order. */
export function offsetTest(set: OffsetSet): (offset: number) => boolean {
  let [from, bits] = [-32, 0];
  return (offset) => {
    if (offset < from || offset >= from + 32) {
      const word = Math.floor(offset / 32);
      from = 32 * word;
      bits = wordOf(set, word);
    }
    return (bits & (1 << (offset - from))) !== 0;
  };
}

/** A plain bitmap of `count` offsets from `from` on. */
export function offsetBits(set: OffsetSet, from: number, count: number): Int32Array {
  const bits = new Int32Array((count + 31) >> 5);
  const [first, shift] = [Math.floor(from / 32), from % 32];
  for (let at = 0, low = wordOf(set, first); at < bits.length; at++) {
    const high = wordOf(set, first + at + 1);
    // In two steps, because a shift by 32 is one by 0.
    bits[at] = (low >>> shift) | ((high << 1) << (31 - shift));
    low = high;
  }
  return bits;
}

export function hasAllOffsets(set: OffsetSet, from: number, to: number): boolean {
  const { spans } = set;
  for (let next = from; next < to;) {
    const word = Math.floor(next / 32);
    const [at, end] = [spanFrom(set, word), Math.min(to, 32 * word + 32)];
    const wanted = (ALL >>> (32 - (end - next))) << (next % 32);
    if ((wordOf(set, word) & wanted) !== wanted) return false;
    next = spans[at + 2]! < 0 ? 32 * spans[at + 1]! : end;
  }
  return true;
}

/** Changes a set. The sets that it has returned stay as they are. */
export class OffsetSetBuilder {
  /** Offsets before this one may be forgotten. */
  start = 0;
  #packed: OffsetSet;
  readonly #changes = new Map<number, number>();
  /** The word that was used last, which saves look-ups for ascending offsets. */
  #word = -1;
  #bits = 0;
  #isChanged = false;

  constructor(packed = NO_OFFSETS) {
    this.#packed = packed;
  }

  set(offset: number, isIn: boolean): void {
    const word = Math.floor(offset / 32);
    if (word !== this.#word) {
      this.#leaveWord();
      if (this.#changes.size > CHANGES_MAX) this.result();
      this.#word = word;
      this.#bits = this.#changes.get(word) ?? wordOf(this.#packed, word);
    }
    const bit = 1 << (offset - 32 * word);
    if (((this.#bits & bit) !== 0) === isIn) return;
    this.#bits ^= bit;
    this.#isChanged = true;
  }

  result(): OffsetSet {
    this.#leaveWord();
    if (this.#changes.size === 0) return this.#packed;
    const { spans, words } = this.#packed;
    const changed = Float64Array.from(this.#changes.keys()).sort();
    const packer = new Packer();
    let next = 0;
    /** Adds the changed words before `end`, and returns the first one that is left. */
    const addChanges = (end: number): number => {
      for (; next < changed.length && changed[next]! < end; next++)
        packer.add(changed[next]!, changed[next]! + 1, this.#changes.get(changed[next]!)!);
      return changed[next] ?? Number.POSITIVE_INFINITY;
    };
    const firstWord = Math.floor(this.start / 32);
    for (let at = spanFrom(this.#packed, firstWord); at < spans.length; at += SPAN) {
      const [first, end, position] = [spans[at]!, spans[at + 1]!, spans[at + 2]!];
      for (let word = Math.max(first, firstWord); word < end; word++) {
        const to = Math.min(end, addChanges(word));
        if (position < 0 && word < to) packer.add(word, to, ALL);
        else for (; word < to; word++) packer.add(word, word + 1, words[position + word - first]!);
        word = to;
      }
    }
    addChanges(Number.POSITIVE_INFINITY);
    this.#changes.clear();
    this.#packed = packer.result();
    return this.#packed;
  }

  #leaveWord(): void {
    if (this.#isChanged) this.#changes.set(this.#word, this.#bits);
    this.#isChanged = false;
  }
}

/** Takes words in ascending order. */
class Packer {
  readonly #spans: number[] = [];
  #words = new Int32Array(64);
  #count = 0;
  /** The run of full words that was added last. */
  #fullFrom = 0;
  #fullTo = 0;

  /** Only full words may be several. */
  add(from: number, to: number, bits: number): void {
    if (bits === 0) return;
    if (bits !== ALL || from !== this.#fullTo) {
      this.#endRun();
      this.#fullFrom = this.#fullTo = from;
    }
    if (bits === ALL) this.#fullTo = to;
    else this.#addWord(from, bits);
  }

  result(): OffsetSet {
    this.#endRun();
    return sharedOffsets(this.#spans, this.#words.subarray(0, this.#count));
  }

  #endRun(): void {
    if (this.#fullTo - this.#fullFrom > RUN_WORDS) this.#spans.push(this.#fullFrom, this.#fullTo, -1);
    else for (let word = this.#fullFrom; word < this.#fullTo; word++) this.#addWord(word, ALL);
  }

  #addWord(word: number, bits: number): void {
    const spans = this.#spans;
    const last = spans.length - SPAN;
    if (last >= 0 && spans[last + 2]! >= 0 && word - spans[last + 1]! <= RUN_WORDS) {
      this.#count += word - spans[last + 1]!;
      spans[last + 1] = word + 1;
    } else spans.push(word, word + 1, this.#count);
    if (this.#count >= this.#words.length) this.#words = grown(this.#words);
    this.#words[this.#count++] = bits;
  }
}

/** Copies the arrays of a set to shared memory. */
export function sharedOffsets(spans: ArrayLike<number>, words: Int32Array): OffsetSet {
  const memory = new SharedArrayBuffer(8 * spans.length + words.byteLength);
  const set = { spans: new Float64Array(memory, 0, spans.length), words: new Int32Array(memory, 8 * spans.length) };
  set.spans.set(spans);
  set.words.set(words);
  return set;
}
