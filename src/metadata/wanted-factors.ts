// A partition should have as many replicas as a user last asked for. Usually its assignment shows that number. Whatever
// gives it fewer without being asked to stores the number, until a user reassigns the partition.

import type { Uuid } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Assignment } from './assignment.ts';
import { countNodes } from './event-loops.ts';
import type { MetadataEvent } from './events.ts';
import type { Member } from './members.ts';
import { PrivateResource } from './private-resources.ts';
import type { TopicImage } from './types.ts';

interface State {
  readonly members: ReadonlyMap<number, Member>;
  assignment(topicId: Uuid, partition: number): Assignment | undefined;
  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string>;
}

/** The replication factor that a user has asked for, whether or not there are enough nodes. */
export function wantedFactor(state: State, topicId: Uuid, partition: number): number {
  return Math.max(storedFactor(state, topicId, partition), assignedFactor(state, topicId, partition));
}

/** The number of replicas that a partition should get back, as far as there are nodes for them; otherwise 1. */
export function factorToRegain(state: State, topicId: Uuid, partition: number): number {
  const stored = storedFactor(state, topicId, partition);
  if (stored === 1) return 1;
  return Math.min(
    stored,
    countNodes([...state.members.values()].filter(({ fenced, draining }) => !fenced && !draining)),
  );
}

/** The events that remember the replication factor of partitions which are about to have fewer replicas. */
export function rememberFactors(state: State, topicId: Uuid, partitions: readonly number[]): MetadataEvent[] {
  const factors = partitions.flatMap((partition) => {
    const factor = assignedFactor(state, topicId, partition);
    return factor > storedFactor(state, topicId, partition) ? [[String(partition), String(factor)] as const] : [];
  });
  return factors.length === 0 ? [] : [changed(topicId, Object.fromEntries(factors))];
}

/**
 * The events that precede a move to `count` replicas which no user has asked for. The topic's other partitions usually
 * follow, and applying an event copies all its factors, so the first event covers them too.
 */
export function keepFactor(state: State, topic: TopicImage, partition: number, count: number): MetadataEvent[] {
  const { id, partitions } = topic;
  if (assignedFactor(state, id, partition) <= Math.max(count, storedFactor(state, id, partition))) return [];
  const isCovered = (each: number): boolean => each === partition || state.assignment(id, each)!.target === undefined;
  return rememberFactors(state, id, [...partitions.keys()].filter(isCovered));
}

/** The events for new partitions, numbered from `first` on, which may begin with fewer replicas than `factor`. */
export function wantFactor(
  topicId: Uuid,
  first: number,
  replicas: readonly (readonly NodeId[])[],
  factor: number,
): MetadataEvent[] {
  if (replicas.every(({ length }) => length >= factor)) return [];
  return [changed(topicId, Object.fromEntries(replicas.map((_, at) => [first + at, String(factor)])))];
}

export function forgetFactor(state: State, topicId: Uuid, partition: number): MetadataEvent[] {
  return storedFactor(state, topicId, partition) > 1 ? [changed(topicId, { [partition]: null })] : [];
}

function assignedFactor(state: State, topicId: Uuid, partition: number): number {
  const assignment = state.assignment(topicId, partition);
  return (assignment?.target ?? assignment?.replicas)?.length ?? 0;
}

/** 1 unless the partition was given fewer replicas than it should have. */
export function storedFactor(state: State, topicId: Uuid, partition: number): number {
  return Number(state.dynamicConfigs(PrivateResource.WantedFactor, topicId).get(String(partition)) ?? 1);
}

function changed(topicId: Uuid, changes: Readonly<Record<string, string | null>>): MetadataEvent {
  return { kind: 'configs-changed', resourceType: PrivateResource.WantedFactor, resourceName: topicId, changes };
}
