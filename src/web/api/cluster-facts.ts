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
}

/** Cluster status, as `chronik cluster status` shows it. Also available on a standalone node. */
export interface ClusterFacts {
  readonly clusterId: string;
  /** -1 if there is none. */
  readonly controllerId: number;
  readonly controllerEpoch: number;
  readonly members: readonly MemberFacts[];
  readonly topics: number;
  readonly partitions: number;
  readonly underReplicated: readonly ImpairedPartitionFacts[];
  readonly leaderless: readonly ImpairedPartitionFacts[];
  readonly reassignments: readonly ReassignmentFacts[];
}
