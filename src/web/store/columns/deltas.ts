// Parquet's DELTA_BINARY_PACKED, in which offsets and times take a fraction of their size. Each block is one miniblock.
import { ByteWriter } from 'hyparquet-writer/src/bytewriter.js';
import { bitWidth } from './levels.ts';

const BLOCK = 256;
/** A number of up to this many bits lies within four bytes wherever it begins. Longer ones get 32 bits. */
const UNALIGNED_BITS = 25;

/** For whole numbers whose differences a double holds. Undefined if the result would exceed `bytesMax`. */
export function encodeDeltas(numbers: Float64Array, bytesMax: number): Buffer | undefined {
  const writer = new ByteWriter(1_024 + bytesMax);
  for (const number of [BLOCK, 1, numbers.length]) writer.appendVarInt(number);
  writer.appendZigZag(BigInt(numbers[0]!));
  const packed = new Int32Array(BLOCK + 1);
  for (let from = 1; from < numbers.length; from += BLOCK) {
    const to = Math.min(numbers.length, from + BLOCK);
    let least = Number.POSITIVE_INFINITY;
    let most = Number.NEGATIVE_INFINITY;
    for (let at = from; at < to; at++) {
      const delta = numbers[at]! - numbers[at - 1]!;
      if (delta < least) least = delta;
      if (delta > most) most = delta;
    }
    if (most - least >= 2 ** 32 || writer.offset > bytesMax) return undefined;
    const width = most - least < 2 ** UNALIGNED_BITS ? bitWidth(most - least) : 32;
    packed.fill(0);
    for (let at = from, bit = 0; at < to; at++, bit += width) {
      const excess = (numbers[at]! - numbers[at - 1]! - least) | 0;
      packed[bit >> 5]! |= excess << bit;
      // In two steps, because a shift by 32 is one by 0.
      packed[(bit >> 5) + 1]! |= (excess >>> 1) >>> (31 - (bit & 31));
    }
    writer.appendZigZag(BigInt(least));
    writer.appendUint8(width);
    writer.appendBytes(new Uint8Array(packed.buffer, 0, (BLOCK * width) / 8));
  }
  return writer.offset > bytesMax ? undefined : Buffer.from(writer.getBytes());
}

/** Reads what `encodeDeltas` wrote. */
export class Deltas {
  readonly #count: number;
  readonly #first: number;
  readonly #view: DataView;
  /** By block: its smallest difference, and where its bits begin. Their width is the byte before them. */
  readonly #leasts: Float64Array;
  readonly #starts: Int32Array;

  constructor(bytes: Buffer, count: number) {
    // The last number is read as four bytes, which may reach beyond the others.
    const hasRoom = bytes.byteOffset + bytes.length + 4 <= bytes.buffer.byteLength;
    const padded = hasRoom ? bytes : Buffer.concat([bytes], bytes.length + 4);
    this.#view = new DataView(padded.buffer, padded.byteOffset, bytes.length + 4);
    this.#count = count;
    let at = 0;
    const nextSigned = (): number => {
      const isNegative = (bytes[at]! & 1) === 1;
      let size = (bytes[at]! & 127) >> 1;
      for (let unit = 64; bytes[at++]! >= 128; unit *= 128) size += (bytes[at]! & 127) * unit;
      return isNegative ? -size - 1 : size;
    };
    // The sizes are known.
    for (let left = 3; left > 0; left--) nextSigned();
    this.#first = nextSigned();
    this.#leasts = new Float64Array(Math.ceil((count - 1) / BLOCK));
    this.#starts = new Int32Array(this.#leasts.length);
    for (let block = 0; block < this.#starts.length; block++) {
      this.#leasts[block] = nextSigned();
      this.#starts[block] = at + 1;
      at += 1 + (BLOCK * bytes[at]!) / 8;
    }
  }

  all(): Float64Array {
    const numbers = new Float64Array(this.#count);
    this.decode(0, this.#first, numbers);
    return numbers;
  }

  /** Fills `into` with the values from `from`, which is a multiple of BLOCK and has the value `first`. */
  decode(from: number, first: number, into: Float64Array): void {
    const count = Math.min(into.length, this.#count - from);
    into[0] = first;
    for (let at = 1, block = from / BLOCK; at < count; at += BLOCK, block++)
      addDeltas(into, at, Math.min(count, at + BLOCK), this.#leasts[block]!, this.#view, this.#starts[block]!);
  }
}

function addDeltas(numbers: Float64Array, from: number, to: number, least: number, view: DataView, start: number) {
  const width = view.getUint8(start - 1);
  const mask = width === 32 ? -1 : (1 << width) - 1;
  let value = numbers[from - 1]!;
  for (let at = from, bit = 0; at < to; at++, bit += width) {
    value += least + (((view.getInt32(start + (bit >> 3), true) >>> (bit & 7)) & mask) >>> 0);
    numbers[at] = value;
  }
}
