import type { Assignment } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';

/** `unchecked`: no damage is known, but a node forgets damage when it restarts. `unknown`: the member has not responded, or lags. */
export type ReplicaCondition = 'intact' | 'unchecked' | 'damaged' | 'unknown';

/**
 * Whether a partition can do with only these replicas. Checking a large disk takes hours; two replicas can repair each
 * other, so they need not wait for it.
 */
export function areEnough(conditions: readonly ReplicaCondition[]): boolean {
  return conditions.includes('intact') || conditions.filter((condition) => condition === 'unchecked').length > 1;
}

/**
 * Whether a plan may put a replica on `member`, beside `others`. A member that a move has yet to leave keeps its log
 * instead of getting a new copy, so it must not displace one with records that it lacks.
 */
export function mayTake(
  { replicas, target = replicas, holders }: Assignment,
  member: NodeId,
  others: readonly NodeId[],
  conditionOf: (member: NodeId) => ReplicaCondition,
): boolean {
  if (!holders.includes(member) || target.includes(member)) return true;
  const kept = [...others, member];
  return areEnough(kept.map(conditionOf)) || replicas.every((each) => kept.includes(each));
}
