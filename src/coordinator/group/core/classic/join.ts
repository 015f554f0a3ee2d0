import type { Caller } from '../environment.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { joinAsClassicMember } from '../migration/join.ts';
import { timerKey } from '../timer-key.ts';
import { type ClassicGroup, failedJoin } from './group.ts';
import { ClassicMember, type JoinCommand, type JoinResult, type Reply } from './member.ts';
import { newMemberId } from './member-id.ts';
import {
  cancelSession,
  extendSession,
  maybeCompleteJoin,
  prepareRebalance,
  rebalanceOrCompleteJoin,
} from './rebalance.ts';
import { memberError } from './validate.ts';

/**
 * Limit for the member ids of a group that were given out (MEMBER_ID_REQUIRED) and not used yet. Above it, new members
 * are rejected.
 */
const PENDING_MEMBERS_MAX = 10_000;

/** Handles a member that joins or rejoins. Calls `reply` when the rebalance that it takes part in is complete. */
export function joinClassicGroup(
  core: GroupCore,
  caller: Caller,
  command: JoinCommand,
  reply: Reply<JoinResult>,
): void {
  const present = core.consumerGroup(command.groupId);
  if (present?.isDeletable === false) {
    joinAsClassicMember(core, caller, present, command, reply);
    return;
  }
  const isNewMember = command.memberId === '';
  if (isNewMember && (command.protocolType === '' || command.protocols.length === 0)) {
    // Rejected before a group is created for it.
    reply(failedJoin(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, ''));
    return;
  }
  const group = isNewMember ? core.classicGroupOrCreate(command.groupId) : core.classicGroup(command.groupId);
  if (group === undefined) {
    const errorCode = isNewMember ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL : ErrorCode.UNKNOWN_MEMBER_ID;
    reply(failedJoin(errorCode, command.memberId));
    return;
  }
  if (!hasRoomFor(core, group, command.memberId)) {
    cancelSession(core, group, command.memberId);
    group.remove(command.memberId);
    reply(failedJoin(ErrorCode.GROUP_MAX_SIZE_REACHED, ''));
    return;
  }
  if (!group.supportsProtocols(command.protocolType, command.protocols)) {
    reply(failedJoin(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, command.memberId));
    return;
  }
  if (isNewMember) joinNewMember(core, group, caller, command, reply);
  else joinKnownMember(core, group, caller, command, reply);
  maybeCompleteJoin(core, group);
}

function hasRoomFor(core: GroupCore, group: ClassicGroup, memberId: string): boolean {
  const sizeMax = core.env.settings.classicSizeMax;
  if (group.state === 'Empty') return true;
  if (group.state === 'PreparingRebalance') {
    return group.members.get(memberId)?.joinReply !== undefined || group.awaitingJoinCount < sizeMax;
  }
  return group.members.has(memberId) || group.members.size < sizeMax;
}

function joinNewMember(
  core: GroupCore,
  group: ClassicGroup,
  caller: Caller,
  command: JoinCommand,
  reply: Reply<JoinResult>,
): void {
  const { groupInstanceId } = command;
  const memberId = newMemberId(core, groupInstanceId ?? caller.clientId);
  if (groupInstanceId !== null) {
    if (group.staticMemberIds.has(groupInstanceId)) {
      rejoinStaticMember(core, group, caller, command, groupInstanceId, memberId, reply);
      return;
    }
    addMember(core, group, caller, command, memberId, reply);
    return;
  }
  if (!command.requireKnownMemberId) {
    addMember(core, group, caller, command, memberId, reply);
    return;
  }
  if (group.pendingJoinMembers.size >= PENDING_MEMBERS_MAX) {
    reply(failedJoin(ErrorCode.GROUP_MAX_SIZE_REACHED, ''));
    return;
  }
  group.pendingJoinMembers.add(memberId);
  core.env.timers.schedule(timerKey('pending', group.groupId, memberId), command.sessionTimeoutMs, () => {
    if (group.pendingJoinMembers.delete(memberId)) maybeCompleteJoin(core, group);
  });
  reply(failedJoin(ErrorCode.MEMBER_ID_REQUIRED, memberId));
}

