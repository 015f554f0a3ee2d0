// Decodes the blocks of words, and the lists of their texts: see format.ts.
import { bitmapBytes, HEX, HEX_DIGITS, isBitmap, NO_POSITION, SAME_LENGTH, SAME_PLACE } from './format.ts';
import { compareBytes } from './sorting.ts';

/** The word that `visitBlock` has reached. It has more bytes than any. */
export const word = Buffer.alloc(4_096);
/** See `Words.lengthsWith`. */
export const MANY = 257;
/** A set is small while it has fewer than one in this many texts. */
const FEW = 500;

/** Positions in `Column.values`, in ascending order. */
export interface Found {
  readonly texts: Int32Array;
  /** Those of them that need no look at the text. The same array if that holds for all. */
  readonly sure: Int32Array;
}

/** The texts of one word. */
export interface List {
  readonly count: number;
  readonly bytes: Uint8Array;
  /** One for each text, or one for all. */
  readonly positions: Uint8Array;
}

/** Where the varint ended that `numberAt` has read last. */
let end = 0;

function numberAt(bytes: Uint8Array, from: number): number {
  let number = 0;
  let at = from;
  let shift = 0;
  for (; bytes[at]! >= 128; shift += 7) number |= (bytes[at++]! & 127) << shift;
  end = at + 1;
  return number | (bytes[at]! << shift);
}

/** Returns whether the next block can have more of the words. */
export function visitBlock(
  block: Uint8Array,
  wanted: Uint8Array,
  isPrefix: boolean,
  visit: (list: List) => void,
  isWanted: (length: number) => boolean,
): boolean {
  let length = 0;
  let positionsAt = 0;
  let positionsEnd = 0;
  for (let at = 0; at < block.length;) {
    const flags = numberAt(block, at);
    if ((flags & SAME_LENGTH) === 0) length = numberAt(block, end);
    at = end;
    if ((flags & HEX) === 0) for (let next = flags >> 3; next < length; next++) word[next] = block[at++]!;
    else
      for (let next = flags >> 3; next < length; next += 2) {
        word[next] = HEX_DIGITS[block[at]! & 15]!;
        word[next + 1] = HEX_DIGITS[block[at++]! >> 4]!;
      }
    end = at;
    const head = (flags & SAME_PLACE) === 0 ? numberAt(block, at) : 2;
    const count = head >> 1;
    const single = end;
    const size = numberAt(block, single);
    const from = count === 1 ? single : end;
    const to = count === 1 ? end : end + size;
    at = to;
    if ((flags & SAME_PLACE) === 0) {
      positionsAt = to;
      positionsEnd = at += (head & 1) === 1 ? count : 1;
    }
    const order = compareBytes(word, 0, isPrefix ? Math.min(length, wanted.length) : length, wanted, 0, wanted.length);
    if (order === 0 && isWanted(length))
      visit({ count, bytes: block.subarray(from, to), positions: block.subarray(positionsAt, positionsEnd) });
    if (order > 0 || (order === 0 && !isPrefix)) return false;
  }
  return true;
}

export function textsOf({ count, bytes }: List, textCount: number): Int32Array {
  return isBitmap(count, textCount) ? fromBitmap(bytes, count) : fromGaps(bytes, count);
}

function fromGaps(bytes: Uint8Array, count: number): Int32Array {
  const texts = new Int32Array(count);
  for (let index = 0, at = 0, text = 0; index < count; index++) {
    if (bytes[at]! < 128) text += bytes[at++]!;
    else {
      text += numberAt(bytes, at);
      at = end;
    }
    texts[index] = text;
  }
  return texts;
}

function fromBitmap(bitmap: Uint8Array, countMax: number): Int32Array {
  const texts = new Int32Array(countMax);
  let count = 0;
  for (let at = 0; at < bitmap.length; at++)
    for (let bits = bitmap[at]!; bits !== 0; bits &= bits - 1) texts[count++] = 8 * at + 31 - Math.clz32(bits & -bits);
  return texts.subarray(0, count);
}

/** The union of lists. */
export class TextSet {
  /** At least the number of its texts. */
  count = 0;
  readonly #textCount: number;
  /** Most sets stay so small that sorting their texts is faster than a bitmap. */
  readonly #few: number[] = [];
  #bitmap: Uint8Array | undefined;

  constructor(textCount: number) {
    this.#textCount = textCount;
  }

  add({ count, bytes }: List): void {
    if (!isBitmap(count, this.#textCount)) this.addTexts(fromGaps(bytes, count));
    else {
      const bitmap = this.#asBitmap();
      this.count += count;
      for (let at = 0; at < bytes.length; at++) bitmap[at]! |= bytes[at]!;
    }
  }

  addTexts(texts: Iterable<number> & { readonly length: number }): void {
    this.count += texts.length;
    if (this.#bitmap === undefined && this.count * FEW < this.#textCount)
      for (const text of texts) this.#few.push(text);
    else setBits(this.#asBitmap(), texts);
  }

  texts(): Int32Array {
    if (this.#bitmap !== undefined) return fromBitmap(this.#bitmap, Math.min(this.#textCount, this.count));
    return new Int32Array(new Set(this.#few)).sort();
  }

  #asBitmap(): Uint8Array {
    this.#bitmap ??= setBits(new Uint8Array(bitmapBytes(this.#textCount)), this.#few);
    return this.#bitmap;
  }
}

function setBits(bitmap: Uint8Array, texts: Iterable<number>): Uint8Array {
  for (const text of texts) bitmap[text >> 3]! |= 1 << (text & 7);
  return bitmap;
}

/** `positions` and `lengths` can have one entry for all. */
export function lengthsOf(
  texts: Int32Array,
  positions: Uint8Array,
  lengths: Uint8Array,
  textCount: number,
): Uint16Array {
  const found = new Uint16Array(textCount);
  for (let at = 0; at < texts.length; at++) {
    const text = texts[at]!;
    const isOnce = positions[positions.length === 1 ? 0 : at] !== NO_POSITION;
    found[text] = isOnce ? 1 + lengths[lengths.length === 1 ? 0 : text]! : MANY;
  }
  return found;
}
