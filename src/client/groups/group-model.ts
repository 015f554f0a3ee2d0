import type { TopicPartition } from '../partitions/partition-offsets.ts';

export interface GroupMember {
  readonly member: string;
  readonly instance: string | null;
  readonly client: string;
  readonly host: string;
  /** Null if unknown; classic members do not report a rack. */
  readonly rack: string | null;
  /** Null if the group does not assign partitions, or uses an unknown format. */
  readonly assigned: readonly TopicPartition[] | null;
  readonly subscribed: readonly string[];
}

export interface GroupState {
  /** The state in capitals, such as EMPTY or PREPARING_REBALANCE. */
  readonly state: string;
  /** classic, consumer, share or streams. */
  readonly type: string;
  /** The assignor, or the protocol name for other protocol types. Empty in a classic group without members. */
  readonly protocol: string | null;
  /** "consumer", or the protocol type of Connect, a schema registry or another application. */
  readonly protocolType: string;
  readonly members: readonly GroupMember[];
}

/** The topics that a member reads. With a pattern subscription, only its assignment shows them. */
export function topicsOf({ subscribed, assigned }: GroupMember): string[] {
  return [...new Set([...subscribed, ...(assigned ?? []).map(({ topic }) => topic)])];
}

/** Converts a state name for display: `PreparingRebalance` becomes PREPARING_REBALANCE. */
export function stateName(state: string): string {
  return state.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
}

export function flatPartitions(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): TopicPartition[] {
  return topics.flatMap(({ topicName: topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
