import type { Clock, Logger, Timer } from '../../base/index.ts';
import type { CheckpointWriter } from '../checkpoint/checkpoint-writer.ts';
import { allEnded } from '../disk/all-ended.ts';
import { type Disk, DiskError } from '../disk/disk.ts';
import { toLogError } from '../errors.ts';
import type { LogMetrics } from '../metrics.ts';
import type { FlushExtent, SegmentWriter } from '../segment/segment-writer.ts';
import type { TailBudget } from '../tail/tail-budget.ts';
import { LogError } from '../types.ts';
import type { WalSlots } from '../wal/wal-slots.ts';
import type { MaintainedLog } from './maintained-log.ts';
import { MaintenanceQueue } from './maintenance-queue.ts';

const DISK_FULL_RETRY_MS = 1000;
/**
 * Batches that were written directly are flushed at this share of `flushLogBytes`. That takes no write, and each direct
 * write walks through all unflushed entries.
 */
const WRITTEN_SHARE = 1 / 16;
/**
 * Logs flushed, and files synced, at the same time when the log is closed: no acknowledgement waits for the disk then.
 */
const CLOSING_AT_ONCE = 16;
/** Time limit for these flushes. Entries that are not flushed by then are replayed from the write-ahead log. */
const CLOSING_FLUSH_MS_MAX = 10_000;
/**
 * After this time, entries in the newest files of the write-ahead log are not flushed any more: the next start reads
 * these files faster than a segment can be created for each of thousands of small logs.
 */
const CLOSING_FLUSH_MS = 500;
const REPLAYED_WAL_FILES = 2;
/** Logs with at most this many unflushed bytes in older files write them to the newest one when the node stops. */
const CLOSING_CARRY_BYTES_MAX = 1_024;

/**
 * Logs with cached entries that get a new segment at the same time. Each takes a dozen turns of the event loop, and is
 * written twice until then.
 */
const STARTING_AT_ONCE = 16;
/** Limits the search for them, which precedes each job. */
const STARTING_LOOKED_AT = 256;

function awaitingSegment(logs: Iterable<MaintainedLog>): readonly MaintainedLog[] {
  const found: MaintainedLog[] = [];
  let count = 0;
  for (const log of logs) {
    const { open, settings } = log.segments;
    if (settings.writeCaching !== undefined && open?.isNameDurable !== true) found.push(log);
    if (found.length === STARTING_AT_ONCE || ++count === STARTING_LOOKED_AT) break;
  }
  return found;
}

export interface FlusherOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: LogMetrics;
  readonly budget: TailBudget;
  readonly writer: SegmentWriter;
  readonly slots: WalSlots;
  readonly checkpoints: CheckpointWriter;
  readonly salt: Buffer;
  readonly logs: ReadonlyMap<number, MaintainedLog>;
  /**
   * A log with this many unflushed bytes is flushed, in writes that are as large as possible. With half of them, it is
   * still written past the page cache when memory is short.
   */
  readonly flushLogBytes: number;
  /**
   * A checkpoint is written each time this many WAL files were filled. Logs with entries in older files than the last
   * `2 * slotsPerCheckpoint` are flushed before it.
   */
  readonly slotsPerCheckpoint: number;
  readonly slotBytes: number;
  /** Generation of the WAL file that is being written. */
  readonly walGeneration: () => number;
  /** Sequence number of the next WAL commit. */
  readonly walSequence: () => number;
  readonly nextLogNumber: () => number;
  readonly onFatal: (error: LogError) => void;
  /** Called when a segment or checkpoint found no room: remove whatever can be removed. */
  readonly onDiskFull: () => void;
}

/**
 * Flushes logs to their segments and writes checkpoints, when enough was written, when memory is short, or when WAL
 * files are to be reused.
 */
export class Flusher {
  /** Queue for flushes and all other changes of segments. */
  readonly queue: MaintenanceQueue;
  readonly #options: FlusherOptions;
  readonly #flushSoon = new Set<MaintainedLog>();
  /**
   * Numbers of the logs that may have entries to flush. After a crash memory is short until thousands of logs know
   * again what is committed, and each of their commits would otherwise lead to a search through all logs.
   */
  readonly #flushable = new Set<number>();
  #isMemoryShort = false;
  #checkpoint: 'none' | 'usual' | 'urgent' = 'none';
  #lastCheckpointGeneration: number;
  /** Written directly to segments since the last checkpoint. */
  #directBytes = 0;
  #diskFull: LogError | undefined;
  #retryTimer: Timer | undefined;
  #roomWaiters: { readonly resolve: () => void; readonly reject: (error: LogError) => void }[] = [];

