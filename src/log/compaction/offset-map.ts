import type { Random } from '../../base/index.ts';
import type { Offset } from '../types.ts';
import { hashKey } from './key-hash.ts';

/** Four words of a key's hash, and its offset. */
const ENTRY_WORDS = 5;
const ENTRY_BYTES = ENTRY_WORDS * 4;
/** Beyond it, searches for a free entry become long. */
const LOAD_FACTOR = 0.75;
const KEYS_MIN = 1024;
/** Offsets are stored as unsigned 32-bit words, counted from 1. */
const OFFSETS_MAX = 0xffff_fffe;
/** Half of a huge page, since the map does not begin at the start of one. */
const REGION_WORDS = (1 << 20) / 4;

/**
 * The last offset of each key, in memory of a fixed size (Kafka's SkimpyOffsetMap). A key is stored as a 128-bit hash
 * with random seeds, so two keys are never confused, neither by chance nor by intent.
 */
export class OffsetMap {
  readonly #base: Offset;
  readonly #words: Int32Array;
  readonly #entries: number;
  readonly #keysMax: number;
  readonly #seed0: number;
  readonly #seed1: number;
  readonly #hash = new Int32Array(ENTRY_WORDS - 1);
  readonly #usedRegions = new Set([0]);
  #size = 0;

  /** For offsets from `base` on, with room for `keys` as far as `bytesMax` allows. */
  constructor(base: Offset, keys: number, bytesMax: number, random: Random) {
    const entries = Math.min(Math.ceil(keys / LOAD_FACTOR), Math.floor(bytesMax / ENTRY_BYTES));
    this.#entries = Math.max(entries, Math.ceil(KEYS_MIN / LOAD_FACTOR));
    this.#keysMax = Math.floor(this.#entries * LOAD_FACTOR);
    this.#words = new Int32Array(this.#entries * ENTRY_WORDS);
    this.#base = base;
    const seeds = random.bytes(8);
    this.#seed0 = seeds.readInt32LE(0);
    this.#seed1 = seeds.readInt32LE(4);
  }

  get size(): number {
    return this.#size;
  }

  /** The system provides memory at its first use, so a `put` that raises this number can take milliseconds. */
  get usedRegions(): number {
    return this.#usedRegions.size;
  }

  /** Sets the offset of the key in [from, to) of `bytes`, higher than any before; returns false if there is no room. */
  put(bytes: Buffer, from: number, to: number, offset: Offset): boolean {
    if (offset - this.#base > OFFSETS_MAX) return false;
    const at = this.#find(bytes, from, to);
    const words = this.#words;
    if (words[at + 4] === 0) {
      if (this.#size === this.#keysMax) return false;
      this.#size++;
      this.#usedRegions.add(Math.floor(at / REGION_WORDS));
      for (let word = 0; word < 4; word++) words[at + word] = this.#hash[word]!;
    }
    words[at + 4] = offset - this.#base + 1;
    return true;
  }

  /** Returns -1 if the key is not in the map. */
  get(bytes: Buffer, from: number, to: number): Offset {
    const found = this.#words[this.#find(bytes, from, to) + 4]!;
    return found === 0 ? -1 : this.#base + (found >>> 0) - 1;
  }

  /** Position of the key's entry, or of the free one that it would get. */
  #find(bytes: Buffer, from: number, to: number): number {
    const hash = this.#hash;
    hashKey(bytes, from, to, this.#seed0, this.#seed1, hash);
    const [h0, h1, h2, h3] = [hash[0]!, hash[1]!, hash[2]!, hash[3]!];
    const words = this.#words;
    let at = ((h0 >>> 0) % this.#entries) * ENTRY_WORDS;
    while (words[at + 4] !== 0) {
      if (words[at] === h0 && words[at + 1] === h1 && words[at + 2] === h2 && words[at + 3] === h3) break;
      at += ENTRY_WORDS;
      if (at === words.length) at = 0;
    }
    return at;
  }
}
