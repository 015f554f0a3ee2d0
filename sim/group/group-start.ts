import { type Entry, type HardState, initialLog, type MembershipConfig, type Snapshot } from '../../src/raft/index.ts';
import type { GroupPlan } from './plan/plan.ts';

/** What the first members of a group have on their disks before their first start. */
export interface GroupStart {
  readonly snapshot: Snapshot;
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
}

/** A 32-bit hash of the state. */
const STATE_BYTES = 4;

/** Creates a snapshot that contains the members, or for `startIndex` 0 a log whose first entries add them. */
export function groupStart({ firstId = 1, voters, learners, startIndex }: GroupPlan): GroupStart {
  const voterIds = range(firstId, voters);
  const learnerIds = range(firstId + voters, learners);
  const data = Buffer.alloc(STATE_BYTES);
  if (startIndex === 0) {
    return { snapshot: { index: 0, term: 0, membership: members([], []), data }, ...initialLog(voterIds, learnerIds) };
  }
  return {
    snapshot: { index: startIndex, term: 1, membership: members(voterIds, learnerIds), data },
    entries: [],
    hardState: { term: 1, vote: 0, commit: startIndex },
  };
}

function members(voters: readonly number[], learners: readonly number[]): MembershipConfig {
  return { voters, votersOutgoing: [], learners, learnersNext: [], autoLeave: false };
}

function range(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, position) => first + position);
}
