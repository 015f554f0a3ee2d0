import type { Uuid } from '../../base/index.ts';
import type { Offset } from '../../log/index.ts';
import type { AffectedTransaction, Finding } from '../../recovery-points/index.ts';
import type { Progress } from './admin-types.ts';

export interface ClusterRestoreRequest {
  /** URL of the object store with the lost cluster's data; '': this cluster's store. */
  readonly from: string;
  /** The lost cluster; '': the only one in the store. */
  readonly clusterId: Uuid;
  /** The id of a recovery point. Default, or '': the newest one, and what its cluster has stored since. */
  readonly point?: string;
  /** Only reports what would be restored. */
  readonly dryRun: boolean;
}

/** The restored range of a partition. Without records, `startOffset` and `endOffset` are equal. */
export interface RestoredPartition {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The last known end offset of the partition; -1 if unknown. */
  readonly lastKnownEnd: Offset;
  /** Number of offsets below `startOffset` that are lost because their objects are missing. */
  readonly lostAtStart: number;
  /** Number of offsets between `startOffset` and `endOffset` whose objects are missing. */
  readonly lostInGaps: number;
  /** Number of offsets between `endOffset` and `lastKnownEnd` that an earlier restore had skipped. */
  readonly skipped?: number;
  /** The lost offsets before `endOffset` that `problem` names, each as [from, to). Not sent to commands. */
  readonly lostRanges?: readonly (readonly [Offset, Offset])[] | undefined;
  /** Why the partition is incomplete, as a sentence; empty if it is complete. */
  readonly problem: string;
}

export interface RestoredGroup {
  readonly group: string;
  /** Partitions with a committed offset. */
  readonly offsets: number;
  /** Always 0: partitions continue above all committed offsets. */
  readonly setBack: number;
}

/** Report of what was restored and what was lost. */
export interface RestoreReport {
  /** The lost cluster. */
  readonly clusterId: Uuid;
  /** Time of its last metadata snapshot, by the store's clock; -1 if there is none. */
  readonly copiedMs: number;
  /** The id of the recovery point; '' if the store has none. */
  readonly point: string;
  /** The time of that point, after which losses are not known; -1 without one. */
  readonly pointMs: number;
  /** The `notes` of a cluster restore, with their severity. */
  readonly findings: readonly Finding[];
  /** Sorted by topic and partition. */
  readonly partitions: readonly RestoredPartition[];
  /** Committed transactions that are, or may be, only partly visible. */
  readonly transactions: readonly AffectedTransaction[];
  readonly groups: readonly RestoredGroup[];
  readonly users: number;
  readonly acls: number;
  readonly quotas: number;
  /** Brokers, groups and others with settings of their own. */
  readonly settings: number;
  /** Everything else that the operator should know, in sentences. */
  readonly notes: readonly string[];
}

/** A cluster restore watches whether the lost cluster still runs, reads its snapshots, and restores groups and topics. */
export type RestorePhase = 'watching' | 'reading' | 'groups' | 'topics';

/** The last step has the report. An error follows it if some topics or groups could not be restored. */
export interface RestoreStep extends Progress {
  /** The current phase of a cluster restore; absent in the step with the report. The admin API omits this field. */
  readonly phase?: RestorePhase;
  readonly report: RestoreReport | undefined;
}

/**
 * A point in a topic: an offset, a time in milliseconds since the epoch, or the end of what the store has.
 */
export type RestorePoint = { readonly offset: Offset } | { readonly timestampMs: number } | 'end';

export interface TopicRestoreRequest {
  readonly topic: string;
  /** Name of the new topic. */
  readonly as: string;
  readonly to: RestorePoint;
}

/**
 * Restores from an object store. All methods reject with ApiError. A caller that stops iterating or aborts stops the
 * work, which can be repeated and then continues.
 */
export interface ClusterRecovery {
  restoreCluster(request: ClusterRestoreRequest, signal: AbortSignal): AsyncIterable<RestoreStep>;
  /** Lets clients create the topics that an unfinished restore of the cluster has reserved. */
  freeNames(): Promise<void>;
  /** Restores a topic up to a point as a new topic, within the same store. */
  restoreTopic(request: TopicRestoreRequest, signal: AbortSignal): AsyncIterable<RestoreStep>;
}
