import { crc32c } from '@node-rs/crc32';
import { type Analyzer, COLOUR_MARK, DATE_MARK, isStopWord, stemOf } from '../../values/index.ts';
import { TextTable } from '../columns/text-table.ts';
import { grown, Texts } from '../columns/texts.ts';
import {
  bitmapBytes,
  filterBits,
  filterCell,
  filterCells,
  filterHash,
  HEX,
  HEX_DIGITS,
  isBitmap,
  NO_POSITION,
  SAME_LENGTH,
  SAME_PLACE,
} from './format.ts';
import { sortedTexts } from './sorting.ts';
import { Splitter } from './splitter.ts';

/** A block ends when it has this size. A look-up reads one block. */
const BLOCK_BYTES = 2_048;
/** By byte: its value as a hexadecimal digit, or -1. */
const NIBBLES = new Int8Array(256).map((_, byte) => HEX_DIGITS.indexOf(byte));

export interface EncodedWords {
  readonly index: Buffer;
  readonly blocks: Buffer;
  readonly blockCount: number;
  readonly filterCells: number;
  readonly lengths: Uint8Array;
}

/** Where words occur. An occurrence is 256 times its text plus its position; a part has fewer than 2^24 texts. */
interface Occurrences {
  readonly words: Texts;
  /** Pairs of a word and an occurrence, in the order of the texts. */
  readonly pairs: Int32Array;
  readonly lengths: Uint8Array;
}

/** See format.ts. */
export function encodeWords(texts: Texts, analyzer: Analyzer): EncodedWords {
  const { words, pairs, lengths } = occurrencesIn(texts, analyzer);
  const starts = new Int32Array(words.length + 2);
  const occurrences = byWord(pairs, starts);
  const writer = new BlockWriter(words, occurrences, texts.length);
  const order = sortedTexts(words);
  for (let at = 0; at < order.length; at++) writer.add(order[at]!, starts[order[at]!]!, starts[order[at]! + 1]!);
  return { ...writer.finish(), lengths };
}

function occurrencesIn(texts: Texts, analyzer: Analyzer): Occurrences {
  const splitter = new Splitter(analyzer);
  const stems = analyzer.hasStems ? new TextTable() : undefined;
  const stemOfToken: number[] = [];
  let pairs = new Int32Array(64 + 2 * texts.length);
  /** By word: the end of its last pair. */
  let lasts = new Int32Array(64);
  let end = 0;
  const lengths = new Uint8Array(texts.length);
  /** By word: 1 for marks and stop words. */
  const uncounted: number[] = [];
  const words = (stems ?? splitter.tokens).texts;
  for (let text = 0; text < texts.length; text++) {
    const count = splitter.split(texts, text);
    const { found } = splitter;
    const tokens = splitter.tokens.texts;
    while (stems !== undefined && stemOfToken.length < tokens.length)
      stemOfToken.push(stems.numberOfString(stemOf(tokens.at(stemOfToken.length))));
    if (end + 2 * count > pairs.length) pairs = grown(pairs, end + 2 * count);
    if (tokens.length > lasts.length) lasts = grown(lasts, tokens.length);
    while (uncounted.length < words.length) uncounted.push(Number(isUncounted(words, uncounted.length)));
    const begin = end;
    let length = count;
    for (let position = 0; position < count; position++) {
      const word = stems === undefined ? found[position]! : stemOfToken[found[position]!]!;
      length -= uncounted[word]!;
      if (lasts[word]! > begin) pairs[lasts[word]! - 1]! |= NO_POSITION;
      else {
        pairs[end++] = word;
        pairs[end++] = (text << 8) | Math.min(position, NO_POSITION);
        lasts[word] = end;
      }
    }
    lengths[text] = Math.min(length, 255);
  }
  return { words, pairs: pairs.subarray(0, end), lengths };
}

function isUncounted(words: Texts, at: number): boolean {
  // All marks begin with this byte.
  if (words.bytes[words.startOf(at)] !== 0xc2) return false;
  const word = words.at(at);
  return word === DATE_MARK || word === COLOUR_MARK || isStopWord(word);
}

/** A counting sort. Afterwards the occurrences of a word begin at its number in `starts`. */
function byWord(pairs: Int32Array, starts: Int32Array): Int32Array {
  for (let at = 0; at < pairs.length; at += 2) starts[pairs[at]! + 2]!++;
  for (let word = 2; word < starts.length; word++) starts[word]! += starts[word - 1]!;
  const sorted = new Int32Array(pairs.length / 2);
  for (let at = 0; at < pairs.length; at += 2) sorted[starts[pairs[at]! + 1]!++] = pairs[at + 1]!;
  return sorted;
}

function filterOf(words: Texts): Int32Array<ArrayBuffer> {
  const filter = new Int32Array(filterCells(words.length));
  for (let word = 0; word < words.length; word++) {
    const hash = filterHash(words.bytes, words.startOf(word), words.endOf(word));
    filter[filterCell(hash, filter.length)]! |= filterBits(hash);
  }
  return filter;
}

