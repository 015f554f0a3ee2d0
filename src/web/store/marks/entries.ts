/** An entry has the hash of a key in 96 bits, and the partition, offset and timestamp of a record with that key. */
export const ENTRY_BYTES = 32;
const [INTEGERS, DOUBLES] = [ENTRY_BYTES / 4, ENTRY_BYTES / 8];
/** Positions in an entry. The place is twice the partition, plus 1 for a tombstone. */
const [PLACE, OFFSET, TIMESTAMP] = [3, 2, 3];
/** A sort takes this many bits of the prefixes at a time. */
const DIGIT_BITS = 11;

/**
 * Writes the hash of some bytes to `lanes`, which may be `seeds`. Two of a billion keys share their 96 bits with a
 * probability below 10^-11. Seeds are random, so that no pair of keys collides repeatedly.
 */
export function hashOf(seeds: Int32Array, bytes: Uint8Array, from: number, to: number, lanes: Int32Array): void {
  let a = seeds[0]! ^ (to - from);
  let b = seeds[1]!;
  let c = seeds[2]!;
  for (let at = from; at < to; at += 4) {
    let word = 0;
    if (at + 4 <= to) word = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    else for (let last = at; last < to; last++) word = (word << 8) | bytes[last]!;
    a = mix(a ^ word);
    b = mix((b + word) | 0) ^ a;
    c = mix((c - word) | 0) ^ b;
  }
  lanes[0] = mix((a + c) | 0);
  lanes[1] = mix(b);
  lanes[2] = mix(c);
}

