import type { LiveConfig } from '../../config/index.ts';
import type { LogId } from '../../log/index.ts';
import { CONSUMER_OFFSETS, type Metadata, SHARE_GROUP_STATE } from '../../metadata/index.ts';
import { manifestsPrefix } from '../../tiering/index.ts';
import { schemasNumber, snapshotPrefix } from '../format/keys.ts';

/** In a node's report, the version of a part that has had nothing to store yet. */
export const UNSTORED = '-';

/** The folder of the snapshots of a coordinator's partition; undefined for other partitions. */
export function groupsFolder({ clusterId }: Metadata, { topic, partition }: LogId): string | undefined {
  if (topic === CONSUMER_OFFSETS) return snapshotPrefix(clusterId, 'offsets', partition);
  return topic === SHARE_GROUP_STATE ? snapshotPrefix(clusterId, 'shares', partition) : undefined;
}

/** The folders of the parts that the leaders of partitions have to report. */
export function* expectedFolders(metadata: Metadata, config: LiveConfig): Iterable<string> {
  for (const { name, id: topicId, configs, partitions } of metadata.state.topics()) {
    if (name === config.string('kafkastore.topic'))
      yield snapshotPrefix(metadata.clusterId, 'schemas', schemasNumber(topicId));
    const { remoteEnabled, remoteSource } = config.topicSettings(configs);
    for (const { partition } of partitions) {
      const id = { topic: name, topicId, partition };
      const ofGroups = groupsFolder(metadata, id);
      if (ofGroups !== undefined) yield ofGroups;
      else if (remoteEnabled && remoteSource === '') yield manifestsPrefix(id);
    }
  }
}