function joinKnownMember(
  core: GroupCore,
  group: ClassicGroup,
  caller: Caller,
  command: JoinCommand,
  reply: Reply<JoinResult>,
): void {
  const { memberId } = command;
  if (group.pendingJoinMembers.has(memberId)) {
    if (command.groupInstanceId !== null) {
      reply(failedJoin(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
      return;
    }
    core.env.timers.cancel(timerKey('pending', group.groupId, memberId));
    addMember(core, group, caller, command, memberId, reply);
    return;
  }
  const errorCode = memberError(group, memberId, command.groupInstanceId);
  if (errorCode !== ErrorCode.NONE) {
    reply(failedJoin(errorCode, memberId));
    return;
  }
  const member = group.members.get(memberId)!;
  switch (group.state) {
    case 'PreparingRebalance':
      rejoin(core, group, member, command, reply);
      return;
    case 'CompletingRebalance':
      // The member may have missed the response to its JoinGroup: sending the same response again does no harm.
      if (member.matches(command.protocols)) {
        reply(currentGeneration(group, member));
        return;
      }
      rejoin(core, group, member, command, reply);
      return;
    case 'Stable':
      // The leader rejoins to get partitions reassigned; a follower starts a rebalance only if its metadata has
      // changed.
      if (group.leaderId === memberId || !member.matches(command.protocols)) {
        rejoin(core, group, member, command, reply);
        return;
      }
      reply({ ...currentGeneration(group, member), members: [] });
      return;
    default:
      reply(failedJoin(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
      return;
  }
}

function currentGeneration(group: ClassicGroup, member: ClassicMember): JoinResult {
  return {
    errorCode: ErrorCode.NONE,
    memberId: member.memberId,
    generationId: group.generationId,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leaderId: group.leaderId ?? '',
    skipAssignment: false,
    members: group.leaderId === member.memberId ? group.joinedMembers() : [],
  };
}

function addMember(
  core: GroupCore,
  group: ClassicGroup,
  caller: Caller,
  command: JoinCommand,
  memberId: string,
  reply: Reply<JoinResult>,
): void {
  const member = new ClassicMember({
    memberId,
    groupInstanceId: command.groupInstanceId,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs,
    sessionTimeoutMs: command.sessionTimeoutMs,
    protocols: command.protocols,
  });
  member.isNew = true;
  member.joinReply = reply;
  if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') group.newMemberAdded = true;
  if (group.members.size === 0) group.protocolType = command.protocolType;
  group.add(member);
  extendSession(core, group, member);
  rebalanceOrCompleteJoin(core, group);
}

function rejoin(
  core: GroupCore,
  group: ClassicGroup,
  member: ClassicMember,
  command: JoinCommand,
  reply: Reply<JoinResult>,
): void {
  updateMember(group, member, command);
  group.awaitJoin(member, reply);
  rebalanceOrCompleteJoin(core, group);
}

function updateMember(group: ClassicGroup, member: ClassicMember, command: JoinCommand): void {
  group.setProtocols(member, command.protocols);
  member.rebalanceTimeoutMs = command.rebalanceTimeoutMs;
  member.sessionTimeoutMs = command.sessionTimeoutMs;
}

/** A static member that has restarted replaces its old member; in a stable group, without a rebalance (KIP-345). */
function rejoinStaticMember(
  core: GroupCore,
  group: ClassicGroup,
  caller: Caller,
  command: JoinCommand,
  groupInstanceId: string,
  newMemberId: string,
  reply: Reply<JoinResult>,
): void {
  const oldMemberId = group.staticMemberIds.get(groupInstanceId)!;
  const oldLeaderId = group.leaderId ?? '';
  cancelSession(core, group, oldMemberId);
  const member = group.replaceStaticMember(groupInstanceId, newMemberId);
  member.clientId = caller.clientId;
  member.clientHost = caller.clientHost;
  updateMember(group, member, command);
  extendSession(core, group, member);
  if (group.state !== 'Stable' || group.selectProtocol() !== group.protocolName) {
    group.awaitJoin(member, reply);
    if (group.state === 'PreparingRebalance') return;
    prepareRebalance(core, group);
    return;
  }
  core.persistClassicGroup(group, group.snapshot(core.env.wallMs()), (errorCode) => {
    if (errorCode !== ErrorCode.NONE) return reply(failedJoin(errorCode, ''));
    const isLeader = group.leaderId === newMemberId;
    const skips = command.supportsSkippingAssignment;
    reply({
      errorCode: ErrorCode.NONE,
      memberId: newMemberId,
      generationId: group.generationId,
      protocolType: group.protocolType,
      protocolName: group.protocolName,
      // A client that cannot skip the assignment would compute a new one as leader: it gets the old leader id, which is
      // no longer its own.
      leaderId: skips ? (group.leaderId ?? '') : oldLeaderId,
      skipAssignment: skips && isLeader,
      members: skips && isLeader ? group.joinedMembers() : [],
    });
  });
}
