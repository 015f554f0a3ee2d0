import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { AnalyzerName, TimeFields } from '../../config/index.ts';
import type { PartObjects } from './part-objects.ts';

/** The folder of a node's index files. */
export function indexFolder(dataDir: string): string {
  return join(dataDir, 'search');
}

export function hasIndexes(dataDir: string): boolean {
  return globSync(['search/*-[0-9]*', 'search/marks/*', 'vectors/*'], { cwd: dataDir }).length > 0;
}

/** A partition with a replica on this node, of a topic with a full-text index. */
export interface SearchablePartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly analyzer: AnalyzerName;
  /** The log start offset. */
  readonly from: number;
  /** The last stable offset: earlier records no longer change, but may be deleted. */
  readonly to: number;
  /** Records before this offset are in segment files. */
  readonly flushedOffset: number;
  /** The data folder of the event loop that has the replica; null for a log in memory. */
  readonly dataDir: string | null;
  /** The leader epochs of the records, each with its first offset. */
  readonly epochs: readonly (readonly [epoch: number, offset: number])[];
  /** Changes whenever compaction or a repair may have changed which records consumers get. */
  readonly revision: string;
  /** False if compaction elsewhere can remove records without a change of `revision`: each node compacts by itself. */
  readonly isExact: boolean;
  readonly isCompacted: boolean;
  /** For the indexer: the leader on another node, whose parts it may copy. Each node compacts by itself, so compacted partitions have none. */
  readonly leaderId?: number;
  /** Undefined unless the object store has records of it, and it is not compacted. */
  readonly objects?: PartObjects | undefined;
  /** The setting `document.ids`. */
  readonly hasIds?: boolean;
  /** The setting `time.fields`. Only in the answer for one topic, where it saves a query further questions. */
  readonly timeFields?: TimeFields;
  /** The offsets that consumers can read, if the leader has told them and no transaction is open. Saves ListOffsets. */
  readonly readable?: { readonly from: number; readonly to: number } | undefined;
}
