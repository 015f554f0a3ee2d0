import type { AnalyzerName } from '../../config/index.ts';
import type { ScanRange, ScanSource } from '../scan/index.ts';
import type { StoredPartition } from '../store/index.ts';

/** Offsets of a topic that a thread reads for a user who may read them. Plain data. */
export interface Read {
  readonly topic: string;
  readonly topicId: string;
  /** Parts with the terms of another analyzer are left out. Undefined if any will do. */
  readonly analyzer?: AnalyzerName | undefined;
  /** The partitions that have a store on this node. */
  readonly partitions: readonly StoredPartition[];
  readonly ranges: readonly ScanRange[];
  /** Has the user's credentials. */
  readonly source: ScanSource;
  /** The log is read with the permissions of the node, for a user of another node who may read the topic. */
  readonly isRelayed?: boolean | undefined;
  /** Element 0 becomes 1 when the result is no longer needed. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}