class BlockWriter {
  readonly #words: Texts;
  readonly #occurrences: Int32Array;
  readonly #textCount: number;
  readonly #bytes: Buffer;
  readonly #firstWords = new Texts();
  /** The end and the checksum of each block. */
  readonly #blocks: number[] = [];
  #at = 0;
  #blockAt = 0;
  #before = 0;
  /** The position that the block has named last; -1 if that was no single one. */
  #position = -1;

  constructor(words: Texts, occurrences: Int32Array, textCount: number) {
    this.#words = words;
    this.#occurrences = occurrences;
    this.#textCount = textCount;
    // The most that words and lists can take. The system gives memory only to the pages that are written.
    this.#bytes = Buffer.allocUnsafe(words.encoded.length + 10 * words.length + 5 * occurrences.length);
  }

  /** Adds the next word with its occurrences [from, to). */
  add(word: number, from: number, to: number): void {
    const count = to - from;
    // A long list begins a block, so that a look-up of its neighbors does not read it.
    if (this.#at - this.#blockAt >= BLOCK_BYTES || count > BLOCK_BYTES) this.#endBlock();
    const occurrences = this.#occurrences;
    const position = occurrences[from]! & 255;
    const isSamePlace = count === 1 && position === this.#position;
    this.#addWord(word, isSamePlace ? SAME_PLACE : 0);
    if (isSamePlace) {
      this.#addNumber(occurrences[from]! >>> 8);
      return;
    }
    let differing = 0;
    for (let at = from + 1; at < to; at++) differing |= occurrences[at]! ^ occurrences[from]!;
    const hasPositions = (differing & 255) !== 0;
    this.#position = hasPositions ? -1 : position;
    this.#addNumber(2 * count + (hasPositions ? 1 : 0));
    if (count === 1) this.#addNumber(occurrences[from]! >>> 8);
    else if (isBitmap(count, this.#textCount)) this.#addBitmap(from, to);
    else this.#addGaps(from, to);
    for (let at = from; at < (hasPositions ? to : from + 1); at++) this.#bytes[this.#at++] = occurrences[at]!;
  }

  finish(): Omit<EncodedWords, 'lengths'> {
    this.#endBlock();
    const blockCount = this.#firstWords.length;
    const filter = blockCount > 1 ? filterOf(this.#words) : new Int32Array(0);
    const numbers = [new Uint32Array(this.#blocks), filter].map(({ buffer }) => Buffer.from(buffer));
    const index = Buffer.concat([...numbers, this.#firstWords.encoded]);
    return { index, blocks: this.#bytes.subarray(0, this.#at), blockCount, filterCells: filter.length };
  }

  #addWord(word: number, given: number): void {
    const words = this.#words;
    const source = words.bytes;
    const start = words.startOf(word);
    const to = words.endOf(word);
    let from = start;
    let flags = given;
    if (this.#at === this.#blockAt) this.#firstWords.add(words.view, from, to);
    else {
      let at = words.startOf(this.#before);
      const end = words.endOf(this.#before);
      if (end - at === to - start) flags |= SAME_LENGTH;
      for (; at < end && source[at] === source[from]; at++) from++;
    }
    this.#before = word;
    let hexEnd = from;
    while (hexEnd < to && NIBBLES[source[hexEnd]!]! >= 0) hexEnd++;
    this.#addNumber(8 * (from - start) + flags + (hexEnd === to ? HEX : 0));
    if ((flags & SAME_LENGTH) === 0) this.#addNumber(to - start);
    const bytes = this.#bytes;
    let at = this.#at;
    if (hexEnd < to) while (from < to) bytes[at++] = source[from++]!;
    for (; from < to; from += 2)
      bytes[at++] = NIBBLES[source[from]!]! | (from + 1 < to ? NIBBLES[source[from + 1]!]! << 4 : 0);
    this.#at = at;
  }

  #addBitmap(from: number, to: number): void {
    const size = bitmapBytes(this.#textCount);
    this.#addNumber(size);
    const start = this.#at;
    const bytes = this.#bytes.fill(0, start, start + size);
    for (let at = from; at < to; at++) {
      const text = this.#occurrences[at]! >>> 8;
      bytes[start + (text >> 3)]! |= 1 << (text & 7);
    }
    this.#at += size;
  }

  #addGaps(from: number, to: number): void {
    let size = 0;
    for (let at = from; at < to; at++) size += ((38 - Math.clz32(this.#gapAt(at, from) | 1)) / 7) | 0;
    this.#addNumber(size);
    for (let at = from; at < to; at++) this.#addNumber(this.#gapAt(at, from));
  }

  #gapAt(at: number, first: number): number {
    return (this.#occurrences[at]! >>> 8) - (at === first ? 0 : this.#occurrences[at - 1]! >>> 8);
  }

  #addNumber(number: number): void {
    let left = number;
    for (; left >= 128; left >>>= 7) this.#bytes[this.#at++] = left | 128;
    this.#bytes[this.#at++] = left;
  }

  #endBlock(): void {
    if (this.#at === this.#blockAt) return;
    this.#blocks.push(this.#at, crc32c(this.#bytes.subarray(this.#blockAt, this.#at)));
    this.#blockAt = this.#at;
    this.#position = -1;
  }
}
