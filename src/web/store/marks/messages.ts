import type { NodeFacts, UserName } from '../../api/index.ts';
import type { ScanRange, ScanSource } from '../../scan/index.ts';
import type { StoredPartition } from '../parts/usable-parts.ts';
import type { OffsetSet } from './offset-set.ts';

/**
 * Which records count. `current`: the newest of each key, unless it deletes the key. `ids`: the newest of each document
 * id, and all records without one.
 */
export type MarksKind = 'current' | 'ids';

/** The offsets that count, by partition. Records that arrived after the marks were made are not among them. */
export type Marks = ReadonlyMap<number, OffsetSet>;

export interface MarksSetup {
  readonly facts: NodeFacts;
  /** Undefined on a node without a data folder. */
  readonly folder: string | undefined;
  /** The memory for tables of keys. */
  readonly bytesMax: number;
  /** See DiskBudget. */
  readonly figures: Float64Array;
}

export interface MarkedTopic {
  readonly topic: string;
  readonly topicId: string;
  readonly kind: MarksKind;
  /** Empty if the topic has no store here. */
  readonly stored: readonly StoredPartition[];
}

/** The marks have to include all records of the ranges, which begin where the partitions do. */
export interface MarksRequest extends MarkedTopic {
  readonly ranges: readonly ScanRange[];
  /** The epoch of each partition's leader. */
  readonly epochs: ReadonlyMap<number, number>;
  readonly source: ScanSource;
  readonly user: UserName;
  /** No record behind the ranges may supersede one in them, as for a point in time. */
  readonly isPinned: boolean;
  /** Cancellation flag: element 0 becomes 1 when the result is no longer needed. */
  readonly stop: Int32Array;
}

/** An id is unique among the documents with the same day in their index name. */
export interface DocumentId {
  readonly day: string;
  readonly id: string;
  /** Its document is refused if the id is known. */
  readonly mustBeNew: boolean;
}

export interface MarksMethods {
  marks(request: MarksRequest): Promise<Marks>;
  /** The positions of the ids that the topic has. Reads with the permissions of the node. */
  known(request: MarksRequest & { readonly ids: readonly DocumentId[] }): Promise<number[]>;
  /** Marks the records of new parts, and deletes the marks of topics that are not `listed`. Returns whether work is left. */
  follow(all: { readonly topics: readonly MarkedTopic[]; readonly listed: ReadonlySet<string> }): Promise<boolean>;
}
