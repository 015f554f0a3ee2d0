import type { MetadataView } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { CoordinatedGroups, SnapshotOffset } from '../group/offset-snapshots.ts';
import type { ShareStateClient } from './client.ts';
import type { ShareStateRuntime } from './share-state-coordinator.ts';

/** Above the state epoch of a heartbeat, so that members keep a restored state, whenever they join. */
const RESTORED_EPOCH = 1;

/** The start offsets of share groups, which a restored cluster needs to deliver their waiting records. */
export interface ShareStarts {
  /** By partition of `__share_group_state` that this node coordinates. */
  coordinatedGroups(): Iterable<CoordinatedGroups>;
  /** Keeps a state that was restored or reset already. The topic must exist. Resolves with an error code. */
  restore(groupId: string, start: SnapshotOffset): Promise<number>;
}

export function shareStartsOf(
  runtime: ShareStateRuntime,
  client: ShareStateClient,
  metadata: MetadataView,
): ShareStarts {
  return {
    *coordinatedGroups() {
      for (const coordinator of runtime.serving()) {
        const { partition, status } = coordinator.partition;
        yield {
          partition,
          leaderEpoch: status.leaderEpoch,
          highWatermark: status.highWatermark,
          *groups() {
            for (const { key, value } of coordinator.core.states()) {
              const { groupId: group, ...place } = key;
              const topic = metadata.topicById(key.topicId)?.name;
              if (topic === undefined || value.startOffset < 0) continue;
              yield { group, offsets: [{ topic, ...place, offset: value.startOffset, leaderEpoch: -1, metadata: '' }] };
            }
          },
          committed: async () => (await coordinator.whenCommitted()) === ErrorCode.NONE,
        };
      }
    },
    async restore(groupId, { topicId, partition, offset }) {
      const state = { stateEpoch: RESTORED_EPOCH, startOffset: offset };
      const { errorCode } = await client.initialize({ groupId, topicId, partition }, state);
      return errorCode === ErrorCode.FENCED_STATE_EPOCH ? ErrorCode.NONE : errorCode;
    },
  };
}
