// A run is a sorted list of entries that never changes. Its file has one block for each value of the first bits of the
// prefixes. A block has its prefixes, and then its entries, so that a new key costs only a read of the prefixes.

import { closeSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { crc32c } from '@node-rs/crc32';
import { LRUCache } from 'lru-cache';
import { LongSteps } from '../../../base/index.ts';
import { DamagedStoreError } from '../parts/part-file.ts';
import { ENTRY_BYTES, Entries } from './entries.ts';

const PREFIX_BYTES = 4;
const STORED_BYTES = PREFIX_BYTES + ENTRY_BYTES;
/** The most entries that a block, and a slice of a merge, have on average. */
const [BLOCK_ENTRIES, SLICE_ENTRIES] = [256, 32_768];
/** The index has three numbers for each block. */
const [END, PREFIXES_CRC, ENTRIES_CRC, INDEX_NUMBERS] = [0, 1, 2, 3];
const PREFIXES = 2 ** 32;

/** Prefixes of blocks that were read lately. */
export type PrefixCache = LRUCache<number, Uint32Array>;

export function prefixCache(maxSize: number): PrefixCache {
  return new LRUCache({ maxSize, sizeCalculation: ({ byteLength }) => 256 + byteLength });
}

/** The methods of a run on the disk throw DamagedStoreError, and errors of the file system. */
export interface Run {
  readonly count: number;
  /** Its entries that have the prefix of one of these, which are sorted. */
  matching(wanted: Entries): Entries;
  /** Its entries with the prefixes [from, to). */
  slice(from: number, to: number): Entries;
}

export class MemoryRun implements Run {
  readonly entries: Entries;
  readonly count: number;

  constructor(entries: Entries) {
    this.entries = entries.trimmed();
    this.count = entries.count;
  }

  matching(wanted: Entries): Entries {
    const { entries, count } = this;
    const found = new Entries();
    for (let at = 0, own = 0; at < wanted.count; at++) {
      const prefix = wanted.prefixAt(at);
      for (own = entries.firstFrom(prefix, own); own < count && entries.prefixAt(own) === prefix; own++)
        found.addFrom(entries, own);
    }
    return found;
  }

  slice(from: number, to: number): Entries {
    const slice = new Entries(0);
    slice.addBytes(this.entries.bytesOf(this.entries.firstFrom(from), this.entries.firstFrom(to)));
    return slice;
  }
}

let fileCount = 0;

export class FileRun implements Run {
  readonly path: string;
  /** For each block: the number of entries up to its end, and its checksums. The owner of the run stores it. */
  readonly index: Uint32Array;
  readonly count: number;
  /** The number of prefixes that belong to one block. */
  readonly #width: number;
  readonly #cache: PrefixCache;
  readonly #firstKey = fileCount++ * 2 ** 24;

  constructor(path: string, index: Uint32Array, cache: PrefixCache) {
    this.path = path;
    this.index = index;
    this.count = index.at(END - INDEX_NUMBERS)!;
    this.#width = PREFIXES / (index.length / INDEX_NUMBERS);
    this.#cache = cache;
  }

  /** Merges runs into a new file, without the entries that `thinOut` drops. It is not synced. */
  static async write(path: string, runs: readonly Run[], starts: readonly number[], cache: PrefixCache) {
    const countMax = runs.reduce((sum, { count }) => sum + count, 0);
    const piecesOf = (size: number): number => 2 ** Math.max(0, Math.ceil(Math.log2(countMax / size)));
    const index = new Uint32Array(INDEX_NUMBERS * piecesOf(BLOCK_ENTRIES));
    const [blockWidth, sliceWidth] = [PREFIXES / piecesOf(BLOCK_ENTRIES), PREFIXES / piecesOf(SLICE_ENTRIES)];
    const steps = new LongSteps();
    const handle = openSync(path, 'wx', 0o400);
    try {
      for (let from = 0, written = 0; from < PREFIXES; from += sliceWidth) {
        const slices = runs.map((run) => run.slice(from, from + sliceWidth));
        const entries = slices.reduce((all, slice) => all.mergedWith(slice)).thinOut(starts);
        const bytes = Buffer.allocUnsafeSlow(entries.count * STORED_BYTES);
        for (let block = from / blockWidth, first = 0; block * blockWidth < from + sliceWidth; block++) {
          const end = entries.firstFrom((block + 1) * blockWidth, first);
          const prefixes = new Uint32Array(bytes.buffer, first * STORED_BYTES, end - first);
          for (let at = first; at < end; at++) prefixes[at - first] = entries.prefixAt(at);
          const [own, entriesAt] = [entries.bytesOf(first, end), prefixes.byteOffset + prefixes.byteLength];
          bytes.set(own, entriesAt);
          const crcs = [crc32c(bytes.subarray(prefixes.byteOffset, entriesAt)), crc32c(own)];
          index.set([written + end, ...crcs], INDEX_NUMBERS * block);
          first = end;
        }
        writeFileSync(handle, bytes);
        written += entries.count;
        if (steps.isOver) await steps.next();
      }
    } catch (error) {
      rmSync(path, { force: true });
      throw error;
    } finally {
      closeSync(handle);
    }
    return new FileRun(path, index, cache);
  }

  get fileBytes(): number {
    return this.count * STORED_BYTES;
  }

  matching(wanted: Entries): Entries {
    using file = this.#open();
    const [found, entries] = [new Entries(), new Entries()];
    for (let at = 0; at < wanted.count;) {
      const block = Math.floor(wanted.prefixAt(at) / this.#width);
      const prefixes = this.#prefixes(file.handle, block);
      entries.count = 0;
      for (let own = 0; at < wanted.count && wanted.prefixAt(at) < (block + 1) * this.#width; at++) {
        const prefix = wanted.prefixAt(at);
        while (own < prefixes.length && prefixes[own]! < prefix) own++;
        for (; own < prefixes.length && prefixes[own] === prefix; own++) {
          if (entries.count === 0) this.#addBlock(file.handle, block, entries);
          found.addFrom(entries, own);
        }
      }
    }
    return found;
  }

  slice(from: number, to: number): Entries {
    using file = this.#open();
    const [first, end] = [Math.floor(from / this.#width), Math.ceil(to / this.#width)];
    const entries = new Entries(this.#startOf(end) - this.#startOf(first));
    for (let block = first; block < end; block++) this.#addBlock(file.handle, block, entries);
    return to - from >= this.#width ? entries : new MemoryRun(entries).slice(from, to);
  }

  #open(): Disposable & { readonly handle: number } {
    const handle = openSync(this.path, 'r');
    return { handle, [Symbol.dispose]: () => closeSync(handle) };
  }

  #startOf(block: number): number {
    return block === 0 ? 0 : this.index[INDEX_NUMBERS * (block - 1) + END]!;
  }

  #prefixes(handle: number, block: number): Uint32Array {
    const known = this.#cache.get(this.#firstKey + block);
    if (known !== undefined) return known;
    const prefixes = new Uint32Array(this.#startOf(block + 1) - this.#startOf(block));
    const crc = this.index[INDEX_NUMBERS * block + PREFIXES_CRC]!;
    this.#read(handle, Buffer.from(prefixes.buffer), this.#startOf(block) * STORED_BYTES, crc);
    this.#cache.set(this.#firstKey + block, prefixes);
    return prefixes;
  }

  #addBlock(handle: number, block: number, entries: Entries): void {
    const count = this.#startOf(block + 1) - this.#startOf(block);
    const first = entries.extend(count);
    const at = this.#startOf(block) * STORED_BYTES + count * PREFIX_BYTES;
    this.#read(handle, entries.bytesOf(first, first + count), at, this.index[INDEX_NUMBERS * block + ENTRIES_CRC]!);
  }

  #read(handle: number, into: Buffer, at: number, crc: number): void {
    if (readSync(handle, into, 0, into.length, at) < into.length || crc32c(into) !== crc)
      throw new DamagedStoreError(`${this.path} is cut off, or does not match its checksum`, { cause: this.path });
  }
}
