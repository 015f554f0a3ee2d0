import type { Limits } from '../../src/base/index.ts';
import type { StoreOutage, StoreQuality } from '../object-store/store-quality.ts';
import type { RareState } from '../run/rare-states.ts';
import type { LinkQuality } from '../world/network.ts';

/**
 * The target of a fault: the number of a node, counted from 1, or one of the constants below. Replicas of a reassignment
 * are numbers as well.
 */
export type ClusterTarget = number;
/** Target: the node that leads the first partition of the first topic at the time of the fault, as clients know it. */
export const PARTITION_LEADER = 0;
/** Target: the controller at the time of the fault. */
export const CONTROLLER = -1;
/** Target: the node that has entered the state for which the fault waits. */
export const TRIGGERING = -2;
/** Target: the node that leads the topic that expires. */
export const EXPIRING_LEADER = -3;
/** Longer than any run: the fault lasts until all faults are healed. */
export const FOR_GOOD_MS = 1_000_000;

/** A fault of a cluster, or an administrative request to it, as data. Times in virtual milliseconds. */
export type ClusterFault = {
  readonly atMs: number;
  /** From `atMs` on, the fault waits for this state, and strikes `afterMs` later. */
  readonly when?: { readonly state: RareState; readonly afterMs: number };
} /** Power fails, at once or within a later disk operation. Unsynced data may be lost; peers are not notified. */ & (
  | { readonly kind: 'power'; readonly node: ClusterTarget; readonly operations: number; readonly downMs: number }
  /** kill -9: the operating system keeps the data it has, and resets the connections. */
  | { readonly kind: 'kill'; readonly node: ClusterTarget; readonly downMs: number }
  | { readonly kind: 'power-all'; readonly downMs: number }
  /** All nodes end at once, and each starts again after a delay of its own, by node number. */
  | { readonly kind: 'restart-all'; readonly how: 'restart' | 'kill' | 'power'; readonly downMs: readonly number[] }
  /** The node starts without its volume, with an empty folder. After `forMs` it is restarted with the right one. */
  | { readonly kind: 'absent-disk'; readonly node: ClusterTarget; readonly forMs: number }
  /** The node is killed, and cannot start for `forMs`: somebody has moved its checkpoints and its write-ahead log aside. */
  | { readonly kind: 'missing-files'; readonly node: ClusterTarget; readonly forMs: number }
  /** Somebody removes the files with these endings from beside all `.log` files, whether the server runs or not. */
  | { readonly kind: 'lost-side-files'; readonly node: ClusterTarget; readonly suffixes: readonly string[] }
  /** Reads of segments take up to `delayMs`, and so do the copies, compaction passes and uploads that need them. */
  | { readonly kind: 'slow-reads'; readonly node: ClusterTarget; readonly delayMs: number; readonly forMs: number }
  /** Power fails, and the machine returns with an empty disk. */
  | { readonly kind: 'wipe'; readonly node: ClusterTarget; readonly downMs: number }
  /**
   * kill -9, and a bit of a segment flips before the restart. `segment` and `position` are taken modulo the number of
   * segments and the size of the segment. Another batch of a second replica may be damaged too.
   */
  | {
      readonly kind: 'rot';
      readonly node: ClusterTarget;
      readonly segment: number;
      readonly position: number;
      readonly downMs: number;
      /** The bit flips while the server runs. */
      readonly isLive?: boolean;
    }
  /** The disk is copied while the server runs. After `ageMs` power fails, and the machine returns with the copy. */
  | { readonly kind: 'old-copy'; readonly node: ClusterTarget; readonly ageMs: number; readonly downMs: number }
  /** Only `freePermille` of the disk are free: less than the reserve, which is a tenth. */
  | { readonly kind: 'low-disk'; readonly node: ClusterTarget; readonly freePermille: number; readonly forMs: number }
  /** A new machine starts with an empty disk and joins the cluster. */
  | { readonly kind: 'join'; readonly node: number }
  /** Stops in order (SIGTERM) and starts again. */
  | { readonly kind: 'restart'; readonly node: ClusterTarget; readonly downMs: number }
  | { readonly kind: 'pause'; readonly node: ClusterTarget; readonly forMs: number }
  /**
   * All nodes share an overloaded machine: each runs for up to `runMs`, then is suspended for up to `stallMs`, and so
   * on. Each disk operation takes `diskMs` longer.
   */
  | {
      readonly kind: 'starve';
      readonly runMs: number;
      readonly stallMs: number;
      readonly diskMs: number;
      readonly forMs: number;
    }
  | { readonly kind: 'slow-node'; readonly node: ClusterTarget; readonly delayMs: number; readonly forMs: number }
  | { readonly kind: 'partition'; readonly side: readonly ClusterTarget[]; readonly forMs: number }
  | {
      readonly kind: 'one-way';
      readonly from: readonly ClusterTarget[];
      readonly isInbound: boolean;
      /** Only larger packets are dropped. */
      readonly bytesMax?: number;
      readonly forMs: number;
    }
  | { readonly kind: 'cut-link'; readonly node: ClusterTarget; readonly peer: ClusterTarget; readonly forMs: number }
  | { readonly kind: 'flap'; readonly node: ClusterTarget; readonly periodMs: number; readonly forMs: number }
  | { readonly kind: 'bad-links'; readonly linkQuality: LinkQuality; readonly forMs: number }
  | { readonly kind: 'slow-disk'; readonly node: ClusterTarget; readonly delayMs: number; readonly forMs: number }
  /** Each connection from this node to another one carries only `bytesPerMs`. Nothing is lost. */
  | { readonly kind: 'slow-links'; readonly node: ClusterTarget; readonly bytesPerMs: number; readonly forMs: number }
  /** Needs `hasWalDisk`: reads, writes and syncs in the data folder wait, while those of the write-ahead log go on. */
  | { readonly kind: 'hang-data-disk'; readonly node: ClusterTarget; readonly forMs: number }
  | { readonly kind: 'hang-disk'; readonly node: ClusterTarget; readonly forMs: number }
  | { readonly kind: 'full-disk'; readonly node: ClusterTarget; readonly forMs: number }
  | { readonly kind: 'sync-error'; readonly node: ClusterTarget }
  | {
      readonly kind: 'clock-rate';
      readonly node: ClusterTarget;
      readonly partsPerMillion: number;
      readonly forMs: number;
    }
  | { readonly kind: 'wall-jump'; readonly node: ClusterTarget; readonly byMs: number }
  /** ElectLeaders: the preferred leaders of all partitions. */
  | { readonly kind: 'elect' }
  /**
   * AlterPartitionReassignments: a partition gets other replicas, or the same in another order. Empty: cancels the
   * current reassignment.
   */
  | {
      readonly kind: 'reassign';
      /** Default: the topic that exists for the whole run. */
      readonly topic?: string;
      readonly partition: number;
      readonly replicas: readonly number[];
    }
  | { readonly kind: 'add-partition' }
  /** IncrementalAlterConfigs: the retention of the topic that expires, or the default of all brokers. Null: deletes it. */
  | { readonly kind: 'retention'; readonly scope: RetentionScope; readonly retentionMs: number | null }
  /**
   * DeleteRecords: deletes all but about the newest `keep` records, so that the log start offset passes replicas that
   * are behind.
   */
  | { readonly kind: 'delete-records'; readonly partition: number; readonly keep: number }
  /** DeleteTopics and CreateTopics: deletes one topic and creates it again under its name. */
  | { readonly kind: 'recreate' }
  /** `chronik cluster` commands: transfer the leadership of a partition; balance replicas and leaders. */
  | { readonly kind: 'transfer'; readonly partition: number; readonly node: number }
  | { readonly kind: 'rebalance' }
  /**
   * `chronik cluster remove-node`: moves everything away from a node, then removes it. `returns`: it starts again with
   * an empty disk.
   */
  | { readonly kind: 'remove'; readonly node: ClusterTarget; readonly returns: boolean }
  /** Stops all nodes in order and starts them again, one after the other, each once the previous one serves. */
  | { readonly kind: 'rolling-restart'; readonly downMs: number }
  /** The object store loses, delays and refuses requests, and returns outdated listings. */
  | { readonly kind: 'bad-store'; readonly quality: StoreQuality; readonly forMs: number }
  /** The object store is away, for all nodes or for one. */
  | { readonly kind: 'store-outage'; readonly outage: StoreOutage; readonly forMs: number }
  | { readonly kind: 'store-cut'; readonly node: ClusterTarget; readonly forMs: number }
);

