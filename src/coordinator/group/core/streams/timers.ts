import { MemberState } from '../../records/assignment.ts';
import type { Fence } from '../consumer/timers.ts';
import type { GroupCore } from '../group-core.ts';
import { timerKey } from '../timer-key.ts';
import type { StreamsGroup } from './group.ts';

/** Restarts the session timeout of a member. When it expires, the member is fenced. */
export function extendStreamsSession(core: GroupCore, groupId: string, memberId: string, fence: Fence): void {
  const timeoutMs = core.env.settings.streams.sessionTimeoutMs(groupId);
  core.env.timers.schedule(timerKey('session', groupId, memberId), timeoutMs, () => fence(core, groupId, memberId));
}

/** A member has to give up tasks within its rebalance timeout, so that it cannot block the group forever. */
export function watchTaskRevocation(core: GroupCore, group: StreamsGroup, memberId: string, fence: Fence): void {
  const { groupId } = group;
  const key = timerKey('rebalance', groupId, memberId);
  const member = group.members.get(memberId)!;
  if (member.current.state !== MemberState.UnrevokedPartitions) {
    core.env.timers.cancel(key);
    return;
  }
  core.env.timers.schedule(key, member.facts.rebalanceTimeoutMs, () => {
    // A static member that has left meanwhile has given up these tasks.
    const present = core.streamsGroup(groupId)?.members.get(memberId);
    if (present?.current.state === MemberState.UnrevokedPartitions) fence(core, groupId, memberId);
  });
}
