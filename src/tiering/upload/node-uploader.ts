import { LRUCache } from 'lru-cache';
import type { UploadError } from '../../api/index.ts';
import { type BackgroundScheduler, type Lane, runInSteps, type Timer, withTimeout } from '../../base/index.ts';
import { LogError } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { counterAt, RemoteFormatError } from '../format/index.ts';
import { DeletedTopics, type DeletedTopicsSource } from './deleted-topics.ts';
import { ObjectRemovals } from './object-removals.ts';
import { SegmentUploader } from './segment-uploader.ts';
import { StoreCheck } from './store-check.ts';
import { StoreHealth } from './store-health.ts';
import type { UploadedPartition, UploadServices } from './types.ts';
import { UploadMetrics } from './upload-metrics.ts';

/** Segments of all cached manifests together, about 300 bytes each. */
const CACHED_SEGMENTS_MAX = 50_000;
const CLOSE_MS_MAX = 2_000;
/** Checks per `remote.copy.interval.ms`; records wait at most a quarter longer than that, plus the upload itself. */
const LOOKS_PER_INTERVAL = 4;

export interface NodeUploaderOptions
  extends Pick<
    UploadServices,
    | 'store'
    | 'clock'
    | 'random'
    | 'logger'
    | 'settings'
    | 'configsOf'
    | 'neededFrom'
    | 'confirmSettings'
    | 'confirmedMs'
    | 'hasTakenOver'
    | 'points'
    | 'limits'
  > {
  /** All partitions of this node. */
  readonly partitions: () => Iterable<UploadedPartition>;
  readonly hasTopic: (topicId: string) => boolean;
  readonly deletedTopics: DeletedTopicsSource;
  /** False while the store would refuse deletions for a reason that passes. */
  readonly mayDelete: () => boolean;
  /** Whether another cluster owns the store. */
  readonly isReplaced: () => boolean;
  readonly background: BackgroundScheduler;
  /** Runs a callback in a later turn of the event loop. */
  readonly defer: (callback: () => void) => void;
}

/**
 * Uploads the partitions that this node leads to the object store. One timer checks all of them; those without changes
 * cost a few comparisons each.
 */
