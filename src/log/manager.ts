import { BackgroundScheduler, BufferPool, DEFAULT_LIMITS } from '../base/index.ts';
import { CheckpointWriter } from './checkpoint/checkpoint-writer.ts';
import type { FormatVersion } from './checkpoint/format-file.ts';
import { Compactor } from './compaction/compactor.ts';
import type { LogContext } from './context.ts';
import { DamageReports } from './damage-reports.ts';
import { type DiskLock, type DiskSize, LOCK_FILE } from './disk/disk.ts';
import { FileCache } from './disk/file-cache.ts';
import { PendingOperations } from './disk/pending-operations.ts';
import { READ_BYTES_MAX, ReadBuffers } from './disk/read-buffers.ts';
import { DiskSpace } from './disk-space.ts';
import { unlessFull } from './errors.ts';
import { KeptFolders } from './kept-folders.ts';
import { LogDeletions } from './log-deletions.ts';
import { LogFolders } from './log-folders.ts';
import { LogRegistry } from './log-registry.ts';
import { CHECKPOINTS_PER_WAL } from './maintenance/checkpointer.ts';
import { DelayedRemovals } from './maintenance/delayed-removals.ts';
import { Flusher } from './maintenance/flusher.ts';
import type { MaintainedLog } from './maintenance/maintained-log.ts';
import { Retention } from './maintenance/retention.ts';
import { type LogMetrics, newLogMetrics } from './metrics.ts';
import { DEFAULT_MAINTENANCE, LOG_DEFAULTS, type LogManagerOptions, type MaintenanceSettings } from './options.ts';
import type { LogManager, PartitionLog, SettingsOf } from './partition-log.ts';
import { PeriodicTasks } from './periodic-tasks.ts';
import { DirectSegmentWriter } from './segment/direct-segment-writer.ts';
import { IndexCache } from './segment/index-cache.ts';
import { ReadAhead } from './segment/read-ahead.ts';
import { SegmentWriter } from './segment/segment-writer.ts';
import { SmallBatchPolicy } from './segment/small-batch-policy.ts';
import { recoverLogs } from './start-recovery.ts';
import { emptyLogImage } from './state/log-image.ts';
import { ProducerLimit } from './state/producer-limit.ts';
import { EntryMemory } from './tail/entry-memory.ts';
import { TailBudget } from './tail/tail-budget.ts';
import { LogError, type LogId, type LogSettings, logKey } from './types.ts';
import { UnifiedLog } from './unified-log.ts';
import { VolatileQueue } from './wal/volatile-queue.ts';
import { type FrameQueue, WriteAheadLog } from './wal/wal.ts';
import { SALT_BYTES } from './wal/wal-format.ts';
import type { ReplayEnd } from './wal/wal-replay.ts';
import { WalSlots } from './wal/wal-slots.ts';
import { WriteCache } from './wal/write-cache.ts';
import { WalErasure } from './wal-erasure.ts';
import { WalFolder } from './wal-folder/wal-folder.ts';

/** Chunks of 1 MiB: as many sequential readers of old data find their next piece in memory. */
const READ_AHEAD_CHUNKS_MAX = 12;
/** Size of the cache for segment indexes, as a share of the memory for tails. */
const INDEX_CACHE_SHARE = 1 / 8;
/** A log with this much to flush, or a 16th of the memory for tails if that is less, is flushed. */
const FLUSH_LOG_BYTES_MAX = 4 << 20;
/**
 * A log needs at least this much in one commit for a direct segment write. For less, the file system's own work costs
 * more than it saves.
 */
const DIRECT_WRITE_BYTES_MIN = 128 << 10;
/**
 * Direct writes wait for the disk. Without sync, that pays only for commits this many times as large, which the disk
 * could not take twice for long.
 */
const UNSYNCED_COMMIT_FACTOR = 3;

