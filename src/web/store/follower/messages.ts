import type { ChannelMessage } from '../../../base/index.ts';
import type { SchemaMethods } from '../../../schemas/index.ts';
import type { NodeFacts, NodeQuestions, SearchablePartition } from '../../api/index.ts';
import type { ObjectMethods } from '../objects/object-access.ts';
import type { ObjectTools } from '../objects/stored-parts.ts';
import type { InvalidFile } from '../parts/usable-parts.ts';
import type { LeaderTools } from './leader-parts.ts';

/** Methods of the main thread that the threads of the store call. */
export interface HostMethods extends SchemaMethods, ObjectMethods {
  readonly relay: (request: NodeQuestions['relay']['parameter']) => Promise<string>;
}

/** Those that only the indexer calls. */
export type IndexerMethods = LeaderTools & Pick<ObjectTools, 'uploadTurn'>;

export interface IndexerSetup {
  readonly facts: NodeFacts;
  /** Folder of all parts of this node. */
  readonly folder: string;
  /** Maximum number of records in a part. */
  readonly partRows: number;
  /** See DiskBudget. */
  readonly figures: Float64Array;
}

export interface PartitionList {
  readonly kind: 'partitions';
  readonly partitions: readonly SearchablePartition[];
  /** The ids of the topics that queries have read lately. */
  readonly queried: ReadonlySet<string>;
}

export type ToIndexer = PartitionList | InvalidFile | ChannelMessage;

export interface PartitionState {
  readonly topicId: string;
  readonly partition: number;
  readonly sizeBytes: number;
  readonly records: number;
  /** Offsets that are not in the store yet. */
  readonly lag: number;
  readonly hasKeys: boolean;
  /** The partition is tiered, and this node has the stubs that it can get. */
  readonly hasStubs: boolean;
}

export type FromThread =
  | InvalidFile
  | { readonly kind: 'states'; readonly states: readonly PartitionState[] }
  | { readonly kind: 'problem'; readonly message: string }
  | ChannelMessage;
