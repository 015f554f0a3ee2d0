import type { Limits, Logger, Timer } from '../../base/index.ts';
import { allEnded } from '../disk/all-ended.ts';
import { type DiskError, isNoRoom } from '../disk/disk.ts';
import type { DiskSpace } from '../disk-space.ts';
import type { EntryLog } from '../entries/entry-log.ts';
import { toLogError, unlessFull } from '../errors.ts';
import { DIRECT_SPARES, type FlushExtent, FOLLOWER_SHARE } from '../segment/segment-writer.ts';
import type { TailBudget } from '../tail/tail-budget.ts';
import { LogError } from '../types.ts';
import { Checkpointer, type CheckpointerOptions } from './checkpointer.ts';
import { awaitingSegment, divideAged, largestLogs } from './flush-choices.ts';
import type { MaintainedLog } from './maintained-log.ts';
import { MaintenanceQueue } from './maintenance-queue.ts';

/** Entries leave their WAL file when it is this many checkpoints old. At two, the checkpoint waits for that. */
const AGED_CHECKPOINTS = 1.5;
/** Small flushes that run together. Each takes some turns of the event loop, which are long on a busy node. */
const FLUSHES_AT_ONCE = 32;
/** The limit for aged logs in long turns. Each flush has a file open. */
const AGED_AT_ONCE_MAX = 256;
/** Share of the memory for tails from which flushes no longer yield. They begin at a half, and leaders wait at three quarters. */
const URGENT_SHARE = 5 / 8;
/** Flushes for memory end at this share. */
const RELIEVED_SHARE = 1 / 4;
/** Flushes of small logs end earlier. The later such a log is flushed, the more batches share the cost of its write. */
const RELIEVED_SMALL_SHARE = 7 / 16;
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
const NOT_FLUSHED = Promise.resolve();

interface RoomWaiter {
  readonly isWalFull: boolean;
  resolve(): void;
  reject(error: LogError): void;
}

export interface FlusherOptions extends CheckpointerOptions {
  readonly logger: Logger;
  readonly budget: TailBudget;
  readonly space: DiskSpace;
  /**
   * A log with this many unflushed bytes is flushed, in writes that are as large as possible. With half of them, it is
   * still written past the page cache when memory is short.
   */
  readonly flushLogBytes: number;
  readonly onFatal: (error: LogError) => void;
  /** Called when a segment or checkpoint found no room: remove whatever can be removed. */
  readonly onDiskFull: () => void;
  readonly limits: Limits;
}

/**
 * Flushes logs to their segments and writes checkpoints, when enough was written, when memory is short, or when WAL
 * files are to be reused.
 *
 * Producers wait for the flushes that free memory. So these have a queue of their own, and wait neither for a
 * checkpoint nor for a change of another log's files.
 */
export class Flusher {
  /** Queue for checkpoints, and for the jobs of `maintain`. */
  readonly queue: MaintenanceQueue;
  readonly #options: FlusherOptions;
  readonly #flushes: MaintenanceQueue;
  readonly #checkpointer: Checkpointer;
  /** The logs that `#flushes` is flushing. The promises do not reject. */
  readonly #flushing = new Map<EntryLog, Promise<unknown>>();
  /** The logs whose files the job in `queue` uses. The value is set if a flush has left the log out for that. */
  readonly #held = new Map<EntryLog, MaintainedLog | undefined>();
  readonly #flushSoon = new Set<MaintainedLog>();
  /** Logs with entries in a WAL file that is to be reused soon. */
  readonly #aged = new Set<MaintainedLog>();
  /** The logs whose entries were last carried forward because they cannot be flushed. */
  #stuck: readonly EntryLog[] = [];
  /**
   * Numbers of the logs that may have entries to flush. After a crash memory is short until thousands of logs know
   * again what is committed, and each of their commits would otherwise lead to a search through all logs.
   */
  readonly #flushable = new Set<number>();
  #isMemoryShort = false;
  #isTurnOfAged = false;
  readonly #space: DiskSpace;
  #retryTimer: Timer | undefined;
  readonly #roomWaiters: RoomWaiter[] = [];

