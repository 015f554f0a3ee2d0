import { randomFillSync } from 'node:crypto';

/** A slot has a hash of 96 bits, the partition, the offset and the timestamp. */
const SLOT_BYTES = 32;
const [INTEGERS, DOUBLES] = [SLOT_BYTES / 4, SLOT_BYTES / 8];
/** Positions in a slot. The partition is stored plus 1, negated for a tombstone; 0 marks a slot that has lost its key. */
const [PARTITION, OFFSET, TIMESTAMP] = [3, 2, 3];
/** A bucket of this many slots fits into the processor's cache. */
const BUCKET_SLOTS = 16_384;
/** A bucket is first thinned out at this size, and then whenever it has grown by this factor. */
const [FIRST_SLOTS, GROWTH] = [1_024, 6];
const LOAD_MAX = 0.8;

/** The table cannot hold more keys. */
export class TableFullError extends Error {}

/**
 * The hash of keys. Two of 100 million keys share their 96 bits with a probability below 10^-13. The seeds are random,
 * so that no pair of keys collides repeatedly.
 */
export class KeyHash {
  readonly #seeds = randomFillSync(new Int32Array(3));

  write(bytes: Uint8Array, from: number, to: number, lanes: Int32Array): void {
    let a = this.#seeds[0]! ^ (to - from);
    let b = this.#seeds[1]!;
    let c = this.#seeds[2]!;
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
}

/** The finalizer of MurmurHash3: each bit of the input changes each bit of the result. */
function mix(number: number): number {
  let x = Math.imul(number ^ (number >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/** One of `count` equal shares of all keys. `count` is a power of two. */
export interface Share {
  readonly hash: KeyHash;
  readonly index: number;
  readonly count: number;
}

/**
 * The place of the newest record of each key of a share. Records are appended to buckets by their hashes, and a bucket
 * drops the older ones when it is full: one large hash table would miss the processor's caches for each record.
 */
export class NewestByKey {
  readonly #share: Share;
  readonly #integers: Int32Array;
  readonly #doubles: Float64Array;
  readonly #bucketSlots: number;
  /** By bucket: its slots in use, and the number at which it is thinned out. */
  readonly #counts: Int32Array;
  readonly #limits: Int32Array;
  /** A hash table for one bucket at a time, with slots plus 1. */
  readonly #known: Int32Array;
  readonly #lanes = new Int32Array(3);

  constructor(share: Share, recordsMax: number, bytesMax: number) {
    const slots = Math.min(Math.floor(bytesMax / SLOT_BYTES), FIRST_SLOTS + Math.ceil((1.1 * recordsMax) / LOAD_MAX));
    const buckets = Math.ceil(slots / BUCKET_SLOTS);
    this.#share = share;
    this.#bucketSlots = Math.floor(slots / buckets);
    // The system gives memory only to the pages that are written.
    this.#integers = new Int32Array(slots * INTEGERS);
    this.#doubles = new Float64Array(this.#integers.buffer);
    this.#counts = new Int32Array(buckets);
    this.#limits = new Int32Array(buckets).fill(Math.min(FIRST_SLOTS, this.#bucketSlots));
    this.#known = new Int32Array(4 * BUCKET_SLOTS);
  }

  /** Partitions come in ascending order, and their records in any order and possibly twice. Throws TableFullError. */
  add(
    key: Uint8Array,
    from: number,
    to: number,
    partition: number,
    offset: number,
    timestamp: number,
    isTombstone: boolean,
  ): void {
    const { hash, index, count } = this.#share;
    const lanes = this.#lanes;
    hash.write(key, from, to, lanes);
    if ((lanes[1]! & (count - 1)) !== index) return;
    const bucket = Math.floor((lanes[0]! >>> 0) * 2 ** -32 * this.#counts.length);
    const slot = bucket * this.#bucketSlots + this.#counts[bucket]!++;
    for (let lane = 0; lane < PARTITION; lane++) this.#integers[slot * INTEGERS + lane] = lanes[lane]!;
    this.#integers[slot * INTEGERS + PARTITION] = isTombstone ? -partition - 1 : partition + 1;
    this.#doubles[slot * DOUBLES + OFFSET] = offset;
    this.#doubles[slot * DOUBLES + TIMESTAMP] = timestamp;
    if (this.#counts[bucket]! < this.#limits[bucket]!) return;
    const left = this.#thinOut(bucket, partition);
    if (left > LOAD_MAX * this.#bucketSlots) throw new TableFullError();
    this.#limits[bucket] = Math.min(this.#bucketSlots, Math.max(FIRST_SLOTS, GROWTH * left));
  }

  /** By partition, the offsets of the keys whose newest record is no tombstone, in any order. */
  liveOffsets(partitionCount: number): Float64Array[] {
    const ends = new Int32Array(partitionCount + 1);
    for (let bucket = 0; bucket < this.#counts.length; bucket++) {
      this.#thinOut(bucket, partitionCount);
      this.#countLive(bucket, ends);
    }
    const lists = Array.from(ends, (count) => new Float64Array(count));
    for (let bucket = 0; bucket < this.#counts.length; bucket++) this.#listLive(bucket, ends, lists);
    return lists.slice(1);
  }

  #countLive(bucket: number, counts: Int32Array): void {
    const first = bucket * this.#bucketSlots;
    for (let slot = first, end = first + this.#counts[bucket]!; slot < end; slot++) {
      const own = this.#integers[slot * INTEGERS + PARTITION]!;
      if (own > 0) counts[own]!++;
    }
  }

  #listLive(bucket: number, ends: Int32Array, lists: readonly Float64Array[]): void {
    const first = bucket * this.#bucketSlots;
    for (let slot = first, end = first + this.#counts[bucket]!; slot < end; slot++) {
      const own = this.#integers[slot * INTEGERS + PARTITION]!;
      if (own > 0) lists[own]![--ends[own]!] = this.#doubles[slot * DOUBLES + OFFSET]!;
    }
  }

  /**
   * Keeps one record of each key in `open`, the partition that can still get records, and one in those before it. Among
   * partitions, the later timestamp wins, and then the higher partition. Returns the number of records.
   */
  #thinOut(bucket: number, open: number): number {
    const doubles = this.#doubles;
    const first = bucket * this.#bucketSlots;
    /** Pairs of slots that have one key in different partitions. */
    const disputes: number[] = [];
    const count = this.#dropOlder(first, first + this.#counts[bucket]!, disputes) - first;
    let lost = 0;
    for (let at = 0; at < disputes.length; at += 2) {
      const [lower, higher] = [disputes[at]!, disputes[at + 1]!];
      if (this.#partitionAt(higher) === open) continue;
      if (doubles[lower * DOUBLES + TIMESTAMP]! > doubles[higher * DOUBLES + TIMESTAMP]!) this.#copy(lower, higher);
      this.#integers[lower * INTEGERS + PARTITION] = 0;
      lost++;
    }
    this.#counts[bucket] = lost === 0 ? count : this.#dropOlder(first, first + count, []) - first;
    return count - lost;
  }

  /** Keeps the highest offset of each key in each partition. Returns the new end of the slots. */
  #dropOlder(first: number, end: number, disputes: number[]): number {
    const [integers, doubles] = [this.#integers, this.#doubles];
    const mask = (4 << (31 - Math.clz32(end - first || 1))) - 1;
    const known = this.#known.fill(0, 0, mask + 1);
    let kept = first;
    for (let slot = first; slot < end; slot++) {
      if (integers[slot * INTEGERS + PARTITION] === 0) continue;
      let place = integers[slot * INTEGERS + 2]! & mask;
      while (known[place] !== 0 && !this.#haveOneKey(known[place]! - 1, slot)) place = (place + 1) & mask;
      const other = known[place]! - 1;
      if (other >= 0 && this.#partitionAt(other) === this.#partitionAt(slot)) {
        if (doubles[slot * DOUBLES + OFFSET]! > doubles[other * DOUBLES + OFFSET]!) this.#copy(slot, other);
        continue;
      }
      if (other >= 0) disputes.push(other, kept);
      if (kept < slot) this.#copy(slot, kept);
      known[place] = ++kept;
    }
    return kept;
  }

  #haveOneKey(a: number, b: number): boolean {
    for (let lane = 0; lane < PARTITION; lane++)
      if (this.#integers[a * INTEGERS + lane] !== this.#integers[b * INTEGERS + lane]) return false;
    return true;
  }

  #partitionAt(slot: number): number {
    return Math.abs(this.#integers[slot * INTEGERS + PARTITION]!) - 1;
  }

  #copy(from: number, to: number): void {
    for (let at = 0; at < INTEGERS; at++) this.#integers[to * INTEGERS + at] = this.#integers[from * INTEGERS + at]!;
  }
}
