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
} from './admin/admin-types.ts';
export { clusterFamilies } from './admin/metric-families.ts';
export { canSpareNode, expectedFactors, inSyncMin, minInsyncOf } from './admin/redundancy.ts';
export type {
  ClusterRecovery,
  ClusterRestoreRequest,
  RestoredGroup,
  RestoredPartition,
  RestorePhase,
  RestorePoint,
  RestoreReport,
  RestoreStep,
  TopicRestoreRequest,
} from './admin/restore-types.ts';
export { Cluster } from './cluster.ts';
export type { ClusterNode } from './cluster-node.ts';
export type { ClusterOptions } from './cluster-options.ts';
export type { ControllerElection } from './controller/controller-election.ts';
export {
  diskNodeStateStore,
  type InitialMember,
  type NodeRecord,
  NodeState,
  type NodeStateOptions,
  type NodeStateStore,
} from './data-folder/node-state.ts';
export {
  type PlannedPartition,
  planRecovery,
  type RecoveryPlan,
  type ReplicaCondition,
  type SurvivingFolder,
} from './majority-loss/recovery-plan.ts';
export { intactBatches } from './majority-loss/stored-logs.ts';
export { SurvivorRecovery } from './majority-loss/survivor-recovery.ts';
export type { NodeCalls } from './node-calls.ts';
export { MajorityClock } from './replicas/majority-clock.ts';
