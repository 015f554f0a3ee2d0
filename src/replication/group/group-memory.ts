import type { BufferPool } from '../../base/index.ts';
import type { EntriesRead, PartitionLog } from '../../log/index.ts';
import type { Entry } from '../../raft/index.ts';
import { BatchMemory } from './batch-memory.ts';
import { ReceivedMemory } from './received-memory.ts';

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

/** Tracks who uses the memory of a group's entries, and so when it can be reused. */
export class GroupMemory {
  readonly received: ReceivedMemory;
  readonly #pool: BufferPool;
  readonly #log: PartitionLog;
  /** Created when needed: only leaders with peers have it. */
  #proposed: BatchMemory | undefined;
  /**
   * Release functions for entries in the log's memory that the Raft node has read: they may be in messages that it has
   * not handed out yet.
   */
  #readReleases: (() => void)[] = [];
  /** Old entries that were read for a peer and are being sent. */
  #loaded: LoadedEntries | undefined;

  constructor(pool: BufferPool, log: PartitionLog) {
    this.#pool = pool;
    this.received = new ReceivedMemory(pool);
    this.#log = log;
  }

  get proposed(): BatchMemory {
    this.#proposed ??= new BatchMemory(this.#pool);
    return this.#proposed;
  }

  /**
   * Keeps the memory of `entries` for a message. Returns the function that releases it; undefined if that is not
   * needed.
   */
  hold(entries: readonly Entry[]): (() => void) | undefined {
    if (entries === this.#loaded?.entries) return this.#loaded.hold();
    const proposed = this.#proposed?.retain(entries);
    const stored = this.#log.hold(entries);
    if (proposed === undefined || stored === undefined) return proposed ?? stored;
    return () => {
      proposed();
      stored();
    };
  }

  /**
   * Keeps the memory of `entries`, which the Raft node has read from the log: the log may reuse it at its next change.
   */
  holdRead(entries: readonly Entry[]): void {
    const release = this.#log.hold(entries);
    if (release !== undefined) this.#readReleases.push(release);
  }

  /** Runs `send`, which sends all messages of the Raft node, then releases the entries that it had read before. */
  whileSending(send: () => void): void {
    const releases = this.#readReleases;
    if (releases.length === 0) {
      send();
      return;
    }
    this.#readReleases = [];
    send();
    for (const release of releases) release();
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

  /** Leaves the memory in use to the garbage collector: the Raft node may use entries for longer than the log does. */
  detach(): void {
    this.#proposed?.detach();
    this.received.detach();
  }

  /** As `detach`, but for a Raft node that failed: it may never finish with the entries that it has read. */
  abandon(): void {
    this.detach();
    this.#readReleases = [];
  }
}
