import type { Uuid } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { PointFolder, type RecoveryPoint } from '../../recovery-points/index.ts';
import { pointsPrefix } from '../format/keys.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { pointIds } from '../source/source-point.ts';

/** The points of the clusters whose objects a restore has taken over. Rejects with ObjectStoreError. */
export async function readInherited(
  store: ObjectStore,
  ownId: Uuid,
  known: readonly RecoveryPoint[] = [],
): Promise<RecoveryPoint[]> {
  const points: RecoveryPoint[] = [];
  for (const { clusterId, successors } of (await listClusters(store)).values()) {
    if (!successors.includes(ownId)) continue;
    const folder = new PointFolder(store, pointsPrefix(clusterId));
    points.push(...(await folder.readUsable(await pointIds(store, clusterId), known)));
  }
  return points;
}

/**
 * Deletes inherited points, except for the last one of each cluster. That point lets another restore of the cluster
 * notice which objects have been deleted since.
 */
export async function removeInherited(store: ObjectStore, points: readonly RecoveryPoint[]): Promise<void> {
  for (const [clusterId, all] of Map.groupBy(points, (point) => point.clusterId)) {
    const folder = new PointFolder(store, pointsPrefix(clusterId));
    const expired = new Set(all.flatMap((point) => folder.keysOf(point)));
    for (const key of folder.keysOf(all.at(-1)!)) expired.delete(key);
    if (expired.size > 0) await store.remove([...expired]);
  }
}
