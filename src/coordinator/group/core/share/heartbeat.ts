import type { ShareMemberRecord } from '../../records/share-model.ts';
import { Changes } from '../consumer/changes.ts';
import { type ConsumerHeartbeatResult, refused } from '../consumer/heartbeat.ts';
import { JOIN_EPOCH, LEAVE_EPOCH, sameTargets } from '../consumer/member.ts';
import { isAssignmentDue } from '../consumer/target.ts';
import { hashTopics } from '../consumer/topics.ts';
import type { Caller } from '../environment.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { newShareMember, type ShareGroup, type ShareMember } from './group.ts';
import { extendShareSession, removeShareMember } from './leave.ts';
import { tooManyShareGroups } from './limit.ts';
import { beginInitialization, type Initialization } from './states.ts';
import { bumpShareEpoch, updateShareTargets, wantedPartitions } from './target.ts';

export interface ShareHeartbeatCommand {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
  /** For rackId and subscribedTopicNames, null means unchanged. */
  readonly rackId: string | null;
  readonly subscribedTopicNames: readonly string[] | null;
}

export interface ShareHeartbeatResult extends ConsumerHeartbeatResult {
  /** The states that the share-state coordinator must initialize before the group can consume more partitions. */
  readonly initialization: Initialization | undefined;
}

type Reply = (result: ShareHeartbeatResult) => void;

/**
 * Handles ShareGroupHeartbeat (KIP-932), with which a member joins, stays in or leaves a group. The format of the
 * request has been checked.
 */
export function heartbeatShareGroup(
  core: GroupCore,
  caller: Caller,
  command: ShareHeartbeatCommand,
  reply: Reply,
): void {
  const refusal = refusalOf(core, command);
  if (refusal !== undefined) {
    reply(refusal);
    return;
  }
  const { groupId, memberId, memberEpoch, subscribedTopicNames } = command;
  const changes = new Changes(core);
  if (memberEpoch === LEAVE_EPOCH) {
    removeShareMember(core, changes, core.shareGroup(groupId)!, memberId);
    changes.commit((errorCode) => reply({ ...refusedShare(errorCode, null), memberId, memberEpoch }));
    return;
  }
  const before = core.shareGroup(groupId)?.members.get(memberId) ?? newShareMember(memberId);
  const group = updateFacts(core, changes, groupId, before, {
    rackId: command.rackId ?? before.facts.rackId,
    ...caller,
    subscribedTopicNames: subscribedTopicNames ?? before.facts.subscribedTopicNames,
  });
  const initialization = beginInitialization(core, changes, group);
  if (isAssignmentDue(core, group)) updateShareTargets(core, changes, group);
  const current = advance(core, changes, group, memberId);
  extendShareSession(core, groupId, memberId);
  const isAsked = memberEpoch === JOIN_EPOCH || subscribedTopicNames !== null;
  const hasMissedResponse = memberEpoch !== before.current.memberEpoch;
  const sendsAssignment = isAsked || hasMissedResponse || !sameTargets(current.assigned, before.current.assigned);
  changes.commit((errorCode) => {
    if (errorCode !== ErrorCode.NONE) {
      reply(refusedShare(errorCode, null));
      return;
    }
    reply({
      errorCode,
      errorMessage: null,
      memberId,
      memberEpoch: current.memberEpoch,
      heartbeatIntervalMs: core.env.settings.shareHeartbeatIntervalMs(groupId),
      assignment: sendsAssignment ? current.assigned : null,
      initialization,
    });
  });
}

/** Records what has changed, and increases the group epoch if this changes what the group consumes. */
function updateFacts(
  core: GroupCore,
  changes: Changes,
  groupId: string,
  { memberId, facts: before }: ShareMember,
  facts: ShareMemberRecord,
): ShareGroup {
  const isNew = core.shareGroup(groupId)?.members.has(memberId) !== true;
  const hasNewTopics = isNew || !sameNames(facts.subscribedTopicNames, before.subscribedTopicNames);
  const { rackId, clientId, clientHost } = before;
  if (hasNewTopics || facts.rackId !== rackId || facts.clientId !== clientId || facts.clientHost !== clientHost) {
    changes.add({ kind: 'share-member', groupId, memberId, value: facts });
  }
  const group = core.shareGroup(groupId)!;
  const { topics } = core.env;
  const mayHaveNewTopics = group.topicsVersion !== topics.version;
  group.topicsVersion = topics.version;
  if (hasNewTopics || (mayHaveNewTopics && hashTopics(topics, group.subscribedTopics) !== group.metadataHash)) {
    bumpShareEpoch(core, changes, group);
  }
  return group;
}

/** Gives the member its target assignment. Nobody has to revoke anything for that. */
function advance(core: GroupCore, changes: Changes, group: ShareGroup, memberId: string): ShareMember['current'] {
  const member = group.members.get(memberId)!;
  const { memberEpoch, assigned: before } = member.current;
  const assigned = wantedPartitions(core, group, member);
  if (memberEpoch === group.assignmentEpoch && sameTargets(assigned, before)) return member.current;
  const value = { memberEpoch: group.assignmentEpoch, previousMemberEpoch: memberEpoch, assigned };
  changes.add({ kind: 'share-assignment', groupId: group.groupId, memberId, value });
  return value;
}

/** Finds every reason to reject the request before anything is changed. */
function refusalOf(core: GroupCore, command: ShareHeartbeatCommand): ShareHeartbeatResult | undefined {
  const { groupId, memberId, memberEpoch } = command;
  const group = core.shareGroup(groupId);
  if (group === undefined) {
    if (core.groups.has(groupId)) {
      return refusedShare(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a share group.`);
    }
    if (memberEpoch !== JOIN_EPOCH) {
      return refusedShare(ErrorCode.GROUP_ID_NOT_FOUND, `Share group ${groupId} not found.`);
    }
    const message = tooManyShareGroups(core);
    return message === undefined ? undefined : refusedShare(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
  }
  const member = group.members.get(memberId);
  if (member === undefined) {
    if (memberEpoch !== JOIN_EPOCH) {
      return refusedShare(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not in group ${groupId}: join again.`);
    }
    if (group.isResetting) return refusedShare(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null);
    const sizeMax = core.env.settings.shareSizeMax;
    if (group.members.size < sizeMax) return undefined;
    const message = `Group ${groupId} is full: it has ${sizeMax} members (group.share.max.size).`;
    return refusedShare(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
  }
  // The previous epoch is accepted, because the response with the present one may have been lost.
  const { memberEpoch: known, previousMemberEpoch } = member.current;
  if (memberEpoch <= JOIN_EPOCH || memberEpoch === known || memberEpoch === previousMemberEpoch) return undefined;
  return refusedShare(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `Member ${memberId} sent epoch ${memberEpoch}, but has epoch ${known}: it must join again.`,
  );
}

function sameNames(one: readonly string[], other: readonly string[]): boolean {
  const names = new Set(other);
  return one.length === other.length && one.every((name) => names.has(name));
}

export function refusedShare(errorCode: number, errorMessage: string | null): ShareHeartbeatResult {
  return { ...refused(errorCode, errorMessage), initialization: undefined };
}
