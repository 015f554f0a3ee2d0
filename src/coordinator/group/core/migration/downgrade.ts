import type { PartitionsByTopic } from '../../records/assignment.ts';
import type { ClassicGroupSnapshot } from '../../records/model.ts';
import { ClassicGroup } from '../classic/group.ts';
import { ClassicMember, NO_BYTES } from '../classic/member.ts';
import { extendSession, removeMembers } from '../classic/rebalance.ts';
import type { Changes } from '../consumer/changes.ts';
import type { ConsumerGroup } from '../consumer/group.ts';
import { type ConsumerMember, partitionsOf } from '../consumer/member.ts';
import { cancelTimers } from '../consumer/timers.ts';
import {
  CONSUMER_PROTOCOL_TYPE,
  type NamedPartitions,
  readSubscription,
  writeAssignment,
} from '../embedded-protocol.ts';
import type { GroupCore } from '../group-core.ts';

/**
 * A record of a classic group is loaded as a stable group. The next coordinator removes this member from it, and so
 * starts the rebalance again; on release 0.4.0, the end of its session does that. Real member ids end with a UUID.
 */
export const DEPARTED = {
  memberId: 'departed',
  groupInstanceId: null,
  sessionTimeoutMs: 1,
  assignment: NO_BYTES,
} as const;

/**
 * Converts a consumer group to a classic group when its last member of the consumer protocol has left and only classic
 * members remain (KIP-848, "Online migration"). The classic group starts with a rebalance, because a member has just
 * left. Until the members rejoin, their epoch is the generation, so that they can still commit. Returns false if the
 * group is not converted.
 */
export function downgradeIfAllClassic(core: GroupCore, changes: Changes, group: ConsumerGroup): boolean {
  if (!canDowngrade(core, group)) return false;
  const members = [...group.members.values()];
  for (const { memberId } of members) cancelTimers(core, group.groupId, memberId);
  const snapshot = snapshotOf(core, group, members);
  changes.addAll([...group.tombstones(), { kind: 'group-metadata', groupId: group.groupId, value: snapshot }]);
  const classic = core.classicGroup(group.groupId)!;
  for (const { memberId, facts } of members) {
    const member = classic.members.get(memberId)!;
    // The record contains only the selected protocol, but the members support others as well.
    classic.setProtocols(member, facts.classic!.protocols);
    extendSession(core, classic, member);
  }
  removeMembers(core, classic, [DEPARTED.memberId]);
  return true;
}

function canDowngrade(core: GroupCore, group: ConsumerGroup): boolean {
  const { migrationPolicy, classicSizeMax } = core.env.settings;
  if (migrationPolicy !== 'bidirectional' && migrationPolicy !== 'downgrade') return false;
  if (group.members.size === 0 || group.members.size > classicSizeMax) return false;
  for (const { facts } of group.members.values()) if (facts.classic === null) return false;
  return true;
}

function snapshotOf(core: GroupCore, group: ConsumerGroup, members: readonly ConsumerMember[]): ClassicGroupSnapshot {
  // A temporary classic group, which selects the protocol by the votes of its members.
  const draft = new ClassicGroup(group.groupId, core.env.wallMs());
  draft.protocolType = CONSUMER_PROTOCOL_TYPE;
  draft.generationId = group.groupEpoch;
  for (const { memberId, facts, current } of members) {
    const { sessionTimeoutMs, protocols } = facts.classic!;
    const { clientId, clientHost, rebalanceTimeoutMs, instanceId } = facts;
    const said = { memberId, groupInstanceId: instanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs };
    const member = new ClassicMember({ ...said, protocols });
    member.assignment = embeddedAssignment(core, facts.classic!.protocols[0]!.metadata, partitionsOf(current.assigned));
    draft.add(member);
  }
  draft.protocolName = draft.selectProtocol();
  const snapshot = draft.snapshot(core.env.wallMs());
  return { ...snapshot, members: [...snapshot.members, { ...snapshot.members[0]!, ...DEPARTED }] };
}

/** Encodes the partitions of a classic member, in the version of its own metadata. */
export function embeddedAssignment(core: GroupCore, metadata: Buffer, partitions: PartitionsByTopic): Buffer {
  const named: NamedPartitions[] = [];
  for (const [topicId, numbers] of partitions) {
    const topic = core.env.topics.byId(topicId);
    if (topic !== undefined) named.push({ topic: topic.name, partitions: numbers });
  }
  return writeAssignment(readSubscription(metadata)?.version ?? 0, named);
}
