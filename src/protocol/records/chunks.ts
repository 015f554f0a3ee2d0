import { once } from 'node:events';
import zlib, { createGunzip, createGzip } from 'node:zlib';
import { compress, decompress } from './compression.ts';
import { Compression } from './header.ts';
import { lz4Chunks } from './lz4.ts';
import { RecordsError } from './records-error.ts';
import { snappyChunks } from './snappy.ts';

/** Up to this size, data is compressed or decompressed in one step: another thread would cost more than it saves. */
const AT_ONCE_BYTES = 65_536;
const GROWN_BYTES_MAX = 512 << 10;
const CHUNK_BYTES = 128 << 10;
const LZ4_HEAD_BYTES = 7;
const LZ4_END_BYTES = 4;
const XERIAL_HEAD_BYTES = 16;

/**
 * Decompresses the records of a batch like `decompress`, but in pieces that take about a millisecond at most; gzip and
 * zstd run on another thread. A piece is valid until the next one is requested. Throws RecordsError.
 */
export async function* decompressChunks(codec: number, bytes: Buffer, bytesMax: number): AsyncGenerator<Buffer, void> {
  if (codec === Compression.None) {
    yield bytes;
    return;
  }
  if (bytes.length <= AT_ONCE_BYTES) {
    const whole = decompressAtOnce(codec, bytes, Math.min(bytesMax, GROWN_BYTES_MAX));
    if (whole !== undefined) {
      yield whole;
      return;
    }
  }
  if (codec === Compression.Lz4) yield* lz4Chunks(bytes, bytesMax);
  else if (codec === Compression.Snappy) yield* snappyChunks(bytes, bytesMax);
  else yield* inflateChunks(codec, bytes, bytesMax);
}

/** Undefined if the result is larger than `bytesMax`. */
function decompressAtOnce(codec: number, bytes: Buffer, bytesMax: number): Buffer | undefined {
  try {
    return decompress(codec, bytes, bytesMax);
  } catch (error) {
    if (error instanceof RecordsError && error.fault === 'too-large') return undefined;
    throw error;
  }
}

async function* inflateChunks(codec: number, bytes: Buffer, bytesMax: number): AsyncGenerator<Buffer, void> {
  let total = 0;
  // Node stops after each frame of zstd.
  for (let at = 0; at < bytes.length; ) {
    const stream = (codec === Compression.Gzip ? createGunzip : zlib.createZstdDecompress)({ chunkSize: CHUNK_BYTES });
    stream.end(bytes.subarray(at));
    try {
      for await (const chunk of stream as AsyncIterable<Buffer>) {
        total += chunk.length;
        if (total > bytesMax) throw new RecordsError('too-large', `compressed records of more than ${bytesMax} bytes`);
        yield chunk;
      }
    } catch (error) {
      if (error instanceof RecordsError) throw error;
      const reason = (error as Error).message;
      throw new RecordsError('undecodable', `records cannot be decompressed: ${reason}`, { cause: error });
    }
    // Gunzip has read all members, and ignores zeros behind them.
    if (codec === Compression.Gzip) return;
    if (stream.bytesWritten === 0) throw new RecordsError('undecodable', `compressed records that stop at ${at}`);
    at += stream.bytesWritten;
  }
}

/**
 * Compresses records that arrive in pieces to one result, like `compress`, without blocking the event loop or holding
 * all pieces in memory.
 */
export class ChunkCompressor {
  readonly #codec: Compression;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  readonly #out: Buffer[] = [];
  #stream: ReturnType<typeof createGzip> | ReturnType<typeof zlib.createZstdCompress> | undefined;

  constructor(codec: Compression) {
    this.#codec = codec;
  }

  /** Adds a piece of at most 64 KiB and takes ownership of it. */
  async add(piece: Buffer): Promise<void> {
    if (this.#codec !== Compression.None && this.#waitingBytes + piece.length > AT_ONCE_BYTES) await this.#compress();
    this.#waiting.push(piece);
    this.#waitingBytes += piece.length;
  }

  /** Returns all that was added, compressed. */
  async finish(): Promise<readonly Buffer[]> {
    if (this.#codec === Compression.None) return this.#waiting;
    if (this.#out.length === 0 && this.#stream === undefined) {
      return [compress(this.#codec, Buffer.concat(this.#waiting))];
    }
    await this.#compress();
    if (this.#stream !== undefined) {
      const ended = once(this.#stream, 'end');
      this.#stream.end();
      await ended;
    } else if (this.#codec === Compression.Lz4) this.#out.push(Buffer.alloc(LZ4_END_BYTES));
    return this.#out;
  }

  async #compress(): Promise<void> {
    const bytes = Buffer.concat(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    if (this.#codec === Compression.Gzip || this.#codec === Compression.Zstd) await this.#write(bytes);
    else {
      // The blocks of all pieces have the same size limit, so they can follow the header of the first piece.
      const isFirst = this.#out.length === 0;
      const framed = compress(this.#codec, bytes);
      const isLz4 = this.#codec === Compression.Lz4;
      const from = isFirst ? 0 : isLz4 ? LZ4_HEAD_BYTES : XERIAL_HEAD_BYTES;
      this.#out.push(framed.subarray(from, framed.length - (isLz4 ? LZ4_END_BYTES : 0)));
    }
  }

  async #write(bytes: Buffer): Promise<void> {
    if (this.#stream === undefined) {
      this.#stream = this.#codec === Compression.Gzip ? createGzip() : zlib.createZstdCompress();
      this.#stream.on('data', (chunk: Buffer) => this.#out.push(chunk));
    }
    if (!this.#stream.write(bytes)) await once(this.#stream, 'drain');
  }
}
