/** Up to this length, a loop copies bytes faster than a call does. */
const LOOP_BYTES = 200;

/** Strings in Parquet's plain encoding: each in UTF-8, after its length in four bytes. They are decoded when asked for. */
export class Texts {
  length = 0;
  /** May have room behind the last text, and is replaced when it grows. */
  bytes: Buffer;
  /** Where the length of each text is, and the end of the last. */
  #starts: Int32Array;

  /** Takes over `count` encoded texts, or only the room. */
  constructor(bytes: Buffer = Buffer.allocUnsafe(64), count = 0) {
    const starts = new Int32Array(Math.max(8, count + 1));
    for (let index = 0, at = 0; index < count; index++) {
      at += 4 + (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24));
      starts[index + 1] = at;
    }
    this.bytes = bytes;
    this.#starts = starts;
    this.length = count;
  }

  get encoded(): Buffer {
    return this.bytes.subarray(0, this.#starts[this.length]);
  }

  at(index: number): string {
    return this.bytes.toString('utf8', this.startOf(index), this.endOf(index));
  }

  startOf(index: number): number {
    return this.#starts[index]! + 4;
  }

  endOf(index: number): number {
    return this.#starts[index + 1]!;
  }

  add(source: Uint8Array, from: number, to: number): void {
    let at = this.#reserve(to - from, 1);
    const { bytes } = this;
    if (to - from > LOOP_BYTES) bytes.set(source.subarray(from, to), at);
    else for (let next = from; next < to; next++) bytes[at++] = source[next]!;
    this.#close(to - from);
  }

  /** An unpaired surrogate becomes U+FFFD. */
  addString(text: string): void {
    const at = this.#reserve(text.length > LOOP_BYTES ? Buffer.byteLength(text) : 3 * text.length, 1);
    this.#close(this.bytes.write(text, at));
  }

  addAll(other: Texts): void {
    const { encoded } = other;
    const at = this.#reserve(encoded.length, other.length) - 4;
    this.bytes.set(encoded, at);
    for (let index = 0; index < other.length; index++) this.#starts[++this.length] = at + other.endOf(index);
  }

  /** Makes room, and returns where the bytes of the next text begin. */
  #reserve(byteCount: number, count: number): number {
    const at = this.startOf(this.length);
    if (at + byteCount > this.bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(2 * this.bytes.length, at + byteCount));
      larger.set(this.encoded);
      this.bytes = larger;
    }
    if (this.length + count >= this.#starts.length) this.#starts = grown(this.#starts, this.length + count + 1);
    return at;
  }

  #close(length: number): void {
    const { bytes } = this;
    const at = this.#starts[this.length]!;
    bytes[at] = length;
    bytes[at + 1] = length >> 8;
    bytes[at + 2] = length >> 16;
    bytes[at + 3] = length >> 24;
    this.#starts[++this.length] = at + 4 + length;
  }
}

/** A copy with twice the room, or with `length` if that is more. */
export function grown<Numbers extends Int32Array | Float64Array>(numbers: Numbers, length = 0): Numbers {
  const larger = new (numbers.constructor as new (length: number) => Numbers)(Math.max(2 * numbers.length, length));
  larger.set(numbers);
  return larger;
}
