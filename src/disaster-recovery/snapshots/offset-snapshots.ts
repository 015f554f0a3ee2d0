import type { Clock } from '../../base/index.ts';
import type { CoordinatedGroups, GroupCoordinator } from '../../coordinator/index.ts';
import { CONSUMER_OFFSETS, type MetadataView, SHARE_GROUP_STATE } from '../../metadata/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import { snapshotPrefix } from '../format/keys.ts';
import { encodeOffsetsSnapshot } from '../format/offsets-snapshot.ts';
import { type ListedKeys, leaderOf, type SeriesStore, SnapshotSeries } from './snapshot-series.ts';

export interface OffsetSnapshotsOptions {
  readonly store: SeriesStore;
  readonly metadata: MetadataView;
  readonly partitions: Pick<PartitionDirectory, 'get'>;
  readonly groups: Pick<GroupCoordinator, 'coordinatedGroups'>;
  readonly clock: Clock;
}

/** The snapshot of one partition of the coordinators' topic during a term of its coordinator. */
interface Copied {
  readonly leaderEpoch: number;
  readonly series: SnapshotSeries;
  highWatermark: number;
}

/** Writes snapshots of the committed offsets of groups, or the start offsets of share groups, that this node coordinates. */
export class OffsetSnapshots {
  readonly #options: OffsetSnapshotsOptions;
  readonly #copied = new Map<number, Copied>();
  readonly #kind: 'offsets' | 'shares';

  constructor(options: OffsetSnapshotsOptions, kind: 'offsets' | 'shares' = 'offsets') {
    this.#options = options;
    this.#kind = kind;
  }

  get keys(): string[] {
    return [...this.#copied.values()].flatMap(({ series }) => series.keys);
  }

  /** Writes the snapshots that have changed or are lost. Rejects with ObjectStoreError. */
  async write(signal: AbortSignal, listed?: ListedKeys): Promise<void> {
    const all = [...this.#options.groups.coordinatedGroups()];
    const present = new Set(all.map(({ partition }) => partition));
    for (const partition of this.#copied.keys()) if (!present.has(partition)) this.#copied.delete(partition);
    for (const copied of this.#copied.values()) if (copied.series.noticeLoss(listed)) copied.highWatermark = -1;
    for (const each of all) await this.#write(each, signal);
  }

  async #write(groups: CoordinatedGroups, signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#options;
    const { partition, leaderEpoch, highWatermark } = groups;
    const copied = this.#of(partition, leaderEpoch);
    if (copied.highWatermark === highWatermark) return;
    // An empty partition needs a snapshot only to replace one of a history that was given up.
    if (highWatermark === 0) {
      // A cluster that is starting may itself be a copy of the data folders, whose original writes these snapshots.
      if (store.isStarting === true) return;
      if (await copied.series.isEmpty()) {
        copied.highWatermark = 0;
        return;
      }
    }
    const body = await encodeOffsetsSnapshot(groups.groups(), clock);
    if (!(await groups.committed())) return;
    if (await copied.series.write(body, signal)) copied.highWatermark = highWatermark;
  }

  #of(partition: number, leaderEpoch: number): Copied {
    const known = this.#copied.get(partition);
    if (known?.leaderEpoch === leaderEpoch) return known;
    const { store, metadata, partitions } = this.#options;
    const writer = leaderOf(
      partitions,
      this.#kind === 'offsets' ? CONSUMER_OFFSETS : SHARE_GROUP_STATE,
      partition,
      leaderEpoch,
    );
    const series = new SnapshotSeries(store, snapshotPrefix(metadata.clusterId, this.#kind, partition), writer);
    const copied = { leaderEpoch, series, highWatermark: -1 };
    this.#copied.set(partition, copied);
    return copied;
  }
}
