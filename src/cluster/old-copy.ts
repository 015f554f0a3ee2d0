import { listed } from '../base/index.ts';
import { logKey } from '../log/index.ts';
import { ClusterError, isFolderAwaited, METADATA_TOPIC, type Metadata, sameSet } from '../metadata/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Transport } from '../transport/index.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { otherFolderText } from './folder-check.ts';
import { METADATA_ID } from './metadata-opener.ts';

/**
 * Marks the replicas in an old copy of the data folder as damaged, so that they neither vote nor count as in sync until
 * their groups have rebuilt them. That includes partitions which are newer than the copy. `metadata` must be current.
 *
 * One or two replicas cannot be rebuilt, and stay: the other of two has all committed records, and a single one is all
 * that is left.
 */
export async function distrustOldReplicas(options: ClusterOptions, metadata: Metadata): Promise<void> {
  const { node, logs, config, logger } = options;
  const { nodeId } = node.record;
  const single: string[] = [];
  // A deleted topic may occupy the folder of a newer one with its name.
  for (const id of logs.found) {
    if (id.topic !== METADATA_TOPIC && metadata.topicById(id.topicId) === undefined) await logs.delete(id);
  }
  for (const { name, id: topicId, partitions, configs } of metadata.topics()) {
    for (const { partition } of partitions) {
      const holders = metadata.state.assignment(topicId, partition)?.holders ?? [];
      if (!holders.includes(nodeId)) continue;
      const log = await logs.open({ topic: name, topicId, partition }, config.topicSettings(configs));
      const hasSameMembers = log.lastIndex === 0 || sameSet(log.membership.voters, holders);
      if (holders.length > 2 || !hasSameMembers)
        log.distrust(`${name}-${partition} is from an old copy of the data folder`);
      else if (holders.length === 1) single.push(`${name}-${partition}`);
    }
  }
  await logs.checkpoint();
  await node.update({ isOldCopy: false });
  if (single.length === 0) return;
  logger.error({}, `records written after the copy are lost in partitions with one replica: ${listed(single, 20)}`);
}

/**
 * Throws ClusterError if the node has had another folder meanwhile, but partitions wait for this one. Its next start then
 * joins as an old copy does, and the controller takes the folder back. `metadata` must be current.
 */
export async function rejoinIfAwaited({ node, logs }: ClusterOptions, metadata: Metadata): Promise<void> {
  const { nodeId, directoryId } = node.record;
  if (!isFolderAwaited(metadata.state, nodeId, directoryId)) return;
  const message = `Node ${nodeId} ran with another data folder meanwhile`;
  logs.logs.get(logKey(METADATA_ID))!.distrust(message);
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

/**
 * Whether a peer runs with another data folder than the metadata names. A former folder that starts while nobody can warn
 * it would vote without what the newer one has acknowledged. For a new folder, this holds until its registration is applied.
 */
export function hasOtherFolder(peer: NodeId, { state }: Metadata, transport: Transport): boolean {
  const known = state.members.get(peer)?.directoryId ?? '';
  return known !== '' && (transport.peer(peer).identity?.directoryId ?? known) !== known;
}