/** The logs of one node, over one write-ahead log. */
class NodeLogManager implements LogManager {
  readonly metrics: LogMetrics = newLogMetrics();
  readonly background: BackgroundScheduler;
  readonly space: DiskSpace;
  readonly damage: DamageReports;
  readonly #options: LogManagerOptions;
  readonly #pending: PendingOperations;
  readonly #context: LogContext;
  readonly #slots: WalSlots;
  readonly #walFolder: WalFolder;
  readonly #checkpoints: CheckpointWriter;
  readonly #folders: LogFolders;
  readonly #kept: KeptFolders;
  readonly #removals: DelayedRemovals;
  readonly #logs: LogRegistry;
  readonly #opened = new Map<string, UnifiedLog>();
  readonly #deletions: LogDeletions;
  readonly #flushLogBytes: number;
  #found: readonly LogId[] = [];
  #lock: DiskLock | undefined;
  #queue!: FrameQueue;
  #flusher!: Flusher;
  /** Undefined until the replay is done, and without a write-ahead log. */
  #erasure: WalErasure | undefined;
  /** Undefined until the replay is done. */
  #periodicTasks: PeriodicTasks | undefined;
  readonly #ownSettings = async (): Promise<SettingsOf> => (id) => this.#opened.get(logKey(id))?.segments.settings;
  #currentSettings: () => Promise<SettingsOf | undefined> = async () => undefined;
  #confirmedMs: (() => number) | undefined;
  #closed = false;
  #fatal: LogError | undefined;

