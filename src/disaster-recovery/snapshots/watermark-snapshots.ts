import type { Clock, Logger } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { parseSnapshotKey, type SnapshotKind, snapshotPrefix } from '../format/keys.ts';
import { SnapshotError } from '../format/packed-lines.ts';
import { Watermarks } from '../format/watermarks-snapshot.ts';
import { type ListedKeys, type SeriesStore, type SeriesWriter, SnapshotSeries } from './snapshot-series.ts';
import { watermarkReports } from './watermark-reports.ts';

/** With fewer partitions, every snapshot has them all. */
const ADVANCES_PARTITIONS_MIN = 256;

export interface WatermarkSnapshotsOptions {
  readonly store: SeriesStore;
  readonly metadata: Metadata;
  readonly calls: NodeCalls;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The snapshots of the watermarks during one term of the controller. A whole snapshot is followed by advances, each
 * with the watermarks that have changed since that snapshot. When the advances add up to its size, another whole
 * snapshot follows.
 *
 * Example: if the same 100 of 1,000 partitions change in each round, every tenth round writes a whole snapshot.
 */
export class WatermarkSnapshots {
  readonly #options: WatermarkSnapshotsOptions;
  readonly #whole: SnapshotSeries;
  readonly #advances: SnapshotSeries;
  readonly #askForChanges: ReturnType<typeof watermarkReports>;
  #watermarks: Watermarks | undefined;
  /** The changes since the last whole snapshot; undefined if another one is needed. */
  #changed: Watermarks | undefined;
  /** Number of watermarks in the advances of the last whole snapshot. */
  #spent = 0;
  /** Once the store has advances, points name them. So they are written from then on, even with few partitions. */
  #hasAdvances = false;
  #isCopied = false;

  constructor(options: WatermarkSnapshotsOptions, writer: SeriesWriter) {
    const { store, metadata, calls } = options;
    this.#options = options;
    this.#whole = new SnapshotSeries(store, snapshotPrefix(metadata.clusterId, 'watermarks'), writer);
    this.#advances = new SnapshotSeries(store, snapshotPrefix(metadata.clusterId, 'advances'), writer);
    this.#askForChanges = watermarkReports(calls, writer.term);
  }

  get keys(): string[] {
    return [...this.#whole.keys, ...this.#advances.keys];
  }

  /** Writes what has changed or is lost. Rejects with ObjectStoreError. */
  async write(signal: AbortSignal, listed: ListedKeys): Promise<void> {
    const { metadata, clock } = this.#options;
    if (this.#whole.noticeLoss(listed)) [this.#isCopied, this.#changed] = [false, undefined];
    if (this.#advances.noticeLoss(listed)) this.#isCopied = false;
    // Start from the watermarks of earlier controllers, since the last leader of a partition may be gone.
    this.#watermarks ??= await this.#readEarlier();
    const watermarks = this.#watermarks;
    const latest = new Watermarks();
    for (const nodeId of metadata.brokers.keys()) await this.#ask(nodeId, latest);
    if (watermarks.update(latest, this.#changed)) this.#isCopied = false;
    if (this.#isCopied) return;
    watermarks.keep((topicId) => metadata.topicById(topicId)?.partitions.length ?? 0);
    const { size } = watermarks;
    this.#hasAdvances ||= size >= ADVANCES_PARTITIONS_MIN;
    this.#spent += this.#changed?.size ?? 0;
    if (this.#changed === undefined || !this.#hasAdvances || this.#spent >= size) {
      // A failed write may still be stored. A restore would then ignore all advances of the previous snapshot.
      this.#changed = undefined;
      if (!(await this.#whole.write(await watermarks.encode(clock), signal))) return;
      this.#changed = new Watermarks(this.#whole.keys[0]);
      this.#spent = 0;
    }
    this.#isCopied = !this.#hasAdvances || (await this.#advances.write(await this.#changed.encode(clock), signal));
  }

  async #ask(nodeId: NodeId, latest: Watermarks): Promise<void> {
    const { logger } = this.#options;
    try {
      await this.#askForChanges(nodeId, latest);
    } catch (error) {
      // The node may be stopping. Its partitions keep their last known watermarks.
      logger.debug({ nodeId, err: error }, 'a node does not tell its high watermarks');
    }
  }

  async #readEarlier(): Promise<Watermarks> {
    const [key, watermarks] = await this.#readNewest('watermarks');
    const [advancesKey, advances] = await this.#readNewest('advances');
    this.#hasAdvances = advancesKey !== '';
    return watermarks.advance(key, advances);
  }

  async #readNewest(kind: SnapshotKind): Promise<[key: string, Watermarks]> {
    const { store, metadata, logger } = this.#options;
    let newest = '';
    for await (const { key } of store.list(snapshotPrefix(metadata.clusterId, kind))) {
      if (parseSnapshotKey(key) !== undefined) newest = key;
    }
    try {
      if (newest !== '') return [newest, Watermarks.decode(await store.get(newest))];
    } catch (error) {
      if (error instanceof ObjectStoreError && error.reason !== 'missing') throw error;
      if (!(error instanceof SnapshotError || error instanceof ObjectStoreError)) throw error;
      logger.warn({ key: newest, err: error }, 'the last copy of the high watermarks cannot be read; a new one begins');
    }
    return [newest, new Watermarks()];
  }
}
