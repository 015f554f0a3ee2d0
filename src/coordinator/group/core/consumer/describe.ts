import type { Uuid } from '../../../../base/index.ts';
import type { PartitionsByTopic } from '../../records/assignment.ts';
import type { CurrentAssignmentRecord } from '../../records/model.ts';
import { type DescribedGroup, describedGroup, failedGroup } from '../describe.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { type ConsumerMember, partitionsOf } from './member.ts';
import { assignorOf } from './target.ts';

/** The member types of ConsumerGroupDescribe, from version 1. */
const MEMBER_TYPE_CLASSIC = 0;
const MEMBER_TYPE_CONSUMER = 1;

export interface DescribedTopic {
  readonly topicId: Uuid;
  readonly topicName: string;
  readonly partitions: readonly number[];
}

export interface DescribedConsumerMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly memberEpoch: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string;
  readonly assignment: readonly DescribedTopic[];
  readonly targetAssignment: readonly DescribedTopic[];
  readonly memberType: number;
}

export interface DescribedConsumerGroup extends DescribedGroup<DescribedConsumerMember> {
  readonly assignorName: string;
}

/** Describes a consumer group; GROUP_ID_NOT_FOUND for an absent or a classic one. */
export function describeConsumerGroup(core: GroupCore, groupId: string): DescribedConsumerGroup {
  const group = core.consumerGroup(groupId);
  if (group === undefined) {
    const errorMessage = core.groups.has(groupId)
      ? `Group ${groupId} is not a consumer group.`
      : `Group ${groupId} not found.`;
    return failedDescription(groupId, ErrorCode.GROUP_ID_NOT_FOUND, errorMessage);
  }
  const describe = (member: ConsumerMember): DescribedConsumerMember => ({
    memberId: member.memberId,
    instanceId: member.facts.instanceId,
    rackId: member.facts.rackId,
    memberEpoch: member.current.memberEpoch,
    clientId: member.facts.clientId,
    clientHost: member.facts.clientHost,
    subscribedTopicNames: member.facts.subscribedTopicNames,
    subscribedTopicRegex: member.facts.subscribedTopicRegex ?? '',
    assignment: withNames(core, heldPartitions(member.current)),
    targetAssignment: withNames(core, group.target(member.memberId)),
    memberType: member.facts.classic === null ? MEMBER_TYPE_CONSUMER : MEMBER_TYPE_CLASSIC,
  });
  return { ...describedGroup(group, [...group.members.values()].map(describe)), assignorName: assignorOf(core, group) };
}

export function failedDescription(
  groupId: string,
  errorCode: number,
  errorMessage: string | null,
): DescribedConsumerGroup {
  return { ...failedGroup(groupId, errorCode, errorMessage), assignorName: '' };
}

/** A member owns a partition that it has to revoke until it reports that it has done so. */
function heldPartitions({ assigned, pendingRevocation }: CurrentAssignmentRecord): PartitionsByTopic {
  const held = new Map(partitionsOf(assigned));
  for (const [topicId, partitions] of partitionsOf(pendingRevocation)) {
    held.set(
      topicId,
      [...(held.get(topicId) ?? []), ...partitions].sort((a, b) => a - b),
    );
  }
  return held;
}

/** Leaves out deleted topics, because they have no name any more. */
export function withNames(core: GroupCore, partitions: PartitionsByTopic): DescribedTopic[] {
  const described: DescribedTopic[] = [];
  for (const [topicId, numbers] of partitions) {
    const topic = core.env.topics.byId(topicId);
    if (topic !== undefined && numbers.length > 0) {
      described.push({ topicId, topicName: topic.name, partitions: numbers });
    }
  }
  return described;
}
