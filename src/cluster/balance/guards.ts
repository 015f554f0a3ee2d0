import type { BalancerStatus, Uuid } from '../../base/index.ts';
import {
  addingReplicas,
  countNodes,
  factorToRegain,
  isMajority,
  isPlacedByHand,
  type Member,
  type Metadata,
  type MetadataState,
} from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Freedom } from './layout.ts';

type IsAtReserve = (member: NodeId) => boolean;

export function blocked(text: string, advice: string): BalancerStatus {
  return { state: 'blocked', text, advice };
}

/** Why nothing may move automatically now; undefined if there is no such reason. */
export function reasonNotToMove(
  { state, featureLevelsKnown }: Metadata,
  gone: ReadonlySet<NodeId>,
): BalancerStatus | undefined {
  const members = [...state.members.values()];
  const serving = members.filter(({ fenced }) => !fenced);
  const isMajorityOf = (all: readonly Member[]): boolean => 2 * countNodes(serving) > countNodes(all);
  // Nodes that were replaced stay members, and must not add up to a missing majority over the years.
  const counts = ({ nodeId }: Member): boolean =>
    !gone.has(nodeId) ||
    state.topics().some(({ partitions }) => partitions.some(({ replicas }) => replicas.includes(nodeId)));
  if (!isMajorityOf(members) && !isMajorityOf(members.filter(counts))) {
    return blocked('no majority of the nodes is up', 'Start the nodes that are down.');
  }
  const present = members.filter(({ nodeId, release }) => !gone.has(nodeId) && release !== '');
  if (new Set(present.map(({ release }) => release)).size > 1) {
    return blocked('the nodes run different releases', 'Upgrade the remaining nodes.');
  }
  // Nodes that hold the feature level register it as their maximum, so the controller's own release counts too.
  if (Math.max(featureLevelsKnown.max, ...present.map(({ featureLevelMax }) => featureLevelMax)) > state.featureLevel) {
    return blocked('an upgrade is not finalized', 'Upgrade or remove the remaining nodes, and finalize the upgrade.');
  }
  return undefined;
}

/** What the balancer may do with a partition now. */
export function freedomOf(state: MetadataState, topicId: Uuid, partition: number, isAtReserve: IsAtReserve): Freedom {
  const image = state.topicById(topicId)?.partitions[partition];
  const assignment = state.assignment(topicId, partition);
  if (image === undefined || assignment === undefined || image.leaderId === -1) return 'none';
  const { replicas, target, lost } = assignment;
  const inSync = replicas.filter((id) => state.brokers.has(id) && image.isr.includes(id) && !lost.includes(id));
  if (!isMajority(inSync, replicas)) return 'none';
  // A replica on a full disk cannot catch up, and must not keep its partition from leaving that disk.
  const isSettled = target === undefined && replicas.every((id) => inSync.includes(id) || isAtReserve(id));
  return isSettled && !isPlacedByHand(state, topicId, partition) ? 'any' : 'repair';
}

/** Whether a partition is moving and can make progress. A move that is stuck must not hold up repairs. */
export function isAdvancing(state: MetadataState, topicId: Uuid, partition: number, isAtReserve: IsAtReserve): boolean {
  const assignment = state.assignment(topicId, partition);
  if (assignment === undefined || assignment.target === undefined) return false;
  const hasLeader = state.topicById(topicId)?.partitions[partition]?.leaderId !== -1;
  return hasLeader && addingReplicas(assignment).every((member) => state.brokers.has(member) && !isAtReserve(member));
}

/** Whether a partition is moving to replace a replica on a member that is gone, or to regain its replication factor. */
export function isBeingRepaired(
  state: MetadataState,
  topicId: Uuid,
  partition: number,
  gone: ReadonlySet<NodeId>,
): boolean {
  const assignment = state.assignment(topicId, partition);
  if (assignment?.target === undefined) return false;
  const { replicas } = assignment;
  return replicas.length < factorToRegain(state, topicId, partition) || replicas.some((member) => gone.has(member));
}
