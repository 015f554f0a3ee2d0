import { freeMemory } from '../../base/index.ts';
import { CodecOutput, type Decoding } from './codec-output.ts';
import { decodeGzip } from './gzip.ts';
import { Compression } from './header.ts';
import { compressLz4, decodeLz4 } from './lz4.ts';
import { RecordsError } from './records-error.ts';
import { compressSnappy, decodeSnappy } from './snappy.ts';
import { ZlibContext } from './zlib-context.ts';
import { decodeZstd } from './zstd.ts';

/** A thread keeps one output of up to this size: fresh memory costs more in page faults and collections than decoding. */
const KEPT_BYTES_MAX = 8 << 20;
let kept: CodecOutput | undefined;

/** Compresses the records of a batch. `isLargeLog` has zstd search longer. */
export function compress(codec: Compression, bytes: Buffer, isLargeLog = false): Buffer {
  if (codec === Compression.None) return bytes;
  if (codec === Compression.Snappy) return compressSnappy(bytes);
  if (codec === Compression.Lz4) return compressLz4(bytes);
  const output = takeOutput(Number.POSITIVE_INFINITY);
  zlibCompressor(codec, isLargeLog).compress(ArrayBuffer.isView(bytes) ? bytes : Buffer.from(bytes), output, true);
  return resultOf(output);
}

export function zlibCompressor(
  codec: typeof Compression.Gzip | typeof Compression.Zstd,
  isLargeLog = false,
): ZlibContext {
  return ZlibContext.take(codec === Compression.Gzip ? 'gzip' : isLargeLog ? 'zstdCompressLogs' : 'zstdCompress');
}

/**
 * Decompresses the records of a batch; uncompressed bytes are returned as they are. Throws RecordsError: 'too-large' if
 * the result is larger than `bytesMax` (at most about twice as much is allocated), 'unknown-codec' for an unknown
 * codec, and 'undecodable' if the bytes cannot be decompressed.
 */
export function decompress(codec: number, bytes: Buffer, bytesMax: number): Buffer {
  return codec === Compression.None ? bytes : resultOf(decodeAll(codec, bytes, bytesMax));
}

/**
 * Like {@link decompress}, without allocating: `records` is valid only until `use` returns. For `isStrict`, see
 * InspectOptions.
 */
export function withDecompressed<Result>(
  codec: number,
  bytes: Buffer,
  bytesMax: number,
  use: (records: Buffer) => Result,
  isStrict = false,
): Result {
  if (codec === Compression.None) return use(bytes);
  const output = decodeAll(codec, bytes, bytesMax, isStrict);
  try {
    return use(output.bytes.subarray(0, output.size));
  } finally {
    release(output);
  }
}

/**
 * Like {@link decompress}, but in pieces, so that the caller can pause and need not hold all records. A piece is valid
 * until the next one is requested. Does not verify LZ4's checksum of a content that has several pieces.
 */
export function* decompressChunks(codec: number, bytes: Buffer, bytesMax: number): Generator<Buffer, void> {
  if (codec === Compression.None) return yield bytes;
  const output = takeOutput(bytesMax);
  try {
    let from = 0;
    for (const neededBytes of decode(codec, bytes, output)) {
      yield output.bytes.subarray(from, output.size);
      if (output.size > 2 * neededBytes) output.keepLast(neededBytes);
      from = output.size;
    }
  } finally {
    release(output);
  }
}

function decode(codec: number, bytes: Buffer, output: CodecOutput): Decoding {
  switch (codec) {
    case Compression.Gzip:
      return decodeGzip(bytes, output);
    case Compression.Snappy:
      return decodeSnappy(bytes, output);
    case Compression.Lz4:
      return decodeLz4(bytes, output);
    case Compression.Zstd:
      return decodeZstd(bytes, output);
    default:
      throw new RecordsError('unknown-codec', `compression codec ${codec} is not known`);
  }
}

function decodeAll(codec: number, bytes: Buffer, bytesMax: number, isStrict = false): CodecOutput {
  const output = takeOutput(bytesMax, isStrict);
  try {
    for (const _ of decode(codec, bytes, output));
    return output;
  } catch (error) {
    release(output);
    throw error;
  }
}

function takeOutput(bytesMax: number, isStrict = false): CodecOutput {
  const output = kept ?? new CodecOutput();
  kept = undefined;
  return output.begin(bytesMax, isStrict);
}

function release(output: CodecOutput): void {
  if (output.bytes.length <= KEPT_BYTES_MAX) kept = output;
  else freeMemory(output.bytes);
}

/** Ends the use of an output, and returns its content in memory that belongs to the caller. */
function resultOf(output: CodecOutput): Buffer {
  const content = output.bytes.subarray(0, output.size);
  if (content.length > KEPT_BYTES_MAX) return content;
  const copy = Buffer.from(content);
  release(output);
  return copy;
}
