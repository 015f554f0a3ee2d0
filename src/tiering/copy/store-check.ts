import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import type { CopiedPartition } from './types.ts';

/** This many are looked for, since somebody may have deleted the objects of one. */
const PARTITIONS_MAX = 3;

/**
 * Checks that the store is the one that has this node's older partitions. With a wrong address, or without its disk,
 * new partitions would fill another store, and lose their records when the right one is back.
 */
export class StoreCheck {
  readonly #store: ObjectStore;
  readonly #partitions: () => Iterable<CopiedPartition>;
  #isConfirmed = false;

  constructor(store: ObjectStore, partitions: () => Iterable<CopiedPartition>) {
    this.#store = store;
    this.#partitions = partitions;
  }

  /** Call this before a partition's first upload. Throws ObjectStoreError. */
  async confirm(signal: AbortSignal): Promise<void> {
    if (!this.#isConfirmed) await this.confirmAgain(signal);
  }

  /** Like `confirm`, but does not rely on an earlier answer. */
  async confirmAgain(signal: AbortSignal): Promise<void> {
    this.#isConfirmed = false;
    const missing: string[] = [];
    for (const { topic, partition, settings, remoteHead } of this.#partitions()) {
      if (settings.remoteSource !== '' || remoteHead === undefined || remoteHead.manifest === '') continue;
      if (await this.has(remoteHead.manifest, signal)) {
        this.#isConfirmed = true;
        return;
      }
      missing.push(`${topic}-${partition}`);
      if (missing.length === PARTITIONS_MAX) break;
    }
    if (missing.length > 0) {
      const message = `It has nothing of ${missing.join(', ')}. Is its disk mounted, and is object.store.url right?`;
      throw new ObjectStoreError('unreachable', message);
    }
    this.#isConfirmed = true;
  }

  /** Throws ObjectStoreError. */
  async has(key: string, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#store.get(key, { from: 0, to: 1 }, signal);
      return true;
    } catch (error) {
      if (error instanceof ObjectStoreError && error.reason === 'missing') return false;
      throw error;
    }
  }
}
