import { type DescribedTopic, withNames } from '../consumer/describe.ts';
import { type DescribedGroup, describedGroup, failedGroup } from '../describe.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';

/** The only assignor of share groups, by Kafka's name. */
const ASSIGNOR = 'simple';

export interface DescribedShareMember {
  readonly memberId: string;
  readonly rackId: string | null;
  readonly memberEpoch: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  readonly assignment: readonly DescribedTopic[];
}

export interface DescribedShareGroup extends DescribedGroup<DescribedShareMember> {
  readonly assignorName: string;
}

/** Describes a share group; GROUP_ID_NOT_FOUND for an absent one or one of another type. */
export function describeShareGroup(core: GroupCore, groupId: string): DescribedShareGroup {
  const group = core.shareGroup(groupId);
  if (group === undefined) {
    const message = core.groups.has(groupId)
      ? `Group ${groupId} is not a share group.`
      : `Share group ${groupId} not found.`;
    return failedShareDescription(groupId, ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const members = [...group.members.values()].map(({ memberId, facts, current }) => ({
    memberId,
    ...facts,
    memberEpoch: current.memberEpoch,
    assignment: withNames(core, current.assigned),
  }));
  return { ...describedGroup(group, members), assignorName: ASSIGNOR };
}

export function failedShareDescription(
  groupId: string,
  errorCode: number,
  errorMessage: string | null,
): DescribedShareGroup {
  return { ...failedGroup(groupId, errorCode, errorMessage), assignorName: '' };
}
