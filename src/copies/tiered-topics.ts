import type { RetentionDefaults } from './retention.ts';

/**
 * A topic as the metadata snapshots in a store have it. Manifests do not tell this: a quiet partition has none, or one
 * with the settings of its last upload.
 */
export interface TieredTopic {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly retentionDefaults: RetentionDefaults;
  /** False if a restored cluster has given the name to another topic. */
  readonly hasName: boolean;
  /** Whether a restore was still filling the topic. */
  readonly isUnfinished: boolean;
}

/**
 * Whether the snapshots give the name only to other topics. The objects of a deleted topic and of a failed restore can
 * stay in the store, and have later upload times than those of the current one.
 */
export function hasLostName(tiered: readonly TieredTopic[], topic: string, topicId: string): boolean {
  const current = tiered.filter((each) => each.topic === topic && each.hasName);
  return current.length > 0 && current.every((each) => each.topicId !== topicId);
}
