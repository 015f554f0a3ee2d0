import type { Uuid } from '../../base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { listClusters } from './cluster-listing.ts';
import { readMetadataCopy } from './cluster-source.ts';

/**
 * The number of a topic's partitions in the metadata snapshots of a store, which has no objects of partitions that
 * have uploaded nothing yet. 0 if no snapshot has the topic, or the reader's keys exclude them. Rejects with
 * ObjectStoreError.
 */
export async function partitionCountIn(store: ObjectStore, topicId: Uuid): Promise<number> {
  let count = 0;
  try {
    for (const cluster of (await listClusters(store)).values()) {
      const copy = await readMetadataCopy(store, cluster, []);
      count = Math.max(count, copy?.value.state.topicById(topicId)?.partitions.length ?? 0);
    }
  } catch (error) {
    if (!(error instanceof ObjectStoreError && error.reason === 'denied')) throw error;
  }
  return count;
}
