import type { Uuid } from '../../base/index.ts';
import type { TieredTopic } from '../../copies/index.ts';
import { RESTORING, withoutLink } from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import type { MetadataCopy } from '../format/metadata-copy.ts';
import { type ListedCluster, listClusters } from './cluster-listing.ts';
import { readMetadataCopy } from './cluster-source.ts';

const ATTEMPTS_MAX = 5;

type Snapshot = ListedCluster & MetadataCopy & { readonly descendants: number; readonly copiedMs: number };

/**
 * The topics in the newest metadata snapshot of each cluster in the store; none if the reader's keys exclude the
 * snapshots. Rejects with ObjectStoreError, also if a newest snapshot is damaged.
 */
export async function findTieredTopics(store: ObjectStore): Promise<readonly TieredTopic[]> {
  const snapshots = await readSnapshots(store).catch((error: unknown) => {
    if (error instanceof ObjectStoreError && error.reason === 'denied') return [];
    throw error;
  });
  const topics = new Map<Uuid, TieredTopic>();
  for (const { state, retentionDefaults = {}, successors } of snapshots) {
    const later = snapshots.filter(({ clusterId }) => successors.includes(clusterId));
    for (const { name, id, partitions, configs } of state.topics()) {
      const earlier = topics.get(id);
      topics.set(id, {
        topic: name,
        topicId: id,
        partitions: partitions.length,
        configs: Object.fromEntries(withoutLink(configs)),
        retentionDefaults,
        hasName: earlier?.hasName === true || later.every((each) => each.state.topic(name) === undefined),
        // The restore of a cluster in its own store leaves the objects of the lost one as they are.
        isUnfinished: earlier?.isUnfinished !== false && configs.get('remote.source') === RESTORING,
      });
    }
  }
  return [...topics.values()];
}

/** Each cluster before those that were restored from it. A copy of the bucket changes the times of its objects. */
async function readSnapshots(store: ObjectStore, attempt = 1): Promise<Snapshot[]> {
  const snapshots: Snapshot[] = [];
  const clusters = await listClusters(store);
  for (const cluster of clusters.values()) {
    const problems: string[] = [];
    const found = await readMetadataCopy(store, cluster, problems);
    // A running cluster may have replaced its snapshot since the listing.
    if (problems.length > 0 && attempt < ATTEMPTS_MAX) return readSnapshots(store, attempt + 1);
    if (problems.length > 0) {
      const advice = 'Put it back, or delete it to go on with older settings and partition counts, or none.';
      throw new ObjectStoreError('invalid', `${problems[0]} ${advice}`);
    }
    if (found === undefined) continue;
    const descendants = countDescendants(clusters, cluster);
    snapshots.push({ ...cluster, ...found.value, descendants, copiedMs: found.copy.modifiedMs });
  }
  return snapshots.sort((a, b) => b.descendants - a.descendants || a.copiedMs - b.copiedMs);
}

function countDescendants(clusters: ReadonlyMap<Uuid, ListedCluster>, { successors }: ListedCluster): number {
  const found = new Set(successors);
  for (const id of found) for (const next of clusters.get(id)?.successors ?? []) found.add(next);
  return found.size;
}
