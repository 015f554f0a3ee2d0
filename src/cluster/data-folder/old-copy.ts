import { listed } from '../../base/index.ts';
import { type LogId, logKey, type PartitionLog } from '../../log/index.ts';
import {
  type Assignment,
  awaitedReplicas,
  ClusterError,
  isFolderAwaited,
  METADATA_TOPIC,
  type Metadata,
  type MetadataState,
  sameSet,
  without,
} from '../../metadata/index.ts';
import { type NodeId, replicaIdOf } from '../../raft/index.ts';
import { isSucceeded } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import type { Membership } from '../members/membership-watch.ts';
import type { NodeCalls } from '../node-calls.ts';
import { emptyReplicas } from '../replicas/empty-replicas.ts';
import { otherFolderText } from './folder-check.ts';
import { METADATA_ID } from './metadata-opener.ts';
import { resumeSoleReplica } from './old-sole-replica.ts';

/**
 * Marks the replicas in an old copy of the data folder as damaged, so that they neither vote nor count as in sync until
 * their groups have rebuilt them. That includes partitions which are newer than the copy. `metadata` must be current.
 *
 * One or two replicas cannot be rebuilt by their group, and keep their place: the other of two has all committed records,
 * and a single one is all that is left.
 */
export async function distrustOldReplicas(
  options: ClusterOptions,
  metadata: Metadata,
  calls: NodeCalls,
): Promise<void> {
  const { node, logs, logger } = options;
  const { nodeId } = node.record;
  const single: string[] = [];
  // A deleted topic may occupy the folder of a newer one with its name.
  for (const id of logs.found) {
    if (id.topic !== METADATA_TOPIC && metadata.topicById(id.topicId) === undefined) await logs.delete(id);
  }
  for (const { name, id: topicId, partitions } of metadata.topics()) {
    for (const { partition } of partitions) {
      // The topic may have been deleted meanwhile.
      const assignment = metadata.state.assignment(topicId, partition);
      if (assignment?.holders.includes(nodeId) !== true) continue;
      const log = await openPresentLog(options, { topic: name, topicId, partition }, metadata.state);
      const holders = (await isMoveUnbegun(log.id, assignment, calls)) ? assignment.replicas : assignment.holders;
      if (metadata.topicById(topicId) === undefined) continue;
      const isSole = sameSet(holders, [nodeId]);
      if (isSole) single.push(`${name}-${partition}`);
      const isUsable = isSole
        ? await resumeSoleReplica(options, log, metadata.state)
        : holders.length <= 2 && isFilledByOther(log, nodeId, holders, assignment);
      if (!isUsable) log.markDamaged(`${name}-${partition} is from an old copy of the data folder`);
    }
  }
  await logs.checkpoint();
  await node.update({ isOldCopy: false });
  if (single.length === 0) return;
  logger.error({}, `records written after the copy are lost in partitions with one replica: ${listed(single, 20)}`);
}

/** Opens a log, or an empty one in its place if the partition has left it behind. */
async function openPresentLog(options: ClusterOptions, id: LogId, state: MetadataState): Promise<PartitionLog> {
  const { node, logs, config } = options;
  const assignment = state.assignment(id.topicId, id.partition)!;
  const replicaId = replicaIdOf(assignment, node.record.nodeId);
  const settings = config.topicSettings(state.topic(id.topic)!.configs);
  const log = await logs.open(id, settings, replicaId);
  if (isSucceeded(log, replicaId, state.firstHead(id.topicId, id.partition))) {
    await logs.giveUp(id, 'the partition has a later replica on this node');
  } else if (isOutgrown(log, assignment)) {
    await logs.giveUp(id, 'it is from an old copy of the data folder, and the other replica has all records');
  }
  return await logs.open(id, settings, replicaId);
}

/** Whether the log of one of two `holders` cannot lead without the other, which has all committed records. */
function isFilledByOther(
  log: PartitionLog,
  nodeId: NodeId,
  holders: readonly NodeId[],
  assignment: Assignment,
): boolean {
  // The other holder is the target of a move, and may have nothing.
  if (sameSet(assignment.replicas, [nodeId])) return log.lastIndex === 0 && !assignment.hasInitialVoters;
  return log.lastIndex === 0 || namesVoters(log, holders, assignment);
}

/**
 * Whether one or two replicas are still the whole group although a move is under way: a new
 * replica that has no entry cannot have replaced any.
 */
