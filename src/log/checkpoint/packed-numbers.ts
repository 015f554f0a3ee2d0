import { NumberWriter as BaseWriter, EXACT_MAX, NO_ITEMS } from '../../base/index.ts';
import type { ProducerId } from '../types.ts';

const FIRST_BYTES = 4096;

/** Writes the numbers of checkpoints. */
export class NumberWriter extends BaseWriter {
  constructor() {
    super(FIRST_BYTES);
  }

  producerId(id: ProducerId): void {
    if (typeof id === 'number' && Math.abs(id) <= EXACT_MAX) this.int(id);
    else this.fullInt64(id);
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

  /** A copy of the bytes that `read` consumes. */
  copyOf(read: () => void): Buffer {
    const from = this.#position;
    read();
    return Buffer.from(this.#bytes.subarray(from, this.#position));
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
