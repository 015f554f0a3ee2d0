interface Cached {
  readonly sizeBytes: number;
  readonly loading: Promise<unknown>;
}

/** Key, promise and buffer object of an item. */
const OVERHEAD_BYTES = 400;

/**
 * What a node has read from the `.raft` and `.entries` files of its segments. Above `bytesMax`, it drops the least
 * recently used. The content of a key never changes, so nothing has to be invalidated.
 */
export class IndexCache {
  readonly #bytesMax: number;
  /** In order of use, oldest first. */
  readonly #items = new Map<string, Cached>();
  #sizeBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Concurrent callers share one `load`. Failures are not cached. */
  get<Value>(key: string, sizeBytes: number, load: () => Promise<Value>): Promise<Value> {
    const item = this.#items.get(key) ?? {
      sizeBytes: sizeBytes + OVERHEAD_BYTES,
      loading: load().catch((error: unknown) => {
        this.#drop(key);
        throw error;
      }),
    };
    this.#drop(key);
    this.#items.set(key, item);
    this.#sizeBytes += item.sizeBytes;
    while (this.#sizeBytes > this.#bytesMax) this.#drop(this.#items.keys().next().value!);
    return item.loading as Promise<Value>;
  }

  #drop(key: string): void {
    this.#sizeBytes -= this.#items.get(key)?.sizeBytes ?? 0;
    this.#items.delete(key);
  }
}
