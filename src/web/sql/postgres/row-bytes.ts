import type { LocalDay } from './times.ts';

const FIRST_BYTES = 256 * 1024;
const [MINUS, POINT, ZERO, COLON] = [45, 46, 48, 58];
/** Up to this length, a loop copies faster than a call. */
const SHORT_BYTES = 48;

/** A growing buffer for DataRow messages. Each value is written with its length, and without an object. */
export class RowBytes {
  #bytes = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #at = 0;
  #rowStart = 0;

  get length(): number {
    return this.#at;
  }

  /** Returns what has been written, in a buffer that can be transferred. */
  take(): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(this.#bytes.subarray(0, this.#at));
    this.#at = 0;
    return bytes;
  }

  beginRow(columns: number): void {
    this.#rowStart = this.#reserve(7);
    this.#bytes[this.#rowStart] = 68;
    this.#view.setInt16(this.#rowStart + 5, columns);
    this.#at += 7;
  }

  endRow(): void {
    this.#view.setInt32(this.#rowStart + 1, this.#at - this.#rowStart - 1);
  }

  null(): void {
    const at = this.#reserve(4);
    this.#view.setInt32(at, -1);
    this.#at += 4;
  }

  copy(from: Uint8Array, start: number, length: number): void {
    const at = this.#begin(length);
    const bytes = this.#bytes;
    if (length > SHORT_BYTES) bytes.set(new Uint8Array(from.buffer, from.byteOffset + start, length), at);
    else for (let index = 0; index < length; index++) bytes[at + index] = from[start + index]!;
    this.#end(at + length);
  }

  /** Copies a number, and turns its bytes from little endian to big endian. */
  swap(from: Uint8Array, start: number, length: number): void {
    const at = this.#begin(length);
    for (let index = 0; index < length; index++) this.#bytes[at + index] = from[start + length - 1 - index]!;
    this.#end(at + length);
  }

  text(text: string): void {
    const at = this.#begin(3 * text.length);
    this.#end(at + this.#bytes.write(text, at));
  }

  ascii(text: string): void {
    this.#end(this.#letters(this.#begin(text.length), text));
  }

  /** Writes `value / 10 ** scale` with all digits of that scale. `value` is a safe integer. */
  decimal(value: number, scale: number): void {
    let at = this.#begin(20 + scale);
    const bytes = this.#bytes;
    if (value < 0) bytes[at++] = MINUS;
    let rest = Math.abs(value);
    let digits = 1;
    for (let power = 10; power <= rest; power *= 10) digits++;
    const end = at + (scale === 0 ? digits : Math.max(digits, scale + 1) + 1);
    for (let index = end - 1; index >= at; index--) {
      if (scale > 0 && index === end - 1 - scale) bytes[index--] = POINT;
      const tenth = rest < 2 ** 31 ? (rest / 10) | 0 : Math.floor(rest / 10);
      bytes[index] = ZERO + (rest - 10 * tenth);
      rest = tenth;
    }
    this.#end(end);
  }

  timestamp({ midnight, before, after }: LocalDay, seconds: number, micros: number): void {
    let at = this.#letters(this.#begin(before.length + 15 + after.length), before);
    const bytes = this.#bytes;
    const clock = (seconds - midnight) | 0;
    this.#pair(at, (clock / 3_600) | 0);
    this.#pair(at + 3, ((clock / 60) | 0) % 60);
    this.#pair(at + 6, clock % 60);
    bytes[at + 2] = bytes[at + 5] = COLON;
    at += 8;
    if (micros > 0) {
      bytes[at] = POINT;
      this.#pair(at + 1, (micros / 10_000) | 0);
      this.#pair(at + 3, ((micros / 100) | 0) % 100);
      this.#pair(at + 5, micros % 100);
      for (at += 7; bytes[at - 1] === ZERO;) at--;
    }
    this.#end(this.#letters(at, after));
  }

  #pair(at: number, value: number): void {
    this.#bytes[at] = ZERO + ((value / 10) | 0);
    this.#bytes[at + 1] = ZERO + (value % 10);
  }

  #letters(at: number, text: string): number {
    for (let index = 0; index < text.length; index++) this.#bytes[at + index] = text.charCodeAt(index);
    return at + text.length;
  }

  /** Returns where a value of at most this size begins. */
  #begin(bytesMax: number): number {
    return this.#reserve(4 + bytesMax) + 4;
  }

  #end(end: number): void {
    this.#view.setInt32(this.#at, end - this.#at - 4);
    this.#at = end;
  }

  #reserve(count: number): number {
    if (this.#at + count > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(2 * this.#at + count);
      this.#bytes.copy(larger, 0, 0, this.#at);
      this.#bytes = larger;
      this.#view = new DataView(larger.buffer);
    }
    return this.#at;
  }
}
