import type { BalancerStatus, DiskStatus, Symptom } from '../../base/index.ts';
import type { DamageReport } from '../../log/index.ts';
import type { PartitionMove, PartitionOutcome, Reassignment, TopicPartition } from '../../metadata/index.ts';
import type { NodeId, Term } from '../../raft/index.ts';

/**
 * - `up`: serves clients.
 * - `fenced`: not serving clients yet, stopping, or not heard from.
 * - `draining`: being removed; its replicas move to other nodes.
 */
export type MemberState = 'up' | 'fenced' | 'draining';

export interface MemberStatus {
  readonly nodeId: NodeId;
  readonly state: MemberState;
  readonly host: string;
  readonly port: number;
  /** Address for the other nodes; '' and 0 on a standalone node. */
  readonly raftHost: string;
  readonly raftPort: number;
  readonly rack: string | null;
  readonly release: string;
  readonly isController: boolean;
  /** Role in the Raft group of `__meta`. */
  readonly metadataRole: 'voter' | 'learner' | 'none';
  /** The member's metadata log is missing or damaged. It is rebuilt once a majority of the voters has the metadata. */
  readonly hasLostMetadata: boolean;
  readonly partitions: number;
  readonly partitionsLed: number;
  /** Lag of the replica that is furthest behind its leader. Undefined if no node reported lags. */
  readonly lagEntriesMax: number | undefined;
  readonly lagMsMax: number | undefined;
  /** Null if the node did not respond, or keeps its data in memory. */
  readonly disk: DiskStatus | null;
  /** Up to 100 damaged replicas of the node, the repaired ones last. */
  readonly damage: readonly DamageReport[];
  /** Absent if there are none. */
  readonly symptoms?: readonly Symptom[];
}

/** A partition that is under-replicated or has no leader. */
export interface ImpairedPartition extends TopicPartition {
  readonly leaderId: NodeId | -1;
  readonly replicas: readonly NodeId[];
  readonly isr: readonly NodeId[];
}

export interface ReassignmentProgress extends Reassignment {
  /** Lag in entries of each replica that is being added. Undefined if the leader did not respond. */
  readonly lagEntries: ReadonlyMap<NodeId, number | undefined>;
}

export interface ClusterStatus {
  readonly clusterId: string;
  readonly controllerId: NodeId | -1;
  readonly controllerEpoch: Term;
  readonly featureLevel: number;
  readonly members: readonly MemberStatus[];
  readonly topics: number;
  readonly partitions: number;
  /** Partitions that have a leader, but fewer replicas in sync than they should have. */
  readonly underReplicated: readonly ImpairedPartition[];
  readonly leaderless: readonly ImpairedPartition[];
  readonly reassignments: readonly ReassignmentProgress[];
  /** Number of partitions that need all their replicas for writes, by their settings. Absent if there are none. */
  readonly withoutSpare?: number;
  /** Absent if no controller with a balancer responds. */
  readonly balancer?: BalancerStatus;
}

/** Progress of a long operation. The last report has `done === total`. */
export interface Progress {
  /** One sentence for the operator. */
  readonly message: string;
  readonly done: number;
  readonly total: number;
}

/** The change of one partition in a rebalance. */
export interface PlannedMove extends TopicPartition {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
}

export interface RebalancePlan {
  /** Partitions whose replicas change. If only their order changes, leadership moves and nothing is copied. */
  readonly moves: readonly PlannedMove[];
  /** Replicas that must be copied. */
  readonly replicasMoved: number;
  readonly leadersMoved: number;
  /** Number of replicas and preferred leaders by node, before and after the rebalance. */
  readonly before: ReadonlyMap<NodeId, { readonly replicas: number; readonly leaders: number }>;
  readonly after: ReadonlyMap<NodeId, { readonly replicas: number; readonly leaders: number }>;
}

export interface RebalanceOptions {
  /**
   * Adds replicas to partitions that have fewer than this; needs as many nodes that are up. Undefined: changes no
   * replication factor.
   */
  readonly replicationFactor?: number;
}

/**
 * Cluster administration, from any node. All methods reject with ApiError. Long operations report their progress. A
 * caller that stops iterating or aborts does not stop what was started, but a rebalance starts no further moves.
 */
export interface ClusterAdmin {
  status(): Promise<ClusterStatus>;
  /**
   * Reports how a node joins: registered, receiving the metadata, serving clients. Rejects after `timeoutMs`. A node
   * joins by itself when it is started with the addresses of this cluster's nodes; this method only watches it.
   */
  addNode(nodeId: NodeId, timeoutMs: number, signal: AbortSignal): AsyncIterable<Progress>;
  /**
   * Moves all replicas off a node and removes it from the cluster. Continues after a change of the controller. Also
   * removes a node that is gone for good, if its partitions have other replicas.
   */
  removeNode(nodeId: NodeId, signal: AbortSignal): AsyncIterable<Progress>;
  /** Cancels the removal of a node. Replicas that have moved away stay where they are. */
  cancelRemoval(nodeId: NodeId): Promise<void>;
  transferLeader(partition: TopicPartition, nodeId: NodeId, timeoutMs: number): Promise<void>;
  /** Gives up the records of a partition whose replicas are all lost, damaged or down. It continues empty at `offset`. */
  restartPartition(partition: TopicPartition, offset: number): Promise<void>;
  /** Returns an error for each partition that neither has the replicas of its move nor is being moved to them. */
  checkMoves(moves: readonly PartitionMove[]): readonly PartitionOutcome[];
  /** Returns what {@link ClusterAdmin.rebalance} would do now. */
  planRebalance(options: RebalanceOptions): Promise<RebalancePlan>;
  /**
   * Replaces the replicas of nodes that are down, and balances replicas and leaders with few moves, including those
   * that were placed by hand. With `replicationFactor`, it also adds replicas, for example to the partitions of a
   * former standalone node. Rejects after its moves if replicas are still missing.
   */
  rebalance(options: RebalanceOptions, signal: AbortSignal): AsyncIterable<Progress>;
}
