import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../../api/index.ts';
import { offsetDeleteApi } from '../../../protocol/generated/offset-delete.ts';
import {
  ErrorCode,
  type OffsetDeleteRequest,
  type OffsetDeleteRequestTopic,
  type OffsetDeleteResponseInput,
  type OffsetDeleteResponseTopic,
} from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import { deleteOffsets, type OffsetDeleteResult, type TopicLookup } from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { onGroup } from './access.ts';

/** OffsetDelete, version 0: deletes the offsets of topics that the group does not consume (KIP-496). */
export function offsetDeleteHandler(
  groups: GroupCoordinator,
): ApiHandler<OffsetDeleteRequest, OffsetDeleteResponseInput> {
  return {
    api: offsetDeleteApi,
    minVersion: 0,
    maxVersion: 0,
    access: onGroup(AclOperation.Delete, (errorCode) => ({ errorCode, topics: [] })),
    async handle(context, { groupId, topics }) {
      if (groupId === '') return { errorCode: ErrorCode.INVALID_GROUP_ID, topics: [] };
      const checked = topics.map((topic) => checkTopic(context, groups.topics, topic));
      const known = checked.map(({ name, partitions }) => ({
        topic: name,
        partitions: partitions.filter(isValid).map(({ partitionIndex }) => partitionIndex),
      }));
      const result = await ask(
        groups.runtime,
        groupId,
        (errorCode): OffsetDeleteResult => ({ errorCode, topics: [] }),
        (core, reply) => deleteOffsets(core, groupId, known, reply),
      );
      if (result.errorCode !== ErrorCode.NONE) return { errorCode: result.errorCode, topics: [] };
      return {
        errorCode: ErrorCode.NONE,
        topics: checked.map(({ name, partitions }, at) => ({
          name,
          partitions: partitions.map((each) =>
            isValid(each) ? { ...each, errorCode: result.topics[at]!.errorCode } : each,
          ),
        })),
      };
    },
  };
}

/** Gives an error to each partition that the client may not read, or that does not exist. */
function checkTopic(
  context: RequestContext,
  topics: TopicLookup,
  { name, partitions }: OffsetDeleteRequestTopic,
): OffsetDeleteResponseTopic {
  const refusal = context.authorize(AclOperation.Read, AclResource.Topic, name);
  const count = topics.byName(name)?.partitionCount ?? 0;
  const errorOf = (index: number): number =>
    refusal === ErrorCode.NONE && (index < 0 || index >= count) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : refusal;
  return {
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: errorOf(partitionIndex) })),
  };
}

function isValid({ errorCode }: { readonly errorCode: number }): boolean {
  return errorCode === ErrorCode.NONE;
}
