import { crc32c } from '@node-rs/crc32';
import { Compression, decompress } from '../../../protocol/index.ts';
import { aligned } from '../columns/levels.ts';
import type { Chunk } from '../columns/pages.ts';
import { Texts } from '../columns/texts.ts';
import type { PartFile } from '../parts/part-file.ts';
import { type TermPattern, withAutomaton } from './automaton.ts';
import { BlockCursor, type TermVisitor } from './block.ts';
import { BLOCK_ENTRY_BYTES, filterBits, filterCell, filterHash, IS_COMPRESSED } from './format.ts';
import { NO_FREQUENCIES, phraseIn, type Slot } from './phrases.ts';
import type { Frequencies, Postings } from './postings.ts';
import { compareBytes } from './sorting.ts';

/** Consecutive blocks are read in pieces of about this size. */
const PIECE_BYTES = 65_536;
/** The postings of this many terms of a column stay in memory, since most searches repeat the words of others. */
const KEPT_MAX = 64;
/** So do this many blocks that prefixes and patterns have read, since the few words of a log lie among its ids. */
const WALKED_MAX = 32;
/** The blocks of a longer piece would only displace each other. */
const WALKED_PIECE_BLOCKS = 4;
/** Sorts behind each byte of UTF-8. */
const BEHIND_ALL = Buffer.of(0xff);

/** Terms that follow each other in one text. */
export interface Phrase {
  /** An empty string stands for any term, except at the end. */
  readonly words: readonly string[];
  /** The last one is the beginning of a term. */
  readonly isPrefix: boolean;
  /** The number of positions by which they may be moved. */
  readonly slop?: number | undefined;
}

export interface TermsOwner {
  readonly read: PartFile['bytesOf'];
  /** Counts memory that stays with the terms. */
  readonly reserve: (bytes: number) => void;
  /** Counts work, in units of about a microsecond. May throw to end it. */
  readonly tick: (count: number) => void;
}

/** The inverted index of one column: see format.ts. Its methods throw what its owner throws. */
export class Terms {
  readonly textCount: number;
  readonly hasDates: boolean;
  readonly #owner: TermsOwner;
  readonly #index: Buffer;
  readonly #filter: Buffer;
  readonly #firstTerms: Texts;
  readonly #blocksAt: number;
  readonly #storedLengths: Chunk['lengths'];
  #lengths: Uint8Array | Int32Array | undefined;
  #onlyBlock: Buffer | undefined;
  /** By term, the oldest first. */
  readonly #kept = new Map<string, Postings>();
  /** By number, the oldest first. */
  readonly #walked = new Map<number, Buffer>();

