// Collects the values of a column until they are moved to one of DuckDB's vectors.
import {
  copyValidity,
  copyValues,
  describeString,
  STRING_BYTES,
  storeStrings,
  type Vector,
} from '../../duckdb/index.ts';

const FIRST_SLOTS = 64;
/** Up to this length, copying characters in a loop is faster than a call of `Buffer.write`. */
const SHORT_TEXT = 32;

/** Counts the memory of all vectors of some rows. */
export interface Usage {
  bytes: number;
}

/** Values of a fixed size, each of which may be null. */
export class Slots {
  length = 0;
  view: DataView<ArrayBuffer>;
  readonly #width: number;
  readonly #usage: Usage;
  #valid = new Uint8Array(FIRST_SLOTS / 8);
  #hasNull = false;

  constructor(width: number, usage: Usage) {
    this.#width = width;
    this.#usage = usage;
    this.view = new DataView(new ArrayBuffer(FIRST_SLOTS * width));
  }

  /** Returns the position of a new value, whose bytes are zero. May replace `view`. */
  add(isValid = true): number {
    const index = this.length++;
    if (index === 8 * this.#valid.length) {
      this.#valid = new Uint8Array(this.#valid.buffer.transfer(2 * this.#valid.length));
      this.view = new DataView(this.view.buffer.transfer(2 * this.view.byteLength));
    }
    if (isValid) this.#valid[index >> 3]! |= 1 << (index & 7);
    else this.#hasNull = true;
    this.#usage.bytes += this.#width + 1;
    return index * this.#width;
  }

  /** Moves the values to a vector that has room for them. */
  moveTo(vector: Vector): void {
    const sizeBytes = this.length * this.#width;
    copyValues(vector, this.view.buffer, sizeBytes);
    if (this.#hasNull) copyValidity(vector, this.#valid.buffer, this.length);
    new Uint8Array(this.view.buffer).fill(0, 0, sizeBytes);
    this.#valid.fill(0, 0, Math.ceil(this.length / 8));
    this.length = 0;
    this.#hasNull = false;
  }
}

/** Strings or bytes. DuckDB gets them as one string, into which each value points. */
export class Strings {
  readonly slots: Slots;
  readonly #usage: Usage;
  #bytes = Buffer.alloc(0);
  #used = 0;

  constructor(usage: Usage) {
    this.slots = new Slots(STRING_BYTES, usage);
    this.#usage = usage;
  }

  add(value: string | Uint8Array): void {
    const isText = typeof value === 'string';
    // UTF-8 needs at most three bytes for each UTF-16 code unit.
    const needed = this.#used + (isText ? 3 : 1) * value.length;
    if (needed > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.#bytes.length));
      this.#bytes.copy(larger, 0, 0, this.#used);
      this.#bytes = larger;
    }
    const [bytes, start] = [this.#bytes, this.#used];
    if (!isText) bytes.set(value, start);
    const length = isText ? writeText(bytes, start, value) : value.length;
    const at = this.slots.add();
    if (!describeString(this.slots.view, at, bytes, start, length)) return;
    this.#used += length;
    this.#usage.bytes += length;
  }

  moveTo(vector: Vector): void {
    if (this.#used > 0) storeStrings(vector, this.slots.view, this.slots.length, this.#bytes);
    this.slots.moveTo(vector);
    // Otherwise each column would keep the memory of its largest values.
    if (this.#bytes.length > 4 * this.#used) this.#bytes = Buffer.alloc(0);
    this.#used = 0;
  }
}

/** Returns the number of bytes. */
function writeText(bytes: Buffer, start: number, text: string): number {
  if (text.length > SHORT_TEXT) return bytes.write(text, start);
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code > 0x7f) return bytes.write(text, start);
    bytes[start + index] = code;
  }
  return text.length;
}
