import type { TroubledTable } from '../../api/index.ts';
import type { IcebergSettings } from '../../config/index.ts';

/** What the cluster's metadata has of an Iceberg table. Replacing it is the table's commit. */
export interface TablePointer {
  readonly topic: string;
  readonly uuid: string;
  /** URL of the table's folder. */
  readonly location: string;
  readonly createdMs: number;
  /** Number of commits. The name of each file begins with the version that it was written for. */
  readonly version: number;
  /** URL of the current metadata file; null before the first commit. */
  readonly metadata: string | null;
  /** The files are being deleted. */
  readonly isDropped: boolean;
  /** Time of the last commit that read records; null before the first. */
  readonly appendedMs: number | null;
  /** The table has all records that were committed before this time; `createdMs` until it first catches up. */
  readonly completeMs: number;
  /** The first offset of each partition that the table lacks. Retention and compaction wait for it. */
  readonly nextOffsets?: readonly number[];
  readonly rows: number;
  readonly files: number;
  readonly sizeBytes: number;
  /** Rows that have an `_error`. */
  readonly misfitRecords: number;
  /** Offsets that were deleted from the topic before they were read. */
  readonly missedRecords: number;
  /** Time of the last commit with misfits or missed records. */
  readonly incompleteMs?: number;
}

/** A table, or a topic that should get one. */
export interface IcebergTable {
  /** The ids of cluster and topic, so that a topic that is created again or restored gets a new table. */
  readonly id: string;
  readonly topic: string;
  readonly topicId: string;
  /** Whether the topic of this id exists in this cluster. */
  readonly hasTopic: boolean;
  /** The table was made by another cluster, from which this one was restored. */
  readonly isForeign: boolean;
  readonly isCompacted: boolean;
  readonly pointer: TablePointer | null;
  /** Null unless the table gets new records. */
  readonly settings: IcebergSettings | null;
  /** The node that writes the table; null without settings, or while no partition has a leader. */
  readonly writerId: number | null;
  /** The topic is about to be deleted: the records from before this time must not wait. */
  readonly flushMs?: number;
}

/** The writer's view of a table. */
export interface TableReport {
  readonly id: string;
  /** Committed offsets that the table lacks; null if the topic could not be read. */
  readonly lagRecords: number | null;
  /** As in TablePointer, but also advanced while there are no new records. */
  readonly completeMs: number;
  /** Why the last attempt to write has failed. */
  readonly error: string | null;
  /** A setting that cannot be applied yet. */
  readonly warning: string | null;
}

/** A replica on this node, whose segment files can be read. */
export interface LocalReplica {
  readonly partition: number;
  /** The data folder of the event loop that has the replica. */
  readonly dataDir: string;
  /** Records before this offset are in segment files. */
  readonly flushedOffset: number;
}

/** Requests of the web process about Iceberg tables. */
export interface IcebergQuestions {
  /** All tables, or only those that this node writes. */
  readonly icebergTables: { readonly parameter: 'all' | 'own'; readonly answer: readonly IcebergTable[] };
  /**
   * Replaces a table's pointer if it equals `from`. After false or an error the pointer may still have been replaced,
   * because a request to the controller can be repeated or late.
   */
  readonly icebergSwap: {
    readonly parameter: { readonly id: string; readonly from: TablePointer | null; readonly to: TablePointer | null };
    readonly answer: boolean;
  };
  /**
   * Deletes files of tables by their keys, once the node has confirmed that the object store is still its cluster's. False
   * if it has just started, and cannot do that yet.
   */
  readonly icebergRemove: { readonly parameter: readonly string[]; readonly answer: boolean };
  readonly icebergReport: { readonly parameter: TableReport; readonly answer: null };
  /** The reports of all nodes that respond. */
  readonly icebergReports: { readonly parameter: null; readonly answer: readonly TableReport[] };
  readonly icebergTroubles: { readonly parameter: null; readonly answer: readonly TroubledTable[] };
  /** This node's replicas of the topic with an id. */
  readonly localReplicas: { readonly parameter: string; readonly answer: readonly LocalReplica[] };
}

/** How far a table is behind its topic, in milliseconds. Grows while its writer reports nothing. */
export function tableLagMs(pointer: TablePointer | null, report: TableReport | undefined, nowMs: number): number {
  const completeMs = Math.max(pointer?.completeMs ?? 0, report?.completeMs ?? 0);
  return completeMs === 0 ? 0 : Math.max(0, nowMs - completeMs);
}
