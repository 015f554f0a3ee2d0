import { NO_ITEMS } from '../base/index.ts';
import { type NodeId, type ReplicaIds, replicaIdOf, replicaIdsField } from '../raft/index.ts';

/**
 * The replicas of a partition, now and after the reassignment in progress. Immutable; each event creates a new one.
 *
 * A reassignment is complete when the leader reports that the group consists of exactly the target. Until then, every
 * node that could be a member of the group keeps its log.
 */
export interface Assignment {
  /** The replicas of the last completed assignment, the preferred leader first. */
  readonly replicas: readonly NodeId[];
  /** Undefined if no reassignment is in progress. */
  readonly target: readonly NodeId[] | undefined;
  /**
   * All nodes that may be in the group: those of `replicas`, of `target`, and of earlier targets that were replaced
   * before they were reached.
   */
  readonly holders: readonly NodeId[];
  /** Replicas that lost their data. They must leave the group before they join it again as new replicas. */
  readonly lost: readonly NodeId[];
  /**
   * True until a move to other nodes completes or a lost replica has left the group. While it is true, a node of
   * `replicas` that has no log and is not in `lost` has never had one, so it creates the log with `replicas` as initial voters.
   */
  readonly hasInitialVoters: boolean;
  /** Counts the changes that the group must follow, from feature level 8 on. Missing if 0. */
  readonly epoch?: number;
  /**
   * One of two voters continues alone only if it has committed this epoch. Before it, entries may have been committed
   * without that voter: its folder was away or is an old copy, or a third voter did not know of its own removal.
   * From feature level 9 on; missing if 0.
   */
  readonly doubtEpoch?: number;
  /**
   * From this epoch on, a sole voter may promote a second one, and commit further entries alone in the same write. A
   * `doubtEpoch` replaces it when the leader has reported both voters. From feature level 9 on.
   */
  readonly growthEpoch?: number;
  /**
   * The one of two replicas that has refilled the other. It was the sole voter, so it has every committed entry before
   * the two confirm their group. A move or another doubt ends this. From feature level 9 on.
   */
  readonly refilledBy?: NodeId;
  /** The id of each holder's replica: the epoch in which it was assigned. Missing if all are 0. */
  readonly replicaIds?: ReplicaIds;
}

export function newAssignment(replicas: readonly NodeId[]): Assignment {
  return { replicas, target: undefined, holders: replicas, lost: [], hasInitialVoters: true };
}

/**
 * Gives `changed` the epoch after that of `from`, and new replica ids to the nodes that start with an empty log: those
 * that did not hold a replica before, and `emptied`.
 */
export function withNextEpoch(from: Assignment, changed: Assignment, emptied: readonly NodeId[] = []): Assignment {
  if (changed === from) return from;
  const epoch = (from.epoch ?? 0) + 1;
  const keepsLog = (node: NodeId): boolean => from.holders.includes(node) && !emptied.includes(node);
  const { replicaIds: _, ...rest } = changed;
  return {
    ...rest,
    epoch,
    ...replicaIdsField(rest.holders, (node) => (keepsLog(node) ? replicaIdOf(from, node) : epoch)),
  };
}

/**
 * Returns the members that the group should have now: the target without lost replicas or, if that is empty, `replicas`
 * or else the holders without lost ones. Undefined if all of them lost their data, so that nothing can be done.
 */
export function wantedMembers({ replicas, target, holders, lost }: Assignment): readonly NodeId[] | undefined {
  const wanted = target ?? replicas;
  if (lost.length === 0) return wanted;
  return [wanted, replicas, holders].map((nodes) => without(nodes, lost)).find((whole) => whole.length > 0);
}

/**
 * Returns the replicas that are to leave, but keep voting for now because a replica of the target is lost. Otherwise the
 * group would have too few voters during the whole copy.
 */
export function standInsOf({ target, holders, lost }: Assignment): readonly NodeId[] {
  return target?.some((node) => lost.includes(node)) === true ? without(holders, [...target, ...lost]) : NO_ITEMS;
}

/**
 * Returns the replication factor, which is the upper limit for `min.insync.replicas`. It does not depend on the current
 * members of the group. While a reassignment changes it, the smaller value applies.
 */
export function replicationFactorOf({ replicas, target }: Assignment): number {
  return Math.min(replicas.length, (target ?? replicas).length);
}

/**
 * Returns the initial voters of a log that `node` creates now. Empty if the node must receive its log from the leader.
 */
export function initialVotersFor({ replicas, hasInitialVoters }: Assignment, node: NodeId): readonly NodeId[] {
  return hasInitialVoters && replicas.includes(node) ? replicas : [];
}

/** Whether the node has, or should have, a replica that takes part in the group. */
export function holds({ holders, lost }: Assignment, node: NodeId): boolean {
  return holders.includes(node) && !lost.includes(node);
}

