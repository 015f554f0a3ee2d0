import { randomFillSync } from 'node:crypto';

/** A slot has a hash of 96 bits, the partition, the offset and the timestamp. */
const SLOT_BYTES = 32;
const FIRST_SLOTS = 1_024;
const LOAD_MAX = 0.75;
const GROWTH = 8;
const [INTEGERS, DOUBLES] = [SLOT_BYTES / 4, SLOT_BYTES / 8];
/** Positions in a slot. The partition is stored plus 1, negated for a tombstone; 0 marks a free slot. */
const [PARTITION, OFFSET, TIMESTAMP] = [3, 2, 3];
/** Records wait in groups of this size, so that the processor loads their slots at the same time. */
const WAITING_MAX = 64;

/** The table cannot hold more keys. */
export class TableFullError extends Error {}

/**
 * The hash of keys. Two of 100 million keys share their 96 bits with a probability below 10^-13. The seeds are random,
 * so that no pair of keys collides repeatedly.
 */
export class KeyHash {
  readonly #seeds = randomFillSync(new Int32Array(3));

  write(bytes: Uint8Array, from: number, to: number, lanes: Int32Array, start: number): void {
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
    lanes[start] = mix((a + c) | 0);
    lanes[start + 1] = mix(b);
    lanes[start + 2] = mix(c);
  }
}

