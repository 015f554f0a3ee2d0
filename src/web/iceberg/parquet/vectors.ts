// Collects the values of a column in the layout of DuckDB's vectors, so that many rows take a few calls.
import { duckBindings, type Vector } from '../../duckdb/index.ts';

const bindings = duckBindings();
const FIRST_SLOTS = 64;
/** How DuckDB stores a string: its length, then up to 12 bytes, or its first 4 bytes and a pointer. */
const STRING_BYTES = 16;
const INLINE_BYTES_MAX = 12;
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
    const validBytes = 8 * Math.ceil(this.length / 64);
    if (sizeBytes > 0) bindings.copy_data_to_vector(vector, 0, this.view.buffer, 0, sizeBytes);
    if (this.#hasNull) {
      bindings.vector_ensure_validity_writable(vector);
      bindings.copy_data_to_vector_validity(vector, 0, this.#valid.buffer, 0, validBytes);
    }
    new Uint8Array(this.view.buffer).fill(0, 0, sizeBytes);
    this.#valid.fill(0, 0, validBytes);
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
    const { view } = this.slots;
    view.setUint32(at, length, true);
    if (length <= INLINE_BYTES_MAX) {
      for (let index = 0; index < length; index++) view.setUint8(at + 4 + index, bytes[start + index]!);
      return;
    }
    view.setUint32(at + 4, bytes.readUInt32LE(start), true);
    view.setUint32(at + 8, start, true);
    this.#used += length;
    this.#usage.bytes += length;
  }

  moveTo(vector: Vector): void {
    if (this.#used > 0) {
      bindings.vector_assign_string_element_len(vector, 0, this.#bytes.subarray(0, this.#used));
      const stored = bindings.vector_get_data(vector, STRING_BYTES);
      const pointer = new DataView(stored.buffer, stored.byteOffset, STRING_BYTES).getBigUint64(8, true);
      if (pointer === 0n) throw new Error('DuckDB does not take these bytes as text');
      const { view, length } = this.slots;
      for (let at = 0; at < length * STRING_BYTES; at += STRING_BYTES) {
        if (view.getUint32(at, true) <= INLINE_BYTES_MAX) continue;
        view.setBigUint64(at + 8, pointer + BigInt(view.getUint32(at + 8, true)), true);
      }
    }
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

export function structChild(vector: Vector, index: number): Vector {
  return bindings.struct_vector_get_child(vector, index);
}

/** Makes room for the items of all lists in a vector, and returns their vector. */
export function listItems(vector: Vector, count: number): Vector {
  bindings.list_vector_reserve(vector, count);
  bindings.list_vector_set_size(vector, count);
  return bindings.list_vector_get_child(vector);
}

export function chunkVector(chunk: unknown, column: number): Vector {
  return bindings.data_chunk_get_vector(chunk, column);
}
