import { MemberState } from '../../records/assignment.ts';
import type { ByRole, StreamsAssignmentRecord, TaskIds } from '../../records/streams-model.ts';
import { owns } from '../consumer/member.ts';
import type { StreamsMember } from './member.ts';
import type { TaskHolders } from './task-holders.ts';
import { areSomeOwned, byRole, countOfOwned, NOTHING_OWNED, ROLES, type Role } from './tasks.ts';

export interface ReconcileTasksInput {
  readonly member: StreamsMember;
  readonly targetEpoch: number;
  readonly target: ByRole<TaskIds>;
  /** The tasks that the member reports as its own; null if it did not report any. */
  readonly reported: ByRole<TaskIds> | null;
  readonly holders: Pick<TaskHolders, 'isFree'>;
}

type Tasks = Map<string, Map<number, number>>;

/**
 * Computes the next step of a member towards its target (KIP-1071). First the member gives up the tasks that it must
 * not keep, or not in that role. Once it has reported that, it moves to the target's epoch and gets the tasks for which
 * no other member stands in the way. Returns the same object if nothing changes.
 */
export function reconcileTasks(input: ReconcileTasksInput): StreamsAssignmentRecord {
  const { member, targetEpoch, target, reported, holders } = input;
  const { current } = member;
  if (current.state === MemberState.Stable && current.memberEpoch === targetEpoch) return current;
  // A member that does not report its tasks is assumed to have all of them still.
  const stillHolds = (owned: StreamsAssignmentRecord['assigned']): boolean =>
    reported === null || areSomeOwned(reported, owned);
  if (current.state === MemberState.UnrevokedPartitions && stillHolds(current.pendingRevocation)) return current;

  const kept = byRole<Tasks>(() => new Map());
  const toRevoke = byRole<Tasks>(() => new Map());
  const toAssign: [Role, string, number][] = [];
  let waitsForOthers = false;
  for (const role of ROLES) {
    for (const [subtopologyId, epochs] of current.assigned[role]) {
      const wanted = new Set(target[role].get(subtopologyId));
      for (const [partition, epoch] of epochs) {
        put(wanted.has(partition) ? kept[role] : toRevoke[role], subtopologyId, partition, epoch);
      }
    }
    for (const [subtopologyId, partitions] of target[role]) {
      for (const partition of partitions) {
        if (owns(current.assigned[role], subtopologyId, partition)) continue;
        if (holders.isFree(role, subtopologyId, partition, member)) toAssign.push([role, subtopologyId, partition]);
        else waitsForOthers = true;
      }
    }
  }
  if (countOfOwned(toRevoke) > 0 && stillHolds(toRevoke)) {
    return {
      memberEpoch: current.memberEpoch,
      previousMemberEpoch: current.memberEpoch,
      state: MemberState.UnrevokedPartitions,
      assigned: kept,
      pendingRevocation: toRevoke,
    };
  }
  for (const [role, subtopologyId, partition] of toAssign) {
    put(kept[role], subtopologyId, partition, role === 'active' ? targetEpoch : 0);
  }
  const next = {
    memberEpoch: targetEpoch,
    previousMemberEpoch: current.memberEpoch,
    state: waitsForOthers ? MemberState.UnreleasedPartitions : MemberState.Stable,
    assigned: kept,
    pendingRevocation: NOTHING_OWNED,
  };
  return toAssign.length === 0 && isSame(next, current) ? current : next;
}

/** A member that waits for others is checked at each heartbeat. This avoids a record while nothing changes. */
function isSame(next: StreamsAssignmentRecord, current: StreamsAssignmentRecord): boolean {
  return (
    next.memberEpoch === current.memberEpoch &&
    next.state === current.state &&
    countOfOwned(current.pendingRevocation) === 0 &&
    countOfOwned(next.assigned) === countOfOwned(current.assigned)
  );
}

function put(into: Tasks, subtopologyId: string, partition: number, epoch: number): void {
  const partitions = into.get(subtopologyId);
  if (partitions === undefined) into.set(subtopologyId, new Map([[partition, epoch]]));
  else partitions.set(partition, epoch);
}
