import type { BalancerStatus, DiskStatus, Symptom } from '../base/index.ts';

interface Partition {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
}

/** A partition without a leader, or with replicas that are not in sync. */
export interface ImpairedPartitionFacts extends Partition {
  /** -1 if the partition has no leader. */
  readonly leaderId: number;
  readonly isr: readonly number[];
}

export interface ReassignmentFacts extends Partition {
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  /** Lag of each replica that is being added; null if its leader did not respond. */
  readonly lag: readonly { readonly nodeId: number; readonly entries: number | null }[];
}

interface ReplicaSets {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
}

/** The replicas that are out of sync. A move has none while all its old replicas, or all its new ones, are in sync. */
export function laggingReplicas({ replicas, isr, addingReplicas = [], removingReplicas = [] }: ReplicaSets): number[] {
  const missing = replicas.filter((id) => !isr.includes(id));
  return missing.every((id) => removingReplicas.includes(id))
    ? []
    : missing.filter((id) => !addingReplicas.includes(id));
}

interface StorageFacts {
  /** Null if the node has not reported it, or keeps its data in memory. */
  readonly disk: DiskStatus | null;
  /** Number of replicas with damage that is not repaired yet. */
  readonly damagedCount: number;
  /** Those of them that the user may see. */
  readonly damaged: readonly { readonly topic: string; readonly partition: number }[];
}

/** Removes the topics that a user may not describe. */
export function visibleStorage(
  { disk, damagedCount, damaged }: StorageFacts,
  isVisible: (each: { readonly topic: string }) => boolean,
): StorageFacts {
  return {
    disk: disk && { ...disk, topics: disk.topics.filter(isVisible) },
    damagedCount,
    damaged: damaged.filter(isVisible),
  };
}

export interface MemberFacts {
  readonly nodeId: number;
  readonly state: 'up' | 'fenced' | 'draining';
  readonly host: string;
  readonly port: number;
  /** Address for the other nodes; '' and 0 on a standalone node. */
  readonly raftHost: string;
  readonly raftPort: number;
  readonly rack: string | null;
  readonly release: string;
  readonly isController: boolean;
  /** Role in the Raft group of the metadata. */
  readonly metadataRole: 'voter' | 'learner' | 'none';
  readonly hasLostMetadata: boolean;
  readonly partitions: number;
  readonly partitionsLed: number;
  /** Largest lag of the member's replicas behind their leaders; null if no node reported one. */
  readonly lagEntriesMax: number | null;
  readonly lagMsMax: number | null;
  /** Names topics, which a user may not be allowed to see: pass it on only through `visibleStorage`. */
  readonly storage?: StorageFacts;
  readonly symptoms?: readonly Symptom[];
}

/** Cluster status, as `chronik cluster status` shows it. Also available on a standalone node. */
export interface ClusterFacts {
  readonly clusterId: string;
  /** -1 if there is none. */
  readonly controllerId: number;
  readonly controllerEpoch: number;
  /** Present while the cluster's feature level is below the highest one of the node that responds. */
  readonly upgrade?: { readonly fromLevel: number; readonly toLevel: number };
  readonly members: readonly MemberFacts[];
  readonly topics: number;
  readonly partitions: number;
  readonly underReplicated: readonly ImpairedPartitionFacts[];
  readonly leaderless: readonly ImpairedPartitionFacts[];
  readonly reassignments: readonly ReassignmentFacts[];
  /** Absent if no controller with a balancer responds. */
  readonly balancer?: BalancerStatus;
}

/** The share of time in which a node's event loop was busy, one value for ten seconds; or why it is not known. */
export type NodeLoad =
  | { readonly nodeId: number; readonly metrics: { readonly loopBusy: readonly (number | null)[] } }
  | { readonly nodeId: number; readonly missing: string };

/** An Iceberg table that cannot be written, is late, has recently lost values, or lacks a setting's effect. */
export interface TroubledTable {
  readonly topic: string;
  readonly trouble: 'failing' | 'late' | 'incomplete' | 'setting';
  /** Numbers of misfits and of missed records since the table was created; only for an incomplete table. */
  readonly misfitRecords?: number;
  readonly missedRecords?: number;
}

/** The vectors of a topic do not advance on some node, lag behind, or recent records have failed to get one. */
export interface VectorTrouble {
  readonly topic: string;
  readonly trouble: 'failing' | 'late' | 'incomplete';
  readonly reason?: string;
  /** The number of records that wait, or that have failed. */
  readonly records?: number;
}

/** What the diagnosis of a cluster needs beyond Kafka's APIs. */
export interface DiagnosisInput {
  readonly cluster: ClusterFacts;
  readonly loads: readonly NodeLoad[];
  /** The findings on the security of the node that responds. */
  readonly alerts: readonly string[];
  readonly tables: readonly TroubledTable[];
  /** Absent before release 0.7. */
  readonly vectors?: readonly VectorTrouble[] | undefined;
  /** The topics that a restore keeps closed to clients. Absent before release 0.7. */
  readonly closed?: readonly ClosedTopic[] | undefined;
}

interface ClosedTopic {
  readonly topic: string;
  /** It does not exist yet, and a cluster restore has reserved its name. */
  readonly isReserved?: boolean;
}

/** Begins the name of a topic that the client may not describe. No real name can contain it. */
export const HIDDEN_TOPIC = '?';
