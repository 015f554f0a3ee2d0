import { failedJoin, failedSync } from './classic/group.ts';
import { extendSession, prepareRebalance } from './classic/rebalance.ts';
import { fence } from './consumer/leave.ts';
import { extendSession as extendConsumerSession, watchRevocation } from './consumer/timers.ts';
import type { GroupCore } from './group-core.ts';
import { DEPARTED } from './migration/downgrade.ts';
import { extendShareSession } from './share/leave.ts';
import { fenceStreamsMember } from './streams/leave.ts';
import { extendStreamsSession, watchTaskRevocation } from './streams/timers.ts';

/**
 * Starts all sessions after loading: each member has its full session timeout to send a heartbeat. Yields after each
 * group.
 */
export function* startSessions(core: GroupCore): Generator<void> {
  // If the log ends between the deletion of a consumer group and its classic replacement, there are offsets without a
  // group.
  for (const groupId of [...core.offsets.groupIds(), ...core.pendingOffsets.groupIds()]) {
    if (!core.groups.has(groupId)) core.classicGroupOrCreate(groupId);
  }
  for (const group of core.groups.values()) {
    yield;
    if (group.kind === 'share') {
      for (const memberId of group.members.keys()) extendShareSession(core, group.groupId, memberId);
      continue;
    }
    if (group.kind === 'streams') {
      for (const memberId of group.members.keys()) {
        extendStreamsSession(core, group.groupId, memberId, fenceStreamsMember);
        watchTaskRevocation(core, group, memberId, fenceStreamsMember);
      }
      continue;
    }
    if (group.kind === 'consumer') {
      for (const memberId of group.members.keys()) {
        extendConsumerSession(core, group, memberId, fence);
        watchRevocation(core, group, memberId, fence);
      }
      continue;
    }
    const isDowngraded = group.members.has(DEPARTED.memberId);
    group.remove(DEPARTED.memberId);
    for (const member of group.members.values()) extendSession(core, group, member);
    if (isDowngraded || group.members.size > core.env.settings.classicSizeMax) prepareRebalance(core, group);
  }
}

/**
 * Ends waiting requests with `errorCode` when the coordinator moves or stops. The timers are cancelled already.
 */
export function endSessions(core: GroupCore, errorCode: number): void {
  for (const group of core.groups.values()) {
    // Its successor must not be disturbed by further attempts.
    if (group.kind === 'share') group.isChangingStates = false;
    if (group.kind !== 'classic') continue;
    for (const member of group.members.values()) {
      group.answerJoin(member, failedJoin(errorCode, member.memberId));
      group.answerSync(member, failedSync(errorCode));
    }
  }
}
