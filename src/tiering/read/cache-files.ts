import { createHash } from 'node:crypto';
import { type Clock, Limiter, type Logger, sleep, type Timer } from '../../base/index.ts';
import type { Disk } from '../../log/index.ts';
import { EvictionOrder } from './eviction-order.ts';
import type { RemoteReadMetrics } from './metrics.ts';

/** So slow that neither the write-ahead log nor segments on the same disk wait for it. */
const WRITTEN_BYTES_PER_SECOND = 16 << 20;
/** Pieces that wait to be written, in memory. Others are not cached. */
const WAITING_MAX = 2;
/** Limit for concurrent reads: the log's reads and writes need the same threads. */
const READS_MAX = 2;
/** With less room in the file system, the cache is emptied, and stays empty until there is some more. */
const USED_SHARE_MAX = 0.9;
const USED_SHARE_AGAIN = 0.85;
const ROOM_CHECK_MS = 15_000;
/** A small file counts as one of this size, which limits their number. */
const LEAST_BYTES = 64 << 10;
const FILE_NAME = /^[0-9a-f]{32}-(\d+)$/;

/** A folder for a cache. */
export interface CacheFolder {
  readonly disk: Disk;
  /** Share of the file system that is in use, from 0 to 1. */
  usedShare(): Promise<number>;
}

export interface CacheFilesOptions {
  readonly folder: CacheFolder;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: RemoteReadMetrics;
  /** Called each time; 0: no cache. */
  readonly bytesMax: () => number;
}

interface CacheFile {
  readonly sizeBytes: number;
  readonly lengthBytes: number;
}

/**
 * Pieces of objects as files, which survive restarts. Nothing is synced, so a file may be damaged after a crash: the
 * reader verifies its contents. An error means that there is no such file; the cache never fails a read.
 */
export class CacheFiles {
  readonly #options: CacheFilesOptions;
  readonly #files: EvictionOrder<CacheFile>;
  readonly #reads = new Limiter(READS_MAX);
  /** The newest write, and when the next one may begin. */
  #written: Promise<void> = Promise.resolve();
  #nextTurn: Promise<void> = Promise.resolve();
  #waiting = 0;
  #isFull = false;
  #isClosed = false;
  #timer: Timer | undefined;

  constructor(options: CacheFilesOptions) {
    this.#options = options;
    this.#files = new EvictionOrder(options.bytesMax);
  }

  get sizeBytes(): number {
    return this.#files.sizeBytes;
  }

  /** Finds the files of earlier processes, and removes what is too much. */
  async open(): Promise<void> {
    const { disk } = this.#options.folder;
    try {
      for (const name of await disk.list('')) {
        const lengthBytes = Number(FILE_NAME.exec(name)?.[1] ?? Number.NaN);
        if (!Number.isNaN(lengthBytes)) this.#note(name, lengthBytes);
      }
      await this.#checkRoom();
      await this.#makeRoom(0);
    } catch (error) {
      this.#warn(error);
    }
  }

