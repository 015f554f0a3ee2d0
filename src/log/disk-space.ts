import {
  type Clock,
  type DiskState,
  type DiskStatus,
  describeDisk,
  diskReserve,
  isRefusingRecords,
  type Logger,
  leadingTopics,
  otherFilesHint,
  type Timer,
} from '../base/index.ts';
import { type Disk, type DiskSize, lacksHandles } from './disk/disk.ts';
import type { LogMetrics } from './metrics.ts';
import type { LogError } from './types.ts';

const MEASURE_EVERY_MS = 1_000;
/** Thresholds of free space, as multiples of the reserve. */
const SHORT = 2;
const RESUME = 1.25;
const EXHAUSTED = 0.5;
const INTERNAL_ONLY = 0.25;
/** How long the disk counts as full after a write found no room. Such writes are repeated every second. */
const FULL_MS = 2_500;
/** Rates cover one to two of these periods, and so at least one check of retention with its default interval. */
const RATE_PERIOD_MS = 300_000;
const RATE_MS_MIN = 10_000;
const FILLING_MS = 6 * 3_600_000;
const WARN_EVERY_MS = 600_000;

export interface DiskSpaceOptions {
  readonly disk: Pick<Disk, 'space' | 'description'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Pick<LogMetrics, 'segmentBytesWritten' | 'unflushedBytes'>;
  /** `disk.reserve.bytes`; -1 for the default. */
  readonly reserveBytes: () => number;
  /** Size of the write-ahead log on this disk. It grows only up to its limit, so rates leave it out. */
  readonly walBytes: () => number;
  /** The size that it may reach with the files that are being created and the writes that are queued. */
  readonly walBytesSoon: () => number;
  readonly logs: () => Iterable<{ readonly id: { readonly topic: string }; readonly sizeBytes: number }>;
}

interface Sample {
  readonly atMs: number;
  readonly freeBytes: number;
  readonly topicBytes: ReadonlyMap<string, number>;
}

/**
 * The state of the disk, for all parts of a node. Free space is measured once a second; in between, what the logs
 * accept is subtracted, so that fast producers cannot pass the reserve. Without a measurement there is always room.
 *
 * Measurements make the disk *short*, and then *at its reserve*. A failed write makes it *full*, whatever was measured,
 * because a quota does not show in the free space.
 */
