import { freeMemory } from './free-memory.ts';

/** Sizes above half of this are rounded up to a multiple of it, so that a buffer can be reused for requests of similar size. */
const GRAIN_BYTES = 64 * 1024;
/** Buffers up to this size are pooled only by `copy`: if they are short-lived, the garbage collector frees them at little cost. */
const UNPOOLED_BYTES_MAX = 8 * 1024;
/** Buffers above this size are rare, and freed when they are released. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;
/** A free buffer may exceed the requested size by this share of it, plus one grain. */
const SPARE_SHARE_MAX = 1 / 8;
const FREE_BYTES_MAX = 64 * 1024 * 1024;
/** Smaller copies are not worth a buffer each. See `SmallCopies` for those. */
const COPY_BYTES_MIN = 1024;

export interface PooledCopy {
  readonly bytes: Buffer;
  /** Release it exactly once, or leave it to the garbage collector. */
  readonly lease: { release(): void };
}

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
    if (sizeBytes <= GRAIN_BYTES / 2) return this.#acquireSmall(sizeBytes);
    const capacity = Math.ceil(sizeBytes / GRAIN_BYTES) * GRAIN_BYTES;
    const largest = capacity + GRAIN_BYTES + sizeBytes * SPARE_SHARE_MAX;
    for (let size = capacity; size <= largest; size += GRAIN_BYTES) {
      const buffer = this.#free.get(size)?.pop();
      if (buffer === undefined) continue;
      this.#use(size);
      this.#freeBytes -= size;
      return buffer;
    }
    this.#use(capacity);
    return Buffer.allocUnsafeSlow(capacity);
  }

  /**
   * Copies a batch that stays for a while; undefined if it is too small. Each copy has a buffer of its own: in a shared
   * one, the batch of a quiet partition would keep the memory of its neighbours for minutes.
   */
  copy(data: Buffer): PooledCopy | undefined {
    const isLarge = this.holds(data.length);
    if (!isLarge && data.length < COPY_BYTES_MIN) return undefined;
    const buffer = isLarge ? this.acquire(data.length) : this.#acquireSmall(data.length);
    data.copy(buffer);
    const release = (): void => (isLarge ? this.release(buffer) : this.#keep(buffer));
    return { bytes: buffer.subarray(0, data.length), lease: { release } };
  }

  /** Rounds the size up by at most an eighth. */
  #acquireSmall(sizeBytes: number): Buffer {
    const grainBytes = 1 << (28 - Math.clz32(sizeBytes));
    const capacity = Math.ceil(sizeBytes / grainBytes) * grainBytes;
    this.#use(capacity);
    const buffer = this.#free.get(capacity)!.pop();
    if (buffer === undefined) return Buffer.allocUnsafeSlow(capacity);
    this.#freeBytes -= capacity;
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
    if (this.holds(buffer.length)) this.#keep(buffer);
  }

  #keep(buffer: Buffer): void {
    const capacity = buffer.length;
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
