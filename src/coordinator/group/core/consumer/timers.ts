import { MemberState } from '../../records/assignment.ts';
import type { GroupCore } from '../group-core.ts';
import { timerKey } from '../timer-key.ts';
import type { ConsumerGroup } from './group.ts';

/** Removes a member that has missed a deadline. */
export type Fence = (core: GroupCore, groupId: string, memberId: string) => void;

/** Restarts the session timeout of a member. When it expires, the member is fenced. */
export function extendSession(core: GroupCore, group: ConsumerGroup, memberId: string, fence: Fence): void {
  const { groupId } = group;
  const timeoutMs =
    group.members.get(memberId)?.facts.classic?.sessionTimeoutMs ?? core.env.settings.consumerSessionTimeoutMs(groupId);
  core.env.timers.schedule(timerKey('session', groupId, memberId), timeoutMs, () => fence(core, groupId, memberId));
}

/** A member has to revoke partitions within its rebalance timeout, so that it cannot block the group forever. */
export function watchRevocation(core: GroupCore, group: ConsumerGroup, memberId: string, fence: Fence): void {
  const { groupId } = group;
  const key = timerKey('rebalance', groupId, memberId);
  const member = group.members.get(memberId)!;
  if (member.current.state !== MemberState.UnrevokedPartitions) {
    core.env.timers.cancel(key);
    return;
  }
  const { memberEpoch } = member.current;
  core.env.timers.schedule(key, member.facts.rebalanceTimeoutMs, () => {
    const present = core.consumerGroup(groupId)?.members.get(memberId);
    if (present?.current.state === MemberState.UnrevokedPartitions && present.current.memberEpoch === memberEpoch) {
      fence(core, groupId, memberId);
    }
  });
}

/** A classic member in a consumer group has to rejoin, or to sync, within its rebalance timeout. */
export function awaitClassicStep(
  core: GroupCore,
  group: ConsumerGroup,
  memberId: string,
  step: 'join' | 'sync',
  fence: Fence,
): void {
  const { groupId } = group;
  const key = timerKey(step, groupId, memberId);
  // Another notice to rejoin does not extend the time limit; each join starts a new limit for the sync.
  if (step === 'join' && core.env.timers.has(key)) return;
  const { rebalanceTimeoutMs } = group.members.get(memberId)!.facts;
  core.env.timers.schedule(key, rebalanceTimeoutMs, () => fence(core, groupId, memberId));
}

export function cancelTimers(core: GroupCore, groupId: string, memberId: string): void {
  for (const kind of ['session', 'rebalance', 'join', 'sync'] as const) {
    core.env.timers.cancel(timerKey(kind, groupId, memberId));
  }
}
