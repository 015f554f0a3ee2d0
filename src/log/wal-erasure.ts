import type { Clock, Lane, Limits, Logger, Timer } from '../base/index.ts';
import type { DiskSpace } from './disk-space.ts';
import { isFatal, toLogError } from './errors.ts';
import { divideAged } from './maintenance/flush-choices.ts';
import type { Flusher } from './maintenance/flusher.ts';
import type { LogError } from './types.ts';
import type { UnifiedLog } from './unified-log.ts';
import type { WriteAheadLog } from './wal/wal.ts';
import type { WalSlots } from './wal/wal-slots.ts';

/** Lets the start finish first. */
const AFTER_START_MS = 500;
const RETRY_MS = 60_000;
/** The WAL may have to go on in a stale file, which takes another pass. */
const PASSES_MAX = 3;

export interface WalErasureOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: Limits;
  readonly lane: Lane;
  readonly space: DiskSpace;
  readonly wal: WriteAheadLog;
  readonly slots: WalSlots;
  readonly slotBytes: number;
  readonly flusher: Flusher;
  readonly logs: ReadonlyMap<number, UnifiedLog>;
  /** Reports its own errors. */
  readonly flush: (log: UnifiedLog) => Promise<void>;
  readonly onFatal: (error: LogError) => void;
}

/**
 * Removes the copies of deleted records from the write-ahead log, whose files would keep them until they are reused.
 * After a deletion, all files count as stale. The log goes on in another file, a checkpoint frees the stale ones, and
 * zeros overwrite them.
 */
export class WalErasure {
  readonly #options: WalErasureOptions;
  readonly #abort = new AbortController();
  #timer: Timer | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #earliestMs = Number.NEGATIVE_INFINITY;
  #running = Promise.resolve();

  /** `hasReplayedDeletion`: whether the start has found a deletion in the write-ahead log. */
  constructor(options: WalErasureOptions, hasReplayedDeletion: boolean) {
    this.#options = options;
    // A checkpoint may have covered a deletion before the last process got to erase it.
    if (hasReplayedDeletion) this.#runWithin(AFTER_START_MS);
    else if (!options.slots.areBlank) this.#runWithin(options.limits.walErasureIntervalMs);
  }

  /** Call this when a frame that deletes or replaces records is durable. */
  noteDeletion(): void {
    this.#runWithin(this.#options.limits.walErasureDelayMs);
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    this.#timer?.cancel();
    await this.#running;
  }

  get #isStopped(): boolean {
    return this.#abort.signal.aborted;
  }

  #runWithin(delayMs: number): void {
    const { clock, limits } = this.#options;
    const nowMs = clock.monotonicMs();
    const dueMs = Math.max(nowMs + delayMs, this.#earliestMs);
    if (dueMs >= this.#dueMs || this.#isStopped) return;
    this.#dueMs = dueMs;
    this.#timer?.cancel();
    this.#timer = clock.setTimer(dueMs - nowMs, () => {
      this.#earliestMs = clock.monotonicMs() + limits.walErasureIntervalMs;
      this.#running = this.#running.then(() => this.#run());
    });
  }

  async #run(): Promise<void> {
    const { slots, space, logger, onFatal } = this.#options;
    this.#dueMs = Number.POSITIVE_INFINITY;
    slots.markStale();
    try {
      for (let pass = 0; pass < PASSES_MAX && slots.hasStale; pass++)
        if (!this.#isStopped && !space.isFull && space.flushError === undefined) await this.#pass();
    } catch (error) {
      const failure = toLogError(error, 'deleted records were not erased from the write-ahead log');
      if (isFatal(error)) onFatal(failure);
      else logger.warn({}, `${failure.message}; this is tried again later`);
    }
    if (!slots.hasStale) return;
    this.#earliestMs = Number.NEGATIVE_INFINITY;
    this.#runWithin(RETRY_MS);
  }

  async #pass(): Promise<void> {
    const { wal, slots, slotBytes, flusher, logs, flush, lane, limits } = this.#options;
    await slots.finishPreparing();
    await wal.leaveStaleFile();
    const { generation } = wal;
    const isOld = ({ entryLog }: UnifiedLog): boolean =>
      !entryLog.removed && (entryLog.oldestGeneration() ?? generation) < generation;
    const old = [...logs.values()].filter(isOld);
    // Carrying would copy deleted records to the new file.
    const hasDeleted = (log: UnifiedLog): boolean =>
      log.entryLog.unflushedBytes > 0 && log.flushedOffset < log.logStartOffset;
    const carried = new Set(divideAged(old, slotBytes, limits).carried);
    for (const log of old) if (!this.#isStopped && (hasDeleted(log) || !carried.has(log))) await flush(log);
    if (this.#isStopped) return;
    for (const { entryLog } of old.filter(isOld)) entryLog.carryForward();
    await wal.leaveStaleFile();
    await flusher.checkpoint();
    await slots.eraseStale(lane, this.#abort.signal);
    // A flush has failed, or the change of files has carried them first.
    if ([...logs.values()].some((log) => hasDeleted(log) && log.failure === undefined)) this.noteDeletion();
  }
}
