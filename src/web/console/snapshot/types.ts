/** A replica set and its log, as the leader knows them. */
export interface PartitionSnapshot {
  readonly partition: number;
  /** -1 if it has none. */
  readonly leader: number;
  /** The Raft term in which the leader was elected. */
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** Offsets are null while the partition has no leader. */
  readonly startOffset: number | null;
  readonly endOffset: number | null;
  /** On the disk of the leader; null where no broker tells. */
  readonly sizeBytes: number | null;
  /** In the object store; null without one. */
  readonly remoteSizeBytes: number | null;
  /** The first offset on the disk of the leader; null without an object store. */
  readonly localStartOffset: number | null;
}

export interface TopicSnapshot {
  readonly name: string;
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionSnapshot[];
  /** Distance from the first offsets to the ends. A compacted topic has fewer records. */
  readonly records: number;
  readonly sizeBytes: number;
  /** In the object store; null if it has nothing of the topic. */
  readonly remoteSizeBytes: number | null;
  readonly underReplicated: number;
  readonly leaderless: number;
}

export interface GroupSnapshot {
  readonly id: string;
  /** classic, consumer, share or streams. */
  readonly type: string;
  /** In capitals, as in EMPTY and PREPARING_REBALANCE. */
  readonly state: string;
  readonly protocolType: string;
  readonly coordinator: number;
  /** What it has committed; of a share group, up to where everything is finished. By topic. */
  readonly committed: ReadonlyMap<string, readonly CommittedPartition[]>;
}

export interface CommittedPartition {
  readonly partition: number;
  readonly offset: number;
  /** Records behind the committed offset; null while the end is not known. */
  readonly lag: number | null;
}

export interface BrokerSnapshot {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** Of its disk; null where it does not tell. */
  readonly diskBytes: number | null;
  readonly diskFreeBytes: number | null;
  /** Of all replicas that it has. */
  readonly logBytes: number | null;
}

/** A cluster at one moment. */
export interface ClusterSnapshot {
  readonly takenMs: number;
  /** How long the brokers and this process worked on it. */
  readonly costMs: number;
  readonly clusterId: string;
  readonly controllerId: number;
  readonly brokers: readonly BrokerSnapshot[];
  readonly topics: ReadonlyMap<string, TopicSnapshot>;
  readonly groups: ReadonlyMap<string, GroupSnapshot>;
  /** Records per second of a topic, or one partition, since the snapshot before; undefined if there is none. */
  rateOf(topic: string, partition?: number): number | undefined;
  /** The groups that have committed offsets of a topic, the furthest behind first. */
  readersOf(topic: string): readonly Reader[];
}

export interface Reader {
  readonly group: string;
  readonly lag: number;
}