export type RetentionScope = 'topic' | 'brokers';

export type ClusterFaultKind = ClusterFault['kind'];

/** Configuration of the nodes. Times in milliseconds. */
export interface NodesPlan {
  /** The id of the first node; the others have the next ids. Missing in older plans: 1. */
  readonly firstId?: number;
  /** 1: standalone. */
  readonly nodes: number;
  /** Machines that may join later. Their ids follow those of the nodes. */
  readonly spares: number;
  /** Event loops of each node, which fail together. Missing in older plans: 1. */
  readonly loops?: number;
  readonly replicationFactor: number;
  readonly minInsyncReplicas: number;
  readonly partitions: number;
  readonly offsetsPartitions: number;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly segmentBytes: number;
  readonly walSlotBytes: number;
  readonly walSlots: number;
  readonly tailBytes: number;
  readonly diskUs: number;
  readonly diskUsMax: number;
  /** Number of racks; 0: nodes have none. */
  readonly racks: number;
  readonly cleanerBackoffMs: number;
  /** Minimum number of events before a snapshot replaces the metadata log. */
  readonly metadataSnapshotEvents: number;
  /** Missing: the balancer is off. */
  readonly balancer?: { readonly delayMs: number; readonly awayMs: number };
}

/** The id of the node with this number. */
export function idOfNode({ firstId = 1 }: NodesPlan, number: number): number {
  return firstId + number - 1;
}

