/** Up to these lengths, a loop copies faster than a call does. */
const [LOOP_BYTES, LOOP_CHARACTERS] = [200, 24];

/** Strings in Parquet's plain encoding: each in UTF-8, after its length in four bytes. They are decoded when asked for. */
export class Texts {
  length = 0;
  /** May have room behind the last text, and is replaced when it grows. */
  bytes: Buffer;
  /** A view of `bytes`, for loops that read or write four bytes at a time. */
  view: DataView;
  /** Where the length of each text is, and the end of the last. */
  #starts: Int32Array;

  /** Takes over `count` encoded texts, or only the room. */
  constructor(bytes: Buffer = Buffer.allocUnsafe(64), count = 0) {
    const starts = new Int32Array(Math.max(8, count + 1));
    this.bytes = bytes;
    this.view = viewOf(bytes);
    findStarts(this.view, starts, count);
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

  add(source: DataView, from: number, to: number): void {
    const length = to - from;
    const start = this.#reserve(length, 1);
    const { view } = this;
    if (length > LOOP_BYTES) this.bytes.set(new Uint8Array(source.buffer, source.byteOffset + from, length), start);
    else if (length < 4) for (let at = 0; at < length; at++) view.setUint8(start + at, source.getUint8(from + at));
    else {
      for (let at = 0; at < length - 4; at += 4) view.setInt32(start + at, source.getInt32(from + at, true), true);
      view.setInt32(start + length - 4, source.getInt32(to - 4, true), true);
    }
    this.#close(length);
  }

  /** An unpaired surrogate becomes U+FFFD. */
  addString(text: string): void {
    const { length } = text;
    const start = this.#reserve(length > LOOP_BYTES ? Buffer.byteLength(text) : 3 * length, 1);
    const { bytes } = this;
    let at = 0;
    if (length <= LOOP_CHARACTERS)
      for (; at < length && text.charCodeAt(at) < 0x80; at++) bytes[start + at] = text.charCodeAt(at);
    this.#close(at === length ? length : bytes.write(text, start));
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
      this.view = viewOf(larger);
    }
    if (this.length + count >= this.#starts.length) this.#starts = grown(this.#starts, this.length + count + 1);
    return at;
  }

  #close(length: number): void {
    const at = this.#starts[this.length]!;
    this.view.setInt32(at, length, true);
    this.#starts[++this.length] = at + 4 + length;
  }
}

function findStarts(view: DataView, starts: Int32Array, count: number): void {
  for (let index = 0, at = 0; index < count; index++) {
    at += 4 + view.getInt32(at, true);
    starts[index + 1] = at;
  }
}

export function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** The last four bytes may overlap those before them, which saves a loop for the rest. */
export function areEqual(a: DataView, aFrom: number, b: DataView, bFrom: number, length: number): boolean {
  if (length < 4) {
    for (let at = 0; at < length; at++) if (a.getUint8(aFrom + at) !== b.getUint8(bFrom + at)) return false;
    return true;
  }
  for (let at = 0; at < length - 4; at += 4)
    if (a.getInt32(aFrom + at, true) !== b.getInt32(bFrom + at, true)) return false;
  return a.getInt32(aFrom + length - 4, true) === b.getInt32(bFrom + length - 4, true);
}

/** A copy with twice the room, or with `length` if that is more. */
export function grown<Numbers extends Uint16Array | Int32Array | Float64Array>(numbers: Numbers, length = 0): Numbers {
  const larger = new (numbers.constructor as new (length: number) => Numbers)(Math.max(2 * numbers.length, length));
  larger.set(numbers);
  return larger;
}
