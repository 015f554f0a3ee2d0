// A recovery or a restart leaves a partition with one replica. Its replication factor from before is stored until a
// user reassigns the partition.

import type { Uuid } from '../base/index.ts';
import type { Assignment } from './assignment.ts';
import { countNodes } from './event-loops.ts';
import type { MetadataEvent } from './events.ts';
import type { Member } from './members.ts';
import { PrivateResource } from './private-resources.ts';

interface State {
  readonly members: ReadonlyMap<number, Member>;
  assignment(topicId: Uuid, partition: number): Assignment | undefined;
  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string>;
}

/** The events that remember the replication factor of partitions which are about to have one replica. */
export function rememberFactors(state: State, topicId: Uuid, partitions: readonly number[]): MetadataEvent[] {
  const factors = partitions.flatMap((partition) => {
    const { replicas, target } = state.assignment(topicId, partition)!;
    const factor = (target ?? replicas).length;
    return factor > formerFactor(state, topicId, partition) ? [[String(partition), String(factor)] as const] : [];
  });
  return factors.length === 0 ? [] : [changed(topicId, Object.fromEntries(factors))];
}

export function forgetFactor(state: State, topicId: Uuid, partition: number): MetadataEvent[] {
  return formerFactor(state, topicId, partition) > 1 ? [changed(topicId, { [partition]: null })] : [];
}

/** The number of replicas that a partition should get back, as far as there are nodes for them; otherwise 1. */
export function factorToRegain(state: State, topicId: Uuid, partition: number): number {
  const former = formerFactor(state, topicId, partition);
  if (former === 1) return 1;
  return Math.min(
    former,
    countNodes([...state.members.values()].filter(({ fenced, draining }) => !fenced && !draining)),
  );
}

function formerFactor(state: State, topicId: Uuid, partition: number): number {
  return Number(state.dynamicConfigs(PrivateResource.FormerFactor, topicId).get(String(partition)) ?? 1);
}

function changed(topicId: Uuid, changes: Readonly<Record<string, string | null>>): MetadataEvent {
  return { kind: 'configs-changed', resourceType: PrivateResource.FormerFactor, resourceName: topicId, changes };
}
