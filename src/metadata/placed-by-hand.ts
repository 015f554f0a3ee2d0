import type { Uuid } from '../base/index.ts';
import type { MetadataEvent } from './events.ts';
import { PrivateResource } from './private-resources.ts';

interface Settings {
  dynamicConfigs(resourceType: number, resourceName: string): ReadonlyMap<string, string>;
}

/** Whether a user has chosen the replicas of the partition, so that the balancer only repairs it. */
export function isPlacedByHand(state: Settings, topicId: Uuid, partition: number): boolean {
  return state.dynamicConfigs(PrivateResource.PlacedByHand, topicId).has(String(partition));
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
  return [{ kind: 'configs-changed', resourceType: PrivateResource.PlacedByHand, resourceName: topicId, changes }];
}
