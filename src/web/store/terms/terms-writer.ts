import { crc32c } from '@node-rs/crc32';
import { Compression, compress } from '../../../protocol/index.ts';
import { type Analyzer, isMarkCode, stemOf } from '../../values/index.ts';
import { TextTable } from '../columns/text-table.ts';
import { grown, Texts } from '../columns/texts.ts';
import {
  ALPHABET_BITS,
  bitmapBytes,
  filterBits,
  filterCell,
  filterCells,
  filterHash,
  HAS_OVERFLOW,
  HAS_POSITIONS,
  HEX,
  HEX_DIGITS,
  ID_LETTERS_MAX,
  IS_COMPRESSED,
  isBitmap,
  OVERFLOW,
  SAME_LENGTH,
  SAME_PLACE,
} from './format.ts';
import { sortedTexts } from './sorting.ts';
import { bitCount } from './text-sets.ts';
import { Tokenizer } from './tokenizer.ts';

/** A block ends when it has this size. A look-up reads one block. */
const BLOCK_BYTES = 2_048;
/** A compressed block must save this share. */
const SAVING_MIN = 0.05;
/** By byte: its value as a hexadecimal digit, or -1. */
const NIBBLES = new Int8Array(256).map((_, byte) => HEX_DIGITS.indexOf(byte));

export interface EncodedTerms {
  readonly index: Buffer;
  readonly blocks: Buffer;
  readonly blockCount: number;
  readonly filterCells: number;
  readonly lengths: Uint8Array | Int32Array;
  /** Some text is a date. */
  readonly hasDates: boolean;
}

/** The terms of all texts. */
interface Tokenized {
  readonly terms: Texts;
  /** The numbers of the terms of one text after the other. */
  readonly stream: Int32Array;
  /** Where each text ends in `stream`. */
  readonly ends: Int32Array;
  readonly lengths: Int32Array;
  readonly hasDates: boolean;
}

/** The occurrences of one term after the other, each in the order of texts and positions. */
interface Occurrences {
  readonly texts: Int32Array;
  readonly positions: Int32Array;
  /** By term: its first occurrence. */
  readonly starts: Int32Array;
}

/** See format.ts. */
export function encodeTerms(texts: Texts, analyzer: Analyzer): EncodedTerms {
  const all = tokenized(texts, analyzer);
  const writer = new BlockWriter(all.terms, byTerm(all), texts.length);
  const order = sortedTexts(all.terms);
  for (let at = 0; at < order.length; at++) writer.add(order[at]!);
  const { lengths, hasDates } = all;
  return {
    ...writer.finish(),
    hasDates,
    lengths: lengths.some((each) => each > 255) ? lengths : new Uint8Array(lengths),
  };
}

function tokenized(texts: Texts, analyzer: Analyzer): Tokenized {
  const tokenizer = new Tokenizer(analyzer);
  const stems = analyzer.hasStems ? new TextTable() : undefined;
  const stemOfToken: number[] = [];
  let stream = new Int32Array(64 + texts.length);
  let end = 0;
  const [ends, lengths] = [new Int32Array(texts.length), new Int32Array(texts.length)];
  /** By term: 1 for marks and stop words. */
  const uncounted: number[] = [];
  const terms = (stems ?? tokenizer.tokens).texts;
  for (let text = 0; text < texts.length; text++) {
    const count = tokenizer.split(texts, text);
    const { found } = tokenizer;
    const tokens = tokenizer.tokens.texts;
    while (stems !== undefined && stemOfToken.length < tokens.length)
      stemOfToken.push(stems.numberOfString(stemOf(tokens.at(stemOfToken.length))));
    if (end + count > stream.length) stream = grown(stream, end + count);
    while (uncounted.length < terms.length) uncounted.push(Number(isUncounted(terms, uncounted.length)));
    let length = count;
    for (let position = 0; position < count; position++) {
      const term = stems === undefined ? found[position]! : stemOfToken[found[position]!]!;
      length -= uncounted[term]!;
      stream[end++] = term;
    }
    ends[text] = end;
    lengths[text] = length;
  }
  return { terms, stream: stream.subarray(0, end), ends, lengths, hasDates: tokenizer.hasDates };
}

