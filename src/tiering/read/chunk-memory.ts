/** Size of the chunks in which records are loaded and cached, unless a single batch is larger. */
export const CHUNK_BYTES = 4 << 20;
/** Smaller chunks would leave too much of a buffer unused. */
const USED_BYTES_MIN = (CHUNK_BYTES * 3) / 4;
/** A chunk usually leaves the cache because another one comes, so few buffers wait. */
const SPARES_MAX = 4;

/**
 * Buffers for chunks of the usual size, which are used again and again. Fresh memory costs a page fault for each of its
 * pages, and V8 runs a full collection for every 64 MB that threads hand over; so they are shared with the store's
 * thread.
 */
export class ChunkMemory {
  #spares: SharedArrayBuffer[] = [];

  /** Undefined if the chunk is not of the usual size. */
  take(sizeBytes: number): Buffer | undefined {
    if (sizeBytes < USED_BYTES_MIN || sizeBytes > CHUNK_BYTES) return undefined;
    return Buffer.from(this.#spares.pop() ?? new SharedArrayBuffer(CHUNK_BYTES), 0, sizeBytes);
  }

  /** Takes back what `take` has returned, when nothing reads or writes it any more. */
  give({ buffer }: Buffer): void {
    if (this.#spares.length < SPARES_MAX) this.#spares.push(buffer as SharedArrayBuffer);
  }

  /** Leaves the spare buffers to the garbage collector. */
  clear(): void {
    this.#spares = [];
  }
}
