import type { Uuid } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import type { ListedCluster } from '../source/cluster-listing.ts';
import { readMetadataSnapshot } from '../source/cluster-source.ts';
import { pointIds } from '../source/source-point.ts';
import { readRestoreMarker } from './restore-marker.ts';

export interface SurveyedCluster extends ListedCluster {
  /**
   * The {@link ListedCluster.successors} that are complete. One with fewer topics may have been lost before its
   * snapshots covered them all.
   */
  readonly heirs: readonly Uuid[];
  /** The successors whose restore is complete, also those with fewer topics. */
  readonly restoredAs: readonly Uuid[];
  /** The ids of its recovery points, oldest first. */
  readonly points?: readonly string[];
  /** Number of topics that the cluster had; undefined if unknown. */
  readonly topics: number | undefined;
}

/** Reads the data that distinguishes lost clusters from mere restore targets. Rejects with ObjectStoreError. */
export async function surveyClusters(
  store: ObjectStore,
  clusters: ReadonlyMap<Uuid, ListedCluster>,
): Promise<ReadonlyMap<Uuid, SurveyedCluster>> {
  const topics = new Map<Uuid, number>();
  for (const [id, cluster] of clusters) {
    const metadata = await readMetadataSnapshot(store, cluster, []);
    if (metadata !== undefined)
      topics.set(id, metadata.value.state.topics().filter(({ internal }) => !internal).length);
  }
  const surveyed = new Map<Uuid, SurveyedCluster>();
  for (const [id, cluster] of clusters) {
    const restoredAs: Uuid[] = [];
    const points = await pointIds(store, id);
    for (const successor of cluster.successors) {
      const mark = await readRestoreMarker(store, id, successor);
      // A cluster that has written a point since was not lost: the restore was a rehearsal on a copy of its store.
      if (mark?.state === 'done' && points.every((point) => point <= (mark.lastPoint ?? '')))
        restoredAs.push(successor);
    }
    const heirs = restoredAs.filter((each) => (topics.get(each) ?? Number.POSITIVE_INFINITY) >= (topics.get(id) ?? 0));
    surveyed.set(id, { ...cluster, heirs, restoredAs, points, topics: topics.get(id) });
  }
  return surveyed;
}
