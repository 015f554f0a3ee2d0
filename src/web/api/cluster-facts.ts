interface Partition {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
}

/** A partition without a leader, or with replicas that are not in sync. */
export interface ImpairedPartitionFacts extends Partition {
  /** -1 if it has none. */
  readonly leaderId: number;
  readonly isr: readonly number[];
}

export interface ReassignmentFacts extends Partition {
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  /** What each replica that is being added still lacks; null if its leader did not answer. */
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
  /** In the Raft group of the metadata. */
  readonly metadataRole: 'voter' | 'learner' | 'none';
  readonly hasLostMetadata: boolean;
  readonly partitions: number;
  readonly partitionsLed: number;
  /** Of the replica that is furthest behind its leader; null if no node told. */
  readonly lagEntriesMax: number | null;
  readonly lagMsMax: number | null;
}

/** The state of the cluster, as `chronik cluster status` shows it; also of a node alone. */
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
