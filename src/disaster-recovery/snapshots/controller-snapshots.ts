import { Steps } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { METADATA_TOPIC, type MetadataEvent, storeTokenOf } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { RetentionDefaults } from '../../recovery-points/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import { encodeAlive } from '../format/alive.ts';
import { type SnapshotKind, snapshotPrefix } from '../format/keys.ts';
import { encodeMetadataSnapshot } from '../format/metadata-snapshot.ts';
import { askForRetentionDefaults, commonDefaults, retentionDefaultsOf } from './retention-defaults.ts';
import { withoutSecrets } from './secret-settings.ts';
import { type ListedKeys, leaderOf, SnapshotSeries } from './snapshot-series.ts';
import { WatermarkSnapshots, type WatermarkSnapshotsOptions } from './watermark-snapshots.ts';

export interface ControllerSnapshotsOptions extends WatermarkSnapshotsOptions {
  readonly partitions: Pick<PartitionDirectory, 'get'>;
  readonly config: LiveConfig;
  readonly intervalMs: () => number;
}

/** The snapshots that the controller writes during one term. */
export class ControllerSnapshots {
  readonly #options: ControllerSnapshotsOptions;
  readonly #alive: SnapshotSeries;
  readonly #metadataSnapshots: SnapshotSeries;
  readonly #watermarkSnapshots: WatermarkSnapshots;
  /** The last answers of the other nodes. */
  readonly #defaults = new Map<NodeId, RetentionDefaults>();
  /** Identifies the content of the last metadata snapshot. */
  #copied = '';

  constructor(options: ControllerSnapshotsOptions, term: number) {
    this.#options = options;
    const writer = leaderOf(options.partitions, METADATA_TOPIC, 0, term);
    const series = (kind: SnapshotKind, isRare = false): SnapshotSeries =>
      new SnapshotSeries(options.store, snapshotPrefix(options.metadata.clusterId, kind), writer, { isRare });
    this.#alive = series('alive');
    this.#metadataSnapshots = series('metadata', true);
    this.#watermarkSnapshots = new WatermarkSnapshots(options, writer);
  }

  get keys(): string[] {
    return [...this.#metadataSnapshots.keys, ...this.#watermarkSnapshots.keys];
  }

  /** Writes the snapshots that have changed or are lost. Rejects with ObjectStoreError. */
  async write(signal: AbortSignal, listed?: ListedKeys): Promise<void> {
    const { metadata, clock, intervalMs } = this.#options;
    const { clusterId } = metadata;
    if (this.#metadataSnapshots.noticeLoss(listed)) this.#copied = '';
    await this.#alive.write(encodeAlive({ clusterId, writtenMs: clock.wallMs(), intervalMs: intervalMs() }), signal);
    // The metadata is written first, since other nodes may be unreachable, and their answers rarely change it.
    await this.#writeMetadata(signal);
    await Promise.all([this.#askForDefaults(), this.#watermarkSnapshots.write(signal, listed)]);
    await this.#writeMetadata(signal);
  }

  async #writeMetadata(signal: AbortSignal): Promise<void> {
    const { metadata, config, clock } = this.#options;
    const defaults = commonDefaults([retentionDefaultsOf(config), ...this.#defaults.values()]);
    // Each new token adds one event to the metadata. No restore needs it, so it does not count as a change.
    const content = JSON.stringify([metadata.appliedEnd - storeTokenOf(metadata).generation, defaults]);
    if (content === this.#copied) return;
    const body = await encodeMetadataSnapshot([...withoutSecrets(await this.#snapshot())], clock, defaults);
    this.#copied = (await this.#metadataSnapshots.write(body, signal)) ? content : '';
  }

  async #askForDefaults(): Promise<void> {
    const { metadata, calls } = this.#options;
    for (const nodeId of this.#defaults.keys()) if (!metadata.state.members.has(nodeId)) this.#defaults.delete(nodeId);
    const others = [...metadata.brokers.keys()].filter((nodeId) => nodeId !== metadata.nodeId);
    await Promise.all(
      others.map(async (nodeId) => {
        const defaults = await askForRetentionDefaults(calls, nodeId);
        if (defaults !== undefined) this.#defaults.set(nodeId, defaults);
      }),
    );
  }

  /** A consistent snapshot of the metadata, as events. Restarts if the metadata changes between two steps. */
  async #snapshot(): Promise<readonly MetadataEvent[]> {
    const { metadata, clock } = this.#options;
    const steps = new Steps(clock);
    for (let attempts = 0; attempts < 3; attempts++) {
      const end = metadata.appliedEnd;
      const events: MetadataEvent[] = [];
      let hasChanged = false;
      for (const event of metadata.state.snapshot()) {
        events.push(event);
        if (!steps.isOver) continue;
        await steps.next();
        hasChanged = metadata.appliedEnd !== end;
        if (hasChanged) break;
      }
      if (!hasChanged) return events;
    }
    return [...metadata.state.snapshot()];
  }
}
