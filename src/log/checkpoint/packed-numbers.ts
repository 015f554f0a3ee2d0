import { assert, NO_ITEMS } from '../../base/index.ts';
import type { ProducerId } from '../types.ts';

const FIRST_BYTES = 4096;
/** Largest encoded size of a number. */
const NUMBER_BYTES_MAX = 9;
/** Up to this, twice a number plus one is still exact. */
const EXACT_MAX = 2 ** 52 - 1;

/** Appends numbers in as few bytes as they need (7 bits each, lowest first) to a buffer that grows. */
export class NumberWriter {
  bytes = Buffer.allocUnsafeSlow(FIRST_BYTES);
  position = 0;

  /** Makes room for `count` more bytes. */
  reserve(count: number): void {
    if (this.position + count <= this.bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(this.bytes.length * 2, this.position + count));
    this.bytes.copy(grown, 0, 0, this.position);
    this.bytes = grown;
  }

  /** 0 to 2^53. */
  uint(value: number): void {
    assert(value >= 0, 'what only grows is not negative');
    this.reserve(NUMBER_BYTES_MAX);
    let rest = value;
    while (rest >= 0x8000_0000) {
      this.bytes[this.position++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    while (rest >= 128) {
      this.bytes[this.position++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.bytes[this.position++] = rest;
  }

  /**
   * Encodes any number: small integers of either sign are short; numbers that are not exact integers take nine bytes.
   */
  int(value: number): void {
    if (Number.isInteger(value) && Math.abs(value) <= EXACT_MAX) {
      this.uint(value >= 0 ? value * 2 + 1 : -value * 2);
      return;
    }
    this.uint(0);
    this.reserve(8);
    this.position = this.bytes.writeDoubleLE(value, this.position);
  }

  producerId(id: ProducerId): void {
    if (typeof id === 'number' && Math.abs(id) <= EXACT_MAX) {
      this.int(id);
      return;
    }
    this.uint(0);
    this.reserve(8);
    this.position = this.bytes.writeBigInt64LE(BigInt(id), this.position);
  }

  /** Adds what another writer has written. */
  packed(bytes: Buffer): void {
    this.reserve(bytes.length);
    this.position += bytes.copy(this.bytes, this.position);
  }

  text(value: string): void {
    const length = Buffer.byteLength(value);
    this.uint(length);
    this.reserve(length);
    this.position += this.bytes.write(value, this.position);
  }
}

/** Reads what {@link NumberWriter} wrote, in the same order. */
export class NumberReader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  uint(): number {
    // Small numbers with integer operations: V8 would store the result of others as a double, and from then on the same
    // field of all such objects, each in 16 further bytes.
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.#bytes[this.#position++]!;
      value |= (byte & 127) << shift;
      if (byte < 128) return value;
    }
    return this.#largeUint(value);
  }

  /** Reads the rest of a number whose first 28 bits are known. */
  #largeUint(lowBits: number): number {
    let value = lowBits;
    for (let scale = 2 ** 28; ; scale *= 128) {
      const byte = this.#bytes[this.#position++]!;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }

  int(): number {
    const value = this.uint();
    if (value === 0) return this.#bytes.readDoubleLE(this.#skip(8));
    if (value < 2 ** 28) return (value & 1) === 1 ? value >> 1 : -(value >> 1);
    return value % 2 === 1 ? (value - 1) / 2 : -value / 2;
  }

  producerId(): ProducerId {
    const value = this.uint();
    if (value !== 0) return value % 2 === 1 ? (value - 1) / 2 : -value / 2;
    const exact = this.#bytes.readBigInt64LE(this.#skip(8));
    return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
  }

  /** Reads a count, and this many items with `read`. */
  list<Item>(read: (reader: NumberReader) => Item): readonly Item[] {
    const count = this.uint();
    if (count === 0) return NO_ITEMS;
    const items = new Array<Item>(count);
    for (let at = 0; at < count; at++) items[at] = read(this);
    return items;
  }

  text(): string {
    const length = this.uint();
    if (length === 0) return '';
    const from = this.#skip(length);
    return this.#bytes.toString('utf8', from, from + length);
  }

  #skip(count: number): number {
    const from = this.#position;
    this.#position += count;
    return from;
  }
}
