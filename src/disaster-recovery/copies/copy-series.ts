import type { ObjectStore } from '../../object-store/index.ts';
import { versionName } from '../format/keys.ts';

/** After this many versions, the store is asked again for old ones: one may have arrived late. */
const LOOK_AFTER = 100;

/**
 * The versions of one copy during a leader's term. Each is an object of its own; the last name counts. The older ones are
 * deleted once a newer one is there.
 */
export class CopySeries {
  readonly #store: ObjectStore;
  readonly #prefix: string;
  readonly #term: number;
  #counter = 0;
  #old: string[] = [];

  constructor(store: ObjectStore, prefix: string, term: number) {
    this.#store = store;
    this.#prefix = prefix;
    this.#term = term;
  }

  /** Rejects with ObjectStoreError; the next call tries again under another name. */
  async write(body: Buffer, signal: AbortSignal): Promise<void> {
    const counter = this.#counter++;
    const key = `${this.#prefix}${versionName({ term: this.#term, counter })}`;
    if (counter % LOOK_AFTER === 0) await this.#findOld(key);
    // It may be there even if this fails.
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
