import type { Uuid } from '../../base/index.ts';
import type { LogId } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import type { Finding } from '../../recovery-points/index.ts';
import { topicPrefix } from '../../tiering/index.ts';
import { withSuccessors } from '../restore/restore-marker.ts';
import type { ListedCluster } from './cluster-listing.ts';
import { missingPart, missingParts, type SourcePoint } from './source-point.ts';
import { untilConfirmed } from './source-survey.ts';
import { findStoredPartitions, type Selection, type StoredTopics } from './stored-partitions.ts';

/**
 * Reads one topic of a point by the rules of a cluster restore. `clusters`: those in the store. Each finding has its
 * partition. Rejects with ObjectStoreError or RemoteFormatError.
 */
export function surveyTopic(
  store: ObjectStore,
  clusters: ReadonlyMap<Uuid, ListedCluster>,
  selection: Selection & { readonly point: SourcePoint; readonly topic: Pick<LogId, 'topic' | 'topicId'> },
): Promise<{ readonly stored: StoredTopics; readonly findings: readonly Finding[] }> {
  const { point, topic } = selection;
  const isForeign = (writer: Uuid): boolean =>
    clusters.has(writer) && !withSuccessors(clusters, writer).includes(point.clusterId);
  return untilConfirmed(async () => {
    const stored = await findStoredPartitions(store, () => true, { ...selection, isForeign });
    const present = stored.partitions.map(({ readKey }) => readKey);
    const missing = missingParts(point, present, topicPrefix(topic));
    return { stored, findings: [...stored.problems, ...missing.map(missingPart)] };
  });
}
