import type { Uuid } from '../../../../base/index.ts';
import { MemberState, type PartitionsByTopic } from '../../records/assignment.ts';
import type { GroupRecord } from '../../records/model.ts';
import { type ClassicGroup, failedJoin, failedSync } from '../classic/group.ts';
import type { ClassicMember } from '../classic/member.ts';
import type { Changes } from '../consumer/changes.ts';
import { NOTHING_OWNED } from '../consumer/member.ts';
import { hashTopics } from '../consumer/topics.ts';
import {
  type EmbeddedSubscription,
  type NamedPartitions,
  readAssignment,
  readSubscription,
} from '../embedded-protocol.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { timerKey } from '../timer-key.ts';

interface Upgraded {
  readonly member: ClassicMember;
  readonly subscription: EmbeddedSubscription;
  readonly partitions: PartitionsByTopic;
}

/** Whether members of the consumer protocol can join a classic group; they always can if it is empty. */
export function canUpgrade(core: GroupCore, group: ClassicGroup): boolean {
  if (group.members.size === 0) return true;
  const { migrationPolicy, consumerSizeMax } = core.env.settings;
  if (migrationPolicy !== 'bidirectional' && migrationPolicy !== 'upgrade') return false;
  return group.usesConsumerProtocol && group.members.size <= consumerSizeMax && translate(core, group) !== undefined;
}

/**
 * Converts a classic group to a consumer group, whose members continue with the classic protocol (KIP-848, "Online
 * migration"). They keep their partitions; members that wait for a rebalance have to rejoin. The caller has checked
 * {@link canUpgrade}.
 */
export function upgrade(core: GroupCore, changes: Changes, group: ClassicGroup): void {
  const { groupId, generationId } = group;
  const members = translate(core, group) ?? [];
  for (const kind of ['join', 'sync'] as const) core.env.timers.cancel(timerKey(kind, groupId));
  for (const memberId of group.pendingJoinMembers) core.env.timers.cancel(timerKey('pending', groupId, memberId));
  for (const { member } of members) {
    group.answerJoin(member, failedJoin(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId));
    group.answerSync(member, failedSync(ErrorCode.REBALANCE_IN_PROGRESS));
  }
  changes.add(...group.tombstones());
  if (members.length === 0) return;
  const topics = new Set(members.flatMap(({ subscription }) => subscription.topics));
  // Generation 0 would give a new member the epoch that means "join".
  const assignmentEpoch = Math.max(generationId, 1);
  // Even a stable group may have unassigned partitions: new ones, or those between two cooperative rounds.
  const epoch = assignmentEpoch + 1;
  changes.addAll([
    ...members.map((upgraded) => factsRecord(groupId, upgraded)),
    {
      kind: 'consumer-group-metadata',
      groupId,
      value: { epoch, metadataHash: hashTopics(core.env.topics, topics) },
    },
    ...members.map(({ member, partitions }): GroupRecord => {
      return { kind: 'target-member', groupId, memberId: member.memberId, value: partitions };
    }),
    {
      kind: 'target-metadata',
      groupId,
      value: { assignmentEpoch, assignmentTimestampMs: core.env.wallMs() },
    },
    ...members.map((upgraded) => assignmentRecord(groupId, generationId, upgraded)),
  ]);
}

/** Converts the members to those of a consumer group; undefined if their metadata or assignments cannot be decoded. */
function translate(core: GroupCore, group: ClassicGroup): Upgraded[] | undefined {
  const decoded = [];
  const taken = new Set<string>();
  for (const member of group.members.values()) {
    const subscription = readSubscription(member.protocols[0]!.metadata);
    const assigned = readAssignment(member.assignment);
    if (subscription === undefined || assigned === undefined) return undefined;
    for (const { topic, partitions } of assigned) for (const number of partitions) taken.add(`${topic}/${number}`);
    decoded.push({ member, subscription, assigned });
  }
  return decoded.map(({ member, subscription, assigned }) => {
    // A cooperative member keeps what it joined with until it joins again, even if it has no assignment or a smaller
    // one. The report can be out of date, so it counts only for partitions without another owner.
    const kept = subscription.ownedPartitions.map(({ topic, partitions }) => {
      const free = partitions.filter((number) => !taken.has(`${topic}/${number}`));
      for (const number of free) taken.add(`${topic}/${number}`);
      return { topic, partitions: free };
    });
    return { member, subscription, partitions: byTopicId(core, [...assigned, ...kept]) };
  });
}

/** Leaves out topics that do not exist. */
function byTopicId(core: GroupCore, named: readonly NamedPartitions[]): PartitionsByTopic {
  const byId = new Map<Uuid, number[]>();
  for (const { topic, partitions } of named) {
    const facts = core.env.topics.byName(topic);
    if (facts === undefined) continue;
    const numbers = [...new Set([...(byId.get(facts.id) ?? []), ...partitions])].sort((a, b) => a - b);
    if (numbers.length > 0) byId.set(facts.id, numbers);
  }
  return byId;
}

function factsRecord(groupId: string, { member, subscription }: Upgraded): GroupRecord {
  return {
    kind: 'consumer-member',
    groupId,
    memberId: member.memberId,
    value: {
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: subscription.topics,
      subscribedTopicRegex: null,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      serverAssignor: null,
      classic: { sessionTimeoutMs: member.sessionTimeoutMs, protocols: member.protocols },
    },
  };
}

function assignmentRecord(groupId: string, generationId: number, { member, partitions }: Upgraded): GroupRecord {
  const assigned = [...partitions].map(([topicId, numbers]): [Uuid, Map<number, number>] => [
    topicId,
    new Map(numbers.map((partition) => [partition, generationId])),
  ]);
  return {
    kind: 'current-assignment',
    groupId,
    memberId: member.memberId,
    value: {
      memberEpoch: generationId,
      previousMemberEpoch: generationId,
      state: MemberState.Stable,
      assigned: new Map(assigned),
      pendingRevocation: NOTHING_OWNED,
    },
  };
}
