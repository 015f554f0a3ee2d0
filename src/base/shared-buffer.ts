import { assert } from './assert.ts';
import type { BufferPool } from './buffer-pool.ts';

const SLAB_BYTES = 64 << 10;

/**
 * A buffer of the pool that several holders read, such as a request and the entries that were made of its batches. It
 * returns to the pool when the last of them has released it. Its creator is the first holder.
 */
export class SharedBuffer {
  readonly bytes: Buffer;
  #pool: Pick<BufferPool, 'release'> | undefined;
  #holders = 1;

  constructor(bytes: Buffer, pool: Pick<BufferPool, 'release'>) {
    this.bytes = bytes;
    this.#pool = pool;
  }

  retain(): void {
    assert(this.#holders > 0, 'only a holder shares a buffer');
    this.#holders++;
  }

  release(): void {
    assert(this.#holders > 0, 'a buffer is released as often as it was retained');
    if (--this.#holders === 0) this.#pool?.release(this.bytes);
  }

  /** Leaves the buffer to the garbage collector, for a reader that cannot say when it is done. */
  abandon(): void {
    this.#pool = undefined;
  }
}

/** Copies bytes into shared buffers. Those that are too small for the pool follow each other in one slab. */
export class SharedCopies {
  /** Where the last copy begins in its buffer. */
  at = 0;
  readonly #pool: BufferPool;
  #slab: SharedBuffer | undefined;
  #usedBytes = 0;

  constructor(pool: BufferPool) {
    this.#pool = pool;
  }

  /** Copies [start, end) of `source`. The caller holds the returned buffer. */
  copy(source: Buffer, start: number, end: number): SharedBuffer {
    const buffer = this.#reserve(end - start);
    source.copy(buffer.bytes, this.at, start, end);
    return buffer;
  }

  /** Whether further copies go to `buffer`. */
  isFilling(buffer: SharedBuffer): boolean {
    return buffer === this.#slab;
  }

  #reserve(sizeBytes: number): SharedBuffer {
    const pool = this.#pool;
    if (pool.holds(sizeBytes)) {
      this.at = 0;
      return new SharedBuffer(pool.acquire(sizeBytes), pool);
    }
    if (this.#slab === undefined || this.#usedBytes + sizeBytes > this.#slab.bytes.length) {
      this.#slab?.release();
      this.#slab = new SharedBuffer(pool.acquire(SLAB_BYTES), pool);
      this.#usedBytes = 0;
    }
    this.at = this.#usedBytes;
    this.#usedBytes += sizeBytes;
    this.#slab.retain();
    return this.#slab;
  }
}