async function isMoveUnbegun(id: LogId, assignment: Assignment, calls: NodeCalls): Promise<boolean> {
  const { replicas, holders, lost } = assignment;
  const added = without(holders, replicas);
  if (added.length === 0 || replicas.length > 2 || lost.length > 0) return false;
  return (await emptyReplicas(calls, id, added)).length === added.length;
}

function namesVoters({ membership }: PartitionLog, nodes: readonly NodeId[], assignment: Assignment): boolean {
  const hasSameIds = nodes.every((node) => replicaIdOf(membership, node) === replicaIdOf(assignment, node));
  return hasSameIds && sameSet(membership.voters, nodes) && membership.votersOutgoing.length === 0;
}

/**
 * Whether the group consists of two voters, and the log names earlier members. It must not act as one of those, and a
 * damaged log could not vote. An empty one elects the other replica, which then fills it.
 */
function isOutgrown(log: PartitionLog, assignment: Assignment): boolean {
  const { holders, lost } = assignment;
  const isChanging = awaitedReplicas(assignment) !== undefined || lost.length > 0;
  if (log.lastIndex === 0 || holders.length !== 2 || isChanging) return false;
  return !namesVoters(log, holders, assignment);
}

/**
 * Throws ClusterError if the node has had another folder meanwhile, but partitions wait for this one. Its next start then
 * joins as an old copy does, and the controller takes the folder back. `metadata` must be current.
 */
export async function rejoinIfAwaited(options: ClusterOptions, metadata: Metadata): Promise<void> {
  const { nodeId, directoryId } = options.node.record;
  if (metadata.state.members.get(nodeId)?.directoryId === directoryId) return;
  if (isFolderAwaited(metadata.state, nodeId, directoryId))
    await rejoinAtNextStart(options, ranWithOtherFolder(nodeId));
}

/**
 * Why the log of `__meta` in this folder must be rebuilt, if the cluster has given this node a later one. It receives
 * nothing any more, so only the other nodes can tell. A former folder is then taken back as a new disk would be, except
 * that the partitions which have waited for it continue.
 */
export function replacedMetadata({ node, logs }: ClusterOptions, known: Membership | undefined): string | undefined {
  const { nodeId } = node.record;
  const own = logs.logs.get(logKey(METADATA_ID));
  if (known === undefined || own === undefined || known.replicaId <= own.replicaId) return undefined;
  if (known.hasOtherFolder) return ranWithOtherFolder(nodeId);
  return known.isMember ? `The cluster has replaced the metadata log of node ${nodeId}` : undefined;
}

/** Throws ClusterError if a node finds out only after its start that its log of `__meta` is replaced. */
export async function refuseReplacedMetadata(options: ClusterOptions, known: Membership | undefined): Promise<void> {
  const reason = replacedMetadata(options, known);
  if (reason !== undefined) await rejoinAtNextStart(options, reason);
}

function ranWithOtherFolder(nodeId: NodeId): string {
  return `Node ${nodeId} ran with another data folder meanwhile`;
}

async function rejoinAtNextStart({ logs }: ClusterOptions, message: string): Promise<never> {
  logs.logs.get(logKey(METADATA_ID))!.markDamaged(message);
  await logs.checkpoint();
  throw new ClusterError(`${message}. The next start takes this one back.`, { needsOperator: false });
}

/**
 * Throws ClusterError if the member has another folder by now. The replicas in this one must not be opened: leaders would
 * count what they acknowledge for the other. `metadata` must be current.
 */
export async function refuseFormerFolder(options: ClusterOptions, metadata: Metadata): Promise<void> {
  const { nodeId, directoryId } = options.node.record;
  await rejoinIfAwaited(options, metadata);
  const known = metadata.state.members.get(nodeId)?.directoryId ?? '';
  if (known !== '' && known !== directoryId) throw new ClusterError(otherFolderText(nodeId));
}

/** Throws ClusterError for a former folder. If partitions wait for it, the next start takes it back. */
export async function refuseFolder(options: ClusterOptions, isAwaited: boolean): Promise<never> {
  const { nodeId } = options.node.record;
  if (isAwaited) return rejoinAtNextStart(options, ranWithOtherFolder(nodeId));
  throw new ClusterError(otherFolderText(nodeId));
}

/**
 * Whether a peer runs with another data folder than the metadata names. A former folder that starts while nobody can warn
 * it would vote without what the newer one has acknowledged. For a new folder, this holds until its registration is applied.
 */
export function hasOtherFolder(peer: NodeId, { state }: Metadata, transport: Transport): boolean {
  const known = state.members.get(peer)?.directoryId ?? '';
  return known !== '' && (transport.peer(peer).identity?.directoryId ?? known) !== known;
}
