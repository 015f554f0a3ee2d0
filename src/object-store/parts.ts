import { copyToShared, freeOwnMemory } from '../base/index.ts';
import { wrongSize } from './keys.ts';

/** An error of the caller's own pieces, which no store explains as one of its own. */
class PartsError extends Error {}

/** Passes the pieces through and marks their error, so that {@link errorOfCaller} can recognize it. */
export async function* marked(parts: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  try {
    yield* parts;
  } catch (error) {
    throw new PartsError('the pieces failed', { cause: error });
  }
}

/** The error that the caller's pieces threw, or undefined if `error` comes from elsewhere. */
export function errorOfCaller(error: unknown): { readonly thrown: unknown } | undefined {
  return error instanceof PartsError ? { thrown: error.cause } : undefined;
}

/** Passes the pieces through; fails if their total size is not `sizeBytes`. */
export async function* exactly(pieces: AsyncIterable<Buffer>, key: string, sizeBytes: number): AsyncIterable<Buffer> {
  let given = 0;
  for await (const piece of pieces) {
    given += piece.length;
    if (given > sizeBytes) break;
    yield piece;
  }
  if (given !== sizeBytes) throw wrongSize(key, sizeBytes, given);
}

/** Fills memory of given sizes with pieces of other sizes. */
export class PieceReader {
  readonly #pieces: AsyncIterator<Buffer>;
  #piece: Buffer = Buffer.alloc(0);
  #position = 0;

  constructor(pieces: AsyncIterable<Buffer>) {
    this.#pieces = pieces[Symbol.asyncIterator]();
  }

  /** Frees the pieces. The caller knows that there are enough. */
  async fill(target: Uint8Array): Promise<void> {
    for (let filled = 0; filled < target.length;) {
      if (this.#position === this.#piece.length) {
        this.#piece = (await this.#pieces.next()).value;
        this.#position = 0;
      }
      const count = copyToShared(this.#piece, target, filled, this.#position);
      filled += count;
      this.#position += count;
      if (this.#position < this.#piece.length) continue;
      freeOwnMemory(this.#piece);
      this.#piece = Buffer.alloc(0);
      this.#position = 0;
    }
  }

  /** Lets the source finish, which fails if there is more. */
  async end(): Promise<void> {
    await this.#pieces.next();
  }

  async close(): Promise<void> {
    await this.#pieces.return?.();
  }
}

/**
 * Memory for parts that another thread sends. It is used again and again, because fresh memory costs a page fault for
 * each of its pages, and V8 runs a full collection for every 64 MB that threads hand over.
 */
export class PartMemory {
  readonly #free: SharedArrayBuffer[] = [];
  readonly #usualBytes: number;

  constructor(usualBytes: number) {
    this.#usualBytes = usualBytes;
  }

  async use<Result>(sizeBytes: number, act: (part: Uint8Array) => Promise<Result>): Promise<Result> {
    const isUsual = sizeBytes <= this.#usualBytes;
    const memory =
      (isUsual ? this.#free.pop() : undefined) ?? new SharedArrayBuffer(Math.max(sizeBytes, this.#usualBytes));
    try {
      return await act(new Uint8Array(memory, 0, sizeBytes));
    } finally {
      // The thread may still be sending what was cancelled. The store refuses that: the checksum was sent before.
      if (isUsual) this.#free.push(memory);
    }
  }
}

export function copyOf(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const copy = new Uint8Array(Buffer.allocUnsafeSlow(bytes.length).buffer as ArrayBuffer);
  copy.set(bytes);
  return copy;
}