  constructor(options: FlusherOptions) {
    this.#options = options;
    this.#lastCheckpointGeneration = options.walGeneration();
    this.queue = new MaintenanceQueue({ nextJob: () => this.#nextJob(), onError: (error) => this.#onError(error) });
  }

  /** Returns an error if appends must be refused: nothing can be flushed, and memory is full of unflushed entries. */
  refusal(): LogError | undefined {
    return this.#diskFull !== undefined && this.#options.budget.isFull ? this.#diskFull : undefined;
  }

  /** Set while the last write to a segment or checkpoint found no room. */
  get diskFull(): LogError | undefined {
    return this.#diskFull;
  }

  // --- when to flush ---

  onFlushable(log: MaintainedLog): void {
    const { budget, flushLogBytes } = this.#options;
    this.#flushable.add(log.entryLog.number);
    const isLarge = log.entryLog.unflushedBytes >= flushLogBytes;
    if (isLarge || this.#isMostlyWritten(log) || this.#servesCachedWrites(log)) this.#flushSoon.add(log);
    else if (budget.unflushedBytes * 2 > budget.bytesMax) this.#isMemoryShort = true;
    else return;
    this.queue.wake();
  }

  /** A producer waits for memory. It causes no commit, which would lead to a flush. */
  onProducerWaits(): void {
    if (!this.#options.budget.isFull) return;
    this.#isMemoryShort = true;
    this.queue.wake();
  }

  /** Whether a flush would only record direct writes. One that writes too would keep the next commit from doing so. */
  #isMostlyWritten({ entryLog, segments: { open } }: MaintainedLog): boolean {
    const bytes = this.#options.flushLogBytes * WRITTEN_SHARE;
    const writtenBytes = open === undefined ? 0 : open.directTo - open.sizeBytes;
    return writtenBytes >= bytes && entryLog.unflushedBytes - writtenBytes < bytes;
  }

  /** Whether a flush would record direct writes of cached entries, or create the segment that these need. */
  #servesCachedWrites({ entryLog, segments: { open, settings } }: MaintainedLog): boolean {
    if (settings.writeCaching === undefined || !entryLog.hasFlushable) return false;
    if (open?.isNameDurable === true) return open.directTo > open.sizeBytes;
    return entryLog.unflushedBytes >= this.#options.flushLogBytes * WRITTEN_SHARE;
  }

  /**
   * Records how much the replay had to read, WAL files from `generation` on and `directBytes` of segments, so that the
   * next checkpoint is scheduled for it.
   */
  onFound(generation: number, directBytes: number): void {
    this.#lastCheckpointGeneration = generation;
    this.onDirectWrite(directBytes);
  }

  /** Counts bytes written directly to segments: they fill no WAL files, but a replay must read them too. */
  onDirectWrite(bytes: number): void {
    this.#directBytes += bytes;
    this.#checkpointWhenDue();
  }

  onWalRotated(): void {
    this.#checkpointWhenDue();
  }

  #checkpointWhenDue(): void {
    const { slotsPerCheckpoint, slotBytes, walGeneration } = this.#options;
    const filled = walGeneration() - this.#lastCheckpointGeneration + Math.floor(this.#directBytes / slotBytes);
    if (filled < slotsPerCheckpoint || this.#checkpoint !== 'none') return;
    this.#checkpoint = 'usual';
    this.queue.wake();
  }

  /**
   * Resolves when WAL files may have become free. Rejects with LogError if none can: 'disk-full', or the error that
   * stopped the node.
   */
  makeRoom(): Promise<void> {
    const refusal = this.queue.failure ?? this.#diskFull;
    if (refusal !== undefined) return Promise.reject(refusal);
    this.#checkpoint = 'urgent';
    return new Promise((resolve, reject) => {
      this.#roomWaiters.push({ resolve, reject });
      this.queue.wake();
    });
  }

  #nextJob(): (() => Promise<void>) | undefined {
    if (this.#diskFull !== undefined) return undefined;
    if (this.#checkpoint !== 'none') return () => this.#makeCheckpoint(this.#checkpoint === 'urgent');
    const starting = awaitingSegment(this.#flushSoon);
    if (starting.length > 1) return () => allEnded(starting.map((log) => this.#flushOne(log)));
    if (this.#isMemoryShort) return () => this.#freeMemory();
    const [log] = this.#flushSoon;
    return log && (() => this.#flushOne(log));
  }

  // --- flushes ---

  async #flushOne(log: MaintainedLog): Promise<void> {
    this.#flushSoon.delete(log);
    await this.#flush(log, 'whole-blocks');
    if (this.#options.budget.isFull) this.#isMemoryShort = true;
  }

  /** The unflushed entries of a damaged log stay in the write-ahead log. Errors: DiskError. */
  async #flush(log: MaintainedLog, extent?: FlushExtent): Promise<void> {
    if (log.entryLog.failure?.reason === 'damaged') return;
    try {
      await this.#options.writer.flush(log, extent);
    } catch (error) {
      // The log is offline now. Stopping the node would not help: each start repeats the flush.
      if (!(error instanceof LogError && error.reason === 'damaged' && log.entryLog.failure !== undefined)) throw error;
    }
  }

  /** Flushes the logs with the most unflushed bytes, until a quarter of the limit is left. */
  async #freeMemory(): Promise<void> {
    this.#isMemoryShort = false;
    const { budget, flushLogBytes } = this.#options;
    const bySize = this.#flushableLogs();
    bySize.sort((left, right) => right.entryLog.unflushedBytes - left.entryLog.unflushedBytes);
    for (const log of bySize) {
      if (budget.unflushedBytes * 4 < budget.bytesMax) return;
      await this.#flush(log, log.entryLog.unflushedBytes * 2 >= flushLogBytes ? 'whole-blocks' : 'all');
    }
    // Perhaps only the ends of large batches are left, which fill no block. Nothing follows them while producers wait,
    // so flush them now.
    for (const log of bySize) if (budget.isFull) await this.#flush(log);
  }

  /** Returns the logs that can be flushed, and forgets those that were flushed or deleted meanwhile. */
  #flushableLogs(): MaintainedLog[] {
    const found: MaintainedLog[] = [];
    for (const number of this.#flushable) {
      const log = this.#options.logs.get(number);
      if (log?.entryLog.hasFlushable === true) found.push(log);
      else this.#flushable.delete(number);
    }
    return found;
  }

  /**
   * Moves small rests of idle logs to the newest file of the write-ahead log, so that `finish` need not create segments
   * for them. Call it, and wait for the write-ahead log, before `finish`.
   */
  carrySmallRests(): void {
    const { logs, walGeneration } = this.#options;
    for (const { entryLog } of logs.values()) {
      if (entryLog.unflushedBytes > CLOSING_CARRY_BYTES_MAX || entryLog.failure !== undefined) continue;
      if ((entryLog.oldestGeneration() ?? walGeneration()) < walGeneration()) entryLog.carryForward();
    }
  }

  /**
   * Flushes everything that can be flushed within the time limit, and writes the last checkpoint. Errors: DiskError.
   */
  async finish(): Promise<void> {
    await this.queue.run(async () => {
      const { clock, writer, logs, walGeneration } = this.#options;
      const startMs = clock.monotonicMs();
      const generationOf = ({ entryLog }: MaintainedLog): number => entryLog.oldestGeneration() ?? walGeneration();
      const byGeneration = [...logs.values()].sort((left, right) => generationOf(left) - generationOf(right));
      const rest = byGeneration.values();
      const flushSome = async (): Promise<void> => {
        for (const log of rest) {
          const isReplayedSoon = generationOf(log) > walGeneration() - REPLAYED_WAL_FILES;
          const limitMs = isReplayedSoon ? CLOSING_FLUSH_MS : CLOSING_FLUSH_MS_MAX;
          if (clock.monotonicMs() - startMs >= limitMs) return;
          await this.#flush(log);
          await writer.unsynced.syncFolder(log.segments.folder);
        }
      };
      await allEnded(Array.from({ length: CLOSING_AT_ONCE }, flushSome));
      await this.writeCheckpoint('closing');
    });
  }

  async stop(): Promise<void> {
    this.#retryTimer?.cancel();
    await this.queue.stop();
  }

  // --- checkpoints ---

  async #makeCheckpoint(isUrgent: boolean): Promise<void> {
    const { logs, slotsPerCheckpoint, walGeneration } = this.#options;
    const old = walGeneration() - 2 * slotsPerCheckpoint;
    const target = isUrgent ? walGeneration() : old;
    for (const number of this.#flushable) if (!logs.has(number)) this.#flushable.delete(number);
    for (const log of logs.values()) {
      if ((log.entryLog.oldestGeneration() ?? target) < target) await this.#flush(log);
    }
    if (this.#diskFull === undefined) this.#carryOlderThan(old);
    await this.writeCheckpoint('open');
    this.#checkpoint = 'none';
    this.#endDiskFull();
    for (const waiter of this.#roomWaiters.splice(0)) waiter.resolve();
  }

  /**
   * One entry that waits for a majority would hold every later WAL file. Other writes must have filled some files since
   * the last copies, or copies that fill many files would make each other old forever.
   */
  #carryOlderThan(old: number): void {
    const { logs, slotsPerCheckpoint, walGeneration } = this.#options;
    const all = [...logs.values()].map(({ entryLog }) => entryLog);
    if (all.some(({ carriedGeneration }) => carriedGeneration > walGeneration() - slotsPerCheckpoint)) return;
    for (const entryLog of all) if ((entryLog.oldestGeneration() ?? old) < old) entryLog.carryForward();
  }

  /** Syncs segments and writes a checkpoint of all logs. Call this only within the queue. Errors: DiskError. */
  async writeCheckpoint(state: 'open' | 'closing'): Promise<void> {
    const { disk, clock, metrics, writer, slots, salt, logs, walGeneration, walSequence, nextLogNumber } =
      this.#options;
    if (!disk.persistent) return;
    const startedMs = clock.monotonicMs();
    await writer.unsynced.sync(state === 'closing' ? CLOSING_AT_ONCE : undefined);
    const covered = writer.sealedReferenced();
    // Everything that becomes durable from here on is in this WAL file or a later one, so the states of the logs need
    // not be from the same moment.
    let generation = walGeneration();
    const nextSequence = walSequence();
    await this.#options.checkpoints.write(
      logs,
      ({ entryLog }) => {
        generation = Math.min(generation, entryLog.oldestGeneration() ?? generation);
      },
      (logCount) => {
        const firstSequence = slots.firstSequenceOf(generation);
        const head = {
          salt: salt.toString('hex'),
          // Without a file of that generation, only future commits are needed.
          generation: firstSequence === undefined ? generation + 1 : generation,
          firstSequence: firstSequence ?? nextSequence,
          nextLogNumber: nextLogNumber(),
          closedAtSequence: walSequence(),
          logCount,
        };
        // The checkpoint depends on frames written before it, such as the entry of an applied membership.
        return { head, ready: slots.sync() };
      },
    );
    writer.noteCheckpointed(covered);
    await slots.recycleBelow(generation);
    this.#lastCheckpointGeneration = walGeneration();
    this.#directBytes = 0;
    metrics.checkpointCount++;
    metrics.checkpointMsTotal += clock.monotonicMs() - startedMs;
  }

  // --- errors ---

  #onError(error: unknown): void {
    if (error instanceof DiskError && error.code === 'ENOSPC') {
      this.#beginDiskFull(error);
      return;
    }
    const fatal = toLogError(error, 'maintenance of the log failed');
    this.queue.fail(fatal);
    for (const waiter of this.#roomWaiters.splice(0)) waiter.reject(fatal);
    this.#options.onFatal(fatal);
  }

  #beginDiskFull(error: DiskError): void {
    const { budget, clock, logger, onDiskFull } = this.#options;
    this.#diskFull = new LogError('disk-full', `the disk is full: ${error.message}`, { cause: error });
    for (const waiter of this.#roomWaiters.splice(0)) waiter.reject(this.#diskFull);
    budget.setUnlimited(true);
    onDiskFull();
    logger.error({ retryMs: DISK_FULL_RETRY_MS }, `${this.#diskFull.message}; free some space`);
    this.#retryTimer = clock.setTimer(DISK_FULL_RETRY_MS, () => {
      this.#checkpoint = 'urgent';
      this.queue.push(() => this.#makeCheckpoint(true));
    });
  }

  #endDiskFull(): void {
    if (this.#diskFull === undefined) return;
    this.#diskFull = undefined;
    this.#options.budget.setUnlimited(false);
    this.#options.logger.info({}, 'the disk has free space again; the log accepts writes');
  }
}
