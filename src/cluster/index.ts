export type {
  ClusterAdmin,
  ClusterStatus,
  ImpairedPartition,
  MemberState,
  MemberStatus,
  PlannedMove,
  Progress,
  ReassignmentProgress,
  RebalanceOptions,
  RebalancePlan,
} from './admin-types.ts';
export { Cluster } from './cluster.ts';
export type { ClusterNode } from './cluster-node.ts';
export type { ClusterOptions } from './cluster-options.ts';
export type { ControllerElection } from './controller-election.ts';
export {
  type PlannedPartition,
  planRecovery,
  type RecoveryPlan,
  type ReplicaCondition,
  type SurvivingFolder,
} from './majority-loss/recovery-plan.ts';
export { storedBatches } from './majority-loss/stored-logs.ts';
export { SurvivorRecovery } from './majority-loss/survivor-recovery.ts';
export { clusterFamilies } from './metric-families.ts';
export type { NodeCalls } from './node-calls.ts';
export {
  diskNodeStateStore,
  type InitialMember,
  type NodeRecord,
  NodeState,
  type NodeStateOptions,
  type NodeStateStore,
} from './node-state.ts';
export type {
  ClusterRecovery,
  ClusterRestoreRequest,
  RestoredGroup,
  RestoredPartition,
  RestorePoint,
  RestoreReport,
  RestoreStep,
  TopicRestoreRequest,
} from './recovery-types.ts';
