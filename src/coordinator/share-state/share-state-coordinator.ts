import type { LiveConfig } from '../../config/index.ts';
import { type MetadataView, SHARE_GROUP_STATE, shareGroupStateTopic } from '../../metadata/index.ts';
import { type CoordinatorDefinition, CoordinatorRuntime, type RuntimeOptions } from '../runtime/index.ts';
import { decodeRecord, encodeRecord } from './codec.ts';
import { ShareStateCore } from './core.ts';
import type { ShareStateRecord } from './model.ts';
import { deleteStatesOfTopics } from './operations.ts';

export type ShareStateRuntime = CoordinatorRuntime<ShareStateCore, ShareStateRecord>;

/**
 * Creates the share-state coordinator of this node. It stores which records the share groups have finished, for the
 * leaders of their partitions (KIP-932).
 */
export function createShareStateRuntime(options: RuntimeOptions & { readonly config: LiveConfig }): ShareStateRuntime {
  return new CoordinatorRuntime(definition(options.config, options.metadata), options);
}

function definition(
  config: LiveConfig,
  metadata: MetadataView,
): CoordinatorDefinition<ShareStateCore, ShareStateRecord> {
  return {
    name: 'share',
    topic: SHARE_GROUP_STATE,
    contents: 'states of share groups',
    codec: { encode: encodeRecord, decode: decodeRecord },
    subjectOf: ({ key }) => `the share group ${key.groupId}`,
    newTopic: () => shareGroupStateTopic(config),
    appendTimeoutMs: () => config.number('share.coordinator.write.timeout.ms'),
    newCore: (context) =>
      new ShareStateCore({
        ...context,
        hasPartition: (topicId, partition) => metadata.topicById(topicId)?.partitions[partition] !== undefined,
        updatesPerSnapshot: () => config.number('share.coordinator.snapshot.update.records.per.snapshot'),
      }),
    replay: (core, record) => core.apply(record),
    onTopicsDeleted: deleteStatesOfTopics,
  };
}