export class DiskSpace {
  readonly #options: DiskSpaceOptions;
  readonly #listeners: (() => void)[] = [];
  #size: DiskSize | undefined;
  #reserveBytes = 0;
  /** Free bytes plus `segmentBytesWritten` and `walBytes` at the last measurement, minus claims since then. */
  #budgetBytes = Number.POSITIVE_INFINITY;
  #isAtReserve = false;
  #refusedBytes = 0;
  #fullUntilMs = Number.NEGATIVE_INFINITY;
  /** The folder of the write-ahead log, if the last write that found no room was on a disk of its own. */
  #fullWalFolder: string | undefined;
  #lacksHandles = false;
  #flushError: LogError | undefined;
  #samples: readonly Sample[] = [];
  #logged: { readonly state: DiskState; readonly atMs: number } = { state: 'ok', atMs: 0 };
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: DiskSpaceOptions) {
    this.#options = options;
  }

  /** Whether space should be freed now, before the reserve is reached. */
  get isShort(): boolean {
    return this.#leftBytes < SHORT * this.#reserveBytes;
  }

  /** Whether producers must be refused. Ends only well above the reserve, so that it does not change with each batch. */
  get isAtReserve(): boolean {
    this.#isAtReserve = this.#leftBytes < (this.#isAtReserve ? RESUME : 1) * this.#reserveBytes;
    return this.#isAtReserve;
  }

  /** Whether a write has just found no room, or flushes are still stopped for that. */
  get isFull(): boolean {
    return this.#flushError !== undefined || this.#options.clock.monotonicMs() < this.#fullUntilMs;
  }

  /** Set from a write to a segment or checkpoint that found no room, until a checkpoint succeeds. */
  get flushError(): LogError | undefined {
    return this.#flushError;
  }

  /** Whether half of the reserve is left after this much. */
  hasRoomFor(bytes: number): boolean {
    const hasRoom = this.#fits(bytes);
    if (!hasRoom) this.#refusedBytes = Math.max(this.#refusedBytes, bytes);
    return hasRoom;
  }

  /** The largest amount that `hasRoomFor` has refused since the last call. */
  takeRefusedBytes(): number {
    const bytes = this.#refusedBytes;
    this.#refusedBytes = 0;
    return bytes;
  }

  /** Whether removing files would help: the disk is short of space or full, or this much does not fit. */
  lacksRoomFor(bytes: number): boolean {
    return this.isShort || this.#isFullOfFiles || !this.#fits(bytes);
  }

  /** Whether producers are refused until files are removed. */
  get needsRoomNow(): boolean {
    return this.isAtReserve || this.#isFullOfFiles;
  }

  get #isFullOfFiles(): boolean {
    return this.isFull && this.#fullWalFolder === undefined && !this.#lacksHandles;
  }

  /** Whether a quarter of the reserve is left after this much. That is for metadata, offsets and checkpoints only. */
  hasLastRoomFor(bytes: number): boolean {
    return this.#leftBytes - bytes >= INTERNAL_ONLY * this.#reserveBytes;
  }

  /** As `hasRoomFor`, and counts the bytes as used until the next measurement. For writes other than appends. */
  claim(bytes: number): boolean {
    if (!this.hasRoomFor(bytes)) return false;
    this.#budgetBytes -= bytes;
    return true;
  }

  /** Called when a write has found no room. */
  noteFull(error: LogError, walFolder?: string): void {
    // A write-ahead log also fills up when it cannot be flushed. Then the disk of the segments is the cause.
    this.#fullWalFolder = this.#flushError === undefined ? walFolder : undefined;
    this.#lacksHandles = lacksHandles(this.#flushError ?? error);
    this.#fullUntilMs = this.#options.clock.monotonicMs() + FULL_MS;
  }

  noteFailedFlush(error: LogError): void {
    this.#flushError = error;
    this.noteFull(error);
  }

  noteResumedFlushes(): void {
    this.#flushError = undefined;
  }

  /** Calls the listener after each of the regular measurements. */
  onMeasured(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves after the first measurement. */
  async start(): Promise<void> {
    if (this.#options.disk.space === undefined) return;
    await this.measure();
    if (this.#isStopped) return;
    this.#sample();
    this.#log();
    for (const listener of this.#listeners) listener();
    this.#timer = this.#options.clock.setTimer(MEASURE_EVERY_MS, () => void this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async measure(): Promise<void> {
    const { disk, metrics, reserveBytes, walBytes } = this.#options;
    const [segmentBytes, walBytesBefore] = [metrics.segmentBytesWritten, walBytes()];
    const size = await disk.space?.();
    const writtenBytes = segmentBytes + Math.min(walBytesBefore, walBytes());
    this.#size = size;
    this.#reserveBytes = diskReserve(reserveBytes(), size?.totalBytes ?? 0);
    const isWatched = size !== undefined && this.#reserveBytes > 0;
    this.#budgetBytes = isWatched ? size.freeBytes + writtenBytes : Number.POSITIVE_INFINITY;
  }

  /** Undefined if the size of the disk is unknown, as in memory. */
  status(): DiskStatus | undefined {
    if (this.#size === undefined) return undefined;
    const [first] = this.#samples;
    const topics = [...this.#topicBytes()].map(([topic, sizeBytes]) => {
      const bytesPerSecond = this.#rate(sizeBytes - (first?.topicBytes.get(topic) ?? 0));
      return { topic, sizeBytes, bytesPerSecond };
    });
    return {
      ...this.#size,
      reserveBytes: this.#reserveBytes,
      ...this.#outlook(this.#size),
      topics: leadingTopics(topics),
    };
  }

  #fits(bytes: number): boolean {
    return this.#leftBytes - bytes >= EXHAUSTED * this.#reserveBytes;
  }

  /** Unflushed entries count as used: they will be written to segments whatever happens. */
  get #leftBytes(): number {
    const { segmentBytesWritten, unflushedBytes } = this.#options.metrics;
    return this.#budgetBytes - segmentBytesWritten - unflushedBytes - this.#options.walBytesSoon();
  }

  #outlook(size: DiskSize): Pick<DiskStatus, 'state' | 'bytesPerSecond' | 'timeLeftMs'> {
    const bytesPerSecond = this.#rate((this.#samples[0]?.freeBytes ?? 0) - this.#steadyFreeBytes(size));
    const aboveBytes = Math.max(0, size.freeBytes - this.#options.metrics.unflushedBytes - this.#reserveBytes);
    const timeLeftMs = bytesPerSecond > 0 ? Math.round((1_000 * aboveBytes) / bytesPerSecond) : null;
    if (this.isFull) return { state: 'full', bytesPerSecond, timeLeftMs: 0 };
    if (this.isAtReserve) return { state: 'reserve', bytesPerSecond, timeLeftMs: 0 };
    // A short measurement may show only a burst, so it looks less far ahead.
    const measuredMs = this.#options.clock.monotonicMs() - (this.#samples[0]?.atMs ?? 0);
    const aheadMs = FILLING_MS * Math.min(1, measuredMs / RATE_PERIOD_MS);
    const isSoon = timeLeftMs !== null && timeLeftMs < aheadMs && 2 * size.freeBytes < size.totalBytes;
    return { state: this.isShort || isSoon ? 'filling' : 'ok', bytesPerSecond, timeLeftMs };
  }

  /** Free space without the effects of flushes and of new files of the write-ahead log. */
  #steadyFreeBytes({ freeBytes }: DiskSize): number {
    return freeBytes + this.#options.walBytes() - this.#options.metrics.unflushedBytes;
  }

  /** Bytes per second, for a change since the oldest sample. */
  #rate(bytes: number): number {
    const nowMs = this.#options.clock.monotonicMs();
    const elapsedMs = nowMs - (this.#samples[0]?.atMs ?? nowMs);
    return elapsedMs < RATE_MS_MIN ? 0 : Math.round((1_000 * bytes) / elapsedMs) || 0;
  }

  #sample(): void {
    const atMs = this.#options.clock.monotonicMs();
    const last = this.#samples.at(-1);
    if (this.#size === undefined || (last !== undefined && atMs - last.atMs < RATE_PERIOD_MS)) return;
    const sample = { atMs, freeBytes: this.#steadyFreeBytes(this.#size), topicBytes: this.#topicBytes() };
    this.#samples = last === undefined ? [sample] : [last, sample];
  }

  #topicBytes(): ReadonlyMap<string, number> {
    const sizes = new Map<string, number>();
    for (const { id, sizeBytes } of this.#options.logs()) sizes.set(id.topic, (sizes.get(id.topic) ?? 0) + sizeBytes);
    return sizes;
  }

  /** Logs when refusals begin and end, and repeats a warning from time to time. */
  #log(): void {
    const { clock, logger, disk } = this.#options;
    const state = this.#size === undefined ? 'ok' : this.#outlook(this.#size).state;
    const atMs = clock.monotonicMs();
    const before = this.#logged;
    if (isRefusingRecords(before.state) && !isRefusingRecords(state)) {
      logger.info({}, `the disk of ${disk.description} has room again`);
      this.#logged = { state: 'filling', atMs };
      return;
    }
    const isNew = before.state === 'ok' || (isRefusingRecords(state) && state !== before.state);
    if (state === 'ok' || (!isNew && atMs - before.atMs < WARN_EVERY_MS)) return;
    this.#logged = { state, atMs };
    const status = this.status()!;
    const advice = `${otherFilesHint(status)}Shorten the retention of these topics, move partitions, or add space`;
    const message =
      state === 'full' && this.#fullWalFolder !== undefined
        ? `the disk of the write-ahead log in ${this.#fullWalFolder} is full. Free some space there, or change wal.dir`
        : `the disk of ${disk.description} ${describeDisk(status)}. ${advice}`;
    logger[isRefusingRecords(state) ? 'error' : 'warn']({ freeBytes: status.freeBytes }, message);
  }
}
