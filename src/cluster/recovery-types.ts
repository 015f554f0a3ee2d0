import type { Uuid } from '../base/index.ts';
import type { AffectedTransaction } from '../copies/index.ts';
import type { Offset } from '../log/index.ts';
import type { Progress } from './admin-types.ts';

export interface ClusterRestoreRequest {
  /** Address of the object store with the copies; '': that of this cluster. */
  readonly from: string;
  /** The lost cluster; '': the only one in the store. */
  readonly clusterId: Uuid;
  /** Only reports what would be restored. */
  readonly dryRun: boolean;
}

/** What was found of a partition. Without records, `startOffset` and `endOffset` are equal. */
export interface RestoredPartition {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The end that the partition had when it was last copied; -1 if that is not known. */
  readonly lastKnownEnd: Offset;
  /** How many offsets below `startOffset` the partition had, whose objects are missing. */
  readonly lostAtStart: number;
  /** Empty, or why it is not complete, as a sentence. */
  readonly problem: string;
}

export interface RestoredGroup {
  readonly group: string;
  /** Partitions with a committed offset. */
  readonly offsets: number;
  /** Always 0: partitions continue above all committed offsets. */
  readonly setBack: number;
}

/** What a restored cluster has, and what it lacks. */
export interface RestoreReport {
  /** The lost cluster. */
  readonly clusterId: Uuid;
  /** When its metadata was copied last, by the clock of the store; -1 if there is no copy. */
  readonly copiedMs: number;
  /** Sorted by topic and partition. */
  readonly partitions: readonly RestoredPartition[];
  /** Committed transactions that are not visible completely, or may not be. */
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

/** The last step has the report. An error follows it if some topics or groups could not be restored. */
export interface RestoreStep extends Progress {
  readonly report: RestoreReport | undefined;
}

/**
 * A point in a topic: an offset, a time in milliseconds since the epoch, or the end of what the store has.
 */
export type RestorePoint = { readonly offset: Offset } | { readonly timestampMs: number } | 'end';

export interface TopicRestoreRequest {
  readonly topic: string;
  /** Name of the copy. */
  readonly as: string;
  readonly to: RestorePoint;
}

/**
 * Restores from an object store. All methods reject with ApiError. A caller that stops iterating or aborts stops the
 * work, which can be repeated and then continues.
 */
export interface ClusterRecovery {
  restoreCluster(request: ClusterRestoreRequest, signal: AbortSignal): AsyncIterable<RestoreStep>;
  /** Copies a topic within the store, up to a point, as a topic of its own. */
  restoreTopic(request: TopicRestoreRequest, signal: AbortSignal): AsyncIterable<RestoreStep>;
}
