import type { Uuid } from '../../../../base/index.ts';
import type { PartitionsByTopic } from '../../records/assignment.ts';
import { ErrorCode } from '../error-code.ts';
import type { StreamsGroup } from '../streams/group.ts';
import type { ConsumerGroup } from './group.ts';
import { type ConsumerMember, JOIN_EPOCH, owns } from './member.ts';

/** From this version on, OffsetCommit and OffsetFetch contain member epochs, and consumers know KIP-848's errors. */
export const MEMBER_EPOCH_VERSION = 9;

/**
 * Whether a heartbeat is rejected because of its epoch. The previous epoch is accepted if the member owns only
 * partitions that are assigned to it: it has missed the last response.
 */
export function isEpochFenced(
  member: ConsumerMember,
  memberEpoch: number,
  reported: PartitionsByTopic | null,
): boolean {
  const { current } = member;
  if (memberEpoch === JOIN_EPOCH || memberEpoch === current.memberEpoch) return false;
  if (memberEpoch > current.memberEpoch || memberEpoch !== current.previousMemberEpoch || reported === null)
    return true;
  for (const [topicId, partitions] of reported) {
    if (!partitions.every((partition) => owns(current.assigned, topicId, partition))) return true;
  }
  return false;
}

/**
 * Checks whether the caller may commit offsets: members may, and anyone while the group is empty. Epochs are checked
 * for each partition.
 */
export function commitError(
  group: ConsumerGroup | StreamsGroup,
  caller: { readonly memberId: string; readonly generationIdOrMemberEpoch: number; readonly apiVersion: number },
): number {
  const memberEpoch = caller.generationIdOrMemberEpoch;
  if (memberEpoch < 0 && group.members.size === 0) return ErrorCode.NONE;
  const member = group.members.get(caller.memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if ('classic' in member.facts && member.facts.classic !== null) {
    return memberEpoch === member.current.memberEpoch ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
  }
  if (caller.apiVersion < MEMBER_EPOCH_VERSION) return ErrorCode.UNSUPPORTED_VERSION;
  return memberEpoch > member.current.memberEpoch ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.NONE;
}

/** A commit with a previous epoch is valid for a partition that the member has owned since then. */
export function isCommitStale(
  group: ConsumerGroup,
  memberId: string,
  memberEpoch: number,
  topicId: Uuid,
  partition: number,
): boolean {
  const member = group.members.get(memberId);
  if (member === undefined || memberEpoch === member.current.memberEpoch) return false;
  const { assigned, pendingRevocation } = member.current;
  const ownedSince = assigned.get(topicId)?.get(partition) ?? pendingRevocation.get(topicId)?.get(partition);
  return ownedSince === undefined || memberEpoch < ownedSince;
}

export function fetchError(group: ConsumerGroup | StreamsGroup, memberId: string | null, memberEpoch: number): number {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = group.members.get(memberId ?? '');
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.current.memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
}
