import type { Clock, Logger, Uuid } from '../../base/index.ts';
import {
  type ByteRange,
  type ObjectStore,
  ObjectStoreError,
  type StoredObject,
  successorsPrefix,
} from '../../object-store/index.ts';

export interface OwnedStoreOptions {
  readonly store: ObjectStore;
  readonly metadata: { readonly clusterId: Uuid };
  /** For how long a look permits writes, in milliseconds. Less than the silence that a restore waits for. */
  readonly validMs: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The object store, for work that must end when another cluster was restored from this one and owns the objects. Each
 * deletion looks for such a successor first. Manifests and snapshots, which are written with `put`, need a recent look.
 */
export class OwnedStore implements ObjectStore {
  readonly description: string;
  readonly #options: OwnedStoreOptions;
  readonly #store: ObjectStore;
  #isReplaced = false;
  /** When the last look began that found no successor. */
  #confirmedMs = Number.NEGATIVE_INFINITY;

  constructor(options: OwnedStoreOptions) {
    this.#options = options;
    this.#store = options.store;
    this.description = options.store.description;
  }

  /** Whether the last look found a successor. False proves nothing: the look may be old. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  /** Returns the key that names a successor, if there is one. Rejects with ObjectStoreError. */
  async lookForSuccessor(): Promise<string | undefined> {
    const { metadata, clock, logger } = this.#options;
    const begunMs = clock.monotonicMs();
    let found: string | undefined;
    for await (const { key } of this.#store.list(successorsPrefix(metadata.clusterId))) found = key;
    if (found !== undefined && !this.#isReplaced) logger.error({ store: this.description }, replacedText(found));
    this.#isReplaced = found !== undefined;
    this.#confirmedMs = this.#isReplaced ? Number.NEGATIVE_INFINITY : begunMs;
    return found;
  }

  async remove(keys: readonly string[]): Promise<void> {
    await this.#confirm();
    await this.#store.remove(keys);
  }

  async put(key: string, body: Buffer, signal?: AbortSignal): Promise<void> {
    if (this.#isLookOld) await this.#confirm();
    await this.#store.put(key, body, signal);
  }

  upload(key: string, sizeBytes: number, parts: AsyncIterable<Buffer>, signal?: AbortSignal): Promise<void> {
    return this.#store.upload(key, sizeBytes, parts, signal);
  }

  get(key: string, range?: ByteRange, signal?: AbortSignal): Promise<Buffer> {
    return this.#store.get(key, range, signal);
  }

  list(prefix: string, after?: string): AsyncIterable<StoredObject> {
    return this.#store.list(prefix, after);
  }

  copy(from: string, to: string): Promise<void> {
    return this.#store.copy(from, to);
  }

  close(): Promise<void> {
    return this.#store.close();
  }

  get #isLookOld(): boolean {
    const { clock, validMs } = this.#options;
    return clock.monotonicMs() - this.#confirmedMs > validMs();
  }

  async #confirm(): Promise<void> {
    let found = await this.lookForSuccessor();
    // The answer may have waited for a paused process. Only one more look, so that a slow store stays usable.
    if (found === undefined && this.#isLookOld) found = await this.lookForSuccessor();
    if (found !== undefined) throw new ObjectStoreError('denied', `Nothing is changed, since ${replacedText(found)}.`);
  }
}

function replacedText(key: string): string {
  return `this cluster was lost and restored as another one, which owns its object store now: stop this node. If the restore was a mistake, delete ${key} in the store`;
}