/**
 * Starts a reassignment to `target`. If that equals `replicas`, this cancels the one in progress: members that were
 * added meanwhile must leave the group again.
 */
export function reassigned(from: Assignment, target: readonly NodeId[]): Assignment {
  return { ...withRefiller(from, undefined), target, holders: union(from.holders, target) };
}

/**
 * Whether a `reassignment-completed` event for `replicas` is out of date. It was based on an earlier assignment: if
 * another target or the loss of a replica precedes it in the log, the group continues to change, and no log may be
 * deleted and no lost replica forgotten yet.
 */
export function isOvertaken(assignment: Assignment, replicas: readonly NodeId[]): boolean {
  const target = awaitedReplicas(assignment);
  return target === undefined || !sameOrder(target, replicas) || assignment.lost.length > 0;
}

/** The replicas that the leader has yet to report: the target, or two replicas of which one is being refilled. */
export function awaitedReplicas({ replicas, target, growthEpoch }: Assignment): readonly NodeId[] | undefined {
  return target ?? (growthEpoch !== undefined && replicas.length === 2 ? replicas : undefined);
}

/** Whether a group that was to have at most one voter may now get a second one, also on its way to another node. */
export function beginsGrowth(from: Assignment, changed: Assignment): boolean {
  return changed !== from && changed.holders.length > 1 && (wantedMembers(from)?.length ?? 0) <= 1;
}

export function withRefiller({ refilledBy: _, ...rest }: Assignment, refilledBy: NodeId | undefined): Assignment {
  return refilledBy === undefined ? rest : { ...rest, refilledBy };
}

/** Makes the next epoch the `growthEpoch`, unless there is one. */
export function withGrowth(from: Assignment): Assignment {
  return { growthEpoch: (from.epoch ?? 0) + 1, ...from };
}

export function completed(from: Assignment, replicas: readonly NodeId[]): Assignment {
  const hasInitialVoters = from.hasInitialVoters && from.lost.length === 0 && sameSet(from.replicas, replicas);
  const { epoch, doubtEpoch } = from;
  const identities =
    epoch === undefined ? {} : { epoch, ...replicaIdsField(replicas, (node) => replicaIdOf(from, node)) };
  return {
    replicas,
    target: undefined,
    holders: replicas,
    lost: [],
    hasInitialVoters,
    ...identities,
    ...(doubtEpoch && { doubtEpoch }),
  };
}

/** Whether the group may consist of two voters, and of learners that have never voted. */
export function mayBePair(assignment: Assignment): boolean {
  return assignment.holders.length > 1 && (replicationFactorOf(assignment) <= 2 || !assignment.hasInitialVoters);
}

/** Marks the replica of a node as lost. */
export function withLost(from: Assignment, node: NodeId): Assignment {
  if (!from.holders.includes(node) || from.lost.includes(node)) return from;
  return { ...from, lost: [...from.lost, node] };
}

/**
 * Marks a damaged replica as lost if a majority of the replicas, present and target, still have their data. Otherwise
 * keeps the assignment, since repairing the disk may be the only way to recover the data.
 */
export function withDamaged(from: Assignment, node: NodeId): Assignment {
  const { replicas, target, lost } = from;
  const gone = [...lost, node];
  const isSpared = (nodes: readonly NodeId[]): boolean => isMajority(without(nodes, gone), nodes);
  return isSpared(replicas) && isSpared(target ?? replicas) ? withLost(from, node) : from;
}

export function withoutLost(from: Assignment, nodes: readonly NodeId[]): Assignment {
  if (!nodes.some((node) => from.lost.includes(node))) return from;
  return { ...from, lost: without(from.lost, nodes), hasInitialVoters: false };
}

/**
 * Returns the replicas as clients see them (KIP-455): during a reassignment the target, followed by the replicas to be
 * removed.
 */
export function visibleReplicas({ replicas, target, holders }: Assignment): readonly NodeId[] {
  return target === undefined ? replicas : union(target, holders);
}

export function addingReplicas({ replicas, target }: Assignment): readonly NodeId[] {
  return target === undefined ? [] : without(target, replicas);
}

export function removingReplicas({ target, holders }: Assignment): readonly NodeId[] {
  return target === undefined ? [] : without(holders, target);
}

export function isMajority(some: readonly NodeId[], nodes: readonly NodeId[]): boolean {
  return 2 * some.length > nodes.length;
}

export function without(nodes: readonly NodeId[], excluded: readonly NodeId[]): readonly NodeId[] {
  return nodes.filter((node) => !excluded.includes(node));
}

function union(first: readonly NodeId[], second: readonly NodeId[]): readonly NodeId[] {
  return [...first, ...without(second, first)];
}

export function sameSet(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((node) => b.includes(node));
}

export function sameOrder(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((node, position) => node === b[position]);
}
