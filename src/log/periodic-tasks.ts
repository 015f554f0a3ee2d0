import { type Clock, type Logger, runInSteps, Steps, setIntervalTimer, type Timer } from '../base/index.ts';
import type { Compactor } from './compaction/compactor.ts';
import { type Disk, DiskError } from './disk/disk.ts';
import type { DiskSpace } from './disk-space.ts';
import { isFatal, toLogError } from './errors.ts';
import type { KeptFolders } from './kept-folders.ts';
import { baselinesOf, type CleanupBaseline } from './maintenance/cleanup-baseline.ts';
import type { DelayedRemovals } from './maintenance/delayed-removals.ts';
import type { Retention } from './maintenance/retention.ts';
import type { MaintenanceSettings } from './options.ts';
import type { SettingsOf } from './partition-log.ts';
import { LogError, type TimestampMs } from './types.ts';
import type { UnifiedLog } from './unified-log.ts';

/** How often to check that the disk is still the one that was locked, which takes three system calls. */
const LOST_CHECK_MS = 1_000;
/** Pause between runs of retention while disk space is short. */
const SHORT_RETENTION_MS = 3_000;
/** Segments before a committed log start are removed after this time, for all logs together. */
const REMOVE_AFTER_MS = 500;

type Interval = 'retentionCheckMs' | 'cleanerBackoffMs' | 'producerCheckMs';

export interface PeriodicTasksOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly retention: Retention;
  readonly removals: DelayedRemovals;
  readonly kept: KeptFolders;
  readonly space: DiskSpace;
  /** `guard`: see CompactorOptions. */
  readonly newCompactor: (guard: PeriodicTasks['guard']) => Compactor;
  readonly logs: ReadonlyMap<number, UnifiedLog>;
  readonly isOpened: (log: UnifiedLog) => boolean;
  /** See LogManager.setCurrentSettings. */
  readonly currentSettings: () => Promise<SettingsOf | undefined>;
  readonly confirmedMs: () => TimestampMs;
  readonly settings: () => MaintenanceSettings;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly onFatal: (error: LogError) => void;
}

