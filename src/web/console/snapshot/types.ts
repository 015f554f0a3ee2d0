import type { GroupDescription, PartitionLag } from '../../../client/index.ts';

/** A replica set and its log, as the leader knows them. */
export interface PartitionSnapshot {
  readonly partition: number;
  /** -1 if the partition has no leader. */
  readonly leader: number;
  /** The Raft term in which the leader was elected. */
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** Offsets are null while the partition has no leader. */
  readonly startOffset: number | null;
  readonly endOffset: number | null;
  /** Size on the leader's disk, with the index; null if no broker reports it. */
  readonly sizeBytes: number | null;
  /** The part of it that is search index and vectors. */
  readonly indexSizeBytes: number | null;
  /** Size in the object store; null without a store. */
  readonly remoteSizeBytes: number | null;
  /** The first offset on the disk of the leader; null without an object store. */
  readonly localStartOffset: number | null;
}

export interface TopicSnapshot {
  readonly name: string;
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionSnapshot[];
  /** Partitions whose leader has not reported its offsets. `records` leaves them out. */
  readonly unmeasured: number;
  /** Sum of end offset minus start offset. A compacted topic has fewer records. */
  readonly records: number;
  readonly sizeBytes: number;
  readonly indexSizeBytes: number | null;
  /** Size in the object store; null if the store has none of the topic. */
  readonly remoteSizeBytes: number | null;
  readonly underReplicated: number;
  readonly leaderless: number;
}

export interface GroupSnapshot {
  readonly id: string;
  readonly coordinator: number;
  readonly description: GroupDescription;
  /** All partitions of the topics that the group has offsets for or subscribes to. */
  readonly partitions: readonly PartitionLag[];
}

export interface BrokerSnapshot {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** Size of the broker's disk; null if not reported. */
  readonly diskBytes: number | null;
  readonly diskFreeBytes: number | null;
  /** Total size of the broker's replicas. */
  readonly logBytes: number | null;
  /** Total size of their search indexes and vectors. */
  readonly indexBytes: number | null;
}

/** A cluster at one moment. */
export interface ClusterSnapshot {
  readonly takenMs: number;
  /** Time that the brokers and this process spent on the snapshot. */
  readonly costMs: number;
  readonly clusterId: string;
  readonly controllerId: number;
  readonly brokers: readonly BrokerSnapshot[];
  readonly topics: ReadonlyMap<string, TopicSnapshot>;
  readonly groups: ReadonlyMap<string, GroupSnapshot>;
  /** By topic: the average size of the records that were last seen being appended. */
  readonly recordBytes: ReadonlyMap<string, number>;
  /** Ids of the brokers that did not report their groups, or their disks. */
  readonly silent: { readonly groups: readonly number[]; readonly disks: readonly number[] };
  /** Why `groups` may lack some, as a sentence; undefined if it is complete. */
  readonly groupsGap: string | undefined;
  /** Records per second of a topic, or one partition, since the snapshot before; undefined if there is none. */
  rateOf(topic: string, partition?: number): number | undefined;
  /** The groups that have offsets for a topic or subscribe to it, the furthest behind first. */
  readersOf(topic: string): readonly Reader[];
}

export interface Reader {
  readonly group: string;
  /** Null if it is unknown. */
  readonly lag: number | null;
  readonly partitions: readonly PartitionLag[];
}
