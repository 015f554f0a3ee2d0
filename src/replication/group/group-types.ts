import type { Clock, Limits, Logger, Random } from '../../base/index.ts';
import type { LogError, PartitionLog } from '../../log/index.ts';
import type { Index, NodeId, RaftNodeFactory } from '../../raft/index.ts';
import type { GroupId, Transport } from '../../transport/index.ts';
import type { NodeFlow } from '../flow/node-flow.ts';
import type { HealthSampler } from '../health/health-sampler.ts';
import type { GroupMetrics, ReplicationMetrics } from '../metrics.ts';
import type { MoveThrottle } from '../move-throttle.ts';
import type { DueListeners } from '../partition-listeners.ts';
import type { ReplicationSettings } from '../settings.ts';
import type { SnapshotSource } from '../snapshots/snapshot-types.ts';
import type { StepTime } from '../step-time.ts';
import type { DiskPressure } from './disk-pressure.ts';
import type { HeartbeatPace } from './heartbeat-pace.ts';
import type { NodeScheduler } from './node-scheduler.ts';
import type { StoppingPeers } from './stopping-peers.ts';

/** Shared by all groups of a node. */
export interface GroupContext {
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly transport: Transport | undefined;
  /** Whether a peer is dead or silent. */
  readonly isGone: (peer: NodeId) => boolean;
  /** Whether the topic holds the metadata or the state of a coordinator. */
  readonly isInternal: (topic: string) => boolean;
  readonly stopping: StoppingPeers | undefined;
  readonly disks: DiskPressure;
  readonly settings: ReplicationSettings;
  readonly newNode: RaftNodeFactory;
  readonly scheduler: NodeScheduler;
  readonly pace: HeartbeatPace;
  /** The ISR that the metadata has of a partition, if any. */
  readonly reportedIsr: (group: GroupId) => readonly NodeId[] | undefined;
  readonly sampler: HealthSampler;
  /** When each peer was last found catching up in a partition that this node leads. */
  readonly catchingUpMs: Map<NodeId, number>;
  readonly flow: NodeFlow;
  readonly moves: MoveThrottle;
  readonly dueListeners: DueListeners;
  readonly stepTime: StepTime;
  readonly metrics: ReplicationMetrics;
  readonly limits: Limits;
}

/**
 * Follows the entries of a group from the proposal to the commit. Events are emitted during calls and completions,
 * never from a constructor.
 */
export interface EntryListener {
  /** All entries up to `index` were handed to the operating system of this node. */
  onWritten?(index: Index): void;
  /** Members may have acknowledged more entries. */
  onProgress?(): void;
  /** All entries up to `index` are committed. */
  onCommitted?(index: Index): void;
  /** A majority has all entries up to `index` at least in memory (`write.caching`); they are not committed yet. */
  onCached?(index: Index): void;
  /** Entries from `index` on were truncated: they were never committed and never will be. */
  onTruncated?(index: Index): void;
  /** A snapshot replaced the log: it is not known whether the uncommitted entries were committed. */
  onReplaced?(): void;
  /** The log rejects writes. The group continues by itself when they are possible again. */
  onFailed?(error: LogError): void;
}

/** Follows the leadership and the members of a group. */
export interface StateListener {
  /** Role, leader or term changed. `hasLostLeadership`: this node led until now. */
  onRole?(hasLostLeadership: boolean): void;
  onMembership?(): void;
  /** The group is no longer quiesced. */
  onWake?(): void;
}

export interface GroupOptions {
  readonly id: GroupId;
  readonly log: PartitionLog;
  readonly context: GroupContext;
  readonly metrics: GroupMetrics;
  readonly snapshots: SnapshotSource | undefined;
  readonly owner: {
    /** Returns the replica that should lead when this node no longer does; undefined if none is suitable. */
    successor(): NodeId | undefined;
    /** Whether someone waits for the next committed record. */
    readonly isWatched: boolean;
    /** See MembershipTarget. */
    readonly holders: readonly NodeId[];
  };
}
