import { isDeepStrictEqual } from 'node:util';
import type { ByRole, StreamsTopology, TaskIds } from '../../records/streams-model.ts';
import { JOIN_EPOCH, owns } from '../consumer/member.ts';
import type { ConfiguredTopology } from './derived-types.ts';
import type { StreamsGroup } from './group.ts';
import type { StreamsMember } from './member.ts';
import { areOwned, ROLES } from './tasks.ts';

/**
 * Whether a heartbeat is rejected because of its epoch. The previous epoch is accepted if the member has only tasks
 * that are assigned to it: it has missed the last response.
 */
export function isStreamsEpochFenced(
  { current }: StreamsMember,
  memberEpoch: number,
  reported: ByRole<TaskIds> | null,
): boolean {
  if (memberEpoch === JOIN_EPOCH || memberEpoch === current.memberEpoch) return false;
  if (memberEpoch > current.memberEpoch || memberEpoch !== current.previousMemberEpoch) return true;
  return reported === null || !areOwned(reported, current.assigned);
}

/**
 * Returns why a member cannot have the tasks that it reports, in one sentence; undefined if it can. Tasks that no
 * longer exist are valid until it has given them up.
 */
export function invalidTasks(
  { current }: StreamsMember,
  reported: ByRole<TaskIds>,
  { subtopologies }: ConfiguredTopology,
): string | undefined {
  for (const role of ROLES) {
    const owned = [current.assigned[role], current.pendingRevocation[role]];
    for (const [subtopologyId, partitions] of reported[role]) {
      const taskCount = subtopologies.get(subtopologyId)?.taskCount ?? 0;
      const wrong = partitions.find(
        (partition) =>
          (partition < 0 || partition >= taskCount) && !owned.some((tasks) => owns(tasks, subtopologyId, partition)),
      );
      if (wrong !== undefined)
        return `Subtopology ${subtopologyId} has ${taskCount} tasks, and none with number ${wrong}.`;
    }
  }
  return undefined;
}

/**
 * Compares the topology of a joining member with the group's. A higher epoch replaces the current topology. A stopped
 * application may come back with any topology: it has no tasks that could belong to the old one.
 */
export function compareTopology(
  group: StreamsGroup | undefined,
  memberId: string,
  topology: StreamsTopology,
): 'same' | 'replacement' | 'stale' | 'conflict' {
  const present = group?.topology;
  if (group === undefined || present === undefined) return 'replacement';
  if (isDeepStrictEqual(present, topology)) return 'same';
  const isAlone = group.members.size === 0 || (group.members.size === 1 && group.members.has(memberId));
  if (isAlone || topology.epoch > present.epoch) return 'replacement';
  return topology.epoch < present.epoch ? 'stale' : 'conflict';
}

/** A commit with a previous epoch is valid for a partition whose task the member has had since then. */
export function isStreamsCommitStale(
  group: StreamsGroup,
  memberId: string,
  memberEpoch: number,
  topic: string,
  partition: number,
): boolean {
  const member = group.members.get(memberId);
  if (member === undefined || memberEpoch === member.current.memberEpoch) return false;
  const subtopologyId = group.subtopologyOf(topic) ?? '';
  const { assigned, pendingRevocation } = member.current;
  const ownedSince =
    assigned.active.get(subtopologyId)?.get(partition) ?? pendingRevocation.active.get(subtopologyId)?.get(partition);
  return ownedSince === undefined || memberEpoch < ownedSince;
}
