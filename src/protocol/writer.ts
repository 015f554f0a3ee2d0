import { type Uuid, ZERO_UUID } from '../base/index.ts';
import { CodecError } from './codec-error.ts';

/** The value of a `records` field: one buffer, or the parts that a log read returned, in order. */
export type RecordsInput = Buffer | readonly Buffer[] | null;

const STRING_BYTES_MAX = 0x7fff;
const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);
const FRAME_SIZE_BYTES = 4;
/** Up to this many UTF-16 units, a loop is faster than a call of native code. */
const SHORT_STRING = 48;
/** If a slab has less room than this, the next message starts in a new one. */
const SLAB_REST_BYTES = 512;

interface Insert {
  /** Position in the message's own bytes. */
  readonly at: number;
  readonly buffer: Buffer;
}

/** An array whose items exist only in their encoded form, made before the message to which they belong. */
export class EncodedItems<Item> extends Array<Item> {
  readonly #chunks: readonly Buffer[];
  readonly #errorCodes: readonly number[];

  /** `chunks`: the encodings of `length` items, one after the other. `errorCodes`: the errors in them. */
  constructor(length: number, chunks: readonly Buffer[], errorCodes: readonly number[] = []) {
    super(length);
    this.#chunks = chunks;
    this.#errorCodes = errorCodes;
  }

