/** Slab size; small, because a single long-lived copy keeps the whole slab from being reused. */
const SLAB_BYTES = 64 * 1024;
/** Minimum size of a copy in a slab, since a few smaller ones would pin whole slabs. See `SmallCopies` for those. */
const COPY_BYTES_MIN = 1024;
/** Copies in a slab start at multiples of this, so that copying stays aligned. */
const ALIGNMENT_BYTES = 64;

interface Pool {
  acquire(sizeBytes: number): Buffer;
  release(buffer: Buffer): void;
}

/** A buffer with several copies; returns to the pool when all of them have released it. */
class Slab {
  readonly buffer: Buffer;
  readonly #pool: Pool;
  #holders = 1;
  usedBytes = 0;

  constructor(pool: Pool) {
    this.#pool = pool;
    this.buffer = pool.acquire(SLAB_BYTES);
  }

  retain(): void {
    this.#holders++;
  }

  release(): void {
    this.#holders--;
    if (this.#holders === 0) this.#pool.release(this.buffer);
  }
}

export interface SlabCopy {
  readonly bytes: Buffer;
  /** Release it exactly once. An unreleased slab is left to the garbage collector. */
  readonly lease: { release(): void };
}

/**
 * Reusable memory for copies that are too small for a buffer of the pool, such as the default batches of Kafka's
 * clients.
 */
export class Slabs {
  readonly #pool: Pool;
  #slab: Slab | undefined;

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  holds(sizeBytes: number): boolean {
    return sizeBytes >= COPY_BYTES_MIN && sizeBytes <= SLAB_BYTES / 2;
  }

  /** Copies `data`, whose size this `holds`. */
  copy(data: Buffer): SlabCopy {
    const slab = this.#slabWith(data.length);
    const at = slab.usedBytes;
    data.copy(slab.buffer, at);
    slab.usedBytes = Math.ceil((at + data.length) / ALIGNMENT_BYTES) * ALIGNMENT_BYTES;
    slab.retain();
    return { bytes: slab.buffer.subarray(at, at + data.length), lease: slab };
  }

  #slabWith(sizeBytes: number): Slab {
    if (this.#slab !== undefined && this.#slab.buffer.length - this.#slab.usedBytes >= sizeBytes) return this.#slab;
    // Drop the reference that kept the slab alive while it was being filled.
    this.#slab?.release();
    this.#slab = new Slab(this.#pool);
    return this.#slab;
  }
}
