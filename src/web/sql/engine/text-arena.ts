import type { TextColumn } from '../duck/types.ts';

const FIRST_BYTES = 16 * 1024;
const encoder = new TextEncoder();

/** Stores the strings or byte values of one column contiguously. */
export class TextArena {
  bytes = new Uint8Array(FIRST_BYTES);
  used = 0;
  readonly #starts: Int32Array<ArrayBuffer>;
  readonly #lengths: Int32Array<ArrayBuffer>;

  constructor(rowsMax: number) {
    this.#starts = new Int32Array(rowsMax);
    this.#lengths = new Int32Array(rowsMax);
  }

  add(row: number, from: Uint8Array, start: number, end: number): void {
    this.#reserve(end - start);
    const { bytes } = this;
    let at = this.used;
    this.#starts[row] = at;
    this.#lengths[row] = end - start;
    for (let index = start; index < end; index++) bytes[at++] = from[index]!;
    this.used = at;
  }

  addText(row: number, text: string): void {
    // UTF-8 needs at most three bytes for each UTF-16 code unit.
    this.#reserve(text.length * 3);
    const { written } = encoder.encodeInto(text, this.bytes.subarray(this.used));
    this.#starts[row] = this.used;
    this.#lengths[row] = written;
    this.used += written;
  }

  addNull(row: number): void {
    this.#lengths[row] = -1;
  }

  column(): TextColumn {
    return { bytes: this.bytes, starts: this.#starts, lengths: this.#lengths };
  }

  #reserve(more: number): void {
    if (this.used + more <= this.bytes.length) return;
    const larger = new Uint8Array(Math.max(2 * this.bytes.length, this.used + more));
    larger.set(this.bytes.subarray(0, this.used));
    this.bytes = larger;
  }
}