  constructor(options: FlusherOptions) {
    this.#options = options;
    this.#space = options.space;
    const onError = (error: unknown): void => this.#onError(error);
    this.#checkpointer = new Checkpointer(options, () => this.queue.failure);
    this.queue = new MaintenanceQueue({ nextJob: () => this.#nextCheckpoint(), onError });
    this.#flushes = new MaintenanceQueue({ nextJob: () => this.#nextFlush(), onError });
  }

  /** Returns an error if appends must be refused: nothing can be flushed, and memory is full of unflushed entries. */
  refusal(): LogError | undefined {
    return this.#options.budget.isFull ? this.#space.flushError : undefined;
  }

  /** Whether the next commit waits for a checkpoint. */
  get delaysCommits(): boolean {
    return this.#roomWaiters.length > 0;
  }

  /** Whether producers or the callers of `queue` wait for a flush or checkpoint, or soon would. */
  get isAwaited(): boolean {
    return this.delaysCommits || this.queue.hasCallers || this.isBacklogged;
  }

  get isBacklogged(): boolean {
    const { budget } = this.#options;
    return budget.unflushedBytes >= budget.bytesMax * URGENT_SHARE;
  }

  /** Runs a job that uses the files of a log, while no checkpoint, no other such job and no flush of that log runs. */
  maintain<T>({ entryLog }: Pick<MaintainedLog, 'entryLog'>, job: () => Promise<T>): Promise<T> {
    return this.queue.run(() => this.#holding(entryLog, job));
  }

  /** Errors: DiskError, LogError. */
  checkpoint(): Promise<void> {
    return this.queue.run(async () => {
      await this.#checkpointer.write(() => this.delaysCommits);
      if (!this.#isWalFull) for (const waiter of this.#roomWaiters.splice(0)) waiter.resolve();
    });
  }

  async #holding<T>(entryLog: EntryLog, job: () => Promise<T>): Promise<T> {
    this.#held.set(entryLog, undefined);
    try {
      if (this.#flushing.has(entryLog)) await this.#flushing.get(entryLog);
      if (this.queue.failure !== undefined) throw this.queue.failure;
      return await job();
    } finally {
      const skipped = this.#held.get(entryLog);
      this.#held.delete(entryLog);
      if (skipped !== undefined) this.onFlushable(skipped);
    }
  }

  // --- when to flush ---

  onFlushable(log: MaintainedLog): void {
    const { budget, flushLogBytes } = this.#options;
    this.#flushable.add(log.entryLog.number);
    const isLarge = log.entryLog.unflushedBytes >= flushLogBytes;
    if (isLarge || this.#isMostlyWritten(log) || this.#servesCachedWrites(log)) this.#flushSoon.add(log);
    else if (budget.unflushedBytes * 2 > budget.bytesMax) this.#isMemoryShort = true;
    else return;
    this.#flushes.wake();
  }

  /** A producer waits for memory. It causes no commit, which would lead to a flush. */
  onProducerWaits(): void {
    if (!this.#options.budget.isFull) return;
    this.#isMemoryShort = true;
    this.#flushes.wake();
  }

  /** Whether a flush would only record direct writes. One that writes too would keep the next commit from doing so. */
  #isMostlyWritten({ entryLog, segments }: MaintainedLog): boolean {
    const bytes = this.#options.flushLogBytes * WRITTEN_SHARE;
    if (entryLog.unflushedBytes < bytes) return false;
    const { open } = segments;
    const writtenBytes = open === undefined ? 0 : open.directTo - open.sizeBytes;
    return writtenBytes >= bytes && entryLog.unflushedBytes - writtenBytes < bytes;
  }

  /** Whether a flush would record direct writes of cached entries, or create the segment that these need. */
  #servesCachedWrites({ entryLog, segments }: MaintainedLog): boolean {
    if (segments.settings.writeCaching === undefined || !entryLog.hasFlushable) return false;
    const { open } = segments;
    if (open?.isNameDurable === true) return open.directTo > open.sizeBytes;
    return entryLog.unflushedBytes >= this.#options.flushLogBytes * WRITTEN_SHARE;
  }

  /**
   * Records how much the replay had to read, WAL files from `generation` on and `directBytes` of segments, so that the
   * next checkpoint is scheduled for it.
   */
  onFound(generation: number, directBytes: number): void {
    this.#checkpointer.noteFound(generation);
    this.onDirectWrite(directBytes);
  }

  onDirectWrite(bytes: number): void {
    this.#checkpointer.noteDirectWrite(bytes);
    if (this.#checkpointer.isDue) this.queue.wake();
  }

  /** Empties one old WAL file for each new one, so that this work is spread over the WAL's cycle. */
  onWalRotated(): void {
    const { slotsPerCheckpoint, slotBytes, walGeneration } = this.#options;
    const generation = walGeneration() - Math.ceil(AGED_CHECKPOINTS * slotsPerCheckpoint);
    const aged = this.#flushableLogs().filter(({ entryLog }) => entryLog.oldestGeneration() === generation);
    const { carried, flushed } = divideAged(
      this.#space.flushError === undefined ? aged : [],
      slotBytes,
      this.#options.limits,
    );
    for (const { entryLog } of carried) entryLog.carryForward();
    for (const log of flushed) this.#aged.add(log);
    this.#flushes.wake();
    if (this.#checkpointer.isDue) this.queue.wake();
  }

  /**
   * Resolves when WAL files may have become free. Rejects with LogError if none can: 'disk-full', or the error that
   * stopped the node.
   */
  makeRoom(): Promise<void> {
    return this.#untilCheckpoint(true);
  }

  /** Direct writes do not fill the WAL, so this limits them. Without a checkpoint, flushes stop and memory is the limit. */
  overdueCheckpoint(): Promise<void> | undefined {
    return this.#checkpointer.isOverdue ? this.#untilCheckpoint(false).catch(() => undefined) : undefined;
  }

  #untilCheckpoint(isWalFull: boolean): Promise<void> {
    const refusal = this.queue.failure ?? this.#space.flushError;
    if (refusal !== undefined) return Promise.reject(refusal);
    return new Promise((resolve, reject) => {
      this.#roomWaiters.push({ isWalFull, resolve, reject });
      this.queue.wake();
    });
  }

  get #isWalFull(): boolean {
    return this.#roomWaiters.some(({ isWalFull }) => isWalFull);
  }

  #nextCheckpoint(): (() => Promise<void>) | undefined {
    const isDue = this.delaysCommits || this.#checkpointer.isDue;
    return isDue && this.#space.flushError === undefined ? () => this.#makeCheckpoint() : undefined;
  }

  #nextFlush(): (() => Promise<void>) | undefined {
    if (this.#space.flushError !== undefined) return undefined;
    // Aged logs get every other turn: other flushes would starve them, and delay the next checkpoint.
    if (this.#isTurnOfAged && this.#aged.size > 0 && !this.#options.budget.isFull) return () => this.#flushAged();
    const starting = awaitingSegment(this.#flushSoon);
    if (starting.length > 1) return () => allEnded(starting.map((log) => this.#flushOne(log)));
    if (this.#isMemoryShort) return () => this.#freeMemory();
    const [log] = this.#flushSoon;
    if (log !== undefined) return () => this.#flushOne(log);
    return this.#aged.size === 0 ? undefined : () => this.#flushAged();
  }

  // --- flushes ---

  #flushAged(): Promise<void> {
    this.#isTurnOfAged = false;
    const count = Math.min(AGED_AT_ONCE_MAX, FLUSHES_AT_ONCE * this.#options.turnFactor());
    return allEnded([...this.#aged.values().take(count)].map((log) => this.#flushUnlessHeld(log)));
  }

  async #flushOne(log: MaintainedLog): Promise<void> {
    this.#flushSoon.delete(log);
    this.#isTurnOfAged = true;
    await this.#flushUnlessHeld(log, 'whole-blocks');
    if (this.#options.budget.isFull) this.#isMemoryShort = true;
  }

  /** Never rejects. */
  #flushUnlessHeld(log: MaintainedLog, extent: FlushExtent = 'all'): Promise<void> {
    const { entryLog } = log;
    if (extent === 'all') this.#aged.delete(log);
    if (this.#space.flushError !== undefined || this.queue.failure !== undefined) return NOT_FLUSHED;
    if (this.#held.has(entryLog)) {
      this.#held.set(entryLog, log);
      return NOT_FLUSHED;
    }
    if (entryLog.failure?.reason === 'damaged') return NOT_FLUSHED;
    const end = (): void => void this.#flushing.delete(entryLog);
    // Errors are noted before a job that waits for this flush goes on.
    const flushing = this.#options.writer.flush(log, extent).then(end, (error: unknown) => {
      end();
      if (!isOffline(log, error)) this.#onError(error);
    });
    this.#flushing.set(entryLog, flushing);
    return flushing;
  }

  /** The unflushed entries of a damaged log stay in the write-ahead log. Errors: DiskError. */
  async #flush(log: MaintainedLog): Promise<void> {
    if (log.entryLog.failure?.reason === 'damaged') return;
    try {
      await this.#options.writer.flush(log);
    } catch (error) {
      if (!isOffline(log, error)) throw error;
    }
  }

  /** Flushes the logs with the most unflushed bytes, until there is room again. */
  async #freeMemory(): Promise<void> {
    this.#isMemoryShort = false;
    this.#isTurnOfAged = true;
    const { budget, flushLogBytes } = this.#options;
    const flushable = this.#flushableLogs();
    const { largest, chosen } = largestLogs(flushable, budget.bytesMax);
    const isLarge = ({ entryLog }: MaintainedLog): boolean => entryLog.unflushedBytes * 2 >= flushLogBytes;
    const isShort = (share = RELIEVED_SMALL_SHARE): boolean => budget.unflushedBytes >= budget.bytesMax * share;
    let at = 0;
    while (at < chosen.length && isShort(RELIEVED_SHARE) && isLarge(chosen[at]!))
      await this.#flushUnlessHeld(chosen[at++]!, 'whole-blocks');
    const flushAll = (logs: readonly MaintainedLog[], extent: FlushExtent, atOnce: number): Promise<void> => {
      let next = 0;
      const flushSome = async (): Promise<void> => {
        while (next < logs.length && isShort()) await this.#flushUnlessHeld(logs[next++]!, extent);
      };
      return allEnded(Array.from({ length: Math.min(atOnce, logs.length) }, flushSome));
    };
    const { direct = [], cached = [] } = Object.groupBy(chosen.slice(at), ({ entryLog }) =>
      entryLog.isFollower && entryLog.unflushedBytes * 2 >= flushLogBytes * FOLLOWER_SHARE ? 'direct' : 'cached',
    );
    await allEnded([flushAll(direct, 'whole-blocks', DIRECT_SPARES), flushAll(cached, 'all', FLUSHES_AT_ONCE)]);
    if (!isShort()) return;
    // Perhaps only the ends of large batches are left, which fill no block. Nothing follows them while producers wait,
    // so flush them now.
    for (const log of largest) if (budget.isFull) await this.#flushUnlessHeld(log);
    const isFollowed = flushable.length > largest.length && largest.some(({ entryLog }) => !entryLog.hasFlushable);
    if (isFollowed && (budget.isFull || chosen.length === largest.length)) this.#isMemoryShort = true;
  }

  /** Returns the logs that can be flushed, and forgets those that were flushed, deleted or taken offline meanwhile. */
  #flushableLogs(): MaintainedLog[] {
    const found: MaintainedLog[] = [];
    for (const number of this.#flushable) {
      const log = this.#options.logs.get(number);
      if (log?.entryLog.hasFlushable === true && log.entryLog.failure === undefined) found.push(log);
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
    await this.#flushes.stop();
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
      for (const { entryLog, segments } of byGeneration) {
        if (clock.monotonicMs() - startMs >= CLOSING_FLUSH_MS_MAX) break;
        if (segments.open !== undefined && entryLog.failure === undefined)
          await unlessFull(writer.sideFiles.store(segments, segments.open, 'closing'));
      }
      await this.#checkpointer.write(() => true);
    });
  }

  async stop(): Promise<void> {
    await Promise.all([this.#flushes.stop(), this.queue.stop()]);
    this.#retryTimer?.cancel();
  }

  // --- checkpoints ---

  async #makeCheckpoint(): Promise<void> {
    const { logs, slotsPerCheckpoint, walGeneration } = this.#options;
    const diskFull = this.#space.flushError;
    const old = walGeneration() - 2 * slotsPerCheckpoint;
    // A full WAL needs only a few free files. The retry on a full disk has to show that flushes succeed.
    const needed = this.#isWalFull ? this.#checkpointer.oldestGeneration + slotsPerCheckpoint : old;
    const target = diskFull === undefined ? Math.min(walGeneration(), Math.max(old, needed)) : walGeneration();
    for (const number of this.#flushable) if (!logs.has(number)) this.#flushable.delete(number);
    const due = [...logs.values()].filter(({ entryLog }) => (entryLog.oldestGeneration() ?? target) < target);
    while (due.length > 0)
      await allEnded(due.splice(0, FLUSHES_AT_ONCE).map((log) => this.#holding(log.entryLog, () => this.#flush(log))));
    if (this.#space.flushError === undefined) this.#carryOlderThan(old);
    await this.#checkpointer.write(() => this.delaysCommits);
    if (diskFull !== undefined && diskFull === this.#space.flushError) this.#endDiskFull();
    for (const waiter of this.#roomWaiters.splice(0)) waiter.resolve();
  }

  /**
   * One entry that waits for a majority would hold every later WAL file. Other writes must have filled some files since
   * the last copies, or copies that fill many files would make each other old forever.
   */
  #carryOlderThan(old: number): void {
    const { logs, slotsPerCheckpoint, walGeneration } = this.#options;
    const recent = walGeneration() - slotsPerCheckpoint;
    const stillStuck = this.#stuck.filter((entryLog) => !entryLog.removed && entryLog.flushable(0).length === 0);
    if (stillStuck.some(({ carriedGeneration }) => carriedGeneration > recent)) return;
    const all = [...logs.values()].map(({ entryLog }) => entryLog);
    this.#stuck = all.filter((entryLog) => (entryLog.oldestGeneration() ?? old) < old);
    for (const entryLog of this.#stuck) entryLog.carryForward();
  }

  // --- errors ---

  #onError(error: unknown): void {
    if (isNoRoom(error)) {
      this.#beginDiskFull(error);
      return;
    }
    const fatal = toLogError(error, 'maintenance of the log failed');
    this.queue.fail(fatal);
    this.#flushes.fail(fatal);
    for (const waiter of this.#roomWaiters.splice(0)) waiter.reject(fatal);
    this.#options.onFatal(fatal);
  }

  #beginDiskFull(error: DiskError): void {
    const { budget, clock, logger, onDiskFull } = this.#options;
    const full = new LogError('disk-full', `the disk is full: ${error.message}`, { cause: error });
    this.#space.noteFailedFlush(full);
    for (const waiter of this.#roomWaiters.splice(0)) waiter.reject(full);
    budget.setUnlimited(true);
    // Concurrent flushes all fail together.
    if (this.#retryTimer !== undefined) return;
    onDiskFull();
    logger.error({ retryMs: DISK_FULL_RETRY_MS }, `${full.message}; free some space`);
    this.#retryTimer = clock.setTimer(DISK_FULL_RETRY_MS, () => {
      this.#retryTimer = undefined;
      this.queue.push(() => this.#makeCheckpoint());
    });
  }

  #endDiskFull(): void {
    this.#space.noteResumedFlushes();
    this.#options.budget.setUnlimited(false);
    this.#options.logger.info({}, 'the disk has free space again; the log accepts writes');
    this.#isMemoryShort ||= this.#options.budget.isFull;
    this.#flushes.wake();
  }
}

/** Whether a flush has taken its log offline. Stopping the node would not help: each start repeats the flush. */
function isOffline({ entryLog }: MaintainedLog, error: unknown): boolean {
  return error instanceof LogError && error.reason === 'damaged' && entryLog.failure !== undefined;
}
