// Parquet's repetition and definition levels, which say where the values of a column belong. With `depth` lists around
// a column, an entry has the definition level 2 * depth + 1 if it has a value. Below that, an odd level is an empty
// list, and an even one a missing list or value. The repetition level is 0 for the first entry of each row.

import type { Texts } from './texts.ts';

export interface Levels {
  readonly repetitions: Uint8Array;
  readonly definitions: Uint8Array;
}

/** A column in memory. Booleans are 0 and 1. */
export interface ColumnData extends Levels {
  /** All values, or the different ones if there are `codes`. */
  readonly values: Texts | Float64Array;
  /** For each value, its position in `values`. */
  readonly codes?: Uint8Array | Uint16Array | undefined;
}

/** The levels of a column outside of lists that has no values. */
export function emptyLevels(rowCount: number): Levels {
  return { repetitions: new Uint8Array(rowCount), definitions: new Uint8Array(rowCount) };
}

export function bitWidth(max: number): number {
  return 32 - Math.clz32(max);
}

/** Encodes numbers in Parquet's hybrid encoding, as one run: a repeated value, or packed bits. */
export function encodeRun(numbers: Uint8Array | Uint16Array, width: number): Buffer {
  const { length } = numbers;
  let same = 1;
  while (same < length && numbers[same] === numbers[0]) same++;
  if (same >= length) {
    const value = numbers[0] ?? 0;
    return Buffer.from([...varint(length * 2), value & 255, ...(width > 8 ? [value >> 8] : [])]);
  }
  const groups = Math.ceil(length / 8);
  const head = varint(groups * 2 + 1);
  const run = Buffer.alloc(head.length + groups * width);
  run.set(head);
  if (width >= 8) run.set(new Uint8Array(numbers.buffer, numbers.byteOffset, numbers.byteLength), head.length);
  else packBits(numbers, width, run.subarray(head.length));
  return run;
}

export function packBits(numbers: ArrayLike<number>, width: number, into: Uint8Array): void {
  let bits = 0;
  let count = 0;
  let at = 0;
  for (let index = 0; index < numbers.length; index++) {
    bits |= numbers[index]! << count;
    count += width;
    if (count < 8) continue;
    into[at++] = bits;
    bits >>>= 8;
    count -= 8;
  }
  if (count > 0) into[at] = bits;
}

/** Reads what `encodeRun` wrote. */
export function decodeRun(run: Buffer, width: number, length: number): Uint8Array | Uint16Array {
  let at = 0;
  while (run[at]! >= 128) at++;
  const data = run.subarray(at + 1);
  if (run[0]! % 2 === 0)
    return width > 8 ? new Uint16Array(length).fill(data.readUInt16LE()) : new Uint8Array(length).fill(data[0]!);
  if (width === 8) return new Uint8Array(data.buffer, data.byteOffset, length);
  return width === 16 ? new Uint16Array(...aligned(data, 2), length) : unpackBits(data, width, length);
}

export function unpackBits(data: Uint8Array, width: number, length: number): Uint8Array {
  const numbers = new Uint8Array(length);
  const mask = (1 << width) - 1;
  let bits = 0;
  let count = 0;
  let at = 0;
  for (let index = 0; index < length; index++) {
    if (count < width) {
      bits |= data[at++]! << count;
      count += 8;
    }
    numbers[index] = bits & mask;
    bits >>>= width;
    count -= width;
  }
  return numbers;
}

/** The place of these bytes for a typed array; they are copied if they begin at an odd one. */
export function aligned(bytes: Buffer, size: number): [buffer: ArrayBufferLike, byteOffset: number] {
  return bytes.byteOffset % size === 0 ? [bytes.buffer, bytes.byteOffset] : [new Uint8Array(bytes).buffer, 0];
}

function varint(number: number): number[] {
  return number < 128 ? [number] : [(number & 127) | 128, ...varint(number >>> 7)];
}
