import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';

/**
 * Whether the cluster may be going on without this node, whose metadata is outdated then: it has lost contact with the
 * controller or its disk hangs, and the other voters of `meta` could be a majority. Voters whose processes are known to
 * be gone are not.
 */
export function isCutOff(nodeId: NodeId, meta: Partition, transport: Transport, isDiskHung: boolean): boolean {
  const { leaderId, membership } = meta.status;
  const isMajority = (counts: (voter: NodeId) => boolean): boolean =>
    2 * membership.voters.filter(counts).length > membership.voters.length;
  const isReached = (id: NodeId): boolean => id === nodeId || transport.peer(id).state === 'up';
  // A learner keeps its last leader, even if that is cut off together with it.
  if (!isDiskHung && leaderId !== -1 && isReached(leaderId) && isMajority(isReached)) return false;
  return isMajority((voter) => voter !== nodeId && transport.peer(voter).state !== 'dead');
}
