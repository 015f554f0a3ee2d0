import { ErrorCode } from '../error-code.ts';
import type { ClassicGroup } from './group.ts';

/**
 * Checks whether the group knows the member: UNKNOWN_MEMBER_ID, or FENCED_INSTANCE_ID if another member has its
 * instance id now.
 */
export function memberError(group: ClassicGroup, memberId: string, groupInstanceId: string | null): number {
  if (groupInstanceId !== null) {
    const staticMemberId = group.staticMemberIds.get(groupInstanceId);
    if (staticMemberId === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (staticMemberId !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
  } else if (!group.members.has(memberId)) {
    return ErrorCode.UNKNOWN_MEMBER_ID;
  }
  return ErrorCode.NONE;
}

interface Committer {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
}

/**
 * Checks whether the caller may commit offsets: a member of this generation may, and anyone while the group is empty.
 */
export function commitError(group: ClassicGroup, caller: Committer): number {
  const generationId = caller.generationIdOrMemberEpoch;
  if (generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  if (generationId < 0 && caller.memberId === '' && caller.groupInstanceId === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  const errorCode = memberError(group, caller.memberId, caller.groupInstanceId);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  if (generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  return group.state === 'CompletingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

/**
 * Checks whether a producer may commit offsets in a transaction. The consumer's member id and generation fence it
 * (KIP-447).
 */
export function transactionalCommitError(
  group: ClassicGroup,
  { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId }: Committer,
): number {
  if (generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  const errorCode = memberError(group, memberId, groupInstanceId);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  return generationId === group.generationId ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}