export class NodeUploader {
  readonly #options: NodeUploaderOptions;
  readonly #services: UploadServices;
  readonly #deletedTopics: DeletedTopics;
  /** Uploaders of the partitions that this node leads and that use the store. */
  readonly #uploaders = new Map<UploadedPartition, SegmentUploader>();
  readonly #waiting = new Set<SegmentUploader>();
  readonly #running = new Map<SegmentUploader, { readonly abort: AbortController; readonly ended: Promise<void> }>();
  /** The shortest `remote.copy.interval.ms` of a partition. */
  #promisedMs = Number.POSITIVE_INFINITY;
  #timer: Timer | undefined;
  #retryTimer: Timer | undefined;
  #deletions: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(options: NodeUploaderOptions) {
    this.#options = options;
    const { store, clock, random, logger, settings, background } = options;
    const health = new StoreHealth(clock, random, logger, store.description);
    const metrics = new UploadMetrics();
    let counter = 0;
    this.#services = {
      ...options,
      nextCounter: () => {
        counter = Math.max(counter + 1, counterAt(clock.wallMs()));
        return counter;
      },
      check: new StoreCheck(store, options.partitions, options.hasTopic, options.points),
      health,
      metrics,
      // The credit makes up for the time in which a part is sent, and nothing is read.
      lane: background.lane('upload', { bytesPerSecondMax: () => settings().bytesPerSecondMax, creditMs: 1_000 }),
      manifests: new LRUCache({ maxSize: CACHED_SEGMENTS_MAX, sizeCalculation: ({ segments }) => 1 + segments.length }),
      removals: new ObjectRemovals(store, clock, health, metrics, options.points, options.limits),
    };
    this.#deletedTopics = new DeletedTopics(options.deletedTopics, this.#services);
  }

  get metrics(): UploadMetrics {
    return this.#services.metrics;
  }

  /** Paces all uploads of the node. */
  get lane(): Lane {
    return this.#services.lane;
  }

  get removals(): ObjectRemovals {
    return this.#services.removals;
  }

  get health(): StoreHealth {
    return this.#services.health;
  }

  /** The last error of the partition or of the whole store; an error that persists takes precedence. */
  lastErrorOf(partition: UploadedPartition): UploadError | undefined {
    return [this.#uploaders.get(partition)?.lastError, this.health.lastError]
      .filter((error) => error !== undefined)
      .sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent) || b.timeMs - a.timeMs)[0];
  }

  start(): void {
    const { clock, settings } = this.#options;
    this.#timer = clock.setTimer(Math.min(settings().intervalMs, this.#promisedMs / LOOKS_PER_INTERVAL), () => {
      void this.look().then(() => {
        if (!this.#isClosed) this.start();
      });
    });
  }

  /** Begins what is due, without waiting for the timer. */
  async look(): Promise<void> {
    const { clock, defer } = this.#options;
    await runInSteps(clock, this.#lookAtEach(), () => this.#isClosed, defer);
    if (this.#isClosed) return;
    // The owner may delete the objects that replace the waiting ones, before it hands the store over.
    if (this.#options.isReplaced()) this.#services.removals.clear();
    if (this.#options.mayDelete())
      this.#deletions = Promise.all([this.#services.removals.run(), this.#deletedTopics.run()]);
    this.#startNext();
  }

  *#lookAtEach(): Iterable<void> {
    const known = new Set(this.#uploaders.keys());
    this.#promisedMs = Number.POSITIVE_INFINITY;
    for (const partition of this.#options.partitions()) {
      yield;
      if (!isCopied(partition)) continue;
      known.delete(partition);
      const { remoteCopyIntervalMs } = partition.settings;
      if (remoteCopyIntervalMs > 0) this.#promisedMs = Math.min(this.#promisedMs, remoteCopyIntervalMs);
      const uploader = this.#uploaderOf(partition);
      if (!this.#running.has(uploader) && uploader.isDue) this.#waiting.add(uploader);
    }
    for (const partition of known) {
      // A second uploader in the same term could commit a head that ends before this one's.
      if (!this.#running.has(this.#uploaders.get(partition)!)) this.#forget(partition);
    }
  }

  /** Resolves when nothing is under way; what waits for a time or for the store may be left. */
  async idle(): Promise<void> {
    await this.#deletions;
    while (this.#running.size > 0) await Promise.all([...this.#running.values()].map(({ ended }) => ended));
  }

  /** Ends all uploads, without waiting long. What they have stored is found as orphans by the next leaders. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#deletedTopics.close();
    this.#timer?.cancel();
    this.#retryTimer?.cancel();
    for (const { abort } of this.#running.values()) abort.abort();
    const ended = Promise.all([...this.#running.values()].map((each) => each.ended));
    await withTimeout(this.#options.clock, CLOSE_MS_MAX, ended, () => {});
  }

  #uploaderOf(partition: UploadedPartition): SegmentUploader {
    const known = this.#uploaders.get(partition);
    if (known?.term === partition.leaderEpoch) return known;
    if (known !== undefined) this.#forget(partition);
    const uploader = new SegmentUploader(partition, this.#services);
    this.#uploaders.set(partition, uploader);
    return uploader;
  }

  #forget(partition: UploadedPartition): void {
    this.#waiting.delete(this.#uploaders.get(partition)!);
    this.#uploaders.delete(partition);
  }

  #startNext(): void {
    const { health } = this.#services;
    for (const uploader of this.#waiting) {
      if (this.#isClosed || this.#running.size >= this.#options.settings().partitionsMax) return;
      if (!health.mayBegin(this.#running.size)) break;
      this.#waiting.delete(uploader);
      // The leadership may have left, and even returned, while it waited.
      if (uploader.partition.isLeader && uploader.partition.leaderEpoch === uploader.term) this.#start(uploader);
    }
    if (this.#waiting.size === 0 || this.#running.size > 0) return;
    this.#retryTimer?.cancel();
    this.#retryTimer = this.#options.clock.setTimer(health.pauseMs, () => this.#startNext());
  }

  #start(uploader: SegmentUploader): void {
    const { partition, term } = uploader;
    const abort = new AbortController();
    const stopListening = partition.onStateChange(() => {
      if (!partition.isLeader || partition.leaderEpoch !== term) abort.abort();
    });
    const ended = this.#run(uploader, abort.signal).then((hasMore) => {
      stopListening();
      this.#running.delete(uploader);
      if (hasMore && this.#uploaders.get(partition) === uploader) this.#waiting.add(uploader);
      this.#startNext();
    });
    this.#running.set(uploader, { abort, ended });
  }

  /** Returns whether the uploader should run again soon. Never rejects: the next attempt comes later. */
  async #run(uploader: SegmentUploader, signal: AbortSignal): Promise<boolean> {
    try {
      return await uploader.run(signal);
    } catch (error) {
      if (signal.aborted) return false;
      this.metrics.copyErrors++;
      if (error instanceof ObjectStoreError && error.reason !== 'missing' && error.reason !== 'invalid') {
        this.#services.health.failed(error);
        return true;
      }
      const message = failureOf(error);
      if (!uploader.isFailing && message !== undefined) this.#warn(uploader, error, message);
      uploader.postpone(message, {
        isByStore: error instanceof ObjectStoreError || error instanceof RemoteFormatError,
      });
      return false;
    }
  }

  #warn({ partition: { topic, partition }, term }: SegmentUploader, error: unknown, message: string): void {
    this.#options.logger.warn(
      { topic, partition, term, ...ObjectStoreError.fieldsOf(error) },
      `cannot copy ${topic}-${partition} to the object store, and will try again later: ${message}`,
    );
  }
}

/** Undefined if the log is only busy with something else, or was closed. */
function failureOf(error: unknown): string | undefined {
  if (error instanceof LogError && (error.reason === 'busy' || error.reason === 'closed')) return undefined;
  return error instanceof Error ? error.message : String(error);
}

function isCopied({ isLeader, settings, remoteHead, log }: UploadedPartition): boolean {
  const isTiered = settings.remoteEnabled || remoteHead !== undefined;
  // The records of a source belong to another cluster.
  return isTiered && isLeader && settings.remoteSource === '' && log.failure === undefined;
}
