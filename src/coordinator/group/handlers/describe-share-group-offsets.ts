import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../../api/index.ts';
import { ZERO_UUID } from '../../../base/index.ts';
import {
  type DescribeShareGroupOffsetsRequestGroup,
  type DescribeShareGroupOffsetsRequestTopic,
  type DescribeShareGroupOffsetsResponseGroupInput,
  type DescribeShareGroupOffsetsResponsePartitionInput,
  type DescribeShareGroupOffsetsResponseTopicInput,
  describeShareGroupOffsetsApi,
} from '../../../protocol/generated/describe-share-group-offsets.ts';
import type { ReadShareGroupStateSummaryResponsePartitionResult } from '../../../protocol/generated/read-share-group-state-summary.ts';
import {
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsResponseInput,
  ErrorCode,
} from '../../../protocol/index.ts';
import { readOne } from '../../runtime/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';

/** Start offset and lag of a partition from which the group has not consumed yet. */
const UNKNOWN = -1;

type Summary = ReadShareGroupStateSummaryResponsePartitionResult;

/**
 * DescribeShareGroupOffsets, versions 0 and 1: the start offsets of groups, up to which everything is finished, and from
 * version 1 on how many records are left.
 */
export function describeShareGroupOffsetsHandler(
  groups: GroupCoordinator,
): ApiHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponseInput> {
  return {
    api: describeShareGroupOffsetsApi,
    minVersion: 0,
    maxVersion: 1,
    access: 'each',
    async handle(context, request) {
      return { groups: await Promise.all(request.groups.map((group) => describe(groups, context, group))) };
    },
  };
}

async function describe(
  groups: GroupCoordinator,
  context: RequestContext,
  { groupId, topics: asked }: DescribeShareGroupOffsetsRequestGroup,
): Promise<DescribeShareGroupOffsetsResponseGroupInput> {
  const refused = context.authorize(AclOperation.Describe, AclResource.Group, groupId);
  if (refused !== ErrorCode.NONE) return { groupId, topics: [], errorCode: refused };
  const known = await initializedTopics(groups, groupId);
  if (typeof known === 'number') return { groupId, topics: [], errorCode: known };
  const isHidden = (topic: string): number => context.authorize(AclOperation.Describe, AclResource.Topic, topic);
  const wanted = asked ?? known.filter(({ topicName }) => isHidden(topicName) === ErrorCode.NONE);
  const topics = await Promise.all(
    wanted.map((topic) => {
      const errorCode = isHidden(topic.topicName);
      return errorCode === ErrorCode.NONE ? describeTopic(groups, groupId, topic) : failedTopic(topic, errorCode);
    }),
  );
  return { groupId, topics, errorCode: ErrorCode.NONE };
}

/** The partitions with a state, or the error code if this node does not coordinate the group now. */
function initializedTopics(
  { runtime }: GroupCoordinator,
  groupId: string,
): Promise<DescribeShareGroupOffsetsRequestTopic[] | number> {
  return readOne(
    runtime,
    groupId,
    (errorCode): DescribeShareGroupOffsetsRequestTopic[] | number => errorCode,
    (core) =>
      [...(core.shareGroup(groupId)?.states.initialized.values() ?? [])].map(({ name, partitions }) => ({
        topicName: name,
        partitions,
      })),
  );
}

async function describeTopic(
  { topics, shareStates }: GroupCoordinator,
  groupId: string,
  { topicName, partitions }: DescribeShareGroupOffsetsRequestTopic,
): Promise<DescribeShareGroupOffsetsResponseTopicInput> {
  const topic = topics.byName(topicName);
  // As for committed offsets, there is nothing to tell about a topic that does not exist, which is no error.
  if (topic === undefined) return failedTopic({ topicName, partitions }, ErrorCode.NONE);
  const { id: topicId, partitionCount } = topic;
  const summaries = await Promise.all(
    partitions.map((partition) => shareStates.client.summarize({ groupId, topicId, partition })),
  );
  const consumed = summaries.filter(hasProgress).map(({ partition }) => ({ topic: topicName, partition }));
  const ends = await shareStates.endOffsets(consumed);
  const described = partitions.map((partition, at) =>
    partition >= 0 && partition < partitionCount
      ? describePartition(partition, summaries[at]!, ends.get(`${topicName}/${partition}`))
      : unknownPartition(partition, ErrorCode.NONE),
  );
  return { topicName, topicId, partitions: described };
}

function hasProgress({ errorCode, startOffset, deliveryCompleteCount }: Summary): boolean {
  return errorCode === ErrorCode.NONE && startOffset !== UNKNOWN && deliveryCompleteCount !== UNKNOWN;
}

function describePartition(
  partitionIndex: number,
  summary: Summary,
  endOffset: number | undefined,
): DescribeShareGroupOffsetsResponsePartitionInput {
  const { startOffset, leaderEpoch, deliveryCompleteCount } = summary;
  // Kafka reports no error here, but a caller that copies offsets would take that for a group without progress.
  if (summary.errorCode !== ErrorCode.NONE) {
    const errorMessage = 'The state of the share partition cannot be read; try again.';
    return { ...unknownPartition(partitionIndex, ErrorCode.COORDINATOR_NOT_AVAILABLE), errorMessage };
  }
  const lag =
    hasProgress(summary) && endOffset !== undefined
      ? Math.max(0, endOffset - startOffset - deliveryCompleteCount)
      : UNKNOWN;
  return { partitionIndex, startOffset, leaderEpoch, lag, errorCode: ErrorCode.NONE };
}

function failedTopic(
  { topicName, partitions }: DescribeShareGroupOffsetsRequestTopic,
  errorCode: number,
): DescribeShareGroupOffsetsResponseTopicInput {
  return {
    topicName,
    topicId: ZERO_UUID,
    partitions: partitions.map((partition) => unknownPartition(partition, errorCode)),
  };
}

function unknownPartition(partitionIndex: number, errorCode: number): DescribeShareGroupOffsetsResponsePartitionInput {
  return { partitionIndex, startOffset: UNKNOWN, leaderEpoch: 0, lag: UNKNOWN, errorCode };
}
