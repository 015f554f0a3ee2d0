import type { HistogramCounts } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { RaftPartition } from './raft-partition.ts';

export type Replica = RaftPartition;
const NO_FOLLOWERS: readonly Follower[] = [];

export type GroupDuration = keyof Replica['metrics']['durations'];

/** Another replica of a partition that this node leads. */
export interface Follower {
  readonly nodeId: number;
  readonly lagEntries: number;
  readonly lagMs: number;
  /** Raft's nextIndex and matchIndex: the next entry to send, and the last entry that the follower is known to have. */
  readonly next: number;
  readonly match: number;
}

/** The followers of a quiesced partition have all entries, so it need not be asked. */
export function followersOf(replica: Replica, nodeId: NodeId): readonly Follower[] {
  const { members } = replica.group;
  if (members.length < 2) return NO_FOLLOWERS;
  const states = replica.tasks.isQuiesced ? [] : replica.followerState();
  const followers: Follower[] = [];
  for (const { id, next, match } of members) {
    if (id === nodeId) continue;
    const state = states.find((each) => each.nodeId === id);
    followers.push({ nodeId: id, lagEntries: state?.lagEntries ?? 0, lagMs: state?.lagMs ?? 0, next, match });
  }
  return followers;
}

/** Reads a number of a partition; NaN: it has none. `nowMs` is on the monotonic clock. */
export type Value = (replica: Replica, followers: readonly Follower[], nowMs: number) => number;

/** How the values of all partitions are combined when there are too many for a series each. */
export type Total = 'sum' | 'min' | 'max';

interface Described {
  readonly name: string;
  readonly help: string;
  /**
   * `topic`: the labels are the topic and the partition's number. `node`: they are this node's id and
   * `topic-partition`.
   */
  readonly labels: 'topic' | 'node';
}

/** A metric with one value per partition. */
export interface PartitionMetric extends Described {
  readonly kind: 'partition';
  readonly type: 'gauge' | 'counter';
  readonly value: Value;
  readonly total: Total;
  /** `value` is a count, and the metric shows its growth per second. */
  readonly isRate?: boolean;
  /** Partitions with this value are listed by name even when the others are only in the total. */
  readonly alarm?: number;
}

/** A metric with one value per follower of each partition that this node leads. */
export interface FollowerMetric extends Described {
  readonly kind: 'follower';
  readonly value: (follower: Follower) => number;
  readonly total: Total;
}

/** A histogram for each partition that has measurements. */
export interface DurationMetric extends Described {
  readonly kind: 'duration';
  readonly counts: (replica: Replica) => HistogramCounts | undefined;
}

/** A number of this node, summed over its partitions. */
export interface NodeMetric extends Described {
  readonly kind: 'node';
  readonly value: Value;
}

export type AnyPartitionMetric = PartitionMetric | FollowerMetric | DurationMetric | NodeMetric;
