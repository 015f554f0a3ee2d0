import type { BackgroundScheduler, Clock, Lane, Logger, Timer } from '../../base/index.ts';
import type { Disk } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';

/** Bytes that are freed in one step. A disk that is told about free blocks (`discard`) can need 3 ms for them. */
const PIECE_BYTES = 2 << 20;

interface RemovalOptions {
  readonly disk: Disk;
  readonly files: Pick<FileCache, 'usesForgottenFile'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly background: Pick<BackgroundScheduler, 'lane'>;
}

/**
 * Removes files and folders after Kafka's `file.delete.delay.ms`, or sooner if their space is needed. Large files are
 * freed in pieces, one file at a time: freeing a whole segment at once can hold up the write-ahead log.
 */
export class DelayedRemovals {
  readonly #options: RemovalOptions;
  readonly #lane: Lane;
  readonly #waiting = new Map<() => Promise<void>, Timer>();
  /** Ends the pacing of removals: aborted during `hurry`, and after `stop`. */
  #pacing = new AbortController();
  /** Resolves when all removals that are due have ended. */
  #due: Promise<void> = Promise.resolve();
  #hurries = 0;
  #isStopped = false;

  constructor(options: RemovalOptions) {
    this.#options = options;
    this.#lane = options.background.lane('removal');
  }

  /** `remove` removes the file or folder at `path`, or what is left of it. */
  add(path: string, delayMs: number, remove: () => Promise<void>): void {
    const { disk, clock, logger } = this.#options;
    const warn = (error: Error): void => logger.warn({ path }, `not removed: ${error.message}`);
    const run = (): Promise<void> => {
      this.#waiting.get(run)?.cancel();
      this.#waiting.delete(run);
      if (disk.detach === undefined) return remove().catch(warn);
      this.#due = this.#due.then(() => this.#removeInPieces(path, remove)).catch(warn);
      return this.#due;
    };
    this.#waiting.set(
      run,
      clock.setTimer(delayMs, () => void run()),
    );
  }

  /** Removes everything now. Never rejects. */
  async hurry(): Promise<void> {
    this.#hurries++;
    this.#pacing.abort();
    for (const run of this.#waiting.keys()) await run();
    await this.#due;
    this.#hurries--;
    if (this.#hurries === 0 && !this.#isStopped) this.#pacing = new AbortController();
  }

  /** Cancels what has not begun; it is removed after the next start. */
  stop(): void {
    this.#isStopped = true;
    this.#pacing.abort();
    for (const timer of this.#waiting.values()) timer.cancel();
    this.#waiting.clear();
  }

  async #removeInPieces(path: string, remove: () => Promise<void>): Promise<void> {
    // After an error, such as a lack of file handles, `remove` frees the rest at once.
    if (this.#isPaced) await this.#freeSegments(path).catch(() => undefined);
    if (!this.#isStopped) await remove();
  }

  async #freeSegments(path: string): Promise<void> {
    const names = await this.#options.disk.list(path);
    const segments = names.filter((name) => name.includes('.log')).map((name) => `${path}/${name}`);
    for (const file of names.length === 0 ? [path] : segments) if (this.#isPaced) await this.#free(file);
  }

  async #free(path: string): Promise<void> {
    const { disk, files } = this.#options;
    const file = await disk.detach?.(path);
    if (file === undefined) return;
    try {
      // A reader that began before the deletion would take a shorter file for damage.
      if (files.usesForgottenFile) return;
      for (let leftBytes = await file.sizeBytes(); leftBytes > 0 && this.#isPaced; leftBytes -= PIECE_BYTES) {
        await this.#lane.take(Math.min(leftBytes, PIECE_BYTES), this.#pacing.signal);
        await file.truncate(Math.max(0, leftBytes - PIECE_BYTES));
      }
    } finally {
      await file.close();
    }
  }

  get #isPaced(): boolean {
    return !this.#pacing.signal.aborted;
  }
}
