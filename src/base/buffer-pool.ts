import { freeMemory } from './free-memory.ts';

/** Buffers up to this size are not pooled: the garbage collector frees them at little cost. */
const UNPOOLED_BYTES_MAX = 8 * 1024;
/** Buffers above this size are rare, and freed when they are released. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;
const FREE_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Pool of large buffers. When memory outside the JavaScript heap is allocated and dropped at hundreds of MB a second,
 * V8 runs a full collection every few MB; reused buffers do not count towards that.
 *
 * A buffer has one owner, which releases it when nothing refers to it any more. A buffer that is never released is
 * garbage-collected like any other.
 */
export class BufferPool {
  readonly #freeBytesMax: number;
  /** Free buffers by size; the least recently used size comes first. */
  readonly #free = new Map<number, Buffer[]>();
  #latestCapacity = 0;
  #freeBytes = 0;

  /** Keeps at most `freeBytesMax` of free buffers, those of the most recently used sizes. Default 64 MiB. */
  constructor(freeBytesMax = FREE_BYTES_MAX) {
    this.#freeBytesMax = freeBytesMax;
  }

  /** Total size of the free buffers. */
  get freeBytes(): number {
    return this.#freeBytes;
  }

  /** Whether buffers of this size are pooled, so that releasing them is useful. */
  holds(sizeBytes: number): boolean {
    return sizeBytes > UNPOOLED_BYTES_MAX;
  }

  /** Returns a buffer of at least `sizeBytes`, not cleared. */
  acquire(sizeBytes: number): Buffer {
    if (!this.holds(sizeBytes) || sizeBytes > KEPT_BYTES_MAX) return Buffer.allocUnsafeSlow(sizeBytes);
    const capacity = roundUp(sizeBytes);
    const buffer = this.#take(capacity) ?? this.#take(roundUp(capacity + 1));
    this.#use(buffer?.length ?? capacity);
    return buffer ?? Buffer.allocUnsafeSlow(capacity);
  }

  #take(capacity: number): Buffer | undefined {
    const buffer = this.#free.get(capacity)?.pop();
    if (buffer !== undefined) this.#freeBytes -= capacity;
    return buffer;
  }

  /** Marks a size as the most recently used one. */
  #use(capacity: number): void {
    if (capacity === this.#latestCapacity) return;
    this.#latestCapacity = capacity;
    const waiting = this.#free.get(capacity) ?? [];
    this.#free.delete(capacity);
    this.#free.set(capacity, waiting);
  }

  /** Takes back a whole buffer that `acquire` returned. */
  release(buffer: Buffer): void {
    const capacity = buffer.length;
    if (!this.holds(capacity)) return;
    const waiting = this.#free.get(capacity);
    if (waiting === undefined || !this.#makeRoom(capacity)) {
      freeMemory(buffer);
      return;
    }
    waiting.push(buffer);
    this.#freeBytes += capacity;
  }

  /** Frees buffers of less recently used sizes until `capacity` fits. False: it does not fit. */
  #makeRoom(capacity: number): boolean {
    if (this.#freeBytes + capacity <= this.#freeBytesMax) return true;
    for (const [size, waiting] of this.#free) {
      while (this.#freeBytes + capacity > this.#freeBytesMax && size !== capacity) {
        const unused = waiting.pop();
        if (unused === undefined) break;
        freeMemory(unused);
        this.#freeBytes -= size;
      }
      if (this.#freeBytes + capacity <= this.#freeBytesMax) return true;
      if (size === capacity) return false;
      this.#free.delete(size);
    }
    return false;
  }
}

/** Rounds a size up by at most an eighth, so that a buffer can be reused for similar sizes. */
function roundUp(sizeBytes: number): number {
  const grainBytes = 1 << (28 - Math.clz32(sizeBytes));
  return Math.ceil(sizeBytes / grainBytes) * grainBytes;
}
