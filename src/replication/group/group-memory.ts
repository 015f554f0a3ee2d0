import { NO_ITEMS } from '../../base/index.ts';
import type { EntriesRead, PartitionLog } from '../../log/index.ts';
import type { Entry } from '../../raft/index.ts';
import { readsLater } from '../../transport/index.ts';

/** Entries read from the log. Their memory is released when the last message that contains them was sent. */
class LoadedEntries {
  readonly entries: readonly Entry[];
  readonly #read: EntriesRead;
  #holders = 0;

  constructor(read: EntriesRead) {
    this.entries = read.entries;
    this.#read = read;
  }

  hold(): () => void {
    this.#holders++;
    return () => {
      this.#holders--;
      if (this.#holders === 0) this.#read.release();
    };
  }
}

/**
 * Keeps the bytes of entries that a leader sends. Its own proposals need no hold before that: it sends them from its own
 * memory only until they are durable, and the log evicts nothing before.
 */
export class GroupMemory {
  readonly #log: PartitionLog;
  /**
   * Release functions for entries in the log's memory that the Raft node has read: they may be in messages that it has
   * not handed out yet.
   */
  #readReleases: readonly (() => void)[] = NO_ITEMS;
  /** Old entries that were read for a peer and are being sent. */
  #loaded: LoadedEntries | undefined;

  constructor(log: PartitionLog) {
    this.#log = log;
  }

  /**
   * Keeps the memory of `entries` for a message. Returns the function that releases it; undefined if that is not
   * needed.
   */
  hold(entries: readonly Entry[]): (() => void) | undefined {
    if (!entries.some(readsLater)) return undefined;
    return entries === this.#loaded?.entries ? this.#loaded.hold() : this.#log.hold(entries.filter(readsLater));
  }

  /**
   * Keeps the memory of `entries`, which the Raft node has read from the log: the log may reuse it at its next change.
   */
  holdRead(entries: readonly Entry[]): void {
    const release = this.#log.hold(entries);
    if (release !== undefined) this.#readReleases = [...this.#readReleases, release];
  }

  /** Returns the functions to call once all messages that the Raft node has made so far are sent or dropped. */
  takeReads(): readonly (() => void)[] {
    const releases = this.#readReleases;
    this.#readReleases = NO_ITEMS;
    return releases;
  }

  /**
   * Runs `send`, which sends the entries of `read` if the Raft node still needs them. They are released after the last
   * message that contains them, or at once if there is none.
   */
  whileSendingLoaded(read: EntriesRead | undefined, send: () => void): void {
    const loaded = read === undefined ? undefined : new LoadedEntries(read);
    this.#loaded = loaded;
    const release = loaded?.hold();
    send();
    this.#loaded = undefined;
    release?.();
  }
}
