import { freeMemory } from '../../base/index.ts';
import { RecordsError, type RecordsFault } from './records-error.ts';

/** Short copies move this many bytes at a time, and so read and write up to as many behind their end. */
const STRIDE_BYTES = 16;
/** Above this length, a call of `memcpy` is faster than a loop. */
const SHORT_COPY_BYTES = 256;
const FIRST_BYTES = 32 << 10;
/** The size of a piece of output, where the format leaves a choice. */
export const PIECE_BYTES = 128 << 10;
/** Java's readers of gzip and snappy recurse for each empty stream, and some thousands overflow their stack. */
export const EMPTY_STREAMS_MAX = 1_000;

/**
 * Writes to a CodecOutput and pauses after each piece. Yields how many of the last bytes later pieces may refer to.
 * Throws RecordsError.
 */
export type Decoding = Generator<number, void>;

/** The growing buffer that a codec writes to. What lies behind `size` is left from earlier batches. */
export class CodecOutput {
  bytes: Buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  view = viewOf(this.bytes);
  size = 0;
  /** Bytes that were discarded from the start. */
  dropped = 0;
  /** Refuse forms that the decoders can read, but Kafka's Java consumer cannot. */
  isStrict = false;
  #bytesMax = 0;

  begin(bytesMax: number, isStrict = false): this {
    this.isStrict = isStrict;
    this.size = 0;
    this.dropped = 0;
    this.#bytesMax = bytesMax;
    return this;
  }

  /** Bytes that may still be written; negative if the limit is exceeded. */
  get room(): number {
    return this.#bytesMax - this.dropped - this.size;
  }

  /** Makes space for `length` more bytes. May replace `bytes` and `view`, and then frees their memory. */
  reserve(length: number): void {
    const needed = this.size + length;
    if (needed + STRIDE_BYTES <= this.bytes.length) return;
    const doubled = Math.min(2 * this.bytes.length, this.#bytesMax + 1);
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, doubled) + STRIDE_BYTES);
    this.bytes.copy(grown, 0, 0, this.size);
    freeMemory(this.bytes);
    this.bytes = grown;
    this.view = viewOf(grown);
  }

  append(bytes: Buffer): void {
    if (bytes.length > this.room) throw this.tooLarge();
    this.reserve(bytes.length);
    this.size += bytes.copy(this.bytes, this.size);
  }

  /** Discards all but the last `keptBytes`. */
  keepLast(keptBytes: number): void {
    const count = this.size - keptBytes;
    if (count <= 0) return;
    this.bytes.copyWithin(0, count, this.size);
    this.size = keptBytes;
    this.dropped += count;
  }

  /** Throws if the output is strict. `fault` gives the error code that Kafka returns for this form. */
  unreadableInJava(what: string, fault: RecordsFault = 'undecodable'): void {
    if (!this.isStrict) return;
    throw new RecordsError(fault, `Java consumers cannot read ${what}: change the producer's compression.`);
  }

  tooLarge(): RecordsError {
    return new RecordsError('too-large', `compressed data of more than ${this.#bytesMax} bytes when decompressed`);
  }
}

export function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Copies bytes of the input, which may be read up to `end`, to reserved space. */
export function copyLiterals(input: DataView, from: number, end: number, out: DataView, to: number, length: number) {
  if (length > SHORT_COPY_BYTES || from + length + STRIDE_BYTES > end) copyExactly(input, from, out, to, length);
  else copyWide(input, from, out, to, length);
}

/** Repeats the output from `distance` bytes back in reserved space. A match may be longer than its distance. */
export function copyMatch(out: DataView, to: number, distance: number, length: number): void {
  if (length > SHORT_COPY_BYTES || distance < 4) repeat(out, to, distance, length);
  else if (distance >= 8) copyWide(out, to - distance, out, to, length);
  else copyNarrow(out, to - distance, out, to, length);
}

/** Optimized code allocates no BigInt for this, and checks half as many bounds as with 32 bits. */
function copyWide(source: DataView, from: number, target: DataView, to: number, length: number): void {
  let at = 0;
  do {
    target.setBigInt64(to + at, source.getBigInt64(from + at, true), true);
    target.setBigInt64(to + at + 8, source.getBigInt64(from + at + 8, true), true);
    at += STRIDE_BYTES;
  } while (at < length);
}

function copyNarrow(source: DataView, from: number, target: DataView, to: number, length: number): void {
  for (let at = 0; at < length; at += STRIDE_BYTES) {
    target.setInt32(to + at, source.getInt32(from + at, true), true);
    target.setInt32(to + at + 4, source.getInt32(from + at + 4, true), true);
    target.setInt32(to + at + 8, source.getInt32(from + at + 8, true), true);
    target.setInt32(to + at + 12, source.getInt32(from + at + 12, true), true);
  }
}

function repeat(out: DataView, to: number, distance: number, length: number): void {
  // Each round doubles the bytes that can be copied, so that source and target never overlap.
  for (let copied = 0; copied < length; copied += distance + copied) {
    copyExactly(out, to - distance, out, to + copied, Math.min(distance + copied, length - copied));
  }
}

function copyExactly(source: DataView, from: number, target: DataView, to: number, length: number): void {
  if (length <= 4 * STRIDE_BYTES)
    for (let at = 0; at < length; at++) target.setUint8(to + at, source.getUint8(from + at));
  else
    new Uint8Array(target.buffer, target.byteOffset + to).set(
      new Uint8Array(source.buffer, source.byteOffset + from, length),
    );
}
