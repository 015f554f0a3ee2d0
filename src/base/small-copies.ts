/** Holds some twenty of the smallest batches. Kept small because thousands of owners have a chunk each. */
const CHUNK_BYTES = 4096;
/** Chunks double from this size on: most of these owners make only a few copies. */
const FIRST_CHUNK_BYTES = 128;
/** Larger copies get memory of their own. */
const SHARING_BYTES_MAX = CHUNK_BYTES / 4;
const NO_BYTES = Buffer.alloc(0);

/**
 * Copies buffers for one owner that drops them roughly in the order in which they were made, so that small copies can
 * share memory. Node's own pool is shared by the whole process: there, one small copy that is kept for long keeps 64
 * KiB.
 */
export class SmallCopies {
  #chunk: Buffer | undefined;
  #usedBytes = 0;

  copy(data: Buffer): Buffer {
    const sizeBytes = data.length;
    // Empty data is common: each new leader appends an empty entry.
    if (sizeBytes === 0) return NO_BYTES;
    if (sizeBytes > SHARING_BYTES_MAX) {
      const own = Buffer.allocUnsafeSlow(sizeBytes);
      data.copy(own);
      return own;
    }
    if (this.#chunk === undefined || this.#usedBytes + sizeBytes > this.#chunk.length) {
      const grownBytes = this.#chunk === undefined ? FIRST_CHUNK_BYTES : 2 * this.#chunk.length;
      this.#chunk = Buffer.allocUnsafeSlow(Math.max(sizeBytes, Math.min(CHUNK_BYTES, grownBytes)));
      this.#usedBytes = 0;
    }
    const at = this.#usedBytes;
    this.#usedBytes += sizeBytes;
    this.#chunk.set(data, at);
    return this.#chunk.subarray(at, at + sizeBytes);
  }
}