  writeTo(writer: Writer): void {
    for (const chunk of this.#chunks) writer.raw(chunk);
    for (const errorCode of this.#errorCodes) writer.onErrorCode?.(errorCode);
  }
}

export interface WriterOptions {
  /** Size of the buffers (slabs) into which messages are written one after the other. Default 65,536. */
  readonly slabBytes?: number;
  /** Byte fields of at least this size become chunks of their own instead of being copied. Default 4,096. */
  readonly passThroughBytesMin?: number;
  /** Called for each error code other than NONE, at any depth of a message. */
  readonly onErrorCode?: (errorCode: number) => void;
}

/**
 * Writes messages one after the other into its own buffers. `take` returns a message as views of them and starts the
 * next one. Large byte fields are not copied, so they must not change until the message has been sent. Integers are
 * written modulo their width, except int64, which is clamped.
 */
export class Writer {
  readonly onErrorCode: WriterOptions['onErrorCode'];
  readonly #slabBytes: number;
  readonly #passThroughBytesMin: number;
  #slab: Buffer;
  #view: DataView;
  /** Start of the current message in the slab, including room for the frame's size. */
  #start = 0;
  #position = FRAME_SIZE_BYTES;
  #inserts: Insert[] = [];
  #insertedBytes = 0;

  constructor(options?: WriterOptions) {
    this.onErrorCode = options?.onErrorCode;
    this.#slabBytes = options?.slabBytes ?? 65536;
    this.#passThroughBytesMin = options?.passThroughBytesMin ?? 4096;
    this.#slab = Buffer.allocUnsafeSlow(this.#slabBytes);
    this.#view = viewOf(this.#slab);
  }

  /** Size of the current message without the four bytes for the frame's size. */
  get sizeBytes(): number {
    return this.#position - this.#start - FRAME_SIZE_BYTES + this.#insertedBytes;
  }

  /** Returns the chunks of the current message in order, and starts the next message. */
  take(): Buffer[] {
    return this.#finish(this.#start + FRAME_SIZE_BYTES);
  }

  /** Like {@link take}, with the message's size as int32 in front: ready for the socket. */
  takeFrame(): Buffer[] {
    this.#view.setInt32(this.#start, this.sizeBytes);
    return this.#finish(this.#start);
  }

  /** Returns the message as one buffer. Copies it only if it has byte fields in chunks of their own. */
  takeBuffer(): Buffer {
    const chunks = this.take();
    return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
  }

  /** Discards the current message, for example when writing it has failed. */
  discard(): void {
    this.#position = this.#start + FRAME_SIZE_BYTES;
    this.#inserts = [];
    this.#insertedBytes = 0;
  }

  int8(value: number): void {
    this.#byte(value);
  }

  int16(value: number): void {
    const at = this.#reserve(2);
    this.#view.setInt16(at, value);
  }

  errorCode(value: number): void {
    this.int16(value);
    if (value !== 0) this.onErrorCode?.(value);
  }

  uint16(value: number): void {
    this.int16(value);
  }

  int32(value: number): void {
    const at = this.#reserve(4);
    this.#view.setInt32(at, value);
  }

  uint32(value: number): void {
    this.int32(value);
  }

  int64(value: number | bigint): void {
    const at = this.#reserve(8);
    if (typeof value === 'bigint') {
      this.#view.setBigInt64(at, value > INT64_MAX ? INT64_MAX : value < INT64_MIN ? INT64_MIN : value);
    } else if (value >= 0x8000000000000000) {
      this.#view.setBigInt64(at, INT64_MAX);
    } else if (value <= -0x8000000000000000) {
      this.#view.setBigInt64(at, INT64_MIN);
    } else {
      const high = Math.floor(value / 0x100000000);
      this.#view.setInt32(at, high);
      this.#view.setUint32(at + 4, value - high * 0x100000000);
    }
  }

  float64(value: number): void {
    const at = this.#reserve(8);
    this.#view.setFloat64(at, value);
  }

  bool(value: boolean): void {
    this.#byte(value ? 1 : 0);
  }

  uuid(value: Uuid): void {
    const at = this.#reserve(16);
    if (value === ZERO_UUID) this.#slab.fill(0, at, at + 16);
    else if (value.length !== 22 || this.#slab.write(value, at, 16, 'base64url') !== 16) {
      throw new CodecError(`"${value}" is not a uuid in base64url of 22 characters`);
    }
  }

  uvarint(value: number): void {
    let at = this.#reserve(5);
    let rest = value >>> 0;
    while (rest > 0x7f) {
      this.#slab[at++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#slab[at++] = rest;
    this.#position = at;
  }

  string(value: string): void {
    if (value.length <= SHORT_STRING) {
      const at = this.#reserve(2 + 3 * value.length);
      const length = this.#text(value, at + 2);
      this.#view.setInt16(at, length);
      this.#position = at + 2 + length;
      return;
    }
    const length = textBytes(value);
    this.int16(length);
    const at = this.#reserve(length);
    this.#slab.write(value, at, length, 'utf8');
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1);
    else this.string(value);
  }

  compactString(value: string): void {
    if (value.length <= 42) {
      const at = this.#reserve(1 + 3 * value.length);
      const length = this.#text(value, at + 1);
      this.#slab[at] = length + 1;
      this.#position = at + 1 + length;
      return;
    }
    const length = textBytes(value);
    this.uvarint(length + 1);
    const at = this.#reserve(length);
    this.#slab.write(value, at, length, 'utf8');
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.#byte(0);
    else this.compactString(value);
  }

  bytes(value: Buffer): void {
    this.int32(value.length);
    this.#append(value);
  }

  nullableBytes(value: Buffer | null): void {
    if (value === null) this.int32(-1);
    else this.bytes(value);
  }

  compactBytes(value: Buffer): void {
    this.uvarint(value.length + 1);
    this.#append(value);
  }

  compactNullableBytes(value: Buffer | null): void {
    if (value === null) this.#byte(0);
    else this.compactBytes(value);
  }

  records(value: RecordsInput): void {
    if (value === null) this.int32(-1);
    else if (Buffer.isBuffer(value)) this.bytes(value);
    else {
      this.int32(totalBytes(value));
      for (const part of value) this.#append(part);
    }
  }

  compactRecords(value: RecordsInput): void {
    if (value === null) this.#byte(0);
    else if (Buffer.isBuffer(value)) this.compactBytes(value);
    else {
      this.uvarint(totalBytes(value) + 1);
      for (const part of value) this.#append(part);
    }
  }

  /** -1 for null. */
  arrayLength(length: number): void {
    this.int32(length);
  }

  /** -1 for null. */
  compactArrayLength(length: number): void {
    this.uvarint(length + 1);
  }

  /** Writes bytes without a length. */
  raw(value: Buffer): void {
    this.#append(value);
  }

  /** Starts a tagged field. Pass the result to {@link endTag} after writing its value. */
  beginTag(tag: number): number {
    this.uvarint(tag);
    const at = this.#reserve(1);
    return at + 1 - this.#start;
  }

  /** Ends a tagged field: writes its size in front of its value. */
  endTag(mark: number): void {
    let size = this.#position - this.#start - mark;
    for (const insert of this.#inserts) if (insert.at >= mark) size += insert.buffer.length;
    if (size < 0x80) {
      this.#slab[this.#start + mark - 1] = size;
      return;
    }
    const extra = uvarintBytes(size) - 1;
    this.#reserve(extra);
    const from = this.#start + mark;
    this.#slab.copyWithin(from + extra, from, this.#position - extra);
    this.#inserts = this.#inserts.map((insert) =>
      insert.at >= mark ? { at: insert.at + extra, buffer: insert.buffer } : insert,
    );
    const end = this.#position;
    this.#position = from - 1;
    this.uvarint(size);
    this.#position = end;
  }

  #byte(value: number): void {
    const at = this.#reserve(1);
    this.#slab[at] = value;
  }

  #append(value: Buffer): void {
    if (value.length >= this.#passThroughBytesMin) {
      this.#inserts.push({ at: this.#position - this.#start, buffer: value });
      this.#insertedBytes += value.length;
      return;
    }
    const at = this.#reserve(value.length);
    value.copy(this.#slab, at);
  }

  /** Writes text, for which there must be room, and returns its length in bytes. */
  #text(value: string, at: number): number {
    const slab = this.#slab;
    for (let i = 0; i < value.length; i++) {
      const unit = value.charCodeAt(i);
      if (unit > 0x7f) return slab.write(value, at, 'utf8');
      slab[at + i] = unit;
    }
    return value.length;
  }

