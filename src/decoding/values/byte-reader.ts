import { DEPTH_MAX } from './json.ts';

/** The bytes are not what the decoder expects. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/** Maximum number of decoded values. A few bytes can encode any number of them, such as an Avro array of nulls. */
const VALUES_MAX = 1_000_000;

/** Reads binary formats, with bounds checks and a limit on the number of decoded values. Throws DecodeError. */
export class ByteReader {
  readonly bytes: Buffer;
  position: number;
  end: number;
  #values = 0;
  #depth = 0;

  constructor(bytes: Buffer, position = 0) {
    this.bytes = bytes;
    this.position = position;
    this.end = bytes.length;
  }

  get left(): number {
    return this.end - this.position;
  }

  /** Call for each decoded value, to enforce the limit. */
  count(values = 1): void {
    this.#values += values;
    if (this.#values > VALUES_MAX) throw new DecodeError(`it has more than ${VALUES_MAX} values`);
  }

  /** Call before reading the children of a value, and `leave` afterwards, to enforce the depth limit. */
  enter(): void {
    if (++this.#depth > DEPTH_MAX) throw new DecodeError(`it is nested more than ${DEPTH_MAX} levels deep`);
  }

  leave(): void {
    this.#depth--;
  }

  byte(): number {
    if (this.position >= this.end) throw this.#short();
    return this.bytes[this.position++]!;
  }

  /** Skips `length` bytes and returns their start position. */
  skip(length: number): number {
    const start = this.position;
    if (!(length >= 0 && length <= this.end - start)) throw this.#short();
    this.position = start + length;
    return start;
  }

  take(length: number): Buffer {
    const start = this.skip(length);
    return this.bytes.subarray(start, start + length);
  }

  text(length: number): string {
    const start = this.skip(length);
    return textOf(this.bytes, start, start + length);
  }

  /** An unsigned varint of up to 64 bits, as Avro and Protobuf have them. */
  varint(): number | bigint {
    const { bytes, position } = this;
    // Up to four bytes, the arithmetic stays within small integers.
    const end = Math.min(this.end, position + 4);
    for (let at = position, value = 0, shift = 0; at < end; shift += 7) {
      const byte = bytes[at++]!;
      value |= (byte & 0x7f) << shift;
      if (byte >= 0x80) continue;
      this.position = at;
      return value;
    }
    return this.#longVarint();
  }

  #longVarint(): number | bigint {
    const start = this.position;
    let value = 0;
    // Seven bytes are 49 bits, which a double holds exactly.
    for (let scale = 1, length = 1; length <= 7; length++, scale *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    let large = BigInt(value);
    for (let shift = 49n; shift <= 63n; shift += 7n) {
      const byte = this.byte();
      large |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return exactInteger(BigInt.asUintN(64, large));
    }
    throw new DecodeError(`the number at ${start} has more than 64 bits`);
  }

  /** A signed varint in zigzag encoding. */
  zigzag(): number | bigint {
    const value = this.varint();
    if (typeof value === 'number' && value < 2 ** 30) return (value >> 1) ^ -(value & 1);
    if (typeof value === 'number' && value < 2 ** 52) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    const large = BigInt(value);
    return exactInteger((large >> 1n) ^ -(large & 1n));
  }

  /** Reads a zigzag varint that must be a safe integer, such as a length or count. */
  safeZigzag(): number {
    const value = this.zigzag();
    if (typeof value === 'bigint') throw new DecodeError(`${value} is no length`);
    return value;
  }

  #short(): DecodeError {
    return new DecodeError(`it ends at byte ${this.end} in the middle of a value`);
  }
}

/** Scratch arrays by length, for texts so short that a call into native code would cost more than a loop. */
const CODES = Array.from({ length: 21 }, (_, length) => Array.from({ length }, () => 0));

/** Decodes UTF-8. */
export function textOf(bytes: Buffer, from: number, to: number): string {
  if (to - from >= CODES.length) return bytes.toString('utf8', from, to);
  const codes = CODES[to - from]!;
  let all = 0;
  for (let at = 0; at < codes.length; at++) {
    const code = bytes[from + at]!;
    codes[at] = code;
    all |= code;
  }
  return all < 0x80 ? String.fromCharCode.apply(null, codes) : bytes.toString('utf8', from, to);
}

/** Converts to a number if that loses no precision. */
export function exactInteger(value: bigint): number | bigint {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** The shortest decimal that rounds to this 32-bit float: 0.1 rather than 0.10000000149011612. */
export function shortFloat(value: number): number {
  if ((Number.isInteger(value) && Math.abs(value) <= 2 ** 24) || !Number.isFinite(value)) return value;
  for (let digits = 6; digits < 9; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return short;
  }
  return Number(value.toPrecision(9));
}

/** Converts a map key to a field name. CBOR and MessagePack allow keys that are not strings. */
export function fieldName(key: unknown): string {
  if (typeof key === 'string') return key;
  if (typeof key === 'object' && key !== null)
    throw new DecodeError('a map has a key that is neither text nor a number');
  return String(key);
}

/** Sets a field whose name comes from data, treating `__proto__` as an ordinary name. */
export function setField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name === '__proto__')
    Object.defineProperty(object, name, { value, enumerable: true, configurable: true, writable: true });
  else object[name] = value;
}
