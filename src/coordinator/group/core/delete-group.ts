import type { GroupRecord } from '../records/model.ts';
import { ErrorCode } from './error-code.ts';
import type { GroupCore } from './group-core.ts';

/** Deletes an empty group with its offsets. Calls `reply` with the error code. */
export function deleteGroup(core: GroupCore, groupId: string, reply: (errorCode: number) => void): void {
  const group = core.groups.get(groupId);
  if (group === undefined) {
    reply(ErrorCode.GROUP_ID_NOT_FOUND);
    return;
  }
  if (!group.isDeletable) {
    reply(ErrorCode.NON_EMPTY_GROUP);
    return;
  }
  // A member or a reset came after the deletion of its states. The client repeats the request.
  if (group.kind === 'share' && group.mayHaveStates) {
    reply(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    return;
  }
  const records: GroupRecord[] = [];
  for (const { topic, partition } of core.offsets.ofGroup(groupId)) {
    records.push({ kind: 'offset-commit', groupId, topic, partition, value: null });
  }
  // Otherwise a transaction that is still open would bring the group back.
  for (const { topic, partition } of core.pendingOffsets.ofGroup(groupId)) {
    if (core.offsets.get(groupId, topic, partition) !== undefined) continue;
    records.push({ kind: 'offset-commit', groupId, topic, partition, value: null });
  }
  records.push(...group.tombstones());
  core.persist(records, reply);
}
