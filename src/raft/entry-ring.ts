import type { Entry, Index } from './types.ts';

const CAPACITY_FIRST = 2;
/** Slots that stay allocated while the ring is empty: few enough for thousands of idle groups. */
const CAPACITY_KEPT = 256;

/** Counted for each entry in addition to its payload, so that limits also bound empty entries. */
export const ENTRY_OVERHEAD_BYTES = 32;

/** The size of an entry, as counted by all limits. */
export function entrySizeBytes(entry: Entry): number {
  return (entry.sizeBytes ?? entry.data.length) + ENTRY_OVERHEAD_BYTES;
}

/**
 * Contiguous entries, starting with `first`. Entries are added at the end and removed at both ends, without moving
 * others.
 */
export class EntryRing {
  #slots: (Entry | undefined)[] = [];
  #start = 0;
  #count = 0;
  #first: Index;

  constructor(first: Index) {
    this.#first = first;
  }

  /** Index of the first entry; if empty, of the next one to be added. */
  get first(): Index {
    return this.#first;
  }

  get count(): number {
    return this.#count;
  }

  /** Index after the last entry. */
  get end(): Index {
    return this.#first + this.#count;
  }

  /** The entry at `index` in [first, end). */
  at(index: Index): Entry {
    return this.#slots[this.#slot(index - this.#first)]!;
  }

  push(entry: Entry): void {
    if (this.#count === this.#slots.length) this.#grow();
    this.#slots[this.#slot(this.#count)] = entry;
    this.#count++;
  }

  /** Removes the entries from `index` on, which is in [first, end]. */
  truncateFrom(index: Index): void {
    while (this.#first + this.#count > index) {
      this.#count--;
      this.#slots[this.#slot(this.#count)] = undefined;
    }
  }

  /** Removes the entries up to and including `index`. */
  dropUpTo(index: Index): void {
    const mask = this.#slots.length - 1;
    while (this.#count > 0 && this.#first <= index) {
      this.#slots[this.#start] = undefined;
      this.#start = (this.#start + 1) & mask;
      this.#first++;
      this.#count--;
    }
    if (this.#count === 0 && this.#slots.length > CAPACITY_KEPT) this.#slots = [];
    if (this.#count === 0) this.#start = 0;
  }

  /** Removes all entries; the next one will have the index `first`. */
  reset(first: Index): void {
    this.#slots = [];
    this.#start = 0;
    this.#count = 0;
    this.#first = first;
  }

  /** Entries [from, to), which are within [first, end): as many as fit in `bytesMax`, but at least one. */
  slice(from: Index, to: Index, bytesMax: number): Entry[] {
    const mask = this.#slots.length - 1;
    const start = this.#slot(from - this.#first);
    const countMax = to - from;
    let count = 0;
    for (let bytes = 0; count < countMax; count++) {
      bytes += entrySizeBytes(this.#slots[(start + count) & mask]!);
      if (bytes > bytesMax && count > 0) break;
    }
    const entries = new Array<Entry>(count);
    for (let i = 0; i < count; i++) entries[i] = this.#slots[(start + i) & mask]!;
    return entries;
  }

  #slot(position: number): number {
    return (this.#start + position) & (this.#slots.length - 1);
  }

  #grow(): void {
    const slots = new Array<Entry | undefined>(Math.max(CAPACITY_FIRST, this.#slots.length * 2)).fill(undefined);
    for (let i = 0; i < this.#count; i++) slots[i] = this.#slots[this.#slot(i)];
    this.#slots = slots;
    this.#start = 0;
  }
}