  constructor(options: LogManagerOptions, pending: PendingOperations) {
    this.#pending = pending;
    this.#options = options;
    if (options.trustsOwnSettings) this.#currentSettings = this.#ownSettings;
    const { disk, walDisk, clock, random, logger, limits = DEFAULT_LIMITS } = options;
    const { metrics } = this;
    const defer = options.defer ?? ((callback) => void setImmediate(callback));
    this.background = new BackgroundScheduler(clock, defer);
    this.#logs = new LogRegistry(disk);
    this.damage = new DamageReports(clock);
    this.space = new DiskSpace({
      disk,
      clock,
      logger,
      metrics,
      reserveBytes: options.reserveBytes ?? (() => 0),
      walBytes: () => (walDisk ? 0 : this.#slots.sizeBytes),
      walBytesSoon: () => (walDisk ? 0 : this.#slots.plannedBytes + (this.#queue?.queuedBytes ?? 0)),
      logs: () => this.#logs.all(),
    });
    const tailBytesMax = options.tailBytesMax ?? LOG_DEFAULTS.tailBytesMax;
    this.#flushLogBytes = Math.min(FLUSH_LOG_BYTES_MAX, tailBytesMax / 16);
    const files = new FileCache(disk, options.openFilesMax ?? limits.openFilesMax);
    const writer = new SegmentWriter({
      disk,
      files,
      clock,
      random,
      metrics,
      background: this.background,
      isUrgent: () => this.#isUrgent || this.#flusher.isAwaited,
      direct: options.bypassPageCache ?? true,
      wholeBlocksBytesMin: this.#flushLogBytes / 4,
      movesEntries: () => this.excludesRelease5,
      raftOnlyEntriesMax: options.raftOnlyEntriesMax ?? limits.raftOnlyEntriesMax,
      limits,
    });
    const buffers = options.buffers ?? new BufferPool();
    const readBuffersBytes = options.readBuffersBytesMax ?? LOG_DEFAULTS.readBuffersBytesMax;
    this.#removals = new DelayedRemovals({ disk, files, clock, logger, background: this.background });
    this.#context = {
      disk,
      clock,
      random,
      logger,
      metrics,
      files,
      writer,
      removals: this.#removals,
      damage: this.damage,
      entryMemory: new EntryMemory(buffers, tailBytesMax),
      indexCache: new IndexCache(tailBytesMax * INDEX_CACHE_SHARE),
      readAhead: new ReadAhead(clock, READ_AHEAD_CHUNKS_MAX),
      readBuffers: new ReadBuffers(disk, Math.ceil(readBuffersBytes / READ_BYTES_MAX), buffers),
      budget: new TailBudget(tailBytesMax, metrics, clock),
      openRemote: options.openRemote,
      producerLimit: new ProducerLimit(
        options.producersMax ?? LOG_DEFAULTS.producersMax,
        options.producersPerLogMax ?? LOG_DEFAULTS.producersPerLogMax,
        () => clock.wallMs(),
      ),
      defer,
      limits,
      maintain: (log, job) => this.#flusher.maintain(log, job),
      commitsLogStart: options.commitsLogStart ?? (() => false),
      space: this.space,
      onDeleted: (number) => this.#periodicTasks?.removeSoon(number),
      checkpoint: () => this.checkpoint(),
      syncWal: () => this.#slots.sync(),
      onFatal: (error) => this.#onFatal(error),
      refusal: () => this.space.flushError,
      writeCache: new WriteCache({
        clock,
        bytesMax: tailBytesMax / 4,
        wal: () => this.#queue,
      }),
      onFlushable: (log: MaintainedLog) => this.#flusher.onFlushable(log),
    };
    this.#checkpoints = new CheckpointWriter({ disk, defer, limits, turnFactor: () => this.background.turnFactor() });
    this.#slots = new WalSlots({
      disk: walDisk ?? disk,
      slotBytes: options.walSlotBytes ?? LOG_DEFAULTS.walSlotBytes,
      totalBytesMax: options.walBytesMax ?? LOG_DEFAULTS.walBytesMax,
      sync: options.sync ?? true,
      hasRoomFor: (bytes) => !this.space.isShort && (this.#walFolder.space ?? this.space).hasRoomFor(bytes),
    });
    this.#walFolder = new WalFolder(options, this.#slots);
    this.#kept = new KeptFolders({ disk, clock, logger, space: this.space, logs: this.#logs });
    this.#folders = new LogFolders({
      disk,
      removals: this.#removals,
      kept: this.#kept,
      files,
      writer,
      slots: this.#slots,
    });
    this.#deletions = new LogDeletions({
      logs: this.#logs,
      folders: this.#folders,
      maintain: this.#context.maintain,
      onRemoved: (log) => this.#opened.delete(logKey(log.id)),
      leavePeriodicTasks: (log) => this.#periodicTasks?.leave(log),
    });
  }

  get found(): readonly LogId[] {
    return this.#found;
  }

  get logs(): ReadonlyMap<string, PartitionLog> {
    return this.#opened;
  }

  get walSequence(): number | undefined {
    const { disk, sync = true } = this.#options;
    return disk.persistent && sync ? this.#queue.nextSequence : undefined;
  }

  get awaitedDiskWork(): readonly (number | undefined)[] {
    // A checkpoint of thousands of files can take seconds on a busy node, without any fault of its disk.
    const commit = this.#flusher.delaysCommits ? -1 - this.#pending.steps : this.#queue.awaitedSequence;
    return [commit, this.#pending.oldest];
  }

  get walDiskSize(): DiskSize | undefined {
    return this.#walFolder.space?.size;
  }

  checkpoint(): Promise<void> {
    return this.#flusher.checkpoint();
  }

  get excludesRelease4(): boolean {
    return this.#checkpoints.formatVersion >= 3;
  }

  get excludesRelease5(): boolean {
    return this.#checkpoints.formatVersion >= 4;
  }

  excludeRelease4(): Promise<void> {
    return this.#raiseFormat(3);
  }

  excludeRelease5(): Promise<void> {
    return this.#raiseFormat(4);
  }

  async #raiseFormat(version: FormatVersion): Promise<void> {
    if (!this.#options.disk.persistent || this.#checkpoints.formatVersion >= version || this.#closed) return;
    await this.#flusher.queue.run(() => this.#checkpoints.raiseFormat(version));
  }

  async start(): Promise<void> {
    const { disk } = this.#options;
    this.#lock = await disk.lock(LOCK_FILE);
    try {
      if (disk.persistent) await this.#recover();
      else this.#startVolatile();
      this.#periodicTasks = this.#startPeriodicTasks();
      if (this.space.flushError !== undefined) void this.#periodicTasks.retainAll();
      await this.space.start();
      const progress = (): number => this.#queue.nextSequence + this.metrics.checkpointCount;
      this.#walFolder.watch(progress, (error) => this.#onFatal(error));
    } catch (error) {
      await this.#erasure?.stop();
      await this.#release();
      throw error;
    }
  }

  async open(id: LogId, settings: LogSettings, replicaId = 0): Promise<PartitionLog> {
    if (this.#closed) throw new LogError('closed', 'the node is stopping');
    if (replicaId > 0 && this.#logs.find(id) === undefined) await this.excludeRelease4();
    let log = this.#logs.find(id);
    if (log === undefined || this.#deletions.isRunning || this.#logs.inFolder(log.segments.folder) !== log) {
      await this.#deletions.untilFolderIsFree(id);
      log = this.#logs.find(id);
    }
    if (log === undefined) {
      // The folder may still have the files of a log that was given up.
      if (this.#flusher.queue.failure !== undefined) throw this.#flusher.queue.failure;
      const number = this.#logs.nextNumber++;
      const image = emptyLogImage(id, number, replicaId);
      log = new UnifiedLog(this.#context, image, settings, this.#logs.newFolder(id, number));
      this.#logs.add(log);
      log.entryLog.register();
    } else {
      log.updateSettings(settings);
    }
    this.#opened.set(logKey(id), log);
    return log;
  }

  delete(id: LogId): Promise<void> {
    return this.#deletions.remove(id, undefined);
  }

  giveUp(id: LogId, reason: string): Promise<void> {
    return this.#deletions.remove(id, this.#options.disk.persistent ? reason : undefined);
  }

  waitForRoom(): Promise<void> | undefined {
    return this.#flushFor(this.#context.budget.waitForRoom());
  }

  get followerMemory(): LogManager['followerMemory'] {
    const { budget } = this.#context;
    return { budgetBytes: budget.grantedBytes, waitForRoom: () => this.#flushFor(budget.waitAsFollower()) };
  }

  get isBacklogged(): boolean {
    return this.#flusher.isBacklogged;
  }

  get isFollowerMemoryFull(): boolean {
    return this.#context.budget.mustLeadersWait;
  }

  #flushFor(waiting: Promise<void> | undefined): Promise<void> | undefined {
    if (waiting !== undefined) this.#flusher.onProducerWaits();
    return waiting;
  }

  setCurrentSettings(current: () => Promise<SettingsOf | undefined>, confirmedMs?: () => number): void {
    this.#currentSettings = current;
    this.#confirmedMs = confirmedMs;
  }

  async runPeriodicTasks(): Promise<void> {
    await this.#periodicTasks?.retainAll();
    await this.#periodicTasks?.compactAll();
  }

  async cleanUp(): Promise<void> {
    const { writer } = this.#context;
    const seal = (log: UnifiedLog): Promise<void> => writer.flush(log).then(() => writer.roll(log));
    for (const log of [...this.#opened.values()])
      await this.#periodicTasks?.guard(log, 'sealing', () => this.#flusher.maintain(log, () => seal(log)));
    await this.#periodicTasks?.retainAll(this.#ownSettings, true);
    await this.#periodicTasks?.compactAll(this.#ownSettings, true);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.background.close();
    this.space.stop();
    await Promise.all([this.#periodicTasks?.stop(), this.#erasure?.stop()]);
    this.#removals.stop();
    this.#context.writeCache.flush();
    this.#flusher.carrySmallRests();
    await this.#queue.drained();
    if (this.#options.disk.persistent && this.#fatal === undefined) {
      try {
        await this.#flusher.finish();
        await this.#walFolder.finish();
      } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        this.#options.logger.error(
          { event: 'unclean close' },
          `the log was not closed cleanly, so the next start has to recover it: ${message}`,
        );
      }
    }
    await this.#flusher.stop();
    this.#context.budget.close();
    await this.#release();
  }

  async #recover(): Promise<void> {
    let wal!: WriteAheadLog;
    const { ids, hasDeletion } = await recoverLogs({
      options: this.#options,
      context: this.#context,
      checkpoints: this.#checkpoints,
      walFolder: this.#walFolder,
      slots: this.#slots,
      registry: this.#logs,
      folders: this.#folders,
      kept: this.#kept,
      producerExpirationMs: this.#maintenanceSettings().producerExpirationMs,
      startWriting: (salt, end) => {
        wal = this.#startWal(salt, end);
        this.#queue = wal;
        this.#flusher = this.#startFlusher(salt);
        return this.#flusher;
      },
    });
    this.#found = ids;
    this.#erasure = this.#startErasure(wal, hasDeletion);
  }

  #startErasure(wal: WriteAheadLog, hasReplayedDeletion: boolean): WalErasure {
    const { clock, logger, limits, writer, onFatal } = this.#context;
    const flusher = this.#flusher;
    const flush = async (log: UnifiedLog): Promise<void> => {
      if (log.failure !== undefined) return;
      await this.#periodicTasks?.guard(log, 'a flush', () =>
        flusher.maintain(log, () => unlessFull(writer.flush(log))),
      );
    };
    const lane = this.background.lane('removal', { isUrgent: () => this.#isUrgent });
    const slotBytes = this.#options.walSlotBytes ?? LOG_DEFAULTS.walSlotBytes;
    const parts = { wal, slots: this.#slots, slotBytes, flusher, flush, logs: this.#logs.byNumber, space: this.space };
    return new WalErasure({ clock, logger, limits, lane, onFatal, ...parts }, hasReplayedDeletion);
  }

  #startVolatile(): void {
    this.#queue = new VolatileQueue(this.#context.defer);
    this.#flusher = this.#startFlusher(Buffer.alloc(SALT_BYTES));
  }

  #startWal(salt: Buffer, end: ReplayEnd): WriteAheadLog {
    const smallBatches = this.#newSmallBatchPolicy();
    const directWriter = this.#newDirectWriter(smallBatches);
    return new WriteAheadLog({
      disk: this.#slots.disk,
      slots: this.#slots,
      clock: this.#options.clock,
      metrics: this.metrics,
      salt,
      ...end,
      limits: this.#context.limits,
      defer: this.#context.defer,
      overdueCheckpoint: () => this.#flusher.overdueCheckpoint(),
      makeRoom: () => this.#flusher.makeRoom(),
      refusal: () => this.#flusher.refusal(),
      fillCommit: () => this.#context.writeCache.fillCommit(),
      beforeCommit: directWriter && ((items, scratch) => directWriter.write(items, scratch)),
      shouldGather: () => smallBatches.isDirect,
      onDiskFull: (error) => this.space.noteFull(error, this.#options.walDisk?.description),
      onCommitted: this.#options.yieldsToCommits ? (...commit) => this.background.noteCommit(...commit) : undefined,
      onDeletion: () => this.#erasure?.noteDeletion(),
      onRotated: () => this.#flusher.onWalRotated(),
      onFatal: (error) => this.#onFatal(error),
    });
  }

  /** Undefined if direct writes are off or not possible. */
  #newDirectWriter(smallBatches: SmallBatchPolicy): DirectSegmentWriter | undefined {
    const { disk, sync = true, bypassPageCache = true, directSegmentWrites = () => true } = this.#options;
    if (!bypassPageCache || disk.blockBytes === 1) return undefined;
    const logBytesMin = this.#directBytesMin;
    return new DirectSegmentWriter({
      logs: this.#logs.byNumber,
      files: this.#context.files,
      writer: this.#context.writer,
      metrics: this.metrics,
      blockBytes: disk.blockBytes,
      logBytesMin,
      commitBytesMin: sync ? logBytesMin : UNSYNCED_COMMIT_FACTOR * logBytesMin,
      smallBatches: sync ? smallBatches : undefined,
      isAllowed: directSegmentWrites,
      onWritten: (bytes) => this.#flusher.onDirectWrite(bytes),
    });
  }

  get #directBytesMin(): number {
    return Math.min(DIRECT_WRITE_BYTES_MIN, this.#flushLogBytes / 32);
  }

  #newSmallBatchPolicy(): SmallBatchPolicy {
    const { clock, logger } = this.#options;
    const onChanged = (isDirect: boolean, directRate: number, walRate: number): void => {
      logger.info(
        { directMBps: Math.round(directRate / 1e6), walMBps: Math.round(walRate / 1e6) },
        isDirect
          ? "the disk's throughput is the limit: small batches of busy partitions are written directly to their segments"
          : 'small batches go through the write-ahead log again',
      );
    };
    return new SmallBatchPolicy({ clock, heavyCommitBytes: this.#directBytesMin / 2, onChanged });
  }

  #startFlusher(salt: Buffer): Flusher {
    const { disk, clock, logger } = this.#options;
    const walBytesMax = this.#options.walBytesMax ?? LOG_DEFAULTS.walBytesMax;
    const slotBytes = this.#options.walSlotBytes ?? LOG_DEFAULTS.walSlotBytes;
    return new Flusher({
      limits: this.#context.limits,
      disk,
      clock,
      logger,
      metrics: this.metrics,
      budget: this.#context.budget,
      syncLane: this.background.lane('checkpoint', { isUrgent: () => this.#isUrgent || this.#flusher.isAwaited }),
      turnFactor: () => this.background.turnFactor(),
      writer: this.#context.writer,
      slots: this.#slots,
      checkpoints: this.#checkpoints,
      salt,
      logs: this.#logs.byNumber,
      flushLogBytes: this.#flushLogBytes,
      slotsPerCheckpoint: Math.max(1, Math.floor(walBytesMax / slotBytes / CHECKPOINTS_PER_WAL)),
      slotBytes,
      walGeneration: () => this.#queue.generation,
      walSequence: () => this.#queue.nextSequence,
      nextLogNumber: () => this.#logs.nextNumber,
      onFatal: (error) => this.#onFatal(error),
      space: this.space,
      onDiskFull: () => void this.#periodicTasks?.retainAll(),
    });
  }

  #startPeriodicTasks(): PeriodicTasks {
    const { disk, clock, logger, random } = this.#options;
    const { files, defer, writer, limits } = this.#context;
    const flusher = this.#flusher;
    const removals = this.#removals;
    const { space } = this;
    const settings = (): MaintenanceSettings => this.#maintenanceSettings();
    const { codecs } = this.#options;
    const lane = this.background.lane('compaction', { isUrgent: () => this.#isUrgent });
    const tasks = new PeriodicTasks({
      disk,
      clock,
      logger,
      retention: new Retention({ disk, files, writer, flusher, removals, space, syncWal: this.#context.syncWal }),
      removals,
      kept: this.#kept,
      space,
      newCompactor: (guard) =>
        new Compactor({ files, writer, flusher, space, clock, random, settings, defer, guard, codecs, lane, limits }),
      logs: this.#logs.byNumber,
      isOpened: (log) => this.#opened.get(logKey(log.id)) === log,
      currentSettings: () => this.#currentSettings(),
      confirmedMs: () => this.#confirmedMs?.() ?? this.#options.clock.wallMs(),
      settings,
      defer,
      onFatal: (error) => this.#onFatal(error),
    });
    tasks.start();
    return tasks;
  }

  /** Whether the log's background work runs unpaced: no commits are late, a stop waits for it, or space is short. */
  get #isUrgent(): boolean {
    return !this.background.isYielding || this.#closed || this.space.isShort;
  }

  #maintenanceSettings(): MaintenanceSettings {
    return { ...DEFAULT_MAINTENANCE, ...this.#options.maintenance?.() };
  }

  #onFatal(error: LogError): void {
    if (this.#fatal !== undefined) return;
    this.#fatal = error;
    this.#options.logger.fatal({ reason: error.reason }, error.message);
    this.#options.onFatal(error);
  }

  async #release(): Promise<void> {
    await this.#context.readAhead.close();
    await this.#context.files.close();
    await this.#slots.close();
    await this.#walFolder.release().finally(() => this.#lock?.release());
    this.#lock = undefined;
  }
}

/**
 * Opens the logs of a node: locks the disk, reads the checkpoint and replays the write-ahead log. Errors:
 * DiskError('EBUSY') if another server uses the disk, LogError('damaged') with file and position, DiskError with the
 * operating system's reason.
 */
export async function openLogManager(options: LogManagerOptions): Promise<LogManager> {
  // The commits show whether the disk of the write-ahead log answers.
  const pending = new PendingOperations();
  const manager = new NodeLogManager({ ...options, disk: pending.watch(options.disk) }, pending);
  await manager.start();
  return manager;
}
