import type { ChannelMessage } from '../../../base/index.ts';
import type { ClusterAddress } from '../../../client/index.ts';
import type { SchemaMethods } from '../../../schemas/index.ts';
import type { NodeFacts, NodeQuestions, SearchablePartition } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { Findings } from '../collect/collector.ts';
import type { SearchTask } from '../request/task.ts';

/** Methods of the main thread that the index threads call. */
export interface HostMethods extends SchemaMethods {
  readonly relay: (request: NodeQuestions['relay']['parameter']) => Promise<string>;
}

export interface LookUpMethods {
  readonly search: (lookUp: LookUp) => Promise<LookUpResult>;
}

export interface WorkerSetup {
  readonly facts: NodeFacts;
  /** Folder of all indexes of this node. */
  readonly folder: string;
  /** Records per index file. */
  readonly fileRecords: number;
}

export type ToIndexer =
  | { readonly kind: 'partitions'; readonly partitions: readonly SearchablePartition[] }
  /** A search could not read this file, or it was written with other schemas than the registry has now. */
  | { readonly kind: 'damaged'; readonly path: string }
  | ChannelMessage;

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
  | ChannelMessage;

/** A search in the indexes of a topic. */
export interface LookUp {
  readonly task: SearchTask;
  readonly topicId: string;
  /** The cluster's address with the user's credentials, for reading the records that the index finds. */
  readonly address: ClusterAddress;
  readonly partitions: readonly (ScanRange & { readonly folder: string; readonly isCompacted: boolean })[];
  /** Cancellation flag: element 0 becomes 1 when the result is no longer needed. */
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
