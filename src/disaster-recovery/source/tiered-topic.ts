import type { Uuid } from '../../base/index.ts';
import type { RetentionDefaults } from '../../copies/index.ts';
import { withoutLink } from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { listClusters } from './cluster-listing.ts';
import { readMetadataCopy } from './cluster-source.ts';

/** What manifests do not tell: a quiet partition has none, or one with the settings of its last upload. */
export interface TieredTopic {
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly retentionDefaults: RetentionDefaults;
}

/**
 * A topic as the newest metadata snapshot in the store has it; undefined if none does, or the reader's keys exclude the
 * snapshots. Rejects with ObjectStoreError.
 */
export async function findTieredTopic(store: ObjectStore, topicId: Uuid): Promise<TieredTopic | undefined> {
  let newest: (TieredTopic & { readonly copiedMs: number }) | undefined;
  try {
    for (const cluster of (await listClusters(store)).values()) {
      const found = await readMetadataCopy(store, cluster, []);
      const topic = found?.value.state.topicById(topicId);
      if (found === undefined || topic === undefined || found.copy.modifiedMs < (newest?.copiedMs ?? 0)) continue;
      const configs = Object.fromEntries(withoutLink(topic.configs));
      const { retentionDefaults = {} } = found.value;
      newest = { partitions: topic.partitions.length, configs, retentionDefaults, copiedMs: found.copy.modifiedMs };
    }
  } catch (error) {
    if (!(error instanceof ObjectStoreError && error.reason === 'denied')) throw error;
  }
  return newest;
}
