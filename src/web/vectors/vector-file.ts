// A file of vectors: a JSON head, then the offsets and codes that every search reads, then the exact vectors.
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { crc32c } from '@node-rs/crc32';
import { DamagedStoreError } from '../store/index.ts';
import { CODE_NUMBERS, type Codes, codeBytes, encode } from './codes.ts';

/** The length and the checksum of the head. */
const START_BYTES = 8;
/** Before each vector: its checksum, and the lowest 32 bits of its record's timestamp. */
const ROW_START_BYTES = 8;

export interface VectorRow {
  readonly offset: number;
  /** See {@link stampOf}. */
  readonly stamp: number;
  readonly vector: Float32Array;
}

/** The vectors of some offsets, and the records among them that have failed to get one. */
export interface VectorRows {
  readonly rows: readonly VectorRow[];
  readonly failedOffsets: readonly number[];
  /** Why and when the last of them has failed. */
  readonly failure: { readonly reason: string; readonly ms: number } | null;
}

export interface Head extends Omit<VectorRows, 'rows'> {
  readonly count: number;
  readonly dimensions: number;
  readonly codesCrc: number;
}

export interface RowCodes extends Codes {
  readonly offsets: Float64Array;
}

/** Tells a record from one that had its offset before a recovery. */
export function stampOf(timestamp: number): number {
  return timestamp >>> 0;
}

export function vectorFileBytes({ rows, failedOffsets, failure }: VectorRows): Buffer {
  const dimensions = rows[0]?.vector.length ?? 0;
  const { center, numbers, bits } = encode(
    rows.map(({ vector }) => vector),
    dimensions,
  );
  const codes = Buffer.concat([Float64Array.from(rows, ({ offset }) => offset), center, numbers, bits].map(bytesOf));
  const head: Head = { count: rows.length, dimensions, codesCrc: crc32c(codes), failedOffsets, failure };
  const text = Buffer.from(JSON.stringify(head));
  const rowBytes = ROW_START_BYTES + 4 * dimensions;
  const bytes = Buffer.allocUnsafe(START_BYTES + text.length + codes.length + rows.length * rowBytes);
  bytes.writeUInt32LE(text.length);
  let at = bytes.writeUInt32LE(crc32c(text), 4);
  at += text.copy(bytes, at);
  at += codes.copy(bytes, at);
  for (const { stamp, vector } of rows) {
    bytes.set(bytesOf(vector), bytes.writeUInt32LE(stamp, at + 4));
    bytes.writeUInt32LE(crc32c(bytes.subarray(at + 4, at + rowBytes)), at);
    at += rowBytes;
  }
  return bytes;
}

function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** An open file. It stays readable when it is deleted. Throws DamagedStoreError, with the path as its cause. */
export class VectorFile implements Disposable {
  readonly path: string;
  readonly head: Head;
  /** The vector that `read` has read last. */
  readonly vector: Float32Array;
  readonly codesBytes: number;
  readonly #handle: number;
  readonly #codesAt: number;
  readonly #row: Buffer;
  readonly #checked: Buffer;

  constructor(path: string) {
    this.path = path;
    this.#handle = openSync(path, 'r');
    try {
      const start = this.#read(0, START_BYTES);
      if (start.readUInt32LE() === 0 || start.readUInt32LE() > fstatSync(this.#handle).size) throw this.#damage();
      const text = this.#read(START_BYTES, start.readUInt32LE(), start.readUInt32LE(4));
      this.head = JSON.parse(text.toString()) as Head;
      this.#codesAt = START_BYTES + text.length;
    } catch (error) {
      closeSync(this.#handle);
      throw error;
    }
    const { count, dimensions } = this.head;
    this.codesBytes = 4 * dimensions + count * (8 + 4 * CODE_NUMBERS + codeBytes(dimensions));
    this.#row = Buffer.allocUnsafeSlow(ROW_START_BYTES + 4 * dimensions);
    this.#checked = this.#row.subarray(4);
    this.vector = new Float32Array(this.#row.buffer, ROW_START_BYTES);
  }

  codes(): RowCodes {
    const { count, dimensions, codesCrc } = this.head;
    const { buffer } = this.#read(this.#codesAt, this.codesBytes, codesCrc);
    const offsets = new Float64Array(buffer, 0, count);
    const center = new Float32Array(buffer, offsets.byteLength, dimensions);
    const numbers = new Float32Array(buffer, center.byteOffset + center.byteLength, count * CODE_NUMBERS);
    return { offsets, center, numbers, bits: new Uint8Array(buffer, numbers.byteOffset + numbers.byteLength) };
  }

  /** Reads a row into `vector`, and returns its stamp. */
  read(row: number): number {
    const bytes = this.#row;
    const length = readSync(this.#handle, bytes, 0, bytes.length, this.#codesAt + this.codesBytes + row * bytes.length);
    if (length < bytes.length || crc32c(this.#checked) !== bytes.readUInt32LE()) throw this.#damage();
    return bytes.readUInt32LE(4);
  }

  rows(): VectorRow[] {
    return Array.from(this.codes().offsets, (offset, row) => ({
      offset,
      stamp: this.read(row),
      vector: this.vector.slice(),
    }));
  }

  [Symbol.dispose](): void {
    closeSync(this.#handle);
  }

  #read(at: number, length: number, crc?: number): Buffer {
    const bytes = Buffer.allocUnsafeSlow(length);
    const isWhole = readSync(this.#handle, bytes, 0, length, at) === length;
    if (!isWhole || (crc !== undefined && crc32c(bytes) !== crc)) throw this.#damage();
    return bytes;
  }

  #damage(): DamagedStoreError {
    return new DamagedStoreError(`${this.path} is cut off, or does not match its checksum`, { cause: this.path });
  }
}
