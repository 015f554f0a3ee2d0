import type { GroupCore } from '../group-core.ts';
import { ASSIGNORS } from './assignors/index.ts';
import type { Changes } from './changes.ts';
import type { ConsumerGroup } from './group.ts';
import { sameTargets } from './member.ts';
import { hashTopicsOf, subscribedTopicIds } from './topics.ts';

/** Groups start with epoch 2, as in Kafka: epoch 1 is for members that wait for the first assignment. */
const FIRST_GROUP_EPOCH = 2;

/**
 * Up to this number of members and partitions together, computing a target assignment takes less than a millisecond and
 * is done at each change.
 */
const SMALL_GROUP_SIZE = 500;
/**
 * The shortest interval between target assignments of a larger group, as in Kafka: members that join together share
 * one.
 */
const ASSIGNMENT_INTERVAL_MS = 1_000;

/** The fields that decide when an assignment is due, for any group type with server-side assignors. */
type AssignedGroup = Pick<
  ConsumerGroup,
  'groupEpoch' | 'assignmentEpoch' | 'assignmentTimestampMs' | 'subscribedTopics'
> & { readonly members: { readonly size: number } };

/**
 * Increases the group epoch, because a change of members, subscriptions or topics has made the target assignment
 * outdated.
 */
export function bumpGroupEpoch(core: GroupCore, changes: Changes, group: ConsumerGroup): void {
  changes.add({
    kind: 'consumer-group-metadata',
    groupId: group.groupId,
    value: {
      epoch: Math.max(group.groupEpoch + 1, FIRST_GROUP_EPOCH),
      metadataHash: hashTopicsOf(core, group),
    },
  });
}

/**
 * Whether the target assignment is older than the group epoch and may be recomputed now. If it may not yet, a later
 * heartbeat does it.
 */
export function isAssignmentDue(core: GroupCore, group: AssignedGroup): boolean {
  if (group.groupEpoch <= group.assignmentEpoch) return false;
  const sinceMs = core.env.wallMs() - group.assignmentTimestampMs;
  // A wall clock that was set back must not delay the assignment.
  if (sinceMs < 0 || sinceMs >= ASSIGNMENT_INTERVAL_MS) return true;
  let size = group.members.size;
  for (const name of group.subscribedTopics) size += core.env.topics.byName(name)?.partitionCount ?? 0;
  return size <= SMALL_GROUP_SIZE;
}

/** Computes the target assignment for the group epoch and records what has changed. */
export function updateTargetAssignment(core: GroupCore, changes: Changes, group: ConsumerGroup): void {
  const { topics } = core.env;
  const assign = ASSIGNORS.get(assignorOf(core, group))!;
  const targets = assign({
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      instanceId: member.facts.instanceId,
      topicIds: subscribedTopicIds(topics, group, member),
      previous: group.target(member.memberId),
    })),
    partitionCount: (topicId) => topics.byId(topicId)?.partitionCount ?? 0,
  });
  const { groupId } = group;
  for (const [memberId, target] of targets) {
    if (group.targets.has(memberId) && sameTargets(target, group.target(memberId))) continue;
    changes.add({ kind: 'target-member', groupId, memberId, value: target });
  }
  changes.add({
    kind: 'target-metadata',
    groupId,
    value: { assignmentEpoch: group.groupEpoch, assignmentTimestampMs: core.env.wallMs() },
  });
}

/** The assignor in use: the one that most members prefer, otherwise the first that is offered. */
export function assignorOf(core: GroupCore, group: ConsumerGroup): string {
  const offered = core.env.settings.consumerAssignors.filter((name) => ASSIGNORS.has(name));
  const preferred = group.preferredAssignor;
  return preferred !== undefined && offered.includes(preferred) ? preferred : (offered[0] ?? 'uniform');
}
