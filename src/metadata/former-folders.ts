// When a node comes back with another data folder, the groups that cannot go on without it wait for the former one. Its
// id is stored for each of the node's partitions, since the metadata does not show which groups have a majority. No
// other folder gets a log of the partition while the replica counts as lost.

import type { Uuid } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import { holds } from './assignment.ts';
import type { MetadataEvent } from './events.ts';
import { PrivateResource } from './private-resources.ts';
import type { MetadataState } from './state.ts';

interface Waiting {
  readonly id: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
}

/**
 * Returns the events that follow `broker-replaced`: they remember the node's present folder, and give the node back the
 * replicas that wait for `directoryId`.
 */
export function changeFolder(state: MetadataState, nodeId: NodeId, directoryId: Uuid): MetadataEvent[] {
  const waiting = waitingReplicas(state, nodeId);
  const changes = new Map<string, string | null>([...recorded(state, nodeId).keys()].map((key) => [key, null]));
  for (const each of waiting) if (each.directoryId !== directoryId) changes.delete(keyOf(each.id, each.partition));
  for (const { id, partitions } of state.topics()) {
    for (const { partition } of partitions) {
      // Also if no leader is known: it accepts writes before the metadata names it.
      if (holds(state.assignment(id, partition)!, nodeId))
        changes.set(keyOf(id, partition), state.members.get(nodeId)!.directoryId);
    }
  }
  if (changes.size === 0) return [];
  return [
    changed(nodeId, Object.fromEntries(changes)),
    ...waiting
      .filter((each) => each.directoryId === directoryId)
      .map(
        ({ id, partition }) => ({ kind: 'lost-replicas-left', id, partition, nodes: [nodeId], isBack: true }) as const,
      ),
  ];
}

/** The events that precede `replica-damaged`: the damaged log is newer than that of any former folder. */
export function forgetFolder(state: MetadataState, nodeId: NodeId, id: Uuid, partition: number): MetadataEvent[] {
  const key = keyOf(id, partition);
  return recorded(state, nodeId).has(key) ? [changed(nodeId, { [key]: null })] : [];
}

/** Whether a partition waits for this former folder of the node. */
export function isFolderAwaited(state: MetadataState, nodeId: NodeId, directoryId: Uuid): boolean {
  return waitingReplicas(state, nodeId).some((each) => each.directoryId === directoryId);
}

function waitingReplicas(state: MetadataState, nodeId: NodeId): readonly Waiting[] {
  return [...recorded(state, nodeId)].flatMap(([key, directoryId]) => {
    const [id = '', number] = key.split(' ');
    const partition = Number(number);
    return state.assignment(id, partition)?.lost.includes(nodeId) === true ? [{ id, partition, directoryId }] : [];
  });
}

function recorded(state: MetadataState, nodeId: NodeId): ReadonlyMap<string, string> {
  return state.dynamicConfigs(PrivateResource.FormerFolder, String(nodeId));
}

function changed(nodeId: NodeId, changes: Readonly<Record<string, string | null>>): MetadataEvent {
  return { kind: 'configs-changed', resourceType: PrivateResource.FormerFolder, resourceName: String(nodeId), changes };
}

function keyOf(id: Uuid, partition: number): string {
  return `${id} ${partition}`;
}
