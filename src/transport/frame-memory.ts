import { type BufferPool, SharedCopies } from '../base/index.ts';

/** Smaller buffers come from Node's shared slab and are garbage-collected. */
const SMALL_BYTES_MIN = 1024;

/** Reusable memory for received frames and their payloads. A buffer has one owner. */
export class FrameMemory {
  /** For payloads that arrive in a buffer which the next read overwrites. */
  readonly copies: SharedCopies;
  readonly #large: BufferPool;
  readonly #smallFreeBytesMax: number;
  /** Free buffers by size, which is a power of two. */
  readonly #small = new Map<number, Buffer[]>();
  #smallFreeBytes = 0;

  /**
   * `large` pools the sizes that it holds; of smaller buffers, at most `smallFreeBytesMax` bytes are kept for reuse.
   */
  constructor(large: BufferPool, smallFreeBytesMax: number) {
    this.#large = large;
    this.copies = new SharedCopies(large);
    this.#smallFreeBytesMax = smallFreeBytesMax;
  }

  /** Returns a buffer of at least `sizeBytes`, with undefined contents. */
  acquire(sizeBytes: number): Buffer {
    if (this.#large.holds(sizeBytes)) return this.#large.acquire(sizeBytes);
    if (sizeBytes < SMALL_BYTES_MIN) return Buffer.allocUnsafe(sizeBytes);
    const capacity = 2 ** (32 - Math.clz32(sizeBytes - 1));
    const buffer = this.#small.get(capacity)?.pop();
    if (buffer === undefined) return Buffer.allocUnsafeSlow(capacity);
    this.#smallFreeBytes -= capacity;
    return buffer;
  }

  /** Whether entries may stay in a buffer from `acquire`. A small one may be part of a slab of Node's. */
  isLarge(buffer: Buffer): boolean {
    return this.#large.holds(buffer.length);
  }

  /** Takes back a whole buffer from `acquire`, which must no longer be referenced. */
  release(buffer: Buffer): void {
    const capacity = buffer.length;
    if (this.#large.holds(capacity)) {
      this.#large.release(buffer);
      return;
    }
    if (capacity < SMALL_BYTES_MIN || this.#smallFreeBytes + capacity > this.#smallFreeBytesMax) return;
    const free = this.#small.get(capacity);
    if (free === undefined) this.#small.set(capacity, [buffer]);
    else free.push(buffer);
    this.#smallFreeBytes += capacity;
  }
}
