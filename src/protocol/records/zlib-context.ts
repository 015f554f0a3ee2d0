/**
 * Runs Node's gzip and zstd on the calling thread, with contexts that are used again. Node's functions create a context
 * and buffers for each call, which costs several times the work on a small batch, and its streams run in the thread pool
 * that disk writes wait for. So this uses the undocumented handle of a stream, and the functions only if there is none.
 */
// Not zstd by name: an old Node.js would fail before base/node-version.ts can give the reason.
import zlib from 'node:zlib';
import { type CodecOutput, type Decoding, PIECE_BYTES } from './codec-output.ts';
import { RecordsError } from './records-error.ts';

interface Handle {
  writeSync(flush: number, input: Buffer, from: number, length: number, out: Buffer, to: number, room: number): void;
  onerror: (message: string) => void;
}

interface Stream extends zlib.Zlib {
  reset?(): void;
  readonly _handle?: Handle;
  /** After a write: the unused bytes of the output, and those of the input. */
  readonly _writeState?: Uint32Array;
}

const { Z_FINISH, Z_NO_FLUSH, ZSTD_e_continue, ZSTD_e_end } = zlib.constants;

const ZSTD = {
  create: 'createZstdCompress',
  sync: 'zstdCompressSync',
  more: ZSTD_e_continue,
  last: ZSTD_e_end,
} as const;
/**
 * For megabytes of log lines, which take a seventh less space than by default, in three times as long. Short matches in
 * ids are chance, and cost more than their digits.
 */
const LOG_PARAMETERS = {
  [zlib.constants.ZSTD_c_compressionLevel]: 6,
  [zlib.constants.ZSTD_c_searchLog]: 4,
  [zlib.constants.ZSTD_c_hashLog]: 17,
  [zlib.constants.ZSTD_c_minMatch]: 7,
  [zlib.constants.ZSTD_c_windowLog]: 22,
};
const GZIP = { more: Z_NO_FLUSH, last: Z_FINISH, resets: true, options: {} } as const;

/** `more` and `last` are flush modes. zstd is ready after each whole frame, and its reset would allocate a new context. */
const MODES = {
  gzip: { create: 'createGzip', sync: 'gzipSync', ...GZIP },
  gunzip: { create: 'createGunzip', sync: 'gunzipSync', ...GZIP },
  zstdCompress: { ...ZSTD, resets: false, options: {} },
  zstdCompressLogs: { ...ZSTD, resets: false, options: { params: LOG_PARAMETERS } },
  zstdDecompress: {
    create: 'createZstdDecompress',
    sync: 'zstdDecompressSync',
    more: ZSTD_e_continue,
    last: ZSTD_e_continue,
    resets: false,
    options: {},
  },
} as const;

type Mode = keyof typeof MODES;

/** A context of zstd keeps the window that it has filled, up to 128 MiB. It is not used again after more output than this. */
const REUSED_BYTES_MAX = 8 << 20;
/** More than a compressor holds back between two calls, with its headers. */
const HELD_BYTES_MAX = 256 << 10;

const idle: Partial<Record<Mode, ZlibContext | undefined>> = {};

/** Compresses or decompresses one gzip stream or zstd frame. */
export class ZlibContext {
  readonly #mode: Mode;
  readonly #stream: Stream;
  readonly #handle: Handle | undefined;
  /** Without a handle: the pieces to compress. */
  readonly #pieces: Buffer[] = [];
  #hasInput = false;
  #error: string | undefined;

  /** The context belongs to the caller until its stream or frame ends. */
  static take(mode: Mode): ZlibContext {
    const context = idle[mode] ?? new ZlibContext(mode);
    idle[mode] = undefined;
    return context;
  }

  private constructor(mode: Mode) {
    this.#mode = mode;
    this.#stream = zlib[MODES[mode].create](MODES[mode].options);
    const { _handle: handle, _writeState: state } = this.#stream;
    if (typeof handle?.writeSync !== 'function' || state?.length !== 2) return;
    this.#handle = handle;
    handle.onerror = (message) => {
      this.#error = message;
    };
  }

  compress(piece: Buffer, output: CodecOutput, isLast: boolean): void {
    this.#hasInput ||= piece.length > 0;
    // In Node.js 26, a zstd context that has ended a frame writes nothing for an empty one.
    if (this.#handle === undefined || !this.#hasInput) {
      if (piece.length > 0) this.#pieces.push(piece);
      if (isLast)
        output.append(zlib[MODES[this.#mode].sync](Buffer.concat(this.#pieces.splice(0)), MODES[this.#mode].options));
    } else {
      // Enough for any input. A second call could not tell whether the frame has ended, and would begin another.
      const room = piece.length + (piece.length >>> 3) + HELD_BYTES_MAX;
      this.#write(MODES[this.#mode][isLast ? 'last' : 'more'], piece, 0, output, room);
    }
    if (isLast) this.#release(true);
  }

  /** For zstd, `input` must be exactly one frame: the rest of an unfinished one would be taken from the next batch. */
  *decompress(input: Buffer, output: CodecOutput): Decoding {
    let isReusable = false;
    try {
      if (this.#handle === undefined) {
        output.append(zlib[MODES[this.#mode].sync](input, { maxOutputLength: Math.max(1, output.room) }));
        yield 0;
      }
      for (let at = 0, hasMore = this.#handle !== undefined; hasMore;) {
        const room = Math.max(1, Math.min(PIECE_BYTES, Math.floor(output.room) + 1)) || 1;
        const fullSize = output.size + room;
        at = this.#write(MODES[this.#mode].last, input, at, output, room);
        if (output.room < 0) throw output.tooLarge();
        hasMore = output.size === fullSize;
        yield 0;
      }
      isReusable = output.dropped + output.size <= REUSED_BYTES_MAX;
    } catch (cause) {
      if (cause instanceof RecordsError) throw cause;
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code === 'ERR_BUFFER_TOO_LARGE') throw output.tooLarge();
      const name = this.#mode === 'gunzip' ? 'gzip' : 'zstd';
      throw new RecordsError('undecodable', `${name} data cannot be decompressed: ${message}`, { cause });
    } finally {
      this.#release(isReusable);
    }
  }

  /** Adds up to `room` bytes to the output. Returns the position up to which the input was used. */
  #write(flush: number, input: Buffer, from: number, output: CodecOutput, room: number): number {
    // The native call would abort the process.
    if (!ArrayBuffer.isView(input)) throw new TypeError('the data must be a Buffer');
    output.reserve(room);
    this.#handle!.writeSync(flush, input, from, input.length - from, output.bytes, output.size, room);
    if (this.#error !== undefined) throw new Error(this.#error);
    const state = this.#stream._writeState!;
    output.size += room - state[0]!;
    return input.length - state[1]!;
  }

  #release(isReusable: boolean): void {
    if (isReusable && idle[this.#mode] === undefined) {
      if (MODES[this.#mode].resets) this.#stream.reset!();
      this.#hasInput = false;
      idle[this.#mode] = this;
    } else this.#stream.close();
  }
}
