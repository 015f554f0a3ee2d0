import type { Uuid } from '../base/index.ts';
import type { MetadataEvent } from './events.ts';

/**
 * The partitions whose replicas a user has chosen are stored like the settings of resources of this type, which all
 * releases keep. A resource is named by its topic's id, and has a setting for each such partition.
 */
export const PLACED_RESOURCE = 1021;

interface Settings {
  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string>;
}

/** Whether a user has chosen the replicas of the partition, so that the balancer only repairs it. */
export function isPlacedByHand(state: Settings, topicId: Uuid, partition: number): boolean {
  return state.dynamicConfigs(PLACED_RESOURCE, topicId).has(String(partition));
}

/** The events that mark `count` partitions from `first` on as placed by hand. With one member there is no choice. */
export function placedByHand(
  state: Settings & { readonly members: { readonly size: number } },
  topicId: Uuid,
  first: number,
  count: number,
): MetadataEvent[] {
  const partitions = Array.from({ length: count }, (_, at) => first + at);
  const unmarked = partitions.filter((partition) => !isPlacedByHand(state, topicId, partition));
  if (unmarked.length === 0 || state.members.size < 2) return [];
  const changes = Object.fromEntries(unmarked.map((partition) => [String(partition), 'true']));
  return [{ kind: 'configs-changed', resourceType: PLACED_RESOURCE, resourceName: topicId, changes }];
}
