import type { Uuid } from '../../../base/index.ts';
import type { TimestampMs } from '../../../log/index.ts';

/** Partitions by topic id, in ascending order and without duplicates. */
export type PartitionsByTopic = ReadonlyMap<Uuid, readonly number[]>;

/**
 * Partitions by topic id, each with the member epoch at which its owner got it. The owner may commit offsets with this
 * epoch or a later one.
 */
export type OwnedPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

/** The group epoch that a target assignment was computed for, and when. */
export interface TargetMetadata {
  readonly assignmentEpoch: number;
  readonly assignmentTimestampMs: TimestampMs;
}

/** The state of a member on the way to its target assignment. The numbers are those in the records. */
export const MemberState = {
  Stable: 0,
  /** The member must revoke partitions before it gets new ones. */
  UnrevokedPartitions: 1,
  /** The member waits for partitions that other members have not revoked yet. */
  UnreleasedPartitions: 2,
} as const;
export type MemberState = (typeof MemberState)[keyof typeof MemberState];
