import { unscaled } from './big-numbers.ts';
import { Decimal, type ExactNumber } from './decimal.ts';

/** The value does not fit the schema. The message says where and why. */
export class EncodeError extends Error {
  override readonly name = 'EncodeError';
}

/** Collects the bytes of an encoded value. */
export class ByteWriter {
  readonly #chunks: Buffer[] = [];

  get mark(): number {
    return this.#chunks.length;
  }

  /** Discards the bytes written since `mark`. */
  rewind(mark: number): void {
    this.#chunks.length = mark;
  }

  bytes(bytes: Uint8Array): void {
    this.#chunks.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
  }

  /** The value must fit into 64 bits. */
  varint(value: number | bigint): void {
    const bytes: number[] = [];
    let rest = BigInt.asUintN(64, BigInt(value));
    for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
    bytes.push(Number(rest));
    this.#chunks.push(Buffer.from(bytes));
  }

  zigzag(value: number | bigint): void {
    const large = BigInt(value);
    this.varint((large << 1n) ^ (large >> 63n));
  }

  /** Little-endian. */
  fixed(value: bigint, bits: 32 | 64): void {
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64LE(BigInt.asUintN(bits, value));
    this.#chunks.push(bytes.subarray(0, bits / 8));
  }

  float(value: number): void {
    const bytes = Buffer.alloc(4);
    bytes.writeFloatLE(value);
    this.#chunks.push(bytes);
  }

  double(value: number): void {
    const bytes = Buffer.alloc(8);
    bytes.writeDoubleLE(value);
    this.#chunks.push(bytes);
  }

  finish(): Buffer {
    return Buffer.concat(this.#chunks);
  }
}

/** Longer strings are not accepted as 64-bit numbers, in any notation. */
const NUMBER_LENGTH_MAX = 1_100;
const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

export function isNumber(value: unknown): value is ExactNumber {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal;
}

/** The text of a JSON number or numeric string. */
export function numberText(value: unknown): string | undefined {
  if (typeof value !== 'string' && !isNumber(value)) return undefined;
  const text = String(value);
  return text.length <= NUMBER_LENGTH_MAX && NUMBER.test(text) ? text : undefined;
}

/** Converts a JSON number or numeric string to an integer of `bits` bits; undefined if it is not one. */
export function integerOf(value: unknown, bits: number, isUnsigned = false): bigint | undefined {
  const integer = Number.isSafeInteger(value) ? BigInt(value as number) : unscaled(numberText(value) ?? '', 0);
  if (integer === undefined) return undefined;
  return (isUnsigned ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer)) === integer ? integer : undefined;
}

/**
 * Converts a JSON number or numeric string within the range of a `bits`-bit float. Also accepts "NaN", "Infinity" and
 * "-Infinity".
 */
export function doubleOf(value: unknown, bits: number): number | undefined {
  if (value === 'NaN' || value === 'Infinity' || value === '-Infinity') return Number(value);
  if (typeof value === 'number' && !Number.isFinite(value)) return value;
  if (!isNumber(value) && numberText(value) === undefined) return undefined;
  const double = Number(value);
  return Number.isFinite(bits === 32 ? Math.fround(double) : double) ? double : undefined;
}

/** Bytes are Base64 in JSON, in either alphabet, with or without padding. */
export function bytesOf(value: unknown): Buffer | undefined {
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  if (typeof value !== 'string' || !/^[\w+/-]*={0,2}$/.test(value)) return undefined;
  const isComplete = value.endsWith('=') ? value.length % 4 === 0 : value.length % 4 !== 1;
  return isComplete ? Buffer.from(value, 'base64') : undefined;
}

/** Throws EncodeError unless the value is a string that can be encoded as UTF-8. */
export function utf8Of(value: unknown, place: string): Buffer {
  if (typeof value !== 'string') throw mismatch(place, 'a text', value);
  if (!value.isWellFormed()) throw new EncodeError(`${place} has half of a surrogate pair, which no UTF-8 stands for`);
  return Buffer.from(value);
}

/** Name of the top-level value in error messages. */
export const ROOT = 'the value';

export function fieldPlace(place: string, name: string): string {
  return place === ROOT ? name : `${place}.${name}`;
}

export function mismatch(place: string, expected: string, value: unknown): EncodeError {
  return new EncodeError(`${place} must be ${expected}, not ${describe(value)}`);
}

export function isObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype;
}

/** Describes a value for error messages. */
export function describe(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'an array';
  if (typeof value === 'string') return `the text ${JSON.stringify(value.slice(0, 40))}`;
  return isObject(value) ? 'an object' : String(value).slice(0, 60);
}
