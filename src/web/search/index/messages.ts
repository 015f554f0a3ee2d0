import type { SearchablePartition, StoredSchema } from '../../api/index.ts';
import type { ScanRange, ScanSource } from '../../scan/index.ts';
import type { Findings } from '../collect/collector.ts';
import type { SearchTask } from '../request/task.ts';

/** Questions of a worker for schemas, and the answers. */
export type SchemaQuestion = { readonly kind: 'schema'; readonly id: number | string };
export type SchemaAnswer = {
  readonly kind: 'schema';
  readonly id: number | string;
  readonly schema: StoredSchema | undefined;
};

export interface WorkerSetup {
  readonly source: ScanSource;
  /** Folder of all indexes of this node. */
  readonly folder: string;
  /** Records of one file. */
  readonly sliceRecords: number;
}

export type ToIndexer =
  | { readonly kind: 'partitions'; readonly partitions: readonly SearchablePartition[] }
  /** A search could not read this file. */
  | { readonly kind: 'damaged'; readonly path: string }
  | SchemaAnswer;

export interface PartitionState {
  readonly topicId: string;
  readonly partition: number;
  readonly sizeBytes: number;
  readonly records: number;
  /** Offsets that are not in the index yet. */
  readonly lag: number;
}

export type FromIndexer =
  | { readonly kind: 'states'; readonly states: readonly PartitionState[] }
  | { readonly kind: 'problem'; readonly message: string }
  | SchemaQuestion;

/** A search in the indexes of a topic. */
export interface LookUp {
  readonly task: SearchTask;
  readonly partitions: readonly (ScanRange & { readonly folder: string; readonly isCompacted: boolean })[];
  /** Its first number becomes 1 when nobody needs the answer any more. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}

export interface LookUpResult {
  readonly findings: Findings;
  readonly rest: readonly ScanRange[];
  readonly records: number;
  readonly damaged: readonly string[];
  /** False: there are more matches than were counted. */
  readonly isComplete: boolean;
}

export type ToLookUp = { readonly kind: 'search'; readonly id: number; readonly lookUp: LookUp } | SchemaAnswer;

export type FromLookUp =
  | { readonly kind: 'found'; readonly id: number; readonly result: LookUpResult }
  | { readonly kind: 'failed'; readonly id: number; readonly error: string }
  | SchemaQuestion;
