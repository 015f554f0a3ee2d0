import type { Clock, Timer } from '../../base/index.ts';
import type { WriteCaching } from '../../config/index.ts';
import type { FrameQueue } from './wal.ts';
import type { WalItem } from './wal-item.ts';

export interface WriteCacheOptions {
  readonly clock: Clock;
  /** Limit for the waiting frames of all logs. */
  readonly bytesMax: number;
  readonly wal: () => FrameQueue;
}

/**
 * The frames of all logs that wait in memory (`write.caching`). When the time of one log is up, all are due, since
 * they then share their syncs. A busy write-ahead log gets them one commit at a time: they would not be on disk sooner in
 * its queue, but would delay synced topics there, and stay too small for direct writes.
 */
export class WriteCache {
  readonly #options: WriteCacheOptions;
  readonly #queues = new Set<LogQueue>();
  /** In the order in which they became due. */
  readonly #due = new Set<LogQueue>();
  #bytes = 0;
  #timer: Timer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;

  constructor(options: WriteCacheOptions) {
    this.#options = options;
  }

  push(item: WalItem): void {
    this.#options.wal().push(item);
  }

  /** `queue` has its first waiting frame, which is due in `flushMs`. */
  add(queue: LogQueue, flushMs: number): void {
    const { clock } = this.#options;
    this.#queues.add(queue);
    const dueMs = clock.monotonicMs() + flushMs;
    if (dueMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = dueMs;
    this.#timer = clock.setTimer(flushMs, () => this.#expire());
  }

  /** Counts more waiting bytes, and writes everything if they are too many. */
  addBytes(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes >= this.#options.bytesMax) this.#expire();
  }

  /** The frames of `queue`, of `bytes`, wait no longer. */
  remove(queue: LogQueue, bytes: number): void {
    this.#queues.delete(queue);
    this.#due.delete(queue);
    this.#bytes -= bytes;
    if (this.#queues.size === 0) this.#stopTimer();
  }

  /** Adds due frames to the next commit, until that is full. */
  fillCommit(): void {
    for (const queue of this.#due) {
      if (this.#options.wal().isCommitFull) return;
      queue.flush();
    }
  }

  flush(): void {
    for (const queue of [...this.#due, ...this.#queues]) queue.flush();
  }

  #expire(): void {
    for (const queue of this.#queues) this.#due.add(queue);
    this.#queues.clear();
    this.#stopTimer();
    this.fillCommit();
  }

  #stopTimer(): void {
    this.#timer?.cancel();
    this.#timerMs = Number.POSITIVE_INFINITY;
  }
}

/** Passes the frames of one log to the write-ahead log in their order: one that cannot wait takes the others along. */
export class LogQueue {
  readonly #cache: WriteCache;
  #items: WalItem[] | undefined;
  #bytes = 0;
  #records = 0;

  constructor(cache: WriteCache) {
    this.#cache = cache;
  }

  /** With `limits`, the frame waits until one of them is reached. `records`: how many it contains. */
  push(item: WalItem, limits?: WriteCaching, records = 0): void {
    if (limits === undefined) {
      this.flush();
      this.#cache.push(item);
      return;
    }
    if (this.#items === undefined) {
      this.#items = [];
      this.#cache.add(this, limits.flushMs);
    }
    this.#items.push(item);
    // A hard state stays with the entry that follows it.
    if (item.payload === undefined) return;
    this.#bytes += item.payload.length;
    this.#records += records;
    this.#cache.addBytes(item.payload.length);
    if (this.#bytes >= limits.flushBytes || this.#records >= limits.flushRecords) this.flush();
  }

  flush(): void {
    if (this.#items !== undefined) for (const item of this.take()) this.#cache.push(item);
  }

  /** Removes the waiting frames without writing them. */
  take(): readonly WalItem[] {
    const items = this.#items;
    if (items === undefined) return [];
    this.#cache.remove(this, this.#bytes);
    this.#items = undefined;
    this.#bytes = 0;
    this.#records = 0;
    return items;
  }
}
