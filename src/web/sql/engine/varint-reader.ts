/** Reads the varints of records. Positions beyond the end give nonsense, which `skipTo` refuses. */
export class VarintReader {
  readonly bytes: Uint8Array;
  position: number;
  readonly #end: number;

  constructor(bytes: Uint8Array, position: number, end: number) {
    this.bytes = bytes;
    this.position = position;
    this.#end = end;
  }

  varint(): number {
    const { bytes } = this;
    let byte = bytes[this.position++]!;
    let value = byte & 0x7f;
    for (let shift = 7; byte > 0x7f && shift < 35 && this.position < this.#end; shift += 7) {
      byte = bytes[this.position++]!;
      value |= (byte & 0x7f) << shift;
    }
    return (value >>> 1) ^ -(value & 1);
  }

  /** Exact up to 2^53. */
  varlong(): number {
    const { bytes } = this;
    const first = bytes[this.position]!;
    if (first < 0x80) {
      this.position++;
      return (first >>> 1) ^ -(first & 1);
    }
    let value = 0;
    let byte = 0x80;
    for (let scale = 1; byte > 0x7f && this.position < this.#end; scale *= 128) {
      byte = bytes[this.position++]!;
      value += (byte & 0x7f) * scale;
    }
    const half = Math.floor(value / 2);
    return value % 2 === 0 ? half : -half - 1;
  }
}

/** The position after `length` bytes. Throws if that is behind the end. */
export function skipTo(position: number, length: number, end: number): number {
  const next = position + length;
  if (length >= 0 && next <= end) return next;
  throw new Error('a record batch is damaged: a record does not have the length that it states');
}