  /** Undefined if the cache does not have it. */
  async read(key: string, lengthBytes: number, into?: Buffer): Promise<Buffer | undefined> {
    const { folder, metrics } = this.#options;
    const name = nameOf(key, lengthBytes);
    if (this.#files.get(name) === undefined) {
      metrics.misses.disk++;
      return undefined;
    }
    metrics.hits.disk++;
    this.#files.use(name, true);
    return this.#reads.run(async () => {
      try {
        const file = await folder.disk.open(name, {});
        try {
          const bytes = into ?? Buffer.allocUnsafeSlow(lengthBytes);
          const count = await file.read(bytes, 0, lengthBytes, 0);
          if (count === lengthBytes) return bytes;
        } finally {
          await file.close();
        }
      } catch {
        // Somebody has cleaned up.
      }
      await this.forget(key, lengthBytes);
      return undefined;
    });
  }

  /**
   * Writes the bytes if that disturbs nobody. Undefined: it does not. Otherwise they must not change until the promise
   * resolves.
   */
  offer(key: string, bytes: Buffer): Promise<void> | undefined {
    const { bytesMax } = this.#options;
    const name = nameOf(key, bytes.length);
    const isTooLarge = bytes.length > bytesMax() / 4;
    if (this.#isFull || this.#isClosed || isTooLarge || this.#waiting >= WAITING_MAX) return undefined;
    if (this.#files.get(name) !== undefined) return undefined;
    this.#waiting++;
    const written = this.#nextTurn.then(() => this.#write(name, bytes));
    this.#written = written;
    this.#nextTurn = written.then(() => this.#pause(bytes.length));
    return written;
  }

  /** Removes a file that is damaged, or no longer needed. */
  async forget(key: string, lengthBytes: number): Promise<void> {
    await this.#remove(nameOf(key, lengthBytes));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#written;
  }

  async #write(name: string, bytes: Buffer): Promise<void> {
    const { disk } = this.#options.folder;
    try {
      if (this.#isClosed || this.#isFull || this.#files.get(name) !== undefined) return;
      await this.#makeRoom(bytes.length);
      const file = await disk.open(name, { create: true, write: true });
      try {
        await file.write(bytes, 0, bytes.length, 0);
      } finally {
        await file.close();
      }
      this.#note(name, bytes.length);
    } catch (error) {
      this.#warn(error);
      await disk.remove(name).catch(() => {});
    } finally {
      this.#waiting--;
    }
  }

  #pause(writtenBytes: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return sleep(this.#options.clock, (writtenBytes * 1000) / WRITTEN_BYTES_PER_SECOND);
  }

  #note(name: string, lengthBytes: number): void {
    this.#files.add(name, { sizeBytes: Math.max(LEAST_BYTES, lengthBytes), lengthBytes });
    this.#watchRoom();
  }

  async #makeRoom(sizeBytes: number): Promise<void> {
    const bytesMax = this.#isFull ? 0 : this.#options.bytesMax() - sizeBytes;
    for (const [name] of this.#files) {
      if (this.#files.sizeBytes <= bytesMax) return;
      await this.#remove(name);
    }
  }

  async #remove(name: string): Promise<void> {
    if (this.#files.delete(name)) await this.#options.folder.disk.remove(name).catch((error) => this.#warn(error));
  }

  /** Looks at the file system from time to time, while there are files or the cache waits for room. */
  #watchRoom(): void {
    if (this.#isClosed) return;
    this.#timer ??= this.#options.clock.setTimer(ROOM_CHECK_MS, () => {
      this.#timer = undefined;
      void this.#checkRoom()
        .then(() => this.#makeRoom(0))
        .catch((error) => this.#warn(error))
        .finally(() => {
          if (this.#isFull || this.#files.count > 0) this.#watchRoom();
        });
    });
  }

  async #checkRoom(): Promise<void> {
    const { folder, logger } = this.#options;
    const usedShare = await folder.usedShare();
    const isFull = usedShare > (this.#isFull ? USED_SHARE_AGAIN : USED_SHARE_MAX);
    if (isFull && !this.#isFull) {
      const cache = folder.disk.description;
      logger.warn({ cache, usedShare }, `emptied the cache ${cache}: its disk is more than 90 % full`);
    }
    this.#isFull = isFull;
    if (isFull) this.#watchRoom();
  }

  #warn(error: unknown): void {
    const { folder, logger } = this.#options;
    const reason = error instanceof Error ? error.message : String(error);
    logger.warn({ cache: folder.disk.description, err: error }, `the cache for tiered storage has failed: ${reason}`);
  }
}

/** Keys are longer than file names may be. */
function nameOf(key: string, lengthBytes: number): string {
  return `${createHash('sha256').update(key).digest('hex').slice(0, 32)}-${lengthBytes}`;
}
