import type { BufferPool, SmallCopies } from '../../base/index.ts';

/** Memory of the entries of one append, which is given back when all of them have released it. */
export class OwnedLease implements EntryLease {
  readonly #onReleased: () => void;
  #holders: number;

  constructor(entryCount: number, onReleased: () => void) {
    this.#holders = entryCount;
    this.#onReleased = onReleased;
  }

  release(): void {
    this.#holders--;
    if (this.#holders === 0) this.#onReleased();
  }
}

interface EntryLease {
  release(): void;
}

export interface StoredBytes {
  readonly bytes: Buffer;
  /** Released once by the entry; undefined if the bytes are left to the garbage collector. */
  readonly lease: EntryLease | undefined;
}

/**
 * Reusable memory for the entries of all tails. Fresh memory outside the JavaScript heap would make V8 collect the
 * whole heap every few megabytes.
 */
export class EntryMemory {
  readonly #pool: BufferPool;

  constructor(pool: BufferPool) {
    this.#pool = pool;
  }

  /** Copies `data`; a small entry is stored with the other small ones of its log. */
  store(data: Buffer, small: SmallCopies): StoredBytes {
    return this.#pool.copy(data) ?? { bytes: small.copy(data), lease: undefined };
  }
}
