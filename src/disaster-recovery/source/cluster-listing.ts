import type { Uuid } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { CLUSTERS, type CopyKey, parseCopyKey, parseSuccessorKey } from '../format/keys.ts';

export interface ListedCopy extends CopyKey {
  /** Modification time, by the store's clock. */
  readonly modifiedMs: number;
}

/** A cluster's snapshots and successors in a store. */
export interface ListedCluster {
  readonly clusterId: Uuid;
  /** By kind, and for offsets by partition; the newest first. */
  readonly copies: ReadonlyMap<string, readonly ListedCopy[]>;
  /** Clusters that were restored from this one. */
  readonly successors: readonly Uuid[];
}

/** The key of a snapshot's series in {@link ListedCluster.copies}. */
export function seriesOf({ kind, partition }: Pick<CopyKey, 'kind' | 'partition'>): string {
  return partition === -1 ? kind : `${kind}/${partition}`;
}

/** Lists the clusters that have snapshots in the store, or only the given one. Rejects with ObjectStoreError. */
export async function listClusters(store: ObjectStore, clusterId?: Uuid): Promise<ReadonlyMap<Uuid, ListedCluster>> {
  const clusters = new Map<Uuid, { clusterId: Uuid; copies: Map<string, ListedCopy[]>; successors: Uuid[] }>();
  const of = (id: Uuid) => {
    const known = clusters.get(id) ?? { clusterId: id, copies: new Map<string, ListedCopy[]>(), successors: [] };
    clusters.set(id, known);
    return known;
  };
  for await (const { key, modifiedMs } of store.list(clusterId === undefined ? CLUSTERS : `${CLUSTERS}${clusterId}/`)) {
    const copy = parseCopyKey(key);
    const succession = copy === undefined ? parseSuccessorKey(key) : undefined;
    if (succession !== undefined) of(succession.clusterId).successors.push(succession.successorId);
    if (copy === undefined) continue;
    const { copies } = of(copy.clusterId);
    const series = copies.get(seriesOf(copy)) ?? [];
    copies.set(seriesOf(copy), series);
    series.unshift({ ...copy, modifiedMs });
  }
  return clusters;
}
