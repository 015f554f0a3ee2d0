import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readMetadataSnapshot } from '../../src/disaster-recovery/source/cluster-source.ts';
import type { TopicImage } from '../../src/metadata/index.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';

/** A topic as the newest snapshot of the metadata has it, in the store of one cluster. */
export async function copiedTopic(store: ObjectStore, name: string): Promise<TopicImage | undefined> {
  // A restore from a backup also leaves a mark for a cluster without snapshots.
  for (const cluster of (await listClusters(store)).values()) {
    const copy = await readMetadataSnapshot(store, cluster, []);
    if (copy !== undefined) return copy.value.state.topics().find((topic) => topic.name === name);
  }
  return undefined;
}
