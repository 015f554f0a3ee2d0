import { crc32c } from '@node-rs/crc32';
import { assert, EXACT_MAX, NumberWriter } from '../../base/index.ts';
import { RemoteFormatError } from './format-error.ts';

const FIRST_BYTES = 1024;

// A packed object ends with a foot, so that the index of a segment can be found from the end of its object. Little
// endian:
//
// payload | 0 payload bytes u32 | 4 kind u8 | 5 version u8 | 6 zero u16 | 8 CRC-32C of payload and [0, 8) u32 | 12 magic u32

const MAGIC = 0x5243_4b43;
const FOOT_BYTES = 16;

/** The content type of a packed object. The numbers are stored: never reuse one. */
export const PackedKind = { Manifest: 1, SegmentIndex: 2 } as const;
export type PackedKind = (typeof PackedKind)[keyof typeof PackedKind];

/** Writes the payload of a packed object, and then its foot. */
export class PackedWriter extends NumberWriter {
  constructor() {
    super(FIRST_BYTES);
  }

  override uint(value: number): void {
    assert(Number.isSafeInteger(value), 'a packed number is an integer');
    super.uint(value);
  }

  /** An integer of 64 bits; small ones are short. */
  int64(value: number | bigint): void {
    if (typeof value === 'number' && value >= 0 && value < EXACT_MAX) this.uint(value + 1);
    else this.fullInt64(value);
  }

  /** Size of the result. */
  get sizeBytes(): number {
    return this.position + FOOT_BYTES;
  }

  /** Adds the foot and returns everything. */
  seal(kind: PackedKind, version: number): Buffer {
    this.reserve(FOOT_BYTES);
    const at = this.position;
    const bytes = this.bytes.subarray(0, at + FOOT_BYTES);
    bytes.writeUInt32LE(at, at);
    bytes.writeUInt32LE(kind | (version << 8), at + 4);
    bytes.writeUInt32LE(crc32c(bytes.subarray(0, at + 8)), at + 8);
    bytes.writeUInt32LE(MAGIC, at + 12);
    return bytes;
  }
}

/**
 * Reads what {@link PackedWriter} wrote, in the same order. Throws RemoteFormatError instead of reading past the end.
 */
export class PackedReader {
  readonly #bytes: Buffer;
  #position: number;
  readonly #end: number;
  readonly #what: string;

  /**
   * Checks the foot at the end of `bytes`. Bytes before the payload are ignored. `what` names the object in errors;
   * `versionMax` is the newest version that can be read.
   */
  constructor(bytes: Buffer, kind: PackedKind, versionMax: number, what: string) {
    this.#bytes = bytes;
    this.#what = what;
    this.#end = bytes.length - FOOT_BYTES;
    const payloadBytes = packedBytes(bytes) - FOOT_BYTES;
    this.#position = this.#end - payloadBytes;
    if (payloadBytes < 0 || this.#position < 0) throw this.damaged('its end is missing or damaged');
    if (crc32c(bytes.subarray(this.#position, this.#end + 8)) !== bytes.readUInt32LE(this.#end + 8)) {
      throw this.damaged('its checksum is wrong');
    }
    if (bytes[this.#end + 4] !== kind) throw this.damaged('it contains something else');
    const version = bytes[this.#end + 5]!;
    if (version > versionMax) {
      throw new RemoteFormatError(
        `${what} has version ${version}, which a later release of Chronik wrote: use that release or a later one.`,
      );
    }
  }

  get isAtEnd(): boolean {
    return this.#position === this.#end;
  }

  uint(): number {
    const bytes = this.#bytes;
    const end = this.#end;
    let value = 0;
    for (let scale = 1; this.#position < end; scale *= 128) {
      const byte = bytes[this.#position++]!;
      value += (byte & 127) * scale;
      if (value > Number.MAX_SAFE_INTEGER) break;
      if (byte < 128) return value;
    }
    throw this.damaged('a number is incomplete or too large');
  }

  int(): number {
    const value = this.uint();
    if (value === 0) return this.#bytes.readDoubleLE(this.#skip(8));
    return value % 2 === 1 ? (value - 1) / 2 : -value / 2;
  }

  /** A number up to 2^53 and a bigint beyond. */
  int64(): number | bigint {
    const value = this.uint();
    if (value !== 0) return value - 1;
    const exact = this.#bytes.readBigInt64LE(this.#skip(8));
    return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
  }

  text(): string {
    const length = this.uint();
    const from = this.#skip(length);
    return this.#bytes.toString('utf8', from, from + length);
  }

  /** A number of elements that need at least `bytesMin` each, so that a wrong one cannot ask for much memory. */
  count(bytesMin: number): number {
    const count = this.uint();
    if (count * bytesMin > this.#end - this.#position) throw this.damaged('a list is longer than the object');
    return count;
  }

  /** Creates the error to throw when the content contradicts itself. */
  damaged(reason: string): RemoteFormatError {
    return new RemoteFormatError(`${this.#what} is damaged: ${reason}.`);
  }

  #skip(count: number): number {
    const from = this.#position;
    if (count > this.#end - from) throw this.damaged('it ends too early');
    this.#position += count;
    return from;
  }
}

/** Size of the packed object at the end of `bytes`, with its foot; 0 if there is none. The foot suffices for this. */
export function packedBytes(bytes: Buffer): number {
  const at = bytes.length - FOOT_BYTES;
  return at < 0 || bytes.readUInt32LE(at + 12) !== MAGIC ? 0 : bytes.readUInt32LE(at) + FOOT_BYTES;
}
