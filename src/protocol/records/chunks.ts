import { CodecOutput } from './codec-output.ts';
import { compress, zlibCompressor } from './compression.ts';
import { Compression } from './header.ts';
import { LZ4_END_BYTES, LZ4_HEAD_BYTES } from './lz4.ts';
import type { ZlibContext } from './zlib-context.ts';

/** The most that is compressed in one step. */
const AT_ONCE_BYTES = 65_536;
const XERIAL_HEAD_BYTES = 16;

/**
 * Compresses records that arrive in pieces to one result, like `compress`, in short steps and without holding
 * all pieces in memory.
 */
export class ChunkCompressor {
  readonly #codec: Compression;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  readonly #out: Buffer[] = [];
  #stream: { readonly context: ZlibContext; readonly output: CodecOutput } | undefined;

  constructor(codec: Compression) {
    this.#codec = codec;
  }

  /** Adds a piece of at most 64 KiB and takes ownership of it. */
  async add(piece: Buffer): Promise<void> {
    if (this.#codec !== Compression.None && this.#waitingBytes + piece.length > AT_ONCE_BYTES) this.#compress(false);
    this.#waiting.push(piece);
    this.#waitingBytes += piece.length;
  }

  /** Returns all that was added, compressed. */
  async finish(): Promise<readonly Buffer[]> {
    if (this.#codec === Compression.None) return this.#waiting;
    if (this.#out.length === 0 && this.#stream === undefined) {
      return [compress(this.#codec, Buffer.concat(this.#waiting))];
    }
    this.#compress(true);
    return this.#out;
  }

  #compress(isLast: boolean): void {
    const bytes = Buffer.concat(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    if (this.#codec === Compression.Gzip || this.#codec === Compression.Zstd) {
      this.#stream ??= {
        context: zlibCompressor(this.#codec),
        output: new CodecOutput().begin(Number.POSITIVE_INFINITY),
      };
      const { context, output } = this.#stream;
      context.compress(bytes, output, isLast);
      if (isLast) this.#out.push(output.bytes.subarray(0, output.size));
    } else {
      // The blocks of all pieces have the same size limit, so they can follow the header of the first piece.
      const isFirst = this.#out.length === 0;
      const framed = compress(this.#codec, bytes);
      const isLz4 = this.#codec === Compression.Lz4;
      const from = isFirst ? 0 : isLz4 ? LZ4_HEAD_BYTES : XERIAL_HEAD_BYTES;
      this.#out.push(framed.subarray(from, framed.length - (isLz4 && !isLast ? LZ4_END_BYTES : 0)));
    }
  }
}
