import { isSameMembership, isVoter } from './checks/membership-check.ts';
import type { Fault } from './plan/faults.ts';
import type { Replica } from './replica.ts';

// Decides at the moment of a fault whether it exceeds what the protocol tolerates.

/**
 * Whether the group can do without the disk of `victim`, if it has lost no other: the other voters are a majority of
 * every membership in which they can find themselves, also after a power failure.
 */
export function mayLoseDisk(victim: Replica, leader: Replica, replicas: readonly Replica[], caches: boolean): boolean {
  const { membership } = leader.node;
  const { configuredIndex } = leader;
  const isChanging = (replica: Replica): boolean => {
    const log = replica.isRunning ? replica.handedOut : replica.disk.durable;
    return replica.hasUnwrittenChange || log.confChanges().some(({ index }) => index > configuredIndex);
  };
  const knowsMembers = (voter: Replica): boolean =>
    voter.isRunning &&
    isSameMembership(voter.node.membership, membership) &&
    voter.disk.durable.hardState.commit >= configuredIndex;
  const others = replicas.filter((replica) => replica !== victim && isVoter(membership, replica.id));
  if (membership.votersOutgoing.length > 0 || replicas.some(isChanging) || !others.every(knowsMembers)) return false;
  return 2 * others.length > membership.voters.length && !(caches && others.some(mayLackCachedEntries));
}

/**
 * Whether the fault can make a node lose its memory. With write caching and a lost disk, that rightly leaves the group
 * without a leader: an election then needs every voter.
 */
export function endsProcess({ kind }: Fault): boolean {
  return ['crash', 'crash-all', 'restart-all', 'stop', 'absence', 'full-disk', 'sync-error'].includes(kind);
}

function mayLackCachedEntries({ node, isAboutToStop }: Replica): boolean {
  return node.isUncertain || isAboutToStop;
}
