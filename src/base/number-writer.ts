import { assert } from './assert.ts';

/** Largest encoded size of a number. */
const NUMBER_BYTES_MAX = 9;
/** Largest value for which twice the value plus one is still exact. */
export const EXACT_MAX = 2 ** 52 - 1;

/** Appends numbers in as few bytes as they need (7 bits each, lowest first) to a buffer that grows. */
export class NumberWriter {
  bytes: Buffer;
  position = 0;

  constructor(firstBytes: number) {
    this.bytes = Buffer.allocUnsafeSlow(firstBytes);
  }

  /** Makes room for `count` more bytes. */
  reserve(count: number): void {
    if (this.position + count <= this.bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(this.bytes.length * 2, this.position + count));
    this.bytes.copy(grown, 0, 0, this.position);
    this.bytes = grown;
  }

  /** Writes an unsigned integer from 0 to 2^53. */
  uint(value: number): void {
    assert(value >= 0, 'a packed number is not negative');
    this.reserve(NUMBER_BYTES_MAX);
    let rest = value;
    while (rest >= 0x8000_0000) {
      this.bytes[this.position++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    while (rest >= 128) {
      this.bytes[this.position++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.bytes[this.position++] = rest;
  }

  /**
   * Encodes any number: small integers of either sign are short; numbers that are not exact integers take nine bytes.
   */
  int(value: number): void {
    if (Number.isInteger(value) && Math.abs(value) <= EXACT_MAX) {
      this.uint(value >= 0 ? value * 2 + 1 : -value * 2);
      return;
    }
    this.uint(0);
    this.reserve(8);
    this.position = this.bytes.writeDoubleLE(value, this.position);
  }

  /** Writes a zero, with which no short form begins, and then all 64 bits. */
  protected fullInt64(value: number | bigint): void {
    this.uint(0);
    this.reserve(8);
    this.position = this.bytes.writeBigInt64LE(BigInt(value), this.position);
  }

  /** Adds what another writer has written. */
  packed(bytes: Buffer): void {
    this.reserve(bytes.length);
    this.position += bytes.copy(this.bytes, this.position);
  }

  text(value: string): void {
    const length = Buffer.byteLength(value);
    this.uint(length);
    this.reserve(length);
    this.position += this.bytes.write(value, this.position);
  }
}
