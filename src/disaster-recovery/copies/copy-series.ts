import type { ObjectStore } from '../../object-store/index.ts';
import { versionName } from '../format/keys.ts';

export type SeriesStore = Pick<ObjectStore, 'get' | 'list' | 'put' | 'remove'>;

/** Old versions are listed again after this many writes, since a delayed write may have arrived late. */
const RELIST_AFTER_WRITES = 100;

/**
 * The versions of one snapshot during a leader's term. Each is a separate object, and the one whose key sorts last is
 * current. Older versions are deleted once a newer one is stored.
 */
export class CopySeries {
  readonly #store: SeriesStore;
  readonly #prefix: string;
  readonly #term: number;
  #counter = 0;
  #old: string[] = [];

  constructor(store: SeriesStore, prefix: string, term: number) {
    this.#store = store;
    this.#prefix = prefix;
    this.#term = term;
  }

  /** Rejects with ObjectStoreError; the next call tries again under another name. */
  async write(body: Buffer, signal: AbortSignal): Promise<void> {
    const counter = this.#counter++;
    const key = `${this.#prefix}${versionName({ term: this.#term, counter })}`;
    if (counter % RELIST_AFTER_WRITES === 0) await this.#findOld(key);
    // The object may be stored even if the request fails.
    this.#old.push(key);
    await this.#store.put(key, body, signal);
    const old = this.#old.filter((each) => each !== key);
    if (old.length > 0) await this.#store.remove(old);
    this.#old = [key];
  }

  async #findOld(newest: string): Promise<void> {
    const found: string[] = [];
    for await (const { key } of this.#store.list(this.#prefix)) if (key < newest) found.push(key);
    this.#old = found;
  }
}