  /** May move the message to another slab: read `#slab` and `#view` only afterwards. */
  #reserve(length: number): number {
    if (length > this.#slab.length - this.#position) this.#grow(length);
    const at = this.#position;
    this.#position = at + length;
    return at;
  }

  /**
   * Moves the current message to a new slab with room for `length` more bytes. Finished messages stay in the old one.
   */
  #grow(length: number): void {
    const written = this.#position - this.#start;
    const slab = Buffer.allocUnsafeSlow(Math.max(this.#slabBytes, 2 * (written + length)));
    this.#slab.copy(slab, 0, this.#start, this.#position);
    this.#slab = slab;
    this.#view = viewOf(slab);
    this.#start = 0;
    this.#position = written;
  }

  #finish(from: number): Buffer[] {
    const slab = this.#slab;
    const chunks: Buffer[] = [];
    let at = from;
    for (const insert of this.#inserts) {
      const end = this.#start + insert.at;
      if (end > at) chunks.push(slab.subarray(at, end));
      chunks.push(insert.buffer);
      at = end;
    }
    if (this.#position > at || chunks.length === 0) chunks.push(slab.subarray(at, this.#position));
    this.#beginNext();
    return chunks;
  }

  #beginNext(): void {
    this.#start = this.#position;
    if (this.#slab.length - this.#start < SLAB_REST_BYTES) {
      this.#slab = Buffer.allocUnsafeSlow(this.#slabBytes);
      this.#view = viewOf(this.#slab);
      this.#start = 0;
    }
    this.discard();
  }
}

/** Whether the value is the largest int64, exactly or as the nearest double. */
export function isInt64Max(value: number | bigint): boolean {
  return typeof value === 'bigint' ? value >= INT64_MAX : value >= 0x8000000000000000;
}

function viewOf(slab: Buffer): DataView {
  return new DataView(slab.buffer, slab.byteOffset, slab.byteLength);
}

function textBytes(value: string): number {
  const length = Buffer.byteLength(value, 'utf8');
  if (length > STRING_BYTES_MAX)
    throw new CodecError(`string of ${length} bytes; at most ${STRING_BYTES_MAX} can be sent`);
  return length;
}

function totalBytes(parts: readonly Buffer[]): number {
  let total = 0;
  for (const part of parts) total += part.length;
  return total;
}

function uvarintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value >>> 7; rest > 0; rest >>>= 7) bytes++;
  return bytes;
}