/** The finalizer of MurmurHash3: each bit of the input changes each bit of the result. */
function mix(number: number): number {
  let x = Math.imul(number ^ (number >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/** Slots outside the heap. */
class Slots {
  readonly integers: Int32Array;
  readonly doubles: Float64Array;
  readonly length: number;

  constructor(length: number) {
    this.length = length;
    this.integers = new Int32Array(length * INTEGERS);
    this.doubles = new Float64Array(this.integers.buffer);
  }

  partitionAt(slot: number): number {
    return Math.abs(this.integers[slot * INTEGERS + PARTITION]!) - 1;
  }

  /** Where the search for the key of another slot begins. The order is that of the hashes in a table of any size. */
  homeOf({ integers }: Slots, slot: number): number {
    return Math.floor((integers[slot * INTEGERS]! >>> 0) * 2 ** -32 * this.length);
  }

  /** The slot that has the same key as the other one, or a free one for it. */
  find(other: Slots, from: number): number {
    const { integers, length } = this;
    const a = other.integers[from * INTEGERS]!;
    const b = other.integers[from * INTEGERS + 1]!;
    const c = other.integers[from * INTEGERS + 2]!;
    for (let slot = this.homeOf(other, from); ; slot = slot + 1 === length ? 0 : slot + 1) {
      const start = slot * INTEGERS;
      if (integers[start + PARTITION] === 0) return slot;
      if (integers[start] === a && integers[start + 1] === b && integers[start + 2] === c) return slot;
    }
  }

  copy(slot: number, other: Slots, from: number): void {
    for (let at = 0; at <= PARTITION; at++) this.integers[slot * INTEGERS + at] = other.integers[from * INTEGERS + at]!;
    this.doubles[slot * DOUBLES + OFFSET] = other.doubles[from * DOUBLES + OFFSET]!;
    this.doubles[slot * DOUBLES + TIMESTAMP] = other.doubles[from * DOUBLES + TIMESTAMP]!;
  }
}

/** A hash table with the newest record of each key in the partition that had it first. */
class Table {
  slots: Slots;
  readonly #slotsMax: number;
  #count = 0;

  constructor(slotsMax: number) {
    this.#slotsMax = slotsMax;
    let length = slotsMax;
    while (length > GROWTH * FIRST_SLOTS) length = Math.ceil(length / GROWTH);
    this.slots = new Slots(length);
  }

  /** False if the key is here with another partition. */
  add(records: Slots, from: number): boolean {
    const { slots } = this;
    const slot = slots.find(records, from);
    const partition = slots.partitionAt(slot);
    if (partition >= 0 && partition !== records.partitionAt(from)) return false;
    if (partition < 0 || slots.doubles[slot * DOUBLES + OFFSET]! < records.doubles[from * DOUBLES + OFFSET]!)
      slots.copy(slot, records, from);
    if (partition < 0 && ++this.#count > slots.length * LOAD_MAX) this.#grow();
    return true;
  }

  #grow(): void {
    const old = this.slots;
    if (old.length >= this.#slotsMax) throw new TableFullError();
    const slots = new Slots(Math.min(this.#slotsMax, GROWTH * old.length));
    for (let from = 0; from < old.length; from++)
      if (old.partitionAt(from) >= 0) slots.copy(slots.find(old, from), old, from);
    this.slots = slots;
  }
}

/** One of `count` equal shares of all keys. `count` is a power of two. */
export interface Share {
  readonly hash: KeyHash;
  readonly index: number;
  readonly count: number;
}

/** The place of the newest record of each key of a share. Its methods throw TableFullError. */
export class NewestByKey {
  readonly #share: Share;
  readonly #slotsMax: number;
  readonly #all: Table;
  /** The records of the present partition whose keys are also in an earlier one. */
  #disputed: Table | undefined;
  readonly #waiting = new Slots(WAITING_MAX);
  #waitingCount = 0;
  /** Keeps the compiler from dropping the loads that only fill the processor's cache. */
  touched = 0;

  constructor(share: Share, recordsMax: number, bytesMax: number) {
    this.#share = share;
    this.#slotsMax = Math.min(Math.floor(bytesMax / SLOT_BYTES), FIRST_SLOTS + Math.ceil(recordsMax / LOAD_MAX));
    this.#all = new Table(this.#slotsMax);
  }

  /** Adds a record of the present partition, in any order and possibly twice. */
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
    const { integers, doubles } = this.#waiting;
    const slot = this.#waitingCount;
    hash.write(key, from, to, integers, slot * INTEGERS);
    if ((integers[slot * INTEGERS + 1]! & (count - 1)) !== index) return;
    integers[slot * INTEGERS + PARTITION] = isTombstone ? -partition - 1 : partition + 1;
    doubles[slot * DOUBLES + OFFSET] = offset;
    doubles[slot * DOUBLES + TIMESTAMP] = timestamp;
    if (++this.#waitingCount === WAITING_MAX) this.#addWaiting();
  }

  /** Partitions come in ascending order. This one takes over a key unless that has a later timestamp in an earlier one. */
  endPartition(): void {
    this.#addWaiting();
    const { slots } = this.#all;
    const own = this.#disputed?.slots ?? new Slots(0);
    for (let from = 0; from < own.length; from++) {
      if (own.partitionAt(from) < 0) continue;
      const slot = slots.find(own, from);
      if (slots.doubles[slot * DOUBLES + TIMESTAMP]! <= own.doubles[from * DOUBLES + TIMESTAMP]!)
        slots.copy(slot, own, from);
    }
    this.#disputed = undefined;
  }

  /** By partition, the offsets of the keys whose newest record is no tombstone, in any order. */
  liveOffsets(partitionCount: number): Float64Array[] {
    const { integers, doubles, length } = this.#all.slots;
    // Free slots and tombstones are counted at 0, because the processor cannot predict a branch for them.
    const ends = new Int32Array(partitionCount + 1);
    for (let slot = 0; slot < length; slot++) ends[Math.max(0, integers[slot * INTEGERS + PARTITION]!)]!++;
    const lists = Array.from(ends, (count, at) => new Float64Array(at === 0 ? 0 : count));
    for (let slot = 0; slot < length; slot++) {
      const at = integers[slot * INTEGERS + PARTITION]!;
      if (at > 0) lists[at]![--ends[at]!] = doubles[slot * DOUBLES + OFFSET]!;
    }
    return lists.slice(1);
  }

  #addWaiting(): void {
    const waiting = this.#waiting;
    const count = this.#waitingCount;
    const { slots } = this.#all;
    let touched = 0;
    for (let at = 0; at < count; at++) touched |= slots.integers[slots.homeOf(waiting, at) * INTEGERS]!;
    this.touched = touched & 1;
    this.#waitingCount = 0;
    for (let at = 0; at < count; at++) {
      if (this.#all.add(waiting, at)) continue;
      this.#disputed ??= new Table(this.#slotsMax);
      this.#disputed.add(waiting, at);
    }
  }
}
