import type { Logger } from '../../base/index.ts';
import { type ByteRange, type ObjectStore, ObjectStoreError, type StoredObject } from '../../object-store/index.ts';
import { successorsPrefix } from '../format/keys.ts';
import { StoreTokens, type StoreTokensOptions } from './store-tokens.ts';

export interface OwnedStoreOptions extends StoreTokensOptions {
  readonly logger: Logger;
}

const NOT_PROVEN =
  'Nothing is deleted soon after a start, until it is certain that no other cluster runs with a copy of these data folders. Try again after three times recovery.copy.interval.ms.';
const TAKING_OVER =
  'Nothing is written soon after a recovery, until it is certain that the lost nodes do not use the store any more.';

/**
 * The object store, for work that must end when another cluster owns the objects: one that was restored from this one,
 * or the original of copied data folders. Every deletion of a node passes here, and looks for such an owner first.
 * Manifests and snapshots, which are written with `put`, need a look within the last interval, which is less than the
 * silence that a restore waits for.
 */
export class OwnedStore implements ObjectStore {
  readonly description: string;
  readonly #options: OwnedStoreOptions;
  readonly #store: ObjectStore;
  readonly #tokens: StoreTokens;
  #isReplaced = false;
  /** When the last look began that found no other owner. */
  #confirmedMs = Number.NEGATIVE_INFINITY;

  constructor(options: OwnedStoreOptions) {
    this.#options = options;
    this.#store = options.store;
    this.#tokens = new StoreTokens(options);
    this.description = options.store.description;
  }

  /** Whether the last look found another owner. False proves nothing: the look may be old. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  /** Whether `remove` would still refuse because the node has just started. Work that can wait asks this first. */
  get isStarting(): boolean {
    return !this.#tokens.isProven && !this.#isReplaced;
  }

  /** Whether `put` would still refuse. See StoreTokens.isTakingOver. */
  get isTakingOver(): boolean {
    return this.#tokens.isTakingOver;
  }

  /** Returns a description of another owner, if there is one. Rejects with ObjectStoreError. */
  async lookForOwner(): Promise<string | undefined> {
    const { clock, logger } = this.#options;
    const begunMs = clock.monotonicMs();
    const found = await this.#findOwner();
    if (found !== undefined && !this.#isReplaced) logger.error({ store: this.description }, found);
    this.#isReplaced = found !== undefined;
    this.#confirmedMs = this.#isReplaced ? Number.NEGATIVE_INFINITY : begunMs;
    return found;
  }

  /** See StoreTokens.renew. */
  renewToken(signal: AbortSignal): Promise<readonly string[]> {
    return this.#tokens.renew(signal);
  }

  /** See StoreTokens.stopWaiting. */
  stopWaiting(): void {
    this.#tokens.stopWaiting();
  }

  async remove(keys: readonly string[]): Promise<void> {
    await this.#confirm();
    if (!this.#tokens.isProven) throw new ObjectStoreError('busy', NOT_PROVEN);
    await this.#store.remove(keys);
  }

  async put(key: string, body: Buffer, signal?: AbortSignal): Promise<void> {
    if (this.#isLookOld) await this.#confirm();
    if (this.isTakingOver) throw new ObjectStoreError('busy', TAKING_OVER);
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
    const { clock, intervalMs } = this.#options;
    return clock.monotonicMs() - this.#confirmedMs > intervalMs();
  }

  async #confirm(): Promise<void> {
    let found = await this.lookForOwner();
    // The answer may have waited for a paused process. Only one more look, so that a slow store stays usable.
    if (found === undefined && this.#isLookOld) found = await this.lookForOwner();
    if (found !== undefined) throw new ObjectStoreError('denied', `Nothing is changed, since ${found}.`);
  }

  async #findOwner(): Promise<string | undefined> {
    const token = await this.#tokens.findForeign();
    for await (const { key } of this.#store.list(successorsPrefix(this.#options.metadata.clusterId))) {
      return `this cluster was lost and restored as another one, which owns its object store now: stop this node. If the restore was a mistake, delete ${key} in the store`;
    }
    if (token === undefined) return undefined;
    return `another cluster with a copy of these data folders, or their original, owns the object store: stop one of the two. If this one is to go on, keep it running and delete all objects in ${token.slice(0, token.lastIndexOf('/') + 1)}`;
  }
}
