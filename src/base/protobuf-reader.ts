/** The bytes are not the expected Protocol Buffers message. */
export class ProtobufError extends Error {
  override readonly name = 'ProtobufError';
}

/** Limit for the numbers in one field. */
const PACKED_MAX = 1_024;

/** How a field is encoded. */
const Wire = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;

/**
 * Reads the fields of one message, in order: `next` moves to a field, and one of the other methods reads its value. A
 * value that was not read is skipped by `next`. Every method throws ProtobufError and nothing else, and allocates only
 * for the text that it returns.
 */
export class ProtobufReader {
  readonly #bytes: Buffer;
  #at: number;
  readonly #end: number;
  #wire = -1;
  /** Number of the present field. */
  field = 0;

  constructor(bytes: Buffer, start = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  /** Returns false at the end of the message. */
  next(): boolean {
    if (this.#wire >= 0) this.#skip();
    if (this.#at === this.#end) return false;
    const key = this.#varint();
    this.field = Math.floor(key / 8);
    this.#wire = key % 8;
    return true;
  }

  /** Whether the present field is encoded as a varint. */
  get isVarint(): boolean {
    return this.#wire === Wire.varint;
  }

  /** Whether the present field has a length: a text, a message, or packed numbers. */
  get hasLength(): boolean {
    return this.#wire === Wire.bytes;
  }

  message(): ProtobufReader {
    const length = this.#length();
    const start = this.#at;
    this.#at += length;
    return new ProtobufReader(this.#bytes, start, this.#at);
  }

  /** A text, cut off after `bytesMax` bytes. */
  text(bytesMax = Number.POSITIVE_INFINITY): string {
    const length = this.#length();
    const start = this.#at;
    this.#at += length;
    return this.#bytes.toString('utf8', start, start + Math.min(length, bytesMax));
  }

  /** A view of the message's bytes. */
  bytes(): Buffer {
    const length = this.#length();
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  double(): number {
    return this.#bytes.readDoubleLE(this.#fixed64());
  }

  /** An sfixed64, rounded beyond 2^53. */
  fixedInt(): number {
    return Number(this.#bytes.readBigInt64LE(this.#fixed64()));
  }

  fixedUint32(): number {
    this.#expect(Wire.fixed32);
    return this.#bytes.readUInt32LE(this.#fixed(4));
  }

  fixedUint64(): bigint {
    return this.#bytes.readBigUInt64LE(this.#fixed64());
  }

  /** An int64, as a bigint beyond 2^53. */
  exactInt(): number | bigint {
    const start = this.#at;
    const value = this.int();
    return Number.isSafeInteger(value) ? value : this.#bigInt(start);
  }

  /** An int64, bool or enum, rounded beyond 2^53. */
  int(): number {
    this.#expect(Wire.varint);
    return this.#varint();
  }

  /** The values of a repeated double. */
  doubles(): number[] {
    return this.#packed(Wire.fixed64, (reader) => reader.double());
  }

  /** The values of a repeated fixed64. */
  fixedInts(): number[] {
    return this.#packed(Wire.fixed64, (reader) => reader.fixedInt());
  }

  /** The values of a repeated int64 or uint64. */
  ints(countMax = PACKED_MAX): number[] {
    return this.#packed(Wire.varint, (reader) => reader.int(), countMax);
  }

  /** A sint32. */
  signedInt(): number {
    const value = this.int();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  /** Encoders may write the values one after the other into one field, or each into a field of its own. */
  #packed(wire: number, read: (reader: ProtobufReader) => number, countMax = PACKED_MAX): number[] {
    if (this.#wire !== Wire.bytes) return [read(this)];
    const values: number[] = [];
    const packed = this.message();
    while (packed.#at < packed.#end) {
      if (values.length === countMax) throw new ProtobufError(`field ${this.field} has over ${countMax} numbers`);
      packed.#wire = wire;
      values.push(read(packed));
    }
    return values;
  }

  #skip(): void {
    const wire = this.#wire;
    if (wire === Wire.varint) this.int();
    else if (wire === Wire.fixed64) this.#fixed64();
    else if (wire === Wire.bytes) this.message();
    else if (wire === Wire.fixed32) this.#fixed(4);
    else throw new ProtobufError(`field ${this.field} has the unknown wire type ${wire}`);
  }

  #fixed64(): number {
    this.#expect(Wire.fixed64);
    return this.#fixed(8);
  }

  #fixed(length: number): number {
    const at = this.#at;
    if (length > this.#end - at) throw new ProtobufError(`the message ends within field ${this.field}`);
    this.#at = at + length;
    this.#wire = -1;
    return at;
  }

  #length(): number {
    this.#expect(Wire.bytes);
    const length = this.#varint();
    if (length < 0 || length > this.#end - this.#at) {
      throw new ProtobufError(`field ${this.field} is longer than its message`);
    }
    return length;
  }

  #expect(wire: number): void {
    if (this.#wire !== wire) {
      throw new ProtobufError(`field ${this.field} has the wire type ${this.#wire} instead of ${wire}`);
    }
    this.#wire = -1;
  }

  #varint(): number {
    let value = 0;
    for (let shift = 0; shift < 63; shift += 7) {
      const byte = this.#byte();
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
    // Only negative numbers have ten bytes. Their upper bits are ones, so the value would be rounded to 0.
    const last = this.#byte();
    if (last > 1) throw new ProtobufError('a number is longer than 64 bits');
    return Number(this.#bigInt(this.#at - 10));
  }

  /** Reads the varint between `start` and the position again. */
  #bigInt(start: number): bigint {
    let value = 0n;
    for (let at = start; at < this.#at; at++) value |= BigInt(this.#bytes[at]! & 0x7f) << BigInt(7 * (at - start));
    return BigInt.asIntN(64, value);
  }

  #byte(): number {
    if (this.#at === this.#end) throw new ProtobufError('the message ends within a number');
    return this.#bytes[this.#at++]!;
  }
}