  constructor({ terms, lengths, dictionary, values }: Chunk, owner: TermsOwner) {
    this.#owner = owner;
    this.#storedLengths = lengths;
    this.#index = owner.read(terms!);
    const firstsAt = BLOCK_ENTRY_BYTES * terms!.blocks + 4 * terms!.filterCells;
    this.#filter = this.#index.subarray(BLOCK_ENTRY_BYTES * terms!.blocks, firstsAt);
    this.#firstTerms = new Texts(this.#index.subarray(firstsAt), terms!.blocks);
    this.#blocksAt = terms!.blocksAt;
    this.hasDates = terms!.hasDates === true;
    this.textCount = dictionary?.[0] ?? values;
    owner.reserve(this.#index.length + 4 * terms!.blocks);
  }

  /** The number of words of each text, without marks and stop words. */
  get lengths(): Uint8Array | Int32Array {
    if (this.#lengths !== undefined) return this.#lengths;
    const [stored, count] = [this.#storedLengths!, this.textCount];
    if (typeof stored === 'number') this.#lengths = new (stored > 255 ? Int32Array : Uint8Array)(count).fill(stored);
    else {
      const bytes = this.#owner.read(stored);
      this.#lengths =
        bytes.length === count
          ? new Uint8Array(...aligned(bytes, 1), count)
          : new Int32Array(...aligned(bytes, 4), count);
    }
    this.#owner.reserve(this.#lengths.byteLength);
    return this.#lengths;
  }

  postingsOf(term: string): Postings | undefined {
    const known = this.#kept.get(term);
    if (known !== undefined) return known;
    const postings = this.#find(bytesOf(term));
    if (postings === undefined || this.#onlyBlock !== undefined) return postings;
    if (this.#kept.size === KEPT_MAX) {
      const [oldest, its] = this.#kept.entries().next().value!;
      this.#kept.delete(oldest);
      its.release();
    }
    this.#kept.set(term, postings);
    postings.keep(this.#owner.reserve);
    return postings;
  }

  #find(wanted: Buffer): Postings | undefined {
    if (this.#lacks(wanted)) return undefined;
    const block = this.#blocksUpTo(wanted) - 1;
    return block < 0 ? undefined : new BlockCursor(this.#block(block), this.textCount).find(wanted);
  }

  /** Visits the terms with a prefix, or those of a pattern, in their order. `visit` must not look up other terms. */
  each(wanted: string | TermPattern, visit: TermVisitor): void {
    const prefix = bytesOf(typeof wanted === 'string' ? wanted : wanted.prefix);
    const [from, to] = [
      Math.max(0, this.#blocksUpTo(prefix) - 1),
      this.#blocksUpTo(Buffer.concat([prefix, BEHIND_ALL])),
    ];
    if (typeof wanted === 'string') {
      for (const block of this.#blocks(from, to, () => true))
        new BlockCursor(block, this.textCount).eachWithPrefix(prefix, visit);
      return;
    }
    const firsts = this.#firstTerms;
    withAutomaton(wanted, (automaton) => {
      // Hundreds of blocks in a row have the same alphabet.
      let rejected = -1;
      const mayAccept = (block: number): boolean => {
        const alphabet = this.#flagsOf(block) & ~IS_COMPRESSED;
        if (alphabet !== rejected && !automaton.mayAcceptWithin(alphabet)) rejected = alphabet;
        if (alphabet === rejected) return false;
        return (
          block + 1 === firsts.length ||
          automaton.mayAcceptBetween(
            firsts.bytes,
            firsts.startOf(block),
            firsts.endOf(block),
            firsts.startOf(block + 1),
            alphabet,
          )
        );
      };
      for (const block of this.#blocks(from, to, mayAccept))
        new BlockCursor(block, this.textCount).eachAccepted(automaton, visit);
    });
  }

  frequenciesOf({ words, isPrefix, slop = 0 }: Phrase): Frequencies {
    const slots: Slot[] = [];
    // A word that the phrase repeats is read once.
    const known = new Map<string, Postings[]>();
    for (const [at, word] of words.entries()) {
      let postings: Postings[] = [];
      if (isPrefix && at === words.length - 1) this.each(word, (each) => postings.push(each));
      else if (word === '') continue;
      else
        postings = known.getOrInsertComputed(word, () => [this.postingsOf(word)].filter((each) => each !== undefined));
      if (postings.length === 0) return NO_FREQUENCIES;
      slots.push({ at, postings });
    }
    if (words.length === 1 && !isPrefix) return slots[0]!.postings[0]!.frequencies();
    return phraseIn(slots, slop, this.textCount, this.#owner.tick);
  }

  /** The number of blocks whose first term does not sort behind these bytes. */
  #blocksUpTo(wanted: Uint8Array): number {
    const firsts = this.#firstTerms;
    let low = 0;
    for (let high = firsts.length; low < high;) {
      const middle = (low + high) >> 1;
      if (compareBytes(firsts.bytes, firsts.startOf(middle), firsts.endOf(middle), wanted, 0, wanted.length) <= 0)
        low = middle + 1;
      else high = middle;
    }
    return low;
  }

  *#blocks(first: number, end: number, isWanted: (block: number) => boolean): Generator<Buffer, void> {
    for (let from = first, to = first; from < end; from = to) {
      to++;
      if (!isWanted(from)) continue;
      const start = this.#startOf(from);
      const known = this.#onlyBlock ?? this.#walked.get(from);
      if (known !== undefined) {
        yield known;
        continue;
      }
      while (to < end && this.#startOf(to) - start < PIECE_BYTES && !this.#walked.has(to) && isWanted(to)) to++;
      if (to === from + 1) {
        yield this.#keepWalked(from, this.#block(from));
        continue;
      }
      const piece = this.#owner.read({ at: this.#blocksAt + start, length: this.#startOf(to) - start });
      for (let number = from; number < to; number++) {
        const stored = piece.subarray(this.#startOf(number) - start, this.#startOf(number + 1) - start);
        // Reading it by itself reports the damage.
        const block = crc32c(stored) === this.#crcOf(number) ? this.#contentOf(number, stored) : this.#block(number);
        yield to - from <= WALKED_PIECE_BLOCKS ? this.#keepWalked(number, block) : block;
      }
    }
  }

  #keepWalked(number: number, block: Buffer): Buffer {
    if (block === this.#onlyBlock) return block;
    if (this.#walked.size === WALKED_MAX) {
      const [oldest, its] = this.#walked.entries().next().value!;
      this.#walked.delete(oldest);
      this.#owner.reserve(-its.length);
    }
    // A copy, because a small buffer keeps all of the memory that it shares with others.
    const own = Buffer.from(new Uint8Array(block).buffer);
    this.#walked.set(number, own);
    this.#owner.reserve(own.length);
    return own;
  }

  #startOf(block: number): number {
    return block === 0 ? 0 : this.#index.readUInt32LE(BLOCK_ENTRY_BYTES * (block - 1));
  }

  #crcOf(block: number): number {
    return this.#index.readUInt32LE(BLOCK_ENTRY_BYTES * block + 4);
  }

  /** Its alphabet, and IS_COMPRESSED. */
  #flagsOf(block: number): number {
    return this.#index.readInt32LE(BLOCK_ENTRY_BYTES * block + 8);
  }

  #contentOf(block: number, stored: Buffer): Buffer {
    if ((this.#flagsOf(block) & IS_COMPRESSED) === 0) return stored;
    return decompress(Compression.Zstd, stored, Number.POSITIVE_INFINITY);
  }

  /** Most parts lack a rare term, and need not be read for it. */
  #lacks(wanted: Buffer): boolean {
    if (this.#filter.length === 0) return false;
    const hash = filterHash(wanted, 0, wanted.length);
    const bits = filterBits(hash);
    return (this.#filter.readInt32LE(4 * filterCell(hash, this.#filter.length / 4)) & bits) !== bits;
  }

  #block(number: number): Buffer {
    if (this.#onlyBlock !== undefined) return this.#onlyBlock;
    const [from, to] = [this.#startOf(number), this.#startOf(number + 1)];
    const stored = this.#owner.read({ at: this.#blocksAt + from, length: to - from, crc: this.#crcOf(number) });
    const block = this.#contentOf(number, stored);
    if (this.#firstTerms.length > 1) return block;
    this.#onlyBlock = block;
    this.#owner.reserve(block.length);
    return block;
  }
}

let lastTerm = { text: '', bytes: Buffer.alloc(0) };

/** A search looks up the same term in one column after another. */
function bytesOf(text: string): Buffer {
  if (text !== lastTerm.text) lastTerm = { text, bytes: Buffer.from(text) };
  return lastTerm.bytes;
}