/** Retention, compaction and expiry of producers, each on one timer for all logs of the node. */
export class PeriodicTasks {
  readonly #options: PeriodicTasksOptions;
  readonly #compactor: Compactor;
  readonly #timers = new Map<Interval, Timer>();
  readonly #running = new Set<Promise<void>>();
  /** The actions in progress, by log: at most one of retention and one of compaction. */
  readonly #actions = new Map<Promise<void>, UnifiedLog>();
  /** Numbers of the logs that have a new start. */
  readonly #toRemove = new Set<number>();
  #removeTimer: Timer | undefined;
  #lostTimer: Timer | undefined;
  #retaining = Promise.resolve();
  #compacting = Promise.resolve();
  #freeAgainMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(options: PeriodicTasksOptions) {
    this.#options = options;
    this.#compactor = options.newCompactor(this.guard);
  }

  start(): void {
    this.#repeat('retentionCheckMs', () => this.retainAll());
    this.#repeat('cleanerBackoffMs', async () => {
      if (this.#options.settings().cleanerEnabled) await this.compactAll();
    });
    this.#repeat('producerCheckMs', () => this.#expireProducers());
    this.#checkLostLater();
    this.#options.space.onMeasured(() => void this.#freeSpace());
  }

  /** Stops the timers; resolves when running work has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#lostTimer?.cancel();
    this.#removeTimer?.cancel();
    for (const timer of this.#timers.values()) timer.cancel();
    this.#compactor.stop();
    await Promise.all([...this.#running, this.#retaining, this.#compacting]);
  }

  /** Applies retention to every log now, after a run that is in progress. `isAlone`: without waiting for other nodes. */
  retainAll(currentSettings = this.#options.currentSettings, isAlone = false): Promise<void> {
    this.#retaining = this.#retaining.then(async () => {
      const { retention, kept } = this.#options;
      await kept.removeDue();
      const { baselines, settingsOf } = await this.#beginRound(currentSettings, isAlone);
      await this.#retainEach(baselines.keys(), (log) =>
        retention.apply(log, this.#takeSettings(log, settingsOf) ? baselines.get(log) : undefined, isAlone),
      );
    });
    return this.#retaining;
  }

  /** Removes the segments before the start of a log, without waiting for the next round of retention. */
  removeSoon(logNumber: number): void {
    const { clock, logs, retention } = this.#options;
    if (this.#isStopped) return;
    this.#toRemove.add(logNumber);
    this.#removeTimer ??= clock.setTimer(REMOVE_AFTER_MS, () => {
      this.#retaining = this.#retaining.then(() => {
        const due = [...this.#toRemove].flatMap((number) => logs.get(number) ?? []);
        this.#toRemove.clear();
        this.#removeTimer = undefined;
        return this.#retainEach(due, (log) => retention.apply(log, undefined));
      });
    });
  }

  /** Compacts the logs that need it now, after a run that is in progress. `isForced`: all, by this node's clock. */
  compactAll(currentSettings = this.#options.currentSettings, isForced = false): Promise<void> {
    this.#compacting = this.#compacting.then(async () => {
      const { baselines, settingsOf } = await this.#beginRound(currentSettings, isForced);
      for (const log of baselines.keys()) if (!this.#takeSettings(log, settingsOf)) baselines.delete(log);
      await this.#compactor.compactAll(baselines, isForced);
    });
    return this.#compacting;
  }

  /** Resolves when no action uses the folder of a deleted log any more, so that another topic can have its name. */
  async leave(log: UnifiedLog): Promise<void> {
    await Promise.allSettled([...this.#actions].filter(([, each]) => each === log).map(([action]) => action));
  }

  async #beginRound(
    currentSettings: PeriodicTasksOptions['currentSettings'],
    trustsOwnClock: boolean,
  ): Promise<{ baselines: Map<UnifiedLog, CleanupBaseline>; settingsOf: SettingsOf | undefined }> {
    const { clock, logs, space, confirmedMs } = this.#options;
    const startMs = clock.wallMs();
    const baselines = baselinesOf(logs.values(), startMs);
    const settingsOf = await currentSettings();
    const nowMs = trustsOwnClock ? startMs : confirmedMs();
    const mayWait = !trustsOwnClock && !space.needsRoomNow;
    for (const [log, baseline] of baselines) {
      const neededFrom = mayWait ? settingsOf?.(log.id)?.neededFrom : undefined;
      const committedOffset = Math.min(baseline.committedOffset, neededFrom ?? Number.POSITIVE_INFINITY);
      baselines.set(log, { ...baseline, nowMs: Math.min(nowMs, startMs), committedOffset });
    }
    return { baselines, settingsOf };
  }

  async #freeSpace(): Promise<void> {
    const { clock, space, removals, kept } = this.#options;
    await kept.removeDue();
    if (!space.isShort || clock.monotonicMs() < this.#freeAgainMs) return;
    this.#freeAgainMs = Number.POSITIVE_INFINITY;
    await removals.hurry();
    await this.retainAll();
    this.#freeAgainMs = clock.monotonicMs() + SHORT_RETENTION_MS;
  }

  async #retainEach(logs: Iterable<UnifiedLog>, retain: (log: UnifiedLog) => Promise<void>): Promise<void> {
    const steps = new Steps(this.#options.clock, this.#options.defer);
    for (const log of logs) {
      if (steps.isOver) await steps.next();
      if (!this.#isStopped && log.failure === undefined) await this.guard(log, 'retention', () => retain(log));
    }
  }

  /** Gives the log its current settings. Returns false if they are unknown. */
  #takeSettings(log: UnifiedLog, settingsOf: SettingsOf | undefined): boolean {
    const settings = this.#options.isOpened(log) ? settingsOf?.(log.id) : undefined;
    if (settings !== undefined) log.updateSettings(settings);
    return settings !== undefined;
  }

  async #expireProducers(): Promise<void> {
    const { clock, defer, logs, settings, confirmedMs } = this.#options;
    const beforeMs = confirmedMs() - settings().producerExpirationMs;
    const pieces = function* () {
      for (const log of logs.values()) {
        yield;
        yield* log.entryLog.state.producers.expire(beforeMs);
      }
    };
    await runInSteps(clock, pieces(), () => this.#isStopped, defer);
  }

  /** Stops the node when its disk is lost: everything that it acknowledges from then on would be lost too. */
  #checkLostLater(): void {
    const { clock, disk, onFatal } = this.#options;
    if (disk.lost === undefined) return;
    this.#lostTimer = clock.setTimer(LOST_CHECK_MS, async () => {
      const lost = await disk.lost!();
      if (this.#isStopped) return;
      if (lost === undefined) this.#checkLostLater();
      else onFatal(new LogError('io-error', lost.message, { cause: lost }));
    });
  }

  #repeat(interval: Interval, action: () => Promise<void>): void {
    const { clock, settings } = this.#options;
    const intervalMs = (): number => settings()[interval];
    const timer = setIntervalTimer(clock, intervalMs, () => {
      const run = action().finally(() => {
        this.#running.delete(run);
        if (!this.#isStopped) this.#repeat(interval, action);
      });
      this.#running.add(run);
    });
    this.#timers.set(interval, timer);
  }

  /** Reports an error of one log, so that the others continue; the next run tries again. Skips deleted logs. */
  readonly guard = async (log: UnifiedLog, what: string, action: () => Promise<void>): Promise<void> => {
    if (log.entryLog.removed) return;
    const running = action();
    this.#actions.set(running, log);
    try {
      await running;
    } catch (error) {
      if (isFatal(error)) this.#options.onFatal(toLogError(error, `${what} of ${log.entryLog.name}`));
      if (log.entryLog.removed) return;
      if (
        error instanceof LogError ? error.reason === 'damaged' : error instanceof DiskError && error.code === 'ENOENT'
      )
        log.segments.namedIn(error as Error)?.markDue();
      const message = error instanceof Error ? error.message : String(error);
      const { topic, partition } = log.id;
      this.#options.logger.warn(
        { topic, partition, offset: log.logStartOffset },
        `${what} failed, and is tried again later: ${message}`,
      );
    } finally {
      this.#actions.delete(running);
    }
  };
}
