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

  /** Forgets what was written since `mark`. */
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

/** An integer of a JSON value, also as text, within `bits`; undefined if it is none. */
export function integerOf(value: unknown, bits: 32 | 64, isUnsigned = false): bigint | undefined {
  const isWhole =
    typeof value === 'bigint' || Number.isInteger(value) || (typeof value === 'string' && /^-?\d{1,20}$/.test(value));
  if (!isWhole) return undefined;
  const integer = BigInt(value as number);
  return (isUnsigned ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer)) === integer ? integer : undefined;
}

/** A JSON number, or one of the texts that stand for what JSON has no number for. */
export function doubleOf(value: unknown): number | undefined {
  if (value === 'NaN' || value === 'Infinity' || value === '-Infinity') return Number(value);
  return typeof value === 'number' ||
    typeof value === 'bigint' ||
    (typeof value === 'object' && value !== null && typeof value.valueOf() === 'number')
    ? Number(value)
    : undefined;
}

/** Bytes are Base64 in JSON. */
export function bytesOf(value: unknown): Buffer | undefined {
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  if (typeof value !== 'string' || !/^[\w+/-]*={0,2}$/.test(value)) return undefined;
  return Buffer.from(value, 'base64');
}

export function isObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype;
}

/** What a value is, for messages. */
export function describe(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'an array';
  if (typeof value === 'string') return `the text ${JSON.stringify(value.slice(0, 40))}`;
  return isObject(value) ? 'an object' : String(value);
}