/** Clients that use transactions. */
export interface TransactionLoad {
  /** Producers of the topic `orders`. */
  readonly producers: number;
  /** Members of the group that writes an invoice for each order; 0: there is none. */
  readonly chain: number;
  /** 1 or 2; 0: each client uses one of them, as while clients are upgraded. */
  readonly protocol: 0 | 1 | 2;
  /** Whether all producers have the same transactional id, so that each takes over from another. */
  readonly sharedId: boolean;
  readonly partitions: number;
  readonly timeoutMs: number;
  readonly thinkMs: number;
  /** Chance per thousand polls that a member of the group is silent until its session expires. Default: drawn. */
  readonly stallPermille?: number;
  /** Whether both topics are compacted. Unless a group must consume every order, orders then share a few keys. */
  readonly isCompacted?: boolean;
}

export interface ClusterLoad {
  /** Missing: no client uses transactions. */
  readonly transactions?: TransactionLoad;
  readonly producers: number;
  /** These producers use acks=1, and none of their acknowledged records may be lost. Only for runs without failures. */
  readonly keepsAcksOne?: boolean;
  /** Average time between the requests of a producer that behaves like librdkafka; missing or 0: there is none. */
  readonly pipeliningGapMs?: number;
  readonly consumers: number;
  readonly members: number;
  /** Consumers of a share group; missing: there is none. */
  readonly shareConsumers?: number;
  /** The share group's `share.retry.backoff.ms`; missing: 0. */
  readonly shareBackoffMs?: number;
  /**
   * The protocol of the members' group: classic or KIP-848. With `bothGroups`, every other member is in a group with
   * the other protocol.
   */
  readonly classicGroup: boolean;
  readonly bothGroups: boolean;
  /**
   * Partitions of the topic that is deleted and created again, and of the compacted one; 0: the topic does not exist.
   */
  readonly roundsPartitions: number;
  readonly latestPartitions: number;
  /** How long the compacted topic keeps tombstones. */
  readonly deleteRetentionMs: number;
  readonly thinkMs: number;
  readonly recordBytesMax: number;
  readonly windowMax: number;
  readonly requestTimeoutMs: number;
  readonly acksTimeoutMs: number;
  readonly deliveryTimeoutMs: number;
  readonly retryBackoffMs: number;
  readonly sessionTimeoutMs: number;
}

/** Topics that are copied to an object store. The limits are so low that segments move there within a run. */
export interface TieringPlan {
  /** How the store works while no fault changes it. */
  readonly quality: StoreQuality;
  readonly segmentBytes: number;
  /** What the nodes keep of segments that the store has. */
  readonly localBytes: number;
  readonly localMs: number;
  /** Interval at which leaders copy segments and clean up. */
  readonly taskMs: number;
  /** How long objects that are no longer needed stay. */
  readonly deleteDelayMs: number;
  /** Interval at which leaders look for objects that nobody needs. */
  readonly searchMs: number;
  /** At the end all disks are lost, and the cluster is restored from the store. */
  readonly losesCluster: boolean;
  /** Consumers that read old records again and again. */
  readonly historians: number;
}

/** The nodes have a default retention, which all topics override except one. Their wall clocks agree at first. */
export interface RetentionPlan {
  readonly defaultMs: number;
  /** Of the topic that expires. */
  readonly policy: 'delete' | 'compact,delete';
  readonly ownMs: number | null;
  /** Whether its producer writes large records at a high rate. */
  readonly isBusy?: boolean;
}

/** A complete run as data; the same plan produces the same run. */
export interface ClusterPlan {
  readonly seed: number;
  /** `tiered`: as `cluster`, with an object store. */
  readonly layer: 'cluster' | 'balanced' | 'tiered';
  /** Missing: there is no object store. */
  readonly tiering?: TieringPlan;
  /** Missing: no topic has `write.caching`. */
  readonly caching?: {
    readonly flushMs: number;
    readonly flushBytes: number;
    /** Only one topic has it, whose readers expect losses, so that a majority may crash. */
    readonly isForOneTopic?: boolean;
  };
  /** Missing: no record expires. */
  readonly retention?: RetentionPlan;
  /** Further settings of all nodes. */
  readonly settings?: Readonly<Record<string, number | boolean>>;
  /** Those that differ from `DEFAULT_LIMITS`. */
  readonly limits?: Partial<Limits>;
  /** After a restart, a replica waits up to this long to be opened, as if there were thousands. */
  readonly openingMs?: number;
  /** Whether each start draws `wal.dir` anew. */
  readonly movesWal?: boolean;
  /** Whether the disks let a server free deleted files in pieces, as on Linux. */
  readonly pacesRemovals?: boolean;
  /** Whether `wal.dir` is on a disk of its own for the whole run. */
  readonly hasWalDisk?: boolean;
  /** A fault of one node that lasts when the others are healed, until the rest of the cluster has made progress. */
  readonly outage?: Extract<ClusterFault, { readonly node: ClusterTarget }>;
  /** At the end, the cluster is idle for this many days, and is then used again. */
  readonly quietDays?: number;
  readonly nodes: NodesPlan;
  readonly load: ClusterLoad;
  readonly linkQuality: LinkQuality;
  /** Faults occur within this time; then all of them are reverted. */
  readonly chaosMs: number;
  /** All work must be done this long after healing. */
  readonly settleMs: number;
  readonly faults: readonly ClusterFault[];
}
