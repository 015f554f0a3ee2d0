import { firstNumbers } from '../columns/column.ts';
import type { Chunk, Section } from '../columns/pages.ts';
import { Texts } from '../columns/texts.ts';
import { bitmapBytes, filterBits, filterCell, filterHash, isBitmap, NO_POSITION } from './format.ts';
import { compareBytes } from './sorting.ts';

/** More than the bytes of any word. */
const word = new Uint8Array(4_096);
const NONE = new Int32Array(0);
const ANYWHERE = 0x7fff;
const NO_PLACE = -1;
/** The number of bits that are set in each byte. */
const BITS = new Uint8Array(256).map((_, byte) => byte.toString(2).replaceAll('0', '').length);

/** Positions in `Column.values`, in ascending order. */
export interface Found {
  readonly texts: Int32Array;
  /** Those of them that need no look at the text. The same array if that holds for all. */
  readonly sure: Int32Array;
}

/** The texts of one word. */
interface List {
  readonly count: number;
  readonly bytes: Uint8Array;
  /** One for each text, or one for all. */
  readonly positions: Uint8Array;
}

/** Looks up the words of one column: see format.ts. Its methods throw what `read` throws. */
export class Words {
  readonly #read: (section: Section) => Buffer;
  readonly #index: Buffer;
  readonly #filter: Buffer;
  readonly #firstWords: Texts;
  readonly #blocksAt: number;
  readonly #textCount: number;
  #onlyBlock: Buffer | undefined;

  constructor({ words, dictionary, values }: Chunk, read: (section: Section) => Buffer) {
    this.#read = read;
    this.#index = read(words!);
    const wordsAt = 8 * words!.blocks + 4 * words!.filterCells;
    this.#filter = this.#index.subarray(8 * words!.blocks, wordsAt);
    this.#firstWords = new Texts(this.#index.subarray(wordsAt), words!.blocks);
    this.#blocksAt = words!.at + words!.length;
    this.#textCount = dictionary?.[0] ?? values;
  }

