/** Share of the room for entries that were used again. Beyond it, the one used least recently counts as used once. */
const REUSED_SHARE = 0.75;

/**
 * The entries of a cache in the order in which they should leave it: first those that were used once, least recently
 * used first, then those that were used again. So a scan through a whole topic replaces little but what it has read
 * itself.
 */
export class EvictionOrder<Entry extends { readonly sizeBytes: number }> {
  readonly #bytesMax: () => number;
  readonly #once = new Map<string, Entry>();
  readonly #reused = new Map<string, Entry>();
  #reusedBytes = 0;
  #sizeBytes = 0;

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get count(): number {
    return this.#once.size + this.#reused.size;
  }

  get(key: string): Entry | undefined {
    return this.#once.get(key) ?? this.#reused.get(key);
  }

  /** Adds an entry that is not there yet. */
  add(key: string, entry: Entry): void {
    this.#once.set(key, entry);
    this.#sizeBytes += entry.sizeBytes;
  }

  /** Notes a use. `isReuse`: it is more than the continuation of an earlier one. */
  use(key: string, isReuse: boolean): void {
    const entry = this.#once.get(key);
    if (entry === undefined) {
      const reused = this.#reused.get(key);
      if (reused === undefined) return;
      this.#reused.delete(key);
      this.#reused.set(key, reused);
      return;
    }
    this.#once.delete(key);
    if (!isReuse) {
      this.#once.set(key, entry);
      return;
    }
    this.#reused.set(key, entry);
    this.#reusedBytes += entry.sizeBytes;
    this.#limitReused(key);
  }

  delete(key: string): boolean {
    const entry = this.get(key);
    if (entry === undefined) return false;
    if (!this.#once.delete(key)) {
      this.#reused.delete(key);
      this.#reusedBytes -= entry.sizeBytes;
    }
    this.#sizeBytes -= entry.sizeBytes;
    return true;
  }

  /** Iterates in eviction order. The visited entry may be deleted. */
  *[Symbol.iterator](): Generator<readonly [string, Entry], void> {
    yield* this.#once;
    yield* this.#reused;
  }

  #limitReused(newest: string): void {
    for (const [key, entry] of this.#reused) {
      if (this.#reusedBytes <= this.#bytesMax() * REUSED_SHARE || key === newest) return;
      this.#reused.delete(key);
      this.#reusedBytes -= entry.sizeBytes;
      this.#once.set(key, entry);
    }
  }
}
