import { Changes } from '../consumer/changes.ts';
import type { GroupCore } from '../group-core.ts';
import { timerKey } from '../timer-key.ts';
import type { ShareGroup } from './group.ts';
import { bumpShareEpoch, updateShareTargets } from './target.ts';

/** Restarts the session timeout of a member. When it expires, the member is removed. */
export function extendShareSession(core: GroupCore, groupId: string, memberId: string): void {
  const timeoutMs = core.env.settings.shareSessionTimeoutMs(groupId);
  core.env.timers.schedule(timerKey('session', groupId, memberId), timeoutMs, () => {
    const group = core.shareGroup(groupId);
    if (group?.members.has(memberId) !== true) return;
    const changes = new Changes(core);
    removeShareMember(core, changes, group, memberId);
    changes.commit(() => {});
  });
}

/** Removes a member. The other members get its partitions with their next heartbeats. */
export function removeShareMember(core: GroupCore, changes: Changes, group: ShareGroup, memberId: string): void {
  core.env.timers.cancel(timerKey('session', group.groupId, memberId));
  changes.add(...group.memberTombstones(memberId));
  bumpShareEpoch(core, changes, group);
  // The timestamp of this empty assignment shows since when the group is empty.
  if (group.members.size === 0) updateShareTargets(core, changes, group);
}