/** The finalizer of MurmurHash3: each bit of the input changes each bit of the result. */
function mix(number: number): number {
  let x = Math.imul(number ^ (number >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/** Learns which records `thinOut` drops and keeps. */
export interface Judge {
  /** The entry `older` has the key and partition of the entry `newer`. */
  onSuperseded(entries: Entries, older: number, newer: number): void;
  /** These entries have one prefix, and each is the newest of its key in its partition. */
  onSeveral(entries: Entries, from: number, to: number): void;
}

/** A list of entries. Sorted lists ascend by their *prefixes*, the first 32 bits of the hashes. */
export class Entries {
  count = 0;
  #integers: Int32Array;
  #doubles: Float64Array;

  constructor(room = 64) {
    this.#integers = new Int32Array(Math.max(1, room) * INTEGERS);
    this.#doubles = new Float64Array(this.#integers.buffer);
  }

  /** A view of some entries. */
  bytesOf(from: number, to: number): Buffer {
    return Buffer.from(this.#integers.buffer, from * ENTRY_BYTES, (to - from) * ENTRY_BYTES);
  }

  prefixAt(at: number): number {
    return this.#integers[at * INTEGERS]! >>> 0;
  }

  partitionAt(at: number): number {
    return this.#integers[at * INTEGERS + PLACE]! >> 1;
  }

  isTombstone(at: number): boolean {
    return (this.#integers[at * INTEGERS + PLACE]! & 1) === 1;
  }

  offsetAt(at: number): number {
    return this.#doubles[at * DOUBLES + OFFSET]!;
  }

  timestampAt(at: number): number {
    return this.#doubles[at * DOUBLES + TIMESTAMP]!;
  }

  hasKeyOf(at: number, other: Entries, otherAt: number): boolean {
    for (let lane = 0; lane < PLACE; lane++)
      if (this.#integers[at * INTEGERS + lane] !== other.#integers[otherAt * INTEGERS + lane]) return false;
    return true;
  }

  add(lanes: Int32Array, partition: number, offset: number, timestamp: number, isTombstone: boolean): void {
    const at = this.extend(1);
    for (let lane = 0; lane < PLACE; lane++) this.#integers[at * INTEGERS + lane] = lanes[lane]!;
    this.#integers[at * INTEGERS + PLACE] = 2 * partition + Number(isTombstone);
    this.#doubles[at * DOUBLES + OFFSET] = offset;
    this.#doubles[at * DOUBLES + TIMESTAMP] = timestamp;
  }

  addFrom(other: Entries, at: number): void {
    this.#copy(other, at, this.extend(1));
  }

  addBytes(bytes: Uint8Array): void {
    const at = this.extend(bytes.length / ENTRY_BYTES);
    this.bytesOf(at, this.count).set(bytes);
  }

  /** Appends entries that the caller fills. Returns the position of the first. */
  extend(count: number): number {
    this.count += count;
    if (this.count * INTEGERS > this.#integers.length) {
      const larger = new Int32Array(Math.max(2 * this.#integers.length, this.count * INTEGERS));
      larger.set(this.#integers);
      this.#integers = larger;
      this.#doubles = new Float64Array(larger.buffer);
    }
    return this.count - count;
  }

  /** Frees the room behind the entries, if that is much. */
  trimmed(): this {
    if (1.2 * this.count * INTEGERS > this.#integers.length) return this;
    this.#integers = this.#integers.slice(0, this.count * INTEGERS);
    this.#doubles = new Float64Array(this.#integers.buffer);
    return this;
  }

  /** In a sorted list, the first entry from `low` on with at least this prefix. */
  firstFrom(prefix: number, low = 0): number {
    let high = low;
    for (let step = 1; high < this.count && this.prefixAt(high) < prefix; step *= 2) {
      low = high + 1;
      high += step;
    }
    for (high = Math.min(high, this.count); low < high;) {
      const middle = (low + high) >>> 1;
      if (this.prefixAt(middle) < prefix) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Entries with one prefix keep their order. */
  sorted(): Entries {
    const { count } = this;
    // Pairs of a prefix and a position.
    let [pairs, spare] = [new Int32Array(2 * count), new Int32Array(2 * count)];
    for (let at = 0; at < count; at++) {
      pairs[2 * at] = this.#integers[at * INTEGERS]!;
      pairs[2 * at + 1] = at;
    }
    for (let shift = 0; shift < 32; shift += DIGIT_BITS) {
      sortByDigit(pairs, spare, shift);
      [pairs, spare] = [spare, pairs];
    }
    const sorted = new Entries(count);
    for (let at = 0; at < count; at++) sorted.addFrom(this, pairs[2 * at + 1]!);
    return sorted;
  }

  /** Both lists are sorted, and so is the result. */
  mergedWith(other: Entries): Entries {
    const merged = new Entries(this.count + other.count);
    let [own, theirs] = [0, 0];
    while (own < this.count || theirs < other.count)
      if (theirs === other.count || (own < this.count && this.prefixAt(own) <= other.prefixAt(theirs)))
        merged.addFrom(this, own++);
      else merged.addFrom(other, theirs++);
    return merged;
  }

  /** In a sorted list, keeps the newest entry of each key in each partition, unless it is before that one's start. */
  thinOut(starts: readonly number[], judge?: Judge): this {
    let kept = 0;
    for (let at = 0; at < this.count;) {
      const [prefix, first] = [this.prefixAt(at), kept];
      for (; at < this.count && this.prefixAt(at) === prefix; at++) {
        const [partition, offset] = [this.partitionAt(at), this.offsetAt(at)];
        if (offset < (starts[partition] ?? 0)) continue;
        let same = kept - 1;
        while (same >= first && !(this.partitionAt(same) === partition && this.hasKeyOf(same, this, at))) same--;
        if (same < first) this.#copy(this, at, kept++);
        else if (offset < this.offsetAt(same)) judge?.onSuperseded(this, at, same);
        else if (offset > this.offsetAt(same)) {
          judge?.onSuperseded(this, same, at);
          this.#copy(this, at, same);
        }
      }
      if (kept - first > 1) judge?.onSeveral(this, first, kept);
    }
    this.count = kept;
    return this;
  }

  #copy(source: Entries, from: number, to: number): void {
    const [own, theirs] = [this.#integers, source.#integers];
    for (let at = 0; at < INTEGERS; at++) own[to * INTEGERS + at] = theirs[from * INTEGERS + at]!;
  }
}

function sortByDigit(pairs: Int32Array, sorted: Int32Array, shift: number): void {
  const mask = (1 << DIGIT_BITS) - 1;
  const places = new Int32Array(mask + 2);
  for (let at = 0; at < pairs.length; at += 2) places[((pairs[at]! >>> shift) & mask) + 1]! += 2;
  for (let digit = 1; digit <= mask; digit++) places[digit]! += places[digit - 1]!;
  for (let at = 0; at < pairs.length; at += 2) {
    const digit = (pairs[at]! >>> shift) & mask;
    sorted[places[digit]!] = pairs[at]!;
    sorted[places[digit]! + 1] = pairs[at + 1]!;
    places[digit]! += 2;
  }
}