function isUncounted(terms: Texts, at: number): boolean {
  const start = terms.startOf(at);
  // In UTF-8, each mark is this byte and then its code point.
  return terms.bytes[start] === 0xc2 && isMarkCode(terms.bytes[start + 1]!);
}

/** A counting sort. */
function byTerm({ terms, stream, ends }: Tokenized): Occurrences {
  const starts = new Int32Array(terms.length + 2);
  for (let at = 0; at < stream.length; at++) starts[stream[at]! + 2]!++;
  for (let term = 2; term < starts.length; term++) starts[term]! += starts[term - 1]!;
  const [texts, positions] = [new Int32Array(stream.length), new Int32Array(stream.length)];
  for (let text = 0, at = 0; text < ends.length; text++)
    for (let position = 0; at < ends[text]!; position++) {
      const place = starts[stream[at++]! + 1]!++;
      texts[place] = text;
      positions[place] = position;
    }
  return { texts, positions, starts };
}

function filterOf(terms: Texts): Int32Array<ArrayBuffer> {
  const filter = new Int32Array(filterCells(terms.length));
  for (let term = 0; term < terms.length; term++) {
    const hash = filterHash(terms.bytes, terms.startOf(term), terms.endOf(term));
    filter[filterCell(hash, filter.length)]! |= filterBits(hash);
  }
  return filter;
}

class BlockWriter {
  readonly #terms: Texts;
  readonly #occurrences: Occurrences;
  readonly #textCount: number;
  readonly #bytes: Buffer;
  readonly #firstTerms = new Texts();
  /** The end, the checksum and the alphabet of each block. */
  readonly #blocks: number[] = [];
  #at = 0;
  #blockAt = 0;
  #before = 0;
  #alphabet = 0;
  /** The position that the block has stored last; -1 if the term had several. */
  #position = -1;

  constructor(terms: Texts, occurrences: Occurrences, textCount: number) {
    this.#terms = terms;
    this.#occurrences = occurrences;
    this.#textCount = textCount;
    // An upper bound. The system gives memory only to the pages that are written.
    this.#bytes = Buffer.allocUnsafe(terms.encoded.length + 16 * terms.length + 12 * occurrences.texts.length);
  }

