import { IntervalTask, withTimeout } from '../../base/index.ts';
import type { GroupCoordinator, ShareStarts } from '../../coordinator/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { CLUSTERS, parseSnapshotKey } from '../format/keys.ts';
import { ClusterPoints, type ClusterPointsOptions } from '../points/cluster-points.ts';
import { ControllerSnapshots } from './controller-snapshots.ts';
import { OffsetSnapshots } from './offset-snapshots.ts';
import { serveRetentionDefaults } from './retention-defaults.ts';
import { SchemaSnapshots } from './schema-snapshots.ts';
import type { ListedKeys, SeriesStore } from './snapshot-series.ts';
import { serveWatermarks } from './watermark-reports.ts';

/** Time limit for the last snapshots of a stopping node. */
const LAST_WRITE_MS = 2_000;
/** One round in this many looks for snapshots that were deleted, or written below a disk that was mounted later. */
const LIST_EVERY_ROUNDS = 5;

export interface ClusterSnapshotsOptions extends ClusterPointsOptions {
  readonly groups: Pick<GroupCoordinator, 'coordinatedGroups'>;
  readonly shareStarts: ShareStarts;
}

/**
 * Keeps snapshots of the metadata and the committed offsets in the object store, from which a lost cluster can be
 * restored. Each node writes those of the groups that it coordinates; the controller writes the rest,
 * and ends its round with a recovery point.
 */
export class ClusterSnapshots {
  readonly points: ClusterPoints;
  readonly #options: ClusterSnapshotsOptions;
  /** Adds to `#old` instead of deleting. */
  readonly #seriesStore: SeriesStore;
  readonly #old = new Set<string>();
  readonly #shares: OffsetSnapshots;
  readonly #offsets: OffsetSnapshots;
  readonly #schemas: SchemaSnapshots;
  readonly #task: IntervalTask;
  readonly #stopListening: () => void;
  #controller: { readonly term: number; readonly copies: ControllerSnapshots } | undefined;
  #closed: Promise<void> | undefined;
  #isFailing = false;
  /** Number of rounds since every series was last compared with a listing. */
  #rounds = 0;

  constructor(options: ClusterSnapshotsOptions) {
    const { store, calls, partitions, metadata, clock, election, config } = options;
    this.#options = options;
    this.#seriesStore = {
      get isStarting() {
        return store.isStarting;
      },
      get: (key) => store.get(key),
      list: (prefix) => store.list(prefix),
      put: (key, body, signal) => store.put(key, body, signal),
      remove: async (keys) => {
        for (const key of keys) this.#old.add(key);
      },
    };
    this.#offsets = new OffsetSnapshots({ ...options, store: this.#seriesStore });
    this.#schemas = new SchemaSnapshots({
      ...options,
      store: this.#seriesStore,
      schemaTopic: config.string('kafkastore.topic'),
    });
    this.#shares = new OffsetSnapshots({ ...options, store: this.#seriesStore, groups: options.shareStarts }, 'shares');
    this.points = new ClusterPoints(options, {
      snapshots: () =>
        [this.#controller?.copies, this.#offsets, this.#shares, this.#schemas].flatMap((each) => each?.keys ?? []),
      isFailing: () => this.#isFailing,
      hurry: () => this.#task.hurry(),
    });
    serveWatermarks(calls, partitions);
    serveRetentionDefaults(calls, config, metadata);
    const intervalMs = (): number => this.#intervalMs;
    this.#task = new IntervalTask({ clock, intervalMs, run: (signal) => this.#write(signal) });
    this.#stopListening = election.onChange(() => {
      if (election.isActive && election.epoch !== this.#controller?.term) this.#task.hurry();
    });
  }

  /**
   * Writes final snapshots of any changes, so that nothing is missing after an orderly stop. To be called while the
   * node still leads its partitions. Resolves after {@link LAST_WRITE_MS} at the latest.
   */
  async finish(): Promise<void> {
    await withTimeout(this.#options.clock, LAST_WRITE_MS, this.close(), () => {});
  }

  /** Like `finish`, but resolves only when no request to the store is left. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#stopListening();
    this.#options.store.stopWaiting();
    this.points.stopWaiting();
    await this.#task.close();
    const abort = new AbortController();
    const timer = this.#options.clock.setTimer(LAST_WRITE_MS, () => abort.abort());
    await this.#write(abort.signal);
    timer.cancel();
  }

  get #intervalMs(): number {
    return this.#options.config.number('recovery.copy.interval.ms');
  }

  async #write(signal: AbortSignal): Promise<void> {
    const { store, logger, clock, metadata } = this.#options;
    try {
      if ((await store.lookForOwner()) !== undefined || store.isTakingOver) return;
      try {
        if (this.#closed === undefined) await this.#renewToken(signal);
        const listed = await this.#listIfDue();
        const [timeMs, ofController] = [clock.wallMs(), this.#controllerSnapshots()];
        const topicIds = new Set(ofController && metadata.state.topics().map(({ id }) => id));
        await ofController?.write(signal, listed);
        await this.#offsets.write(signal, listed);
        await this.#schemas.write(signal, listed);
        await this.#shares.write(signal, listed);
        if (ofController !== undefined) await this.points.write({ timeMs, topicIds }, signal);
        if (listed !== undefined) this.#rounds = 0;
      } finally {
        await this.#removeOld();
      }
      if (this.#isFailing) logger.info({}, 'metadata and offsets are copied to the object store again');
      this.#isFailing = false;
    } catch (error) {
      if (signal.aborted || this.#isFailing) return;
      this.#isFailing = true;
      const reason = error instanceof Error ? error.message : String(error);
      logger.warn(
        { store: store.description, ...ObjectStoreError.fieldsOf(error) },
        `metadata and offsets are not copied to the object store, and would be missing after a disaster: ${reason}`,
      );
    }
  }

  /** Lists the snapshots of all series in one request. A listing that lags only causes a needless write. */
  async #listIfDue(): Promise<ListedKeys> {
    this.#rounds++;
    if (this.#closed === undefined && this.#rounds < LIST_EVERY_ROUNDS) return undefined;
    const { store, metadata } = this.#options;
    const keys: string[] = [];
    for await (const { key } of store.list(`${CLUSTERS}${metadata.clusterId}/`)) {
      if (parseSnapshotKey(key) !== undefined) keys.push(key);
    }
    return keys;
  }

  async #renewToken(signal: AbortSignal): Promise<void> {
    const { store, election, logger } = this.#options;
    if (!election.isActive) return;
    try {
      for (const key of await store.renewToken(signal)) this.#old.add(key);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // Snapshots matter most when the metadata cannot be written any more.
      logger.debug({ err: error }, 'the token of the object store is not replaced');
    }
  }

  /** One request deletes the old versions that no point names. After a failure, their series find them again. */
  async #removeOld(): Promise<void> {
    const { store } = this.#options;
    if (this.#old.size === 0 || store.isStarting) return;
    const keys = await this.points.release([...this.#old].map((key) => ({ key })));
    for (const key of keys) this.#old.delete(key);
    if (keys.length > 0) await store.remove(keys);
  }

  #controllerSnapshots(): ControllerSnapshots | undefined {
    const { election } = this.#options;
    if (!election.isActive) this.#controller = undefined;
    else if (this.#controller?.term !== election.epoch) {
      const options = { ...this.#options, store: this.#seriesStore, intervalMs: () => this.#intervalMs };
      this.#controller = { term: election.epoch, copies: new ControllerSnapshots(options, election.epoch) };
    }
    return this.#controller?.copies;
  }
}
