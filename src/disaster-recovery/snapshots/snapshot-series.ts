import type { ObjectStore } from '../../object-store/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import { parseSnapshotKey, versionName } from '../format/keys.ts';

export interface SeriesStore extends Pick<ObjectStore, 'get' | 'list' | 'put' | 'remove'> {
  /** See OwnedStore.isStarting. */
  readonly isStarting?: boolean;
}

/** The keys of the cluster's snapshots before a round; undefined if the round has not listed them. */
export type ListedKeys = readonly string[] | undefined;

/** Old versions are listed again after this many writes, since a delayed write may have arrived late. */
const RELIST_AFTER_WRITES = 100;

/** The leader of a partition in one term, who writes a series. */
export interface SeriesWriter {
  readonly term: number;
  /** Whether a majority confirms that nobody has led in a later term. */
  isLatest(): Promise<boolean>;
}

export function leaderOf(
  partitions: Pick<PartitionDirectory, 'get'>,
  topic: string,
  index: number,
  term: number,
): SeriesWriter {
  return {
    term,
    async isLatest() {
      const partition = partitions.get(topic, index);
      return partition !== undefined && (await partition.confirmLeadership()) && partition.status.leaderEpoch === term;
    },
  };
}

/**
 * The versions of one snapshot during a leader's term. Each is a separate object, and the one whose key sorts last is
 * current. Older versions are deleted once a newer one is stored.
 */
export class SnapshotSeries {
  readonly #store: SeriesStore;
  readonly #prefix: string;
  readonly #writer: SeriesWriter;
  readonly #relistAfter: number;
  /** In the keys: the writer's term, unless a copy of its data folder has used that or a later one. */
  #term: number;
  #counter = 0;
  #old: string[] = [];
  /** The key of the last write that succeeded, until it is found to be lost. */
  #stored: string | undefined;
  /** The last listing had a version that a restore prefers to this writer's. */
  #isHidden = false;

  /**
   * `isRare`: the content may change so seldom that each write has to look for versions that a copy of the data folders
   * has written.
   */
  constructor(store: SeriesStore, prefix: string, writer: SeriesWriter, { isRare = false } = {}) {
    this.#relistAfter = isRare ? 1 : RELIST_AFTER_WRITES;
    this.#store = store;
    this.#prefix = prefix;
    this.#writer = writer;
    this.#term = writer.term;
  }

  /**
   * Returns false if a restore would prefer another version: the caller must write again later, also without a change.
   * Rejects with ObjectStoreError; the next call tries again under another name.
   */
  async write(body: Buffer, signal: AbortSignal): Promise<boolean> {
    if (this.#stored === undefined || this.#isHidden || this.#counter % this.#relistAfter === 0) await this.#findOld();
    const key = this.#nextKey;
    this.#counter++;
    // The object may be stored even if the request fails.
    this.#old.push(key);
    await this.#store.put(key, body, signal);
    this.#stored = key;
    const old = this.#old.filter((each) => each !== key);
    if (old.length > 0) await this.#store.remove(old);
    this.#old = [key];
    return !this.#isHidden;
  }

  /**
   * Returns true if `listed` shows that the store lacks the last version: the caller must write again, also without a
   * change. A later version is no loss, or two writers would replace each other's for ever.
   */
  noticeLoss(listed: ListedKeys): boolean {
    const stored = this.#stored;
    if (listed === undefined || stored === undefined) return false;
    if (listed.some((key) => key.startsWith(this.#prefix) && key >= stored)) return false;
    this.#stored = undefined;
    return true;
  }

  /** The key of the current version, if this writer has stored one. */
  get keys(): string[] {
    return this.#stored === undefined ? [] : [this.#stored];
  }

  /** Whether the store has no version, by any writer. Rejects with ObjectStoreError. */
  async isEmpty(): Promise<boolean> {
    for await (const _object of this.#store.list(this.#prefix)) return false;
    return true;
  }

  get #nextKey(): string {
    return `${this.#prefix}${versionName({ term: this.#term, counter: this.#counter })}`;
  }

  async #findOld(): Promise<void> {
    const found: string[] = [];
    for await (const { key } of this.#store.list(this.#prefix)) found.push(key);
    const last = found.map(parseSnapshotKey).findLast((each) => each !== undefined);
    // If nobody has led since, a later version is of a history that was given up, and this writer must overtake it. A
    // cluster that is starting waits: it may itself be a copy of the data folders, whose original wrote that version.
    const isLater = last !== undefined && last.key >= this.#nextKey;
    if (isLater && this.#store.isStarting !== true && (await this.#writer.isLatest())) this.#term = last.term + 1;
    const newest = this.#nextKey;
    this.#isHidden = isLater && last.key >= newest;
    this.#old = found.filter((key) => key < newest);
  }
}