  /** Terms must come in their order. */
  add(term: number): void {
    const { texts, positions, starts } = this.#occurrences;
    const from = starts[term]!;
    const to = starts[term + 1]!;
    // Long postings begin a block, so that a look-up of their neighbors does not read them.
    if (this.#at - this.#blockAt >= BLOCK_BYTES || to - from > BLOCK_BYTES) this.#endBlock();
    const position = positions[from]!;
    const isSamePlace = to - from === 1 && position === this.#position;
    this.#addTerm(term, isSamePlace ? SAME_PLACE : 0);
    if (isSamePlace) {
      this.#addNumber(texts[from]!);
      return;
    }
    let count = 1;
    let flags = position < OVERFLOW ? 0 : HAS_OVERFLOW | HAS_POSITIONS;
    for (let at = from + 1; at < to; at++) {
      if (texts[at] !== texts[at - 1]) count++;
      if (positions[at] !== position) flags |= HAS_POSITIONS;
      if (texts[at] === texts[at - 1] || positions[at]! >= OVERFLOW) flags |= HAS_OVERFLOW;
    }
    this.#position = flags === 0 ? position : -1;
    this.#addNumber(4 * count + flags);
    if (count === 1) this.#addNumber(texts[from]!);
    else if (isBitmap(count, this.#textCount)) this.#addBitmap(from, to);
    else this.#addSized(this.#addGaps, from, to);
    this.#addPositions(from, flags === 0 ? from + 1 : to);
    if ((flags & HAS_OVERFLOW) !== 0) this.#addSized(this.#addOverflow, from, to);
  }

  finish(): Omit<EncodedTerms, 'lengths' | 'hasDates'> {
    this.#endBlock();
    const blockCount = this.#firstTerms.length;
    const filter = blockCount > 1 ? filterOf(this.#terms) : new Int32Array(0);
    const numbers = [new Uint32Array(this.#blocks), filter].map(({ buffer }) => Buffer.from(buffer));
    const index = Buffer.concat([...numbers, this.#firstTerms.encoded]);
    return { index, blocks: this.#bytes.subarray(0, this.#at), blockCount, filterCells: filter.length };
  }

  #addTerm(term: number, given: number): void {
    const terms = this.#terms;
    const source = terms.bytes;
    const start = terms.startOf(term);
    const to = terms.endOf(term);
    let from = start;
    let flags = given;
    if (this.#at === this.#blockAt) this.#firstTerms.add(terms.view, from, to);
    else {
      let at = terms.startOf(this.#before);
      const end = terms.endOf(this.#before);
      if (end - at === to - start) flags |= SAME_LENGTH;
      for (; at < end && source[at] === source[from]; at++) from++;
    }
    this.#before = term;
    // The shared bytes are in the alphabet already.
    for (let at = from; at < to; at++) this.#alphabet |= ALPHABET_BITS[source[at]!]!;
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
      const text = this.#occurrences.texts[at]!;
      bytes[start + (text >> 3)]! |= 1 << (text & 7);
    }
    this.#at += size;
  }

  /** Writes an entry after its size, which is known only afterwards. */
  #addSized(add: (this: BlockWriter, from: number, to: number) => void, from: number, to: number): void {
    const start = this.#at++;
    add.call(this, from, to);
    const size = this.#at - start - 1;
    if (size >= 128) this.#bytes.copyWithin(start + Math.ceil((32 - Math.clz32(size)) / 7), start + 1, this.#at);
    this.#at = start;
    this.#addNumber(size);
    this.#at += size;
  }

  #addGaps(from: number, to: number): void {
    const { texts } = this.#occurrences;
    this.#addNumber(texts[from]!);
    for (let at = from + 1; at < to; at++)
      if (texts[at] !== texts[at - 1]) this.#addNumber(texts[at]! - texts[at - 1]!);
  }

  #addPositions(from: number, to: number): void {
    const { texts, positions } = this.#occurrences;
    for (let at = from; at < to; at++)
      if (at > from && texts[at] === texts[at - 1]) this.#bytes[this.#at - 1] = OVERFLOW;
      else this.#bytes[this.#at++] = Math.min(positions[at]!, OVERFLOW);
  }

  #addOverflow(from: number, to: number): void {
    const { texts, positions } = this.#occurrences;
    for (let first = from, end = from; first < to; first = end) {
      while (end < to && texts[end] === texts[first]) end++;
      if (end - first === 1 && positions[first]! < OVERFLOW) continue;
      this.#addNumber(end - first);
      for (let at = first; at < end; at++) this.#addNumber(positions[at]! - (at === first ? 0 : positions[at - 1]!));
    }
  }

  #addNumber(number: number): void {
    let left = number;
    for (; left >= 128; left >>>= 7) this.#bytes[this.#at++] = left | 128;
    this.#bytes[this.#at++] = left;
  }

  /** Patterns walk through the short blocks of words, so these stay as they are. */
  #compressBlock(): boolean {
    const block = this.#bytes.subarray(this.#blockAt, this.#at);
    const hasIds = block.length >= BLOCK_BYTES / 2 && bitCount(this.#alphabet) <= ID_LETTERS_MAX;
    if (block.length < 2 * BLOCK_BYTES && !hasIds) return false;
    const stored = compress(Compression.Zstd, block);
    if (stored.length > (1 - SAVING_MIN) * block.length) return false;
    this.#at = this.#blockAt + stored.copy(block);
    return true;
  }

  #endBlock(): void {
    if (this.#at === this.#blockAt) return;
    const flags = this.#compressBlock() ? IS_COMPRESSED : 0;
    this.#blocks.push(this.#at, crc32c(this.#bytes.subarray(this.#blockAt, this.#at)), this.#alphabet | flags);
    this.#alphabet = 0;
    this.#blockAt = this.#at;
    this.#position = -1;
  }
}
