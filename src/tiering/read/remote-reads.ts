import type { Clock, Logger, MetricFamily } from '../../base/index.ts';
import type { LogId, RemoteHead, RemoteSegments } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { CacheFiles, type CacheFolder } from './cache-files.ts';
import { ChunkCache } from './chunk-cache.ts';
import { CHUNK_BYTES } from './chunk-memory.ts';
import { FailureLog } from './failure-log.ts';
import { IndexCache } from './index-cache.ts';
import { RemoteReadMetrics } from './metrics.ts';
import { ObjectReader } from './object-reader.ts';
import { RemoteLog, type SharedReads } from './remote-log.ts';
import { RequestQueue } from './request-queue.ts';
import { DEFAULT_REMOTE_READ_SETTINGS, type RemoteReadSettings } from './settings.ts';
import { StorePresence } from './store-presence.ts';

export interface RemoteReadsOptions {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called at each use, because settings can change. Missing ones have their defaults. */
  readonly settings?: () => Partial<RemoteReadSettings>;
  /** Keeps records on disk as well, in a folder of its own. `bytesMax` is called each time. */
  readonly cache?: { readonly folder: CacheFolder; readonly bytesMax: () => number } | undefined;
  /** Records that are loaded with one request. Default 4 MiB; tests have less. */
  readonly chunkBytes?: number;
}

/** Reads the records that a node's logs have only in the object store. */
export class RemoteReads {
  readonly metrics = new RemoteReadMetrics();
  readonly #shared: SharedReads;
  readonly #files: CacheFiles | undefined;

  constructor({ store, clock, logger, cache, chunkBytes = CHUNK_BYTES, ...options }: RemoteReadsOptions) {
    const { metrics } = this;
    const settings = (): RemoteReadSettings => ({ ...DEFAULT_REMOTE_READ_SETTINGS, ...options.settings?.() });
    const files = cache && new CacheFiles({ ...cache, clock, logger, metrics });
    const queue = new RequestQueue(clock, settings);
    const reader = new ObjectReader({ store, queue, files, metrics });
    const chunks = new ChunkCache({ reader, clock, metrics, settings });
    const indexes = new IndexCache({ reader, chunks, metrics, settings, chunkBytes });
    const failures = new FailureLog(clock, logger);
    this.#files = files;
    this.#shared = {
      indexes,
      chunks,
      queue,
      presence: new StorePresence(store, clock),
      clock,
      metrics,
      settings,
      failed: (id, error) => failures.note(id, error),
    };
  }

  /** Finds what the disk cache has from earlier processes. Reads need not wait for it. */
  async start(): Promise<void> {
    await this.#files?.open();
  }

  /** Implements `LogManagerOptions.openRemote`. */
  open(id: LogId, head: () => RemoteHead): RemoteSegments {
    return new RemoteLog(id, head, this.#shared);
  }

  /** Resolves when another reader of the store may ask for so many bytes. */
  async turnFor(bytes: number, isWanted: boolean): Promise<void> {
    // In pieces, so that consumers get their turns in between.
    for (let left = bytes; left > 0; left -= CHUNK_BYTES)
      await this.#shared.queue.run(async () => {}, Math.min(left, CHUNK_BYTES), { isWanted });
  }

  families(): MetricFamily[] {
    const { indexes, chunks, queue } = this.#shared;
    return this.metrics.families({
      queuedRequests: () => queue.size + chunks.waiting,
      indexBytes: () => indexes.sizeBytes,
      memoryBytes: () => chunks.sizeBytes,
      diskBytes: () => this.#files?.sizeBytes ?? 0,
    });
  }

  async close(): Promise<void> {
    this.#shared.queue.close();
    this.#shared.chunks.close();
    await this.#files?.close();
  }
}