  /** The memory that it keeps, at most. */
  get sizeBytes(): number {
    return (
      this.#index.length +
      4 * this.#firstWords.length +
      (this.#firstWords.length === 1 ? this.#index.readUInt32LE() : 0)
    );
  }

  /** The texts that have these words one after the other. With `isPrefix`, the last one may go on. */
  find(words: readonly string[], isPrefix: boolean): Found {
    const lists: [List, number][] = [];
    for (let at = 0; at < words.length - Number(isPrefix); at++) {
      const before = lists.length;
      this.#visit(words[at]!, false, (list) => lists.push([list, at]));
      if (lists.length === before) return { texts: NONE, sure: NONE };
    }
    if (!isPrefix && lists.length > 1) return this.#phrase(lists);
    const bitmap = isPrefix ? this.#withPrefix(words.at(-1)!) : undefined;
    if (lists.length === 0) {
      const texts = bitmap === undefined ? NONE : fromBitmap(bitmap, Math.min(this.#textCount, bitmap.count));
      return { texts, sure: texts };
    }
    if (isPrefix) {
      const texts = bitmap === undefined ? NONE : this.#phrase(lists).texts.filter((text) => hasBit(bitmap, text));
      return { texts, sure: NONE };
    }
    const texts = this.#textsOf(lists[0]![0]);
    return { texts, sure: texts };
  }

  #withPrefix(prefix: string): (Uint8Array & { count: number }) | undefined {
    let bitmap: (Uint8Array & { count: number }) | undefined;
    this.#visit(prefix, true, ({ count, bytes }) => {
      bitmap ??= Object.assign(new Uint8Array(bitmapBytes(this.#textCount)), { count: 0 });
      bitmap.count += count;
      if (isBitmap(count, this.#textCount)) for (let at = 0; at < bytes.length; at++) bitmap[at]! |= bytes[at]!;
      else for (const text of fromGaps(bytes, count)) bitmap[text >> 3]! |= 1 << (text & 7);
    });
    return bitmap;
  }

  /** Each list comes with the position of its word in the phrase. */
  #phrase(lists: [List, number][]): Found {
    lists.sort(([a], [b]) => a.count - b.count);
    const [first] = lists[0]!;
    const texts = this.#textsOf(first);
    const starts = new Int16Array(texts.length).fill(ANYWHERE);
    const doubts = new Uint8Array(texts.length);
    let count = texts.length;
    for (const [list, at] of lists) {
      // The words of a log's templates are in the same texts, and their lists need not be decoded again.
      const isSame = count === first.count && list.count === count && Buffer.compare(list.bytes, first.bytes) === 0;
      let places = firstNumbers(count);
      if (!isSame && isBitmap(list.count, this.#textCount)) places = placesInBitmap(texts, count, list.bytes);
      else if (!isSame) places = placesInGaps(texts, count, list);
      count = keepAligned({ texts, starts, doubts }, count, places, list.positions, at);
    }
    const found = texts.subarray(0, count);
    return {
      texts: found,
      sure: doubts.subarray(0, count).includes(1) ? found.filter((_, at) => doubts[at] === 0) : found,
    };
  }

  #textsOf({ count, bytes }: List): Int32Array {
    return isBitmap(count, this.#textCount) ? fromBitmap(bytes, count) : fromGaps(bytes, count);
  }

  #visit(text: string, isPrefix: boolean, visit: (list: List) => void): void {
    const wanted = bytesOf(text);
    if (!isPrefix && this.#lacks(wanted)) return;
    const firsts = this.#firstWords;
    let low = 0;
    for (let high = firsts.length; low < high; ) {
      const middle = (low + high) >> 1;
      if (compareBytes(firsts.bytes, firsts.startOf(middle), firsts.endOf(middle), wanted, 0, wanted.length) <= 0)
        low = middle + 1;
      else high = middle;
    }
    if (!isPrefix && low > 0) visitBlock(this.#block(low - 1), wanted, false, visit);
    for (let block = Math.max(0, low - 1); isPrefix && block < firsts.length; block++)
      if (!visitBlock(this.#block(block), wanted, true, visit)) return;
  }

  /** Most parts lack a rare word, and need not be read for it. */
  #lacks(wanted: Buffer): boolean {
    if (this.#filter.length === 0) return false;
    const hash = filterHash(wanted, 0, wanted.length);
    const bits = filterBits(hash);
    return (this.#filter.readInt32LE(4 * filterCell(hash, this.#filter.length / 4)) & bits) !== bits;
  }

  #block(number: number): Buffer {
    if (this.#onlyBlock !== undefined) return this.#onlyBlock;
    const index = this.#index;
    const from = number === 0 ? 0 : index.readUInt32LE(8 * number - 8);
    const length = index.readUInt32LE(8 * number) - from;
    const block = this.#read({ at: this.#blocksAt + from, length, crc: index.readUInt32LE(8 * number + 4) });
    if (this.#firstWords.length === 1) this.#onlyBlock = block;
    return block;
  }
}

let lastWord = { text: '', bytes: Buffer.alloc(0) };

/** A search looks up the same word in one column after another. */
function bytesOf(text: string): Buffer {
  if (text !== lastWord.text) lastWord = { text, bytes: Buffer.from(text) };
  return lastWord.bytes;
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
function visitBlock(block: Uint8Array, wanted: Uint8Array, isPrefix: boolean, visit: (list: List) => void): boolean {
  for (let at = 0; at < block.length; ) {
    let length = numberAt(block, at);
    const more = numberAt(block, end);
    for (at = end; at < end + more; at++) word[length++] = block[at]!;
    const head = numberAt(block, at);
    const count = head >> 1;
    const single = end;
    const size = numberAt(block, single);
    const from = count === 1 ? single : end;
    const to = count === 1 ? end : end + size;
    at = to + ((head & 1) === 1 ? count : 1);
    const order = compareBytes(word, 0, isPrefix ? Math.min(length, wanted.length) : length, wanted, 0, wanted.length);
    if (order === 0) visit({ count, bytes: block.subarray(from, to), positions: block.subarray(to, at) });
    if (order > 0 || (order === 0 && !isPrefix)) return false;
  }
  return true;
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

function hasBit(bitmap: Uint8Array, at: number): boolean {
  return (bitmap[at >> 3]! & (1 << (at & 7))) !== 0;
}

/** Where each of the first `count` texts stands in a list, or NO_PLACE. */
function placesInBitmap(texts: Int32Array, count: number, bitmap: Uint8Array): Int32Array {
  const places = new Int32Array(count);
  for (let at = 0, byte = 0, before = 0; at < count; at++) {
    const text = texts[at]!;
    for (; byte < text >> 3; byte++) before += BITS[bitmap[byte]!]!;
    places[at] = hasBit(bitmap, text) ? before + BITS[bitmap[byte]! & ((1 << (text & 7)) - 1)]! : NO_PLACE;
  }
  return places;
}

function placesInGaps(texts: Int32Array, count: number, list: List): Int32Array {
  const own = fromGaps(list.bytes, list.count);
  const places = new Int32Array(count);
  for (let at = 0, place = 0; at < count; at++) {
    while (place < own.length - 1 && own[place]! < texts[at]!) place++;
    places[at] = own[place] === texts[at] ? place : NO_PLACE;
  }
  return places;
}

/** The texts that can have a phrase, where it begins in each, and whether one of its words has no position there. */
interface Phrases {
  readonly texts: Int32Array;
  readonly starts: Int16Array;
  readonly doubts: Uint8Array;
}

/** Keeps those of the first `count` texts that have one more word, at `distance` from the phrase's beginning. Returns their number. */
function keepAligned(
  { texts, starts, doubts }: Phrases,
  count: number,
  places: Int32Array,
  positions: Uint8Array,
  distance: number,
): number {
  let kept = 0;
  for (let at = 0; at < count; at++) {
    if (places[at] === NO_PLACE) continue;
    const position = positions[positions.length === 1 ? 0 : places[at]!]!;
    const start = position === NO_POSITION ? starts[at]! : position - distance;
    if (start < 0 || (starts[at] !== ANYWHERE && starts[at] !== start)) continue;
    texts[kept] = texts[at]!;
    doubts[kept] = doubts[at]! | Number(position === NO_POSITION);
    starts[kept++] = start;
  }
  return kept;
}
