import type { Member } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';

/** Maximum number of voters of `__meta`. Five tolerate the loss of any two; more would make every change slower. */
export const METADATA_VOTERS_MAX = 5;

/** Returns the first voters of `__meta` in a new cluster: all its nodes must choose the same ones. */
export function initialVoters(members: readonly NodeId[]): readonly NodeId[] {
  return [...members].sort((a, b) => a - b).slice(0, METADATA_VOTERS_MAX);
}

/** Only the first event loop of a node votes, so that a node failure costs at most one vote. */
export function mayVote(member: Member | undefined): boolean {
  return member?.owner === undefined;
}

/** Whether the node is in the group in any role, or is joining or leaving it. */
export function isIn({ status }: Partition, node: NodeId): boolean {
  const { voters, votersOutgoing, learners, learnersNext } = status.membership;
  return [voters, votersOutgoing, learners, learnersNext].some((nodes) => nodes.includes(node));
}
