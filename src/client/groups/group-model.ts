import type { TopicPartition } from '../partitions/partition-offsets.ts';

export interface GroupMember {
  readonly member: string;
  readonly instance: string | null;
  readonly client: string;
  readonly host: string;
  /** Null where it is not known: classic members do not tell. */
  readonly rack: string | null;
  /** Null where the members of the group do not share out partitions, or not in a form that is known here. */
  readonly assigned: readonly TopicPartition[] | null;
  readonly subscribed: readonly string[];
}

export interface GroupState {
  /** In capitals, as in EMPTY and PREPARING_REBALANCE. */
  readonly state: string;
  /** classic, consumer, share or streams. */
  readonly type: string;
  /** The assignor, or what stands in its place for another protocol type. Empty in a classic group without members. */
  readonly protocol: string | null;
  /** "consumer", or that of Connect, a schema registry and others. */
  readonly protocolType: string;
  readonly members: readonly GroupMember[];
}

/** The topics that a member reads. One that has subscribed with a pattern tells them only by its partitions. */
export function topicsOf({ subscribed, assigned }: GroupMember): string[] {
  return [...new Set([...subscribed, ...(assigned ?? []).map(({ topic }) => topic)])];
}

/** A state as the commands name it: `PreparingRebalance` is PREPARING_REBALANCE. */
export function stateName(state: string): string {
  return state.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
}

/** Topics with their partitions, as one list. */
export function flatPartitions(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): TopicPartition[] {
  return topics.flatMap(({ topicName: topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
