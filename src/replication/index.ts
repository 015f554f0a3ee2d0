export { checkTerms } from './append/append-validation.ts';
export { Moment, PendingAppend } from './append/pending-append.ts';
export type { Losses } from './members/lost-voter.ts';
export type { MembershipTarget } from './members/membership-plan.ts';
export { logPartitionMetrics, raftPartitionMetrics, replicationFamilies } from './metric-families.ts';
export type { ReplicaCopy, Throttle } from './move-throttle.ts';
export {
  type AnyPartitionMetric,
  type DurationMetric,
  type Follower,
  type FollowerMetric,
  followersOf,
  type NodeMetric,
  type PartitionMetric,
  type Replica,
  type Total,
} from './partition-metric.ts';
export type { RaftPartition } from './raft-partition.ts';
export { ReplicaManager, type ReplicaManagerOptions } from './replica-manager.ts';
export { isSucceeded, type OpenDetails, writeInitialVoters } from './replica-opener.ts';
export { DEFAULT_REPLICATION_SETTINGS, type ReplicationSettings } from './settings.ts';
export type {
  Acks,
  AppendOptions,
  AppendResult,
  FollowerState,
  GuardedProducer,
  Partition,
  PartitionDirectory,
  PartitionFailure,
  PartitionSettings,
  PartitionStatus,
  RecordsVerdict,
  TransactionGuard,
  TransactionVersion,
} from './types.ts';
