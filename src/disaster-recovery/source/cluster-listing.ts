import type { Uuid } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { CLUSTERS, parseSnapshotKey, parseSuccessorKey, type SnapshotKey } from '../format/keys.ts';

export interface ListedSnapshot extends SnapshotKey {
  /** Modification time, by the store's clock. */
  readonly modifiedMs: number;
}

/** A cluster's snapshots and successors in a store. */
export interface ListedCluster {
  readonly clusterId: Uuid;
  /** By kind, and for offsets by partition; the newest first. */
  readonly copies: ReadonlyMap<string, readonly ListedSnapshot[]>;
  /** Clusters that were restored from this one. */
  readonly successors: readonly Uuid[];
}

/** The key of a snapshot's series in {@link ListedCluster.copies}. */
export function seriesOf({ kind, partition }: Pick<SnapshotKey, 'kind' | 'partition'>): string {
  return partition === -1 ? kind : `${kind}/${partition}`;
}

/** Lists the clusters that have snapshots in the store, or only the given one. Rejects with ObjectStoreError. */
export async function listClusters(store: ObjectStore, clusterId?: Uuid): Promise<ReadonlyMap<Uuid, ListedCluster>> {
  const clusters = new Map<Uuid, { clusterId: Uuid; copies: Map<string, ListedSnapshot[]>; successors: Uuid[] }>();
  const of = (id: Uuid) => {
    const known = clusters.getOrInsertComputed(id, () => ({
      clusterId: id,
      copies: new Map<string, ListedSnapshot[]>(),
      successors: [],
    }));
    return known;
  };
  for await (const { key, modifiedMs } of store.list(clusterId === undefined ? CLUSTERS : `${CLUSTERS}${clusterId}/`)) {
    const copy = parseSnapshotKey(key);
    const marker = copy === undefined ? parseSuccessorKey(key) : undefined;
    if (marker !== undefined) of(marker.clusterId).successors.push(marker.successorId);
    if (copy === undefined) continue;
    const { copies } = of(copy.clusterId);
    const series = copies.getOrInsertComputed(seriesOf(copy), () => []);
    series.unshift({ ...copy, modifiedMs });
  }
  return clusters;
}
