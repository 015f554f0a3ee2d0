import { crc32c } from '@node-rs/crc32';
import type { Chunk } from '../columns/pages.ts';
import { Texts } from '../columns/texts.ts';
import type { PartFile } from '../parts/part-file.ts';
import { filterBits, filterCell, filterHash } from './format.ts';
import { type Found, type List, lengthsOf, TextSet, textsOf, visitBlock, word } from './lists.ts';
import { NO_PLACE, phraseIn, placesIn } from './phrases.ts';
import { compareBytes } from './sorting.ts';

/** The blocks of many words are read in pieces of this size. */
const PIECE_BYTES = 65_536;
const NONE = new Int32Array(0);
const ALWAYS = (_length: number): boolean => true;
/** Judges the first `length` bytes as a word. 'sure': its texts match. 'maybe': they need a look. */
export type WordTest = (bytes: Buffer, length: number) => 'sure' | 'maybe' | 'no';

/** Looks up the words of one column: see format.ts. Its methods throw what `read` throws. */
export class Words {
  readonly #read: PartFile['bytesOf'];
  readonly #index: Buffer;
  readonly #filter: Buffer;
  readonly #firstWords: Texts;
  readonly #blocksAt: number;
  readonly #textCount: number;
  readonly #lengths: Chunk['lengths'];
  #onlyBlock: Buffer | undefined;

  constructor({ words, lengths, dictionary, values }: Chunk, read: PartFile['bytesOf']) {
    this.#read = read;
    this.#lengths = lengths;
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
    if (!isPrefix && lists.length > 1) return phraseIn(lists, this.#textCount);
    const texts = isPrefix ? this.findEach(words.at(-1)!).texts : textsOf(lists[0]![0], this.#textCount);
    if (!isPrefix || lists.length === 0) return { texts, sure: texts };
    const before = phraseIn(lists, this.#textCount).texts;
    const places = placesIn(before, before.length, texts);
    return { texts: before.filter((_, at) => places[at] !== NO_PLACE), sure: NONE };
  }

  /** The texts that have a word which begins with `start` and passes the test. */
  findEach(start: string, test?: WordTest): Found {
    const [sure, all] = [new TextSet(this.#textCount), new TextSet(this.#textCount)];
    let verdict: ReturnType<WordTest> = 'sure';
    const isWanted = (length: number): boolean => {
      verdict = test?.(word, length) ?? 'sure';
      return verdict !== 'no';
    };
    this.#visit(start, true, (list) => (verdict === 'sure' ? sure : all).add(list), isWanted);
    const texts = sure.texts();
    if (all.count === 0) return { texts, sure: texts };
    all.addTexts(texts);
    return { texts: all.texts(), sure: texts };
  }

  /** For each text: 0 if it lacks the word, MANY if it may have it several times, and otherwise its number of words plus 1. */
  lengthsWith(text: string): Uint16Array | undefined {
    let found: Uint16Array | undefined;
    this.#visit(text, false, (list) => {
      const lengths = typeof this.#lengths === 'object' ? this.#read(this.#lengths) : Uint8Array.of(this.#lengths!);
      found = lengthsOf(textsOf(list, this.#textCount), list.positions, lengths, this.#textCount);
    });
    return found;
  }

  #visit(text: string, isPrefix: boolean, visit: (list: List) => void, isWanted = ALWAYS): void {
    const wanted = bytesOf(text);
    if (!isPrefix && this.#lacks(wanted)) return;
    const firsts = this.#firstWords;
    let low = 0;
    for (let high = firsts.length; low < high;) {
      const middle = (low + high) >> 1;
      if (compareBytes(firsts.bytes, firsts.startOf(middle), firsts.endOf(middle), wanted, 0, wanted.length) <= 0)
        low = middle + 1;
      else high = middle;
    }
    if (!isPrefix && low > 0) visitBlock(this.#block(low - 1), wanted, false, visit, isWanted);
    if (!isPrefix) return;
    for (const block of this.#blocksFrom(Math.max(0, low - 1)))
      if (!visitBlock(block, wanted, true, visit, isWanted)) return;
  }

  /** Most prefixes end in their first block. */
  *#blocksFrom(first: number): Generator<Buffer, void> {
    const count = this.#firstWords.length;
    if (first < count) yield this.#block(first);
    for (let from = first + 1, to = from; from < count; from = to) {
      const start = this.#startOf(from);
      do to++;
      while (to < count && to - from < from - first && this.#startOf(to) - start < PIECE_BYTES);
      const piece = this.#read({ at: this.#blocksAt + start, length: this.#startOf(to) - start });
      for (let number = from; number < to; number++) {
        const block = piece.subarray(this.#startOf(number) - start, this.#startOf(number + 1) - start);
        // Reading it by itself reports the damage.
        yield crc32c(block) === this.#crcOf(number) ? block : this.#block(number);
      }
    }
  }

  #startOf(block: number): number {
    return block === 0 ? 0 : this.#index.readUInt32LE(8 * block - 8);
  }

  #crcOf(block: number): number {
    return this.#index.readUInt32LE(8 * block + 4);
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
    const [from, to] = [this.#startOf(number), this.#startOf(number + 1)];
    const block = this.#read({ at: this.#blocksAt + from, length: to - from, crc: this.#crcOf(number) });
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
