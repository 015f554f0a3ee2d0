import type { BufferPool } from '../../base/index.ts';
import type { Disk } from './disk.ts';

/** The most that one read from a segment returns, unless a single batch is larger. */
export const READ_BYTES_MAX = 1 << 20;
/** Buffers allocated at once: aligned memory is requested in large pieces only. */
const BUFFERS_AT_ONCE = 4;

/**
 * Reusable buffers for reads from disk, because a fresh megabyte costs a page fault for each of its pages. They are
 * aligned for reads past the page cache, and hold READ_BYTES_MAX that start within a block. At most `keptMax` are
 * allocated; when all are in use, others come from the node's pool, and are not aligned.
 */
export class ReadBuffers {
  readonly bufferBytes: number;
  readonly #disk: Disk;
  readonly #pool: BufferPool;
  readonly #keptMax: number;
  readonly #free: Buffer[] = [];
  readonly #kept = new WeakSet<Buffer>();
  #keptCount = 0;

  constructor(disk: Disk, keptMax: number, pool: BufferPool) {
    this.#pool = pool;
    this.#disk = disk;
    this.#keptMax = keptMax;
    this.bufferBytes = READ_BYTES_MAX + 2 * disk.blockBytes;
  }

  /** An aligned buffer of `bufferBytes`; undefined when all are in use. */
  takeAligned(): Buffer | undefined {
    if (this.#free.length === 0 && this.#keptCount < this.#keptMax) this.#makeMore();
    return this.#free.pop();
  }

  take(sizeBytes: number): Buffer {
    // No larger than needed: V8 counts even untouched pages, and would collect its whole heap for each wide fetch.
    return (sizeBytes > this.bufferBytes ? undefined : this.takeAligned()) ?? this.#pool.acquire(sizeBytes);
  }

  /** Takes back a buffer from `take` or `takeAligned` that nobody uses any more. */
  give(buffer: Buffer): void {
    if (this.#kept.has(buffer)) this.#free.push(buffer);
    else this.#pool.release(buffer);
  }

  #makeMore(): void {
    const count = Math.min(BUFFERS_AT_ONCE, this.#keptMax - this.#keptCount);
    const memory = this.#disk.allocate(count * this.bufferBytes);
    for (let at = 0; at < count; at++) {
      const buffer = memory.subarray(at * this.bufferBytes, (at + 1) * this.bufferBytes);
      this.#kept.add(buffer);
      this.#free.push(buffer);
    }
    this.#keptCount += count;
  }
}
