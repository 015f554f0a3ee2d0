import { ErrorCode } from './error-code.ts';
import type { Group } from './group.ts';

/** The fields that the descriptions of consumer, share and streams groups have in common. */
export interface DescribedGroup<Member> {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly groupId: string;
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  readonly members: readonly Member[];
}

export function describedGroup<Member>(
  { groupId, state: groupState, groupEpoch, assignmentEpoch }: Exclude<Group, { kind: 'classic' }>,
  members: readonly Member[],
): DescribedGroup<Member> {
  return { errorCode: ErrorCode.NONE, errorMessage: null, groupId, groupState, groupEpoch, assignmentEpoch, members };
}

export function failedGroup(groupId: string, errorCode: number, errorMessage: string | null): DescribedGroup<never> {
  return { errorCode, errorMessage, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, members: [] };
}
