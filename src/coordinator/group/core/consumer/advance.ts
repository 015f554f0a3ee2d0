import { MemberState, type PartitionsByTopic } from '../../records/assignment.ts';
import type { ConsumerMemberRecord, CurrentAssignmentRecord } from '../../records/model.ts';
import type { GroupCore } from '../group-core.ts';
import type { Changes } from './changes.ts';
import type { ConsumerGroup } from './group.ts';
import { fence } from './leave.ts';
import { type ConsumerMember, JOIN_EPOCH, LEAVE_EPOCH, newConsumerMember } from './member.ts';
import { reconcile } from './reconcile.ts';
import { bumpGroupEpoch, isAssignmentDue, updateTargetAssignment } from './target.ts';
import { cancelTimers, extendSession, watchRevocation } from './timers.ts';
import { dropUnusedRegex, isRegexOutdated, refreshTopics, resolveRegex, subscribedTopicIds } from './topics.ts';

export interface MemberIdentity {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
}

/**
 * Returns the member as it was before this request. A static member that returns with a new id takes over all that
 * belonged to the old one.
 */
export function takePlace(core: GroupCore, changes: Changes, identity: MemberIdentity): ConsumerMember {
  const { groupId, memberId, instanceId } = identity;
  const group = core.consumerGroup(groupId);
  const holder = instanceId === null ? group?.members.get(memberId) : group?.staticMember(instanceId);
  if (group === undefined || holder === undefined) return newConsumerMember(memberId);
  if (holder.memberId === memberId) return holder;
  const target = group.target(holder.memberId);
  cancelTimers(core, groupId, holder.memberId);
  changes.add(...group.memberTombstones(holder.memberId));
  const current: CurrentAssignmentRecord = {
    ...holder.current,
    memberEpoch: JOIN_EPOCH,
    previousMemberEpoch: LEAVE_EPOCH,
    state: MemberState.Stable,
  };
  changes.add(
    { kind: 'consumer-member', groupId, memberId, value: holder.facts },
    { kind: 'target-member', groupId, memberId, value: target },
    { kind: 'current-assignment', groupId, memberId, value: current },
  );
  return { memberId, facts: holder.facts, current };
}

/**
 * Records what has changed in the properties of a member. The group epoch increases if this changes the subscription of
 * the group. Only members with a pattern need `mayDescribe`.
 */
export function updateFacts(
  core: GroupCore,
  changes: Changes,
  groupId: string,
  before: ConsumerMember,
  facts: ConsumerMemberRecord,
  mayDescribe: (topic: string) => boolean = () => false,
): ConsumerGroup {
  const { memberId } = before;
  const isNew = core.consumerGroup(groupId)?.members.has(memberId) !== true;
  if (isNew || !sameFacts(facts, before.facts)) {
    changes.add({ kind: 'consumer-member', groupId, memberId, value: facts });
  }
  const group = core.consumerGroup(groupId)!;
  let hasChanged = isNew || !sameNames(facts.subscribedTopicNames, before.facts.subscribedTopicNames);
  const regex = facts.subscribedTopicRegex;
  const hasOtherRegex = regex !== before.facts.subscribedTopicRegex;
  if (regex !== null && (hasOtherRegex || isRegexOutdated(core, group, regex)))
    hasChanged = resolveRegex(core, changes, group, regex, mayDescribe) || hasChanged;
  if (hasOtherRegex) {
    dropUnusedRegex(changes, group, before.facts.subscribedTopicRegex);
    hasChanged = true;
  }
  if (group.topicsVersion !== core.env.topics.version && refreshTopics(core, group)) hasChanged = true;
  if (hasChanged || facts.serverAssignor !== before.facts.serverAssignor) bumpGroupEpoch(core, changes, group);
  return group;
}

/**
 * Moves the member one step towards its target assignment, which is recomputed first if it is out of date, and restarts
 * its session.
 */
export function advance(
  core: GroupCore,
  changes: Changes,
  group: ConsumerGroup,
  memberId: string,
  reported: PartitionsByTopic | null,
): CurrentAssignmentRecord {
  if (isAssignmentDue(core, group)) updateTargetAssignment(core, changes, group);
  const member = group.members.get(memberId)!;
  const current = reconcile({
    member,
    targetEpoch: group.assignmentEpoch,
    target: group.target(memberId),
    subscribedTopicIds: subscribedTopicIds(core.env.topics, group, member),
    reported,
    ownerOf: (topicId, partition) => group.ownerOf(topicId, partition),
  });
  if (current !== member.current) {
    changes.add({ kind: 'current-assignment', groupId: group.groupId, memberId, value: current });
    watchRevocation(core, group, memberId, fence);
  }
  extendSession(core, group, memberId, fence);
  return current;
}

function sameFacts(one: ConsumerMemberRecord, other: ConsumerMemberRecord): boolean {
  return (
    one.instanceId === other.instanceId &&
    one.rackId === other.rackId &&
    one.clientId === other.clientId &&
    one.clientHost === other.clientHost &&
    one.subscribedTopicRegex === other.subscribedTopicRegex &&
    one.rebalanceTimeoutMs === other.rebalanceTimeoutMs &&
    one.serverAssignor === other.serverAssignor &&
    // A classic member sends its metadata only when it joins, and any part of that may be new.
    one.classic === null &&
    other.classic === null &&
    sameNames(one.subscribedTopicNames, other.subscribedTopicNames)
  );
}

function sameNames(one: readonly string[], other: readonly string[]): boolean {
  const names = new Set(other);
  return one.length === other.length && one.every((name) => names.has(name));
}
