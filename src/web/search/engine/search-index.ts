import type { ClusterAddress } from '../../../client/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { Findings } from '../collect/collector.ts';
import type { SearchTask } from '../request/task.ts';

/** Results from an index, for the ranges that it covers completely. */
export interface IndexAnswer {
  readonly findings: readonly Findings[];
  /** Offset ranges that the index did not cover. */
  readonly rest: readonly ScanRange[];
  /** Number of records that the index covered. */
  readonly records: number;
  /** False: there are more matches than were counted. */
  readonly isComplete: boolean;
}

/** A search in one topic, by a user who may read it. */
export interface IndexQuery {
  readonly task: SearchTask;
  readonly topicId: string;
  readonly address: ClusterAddress;
}

export interface SearchIndex {
  /** Undefined if there is no index of this topic here. */
  lookUp(search: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal): Promise<IndexAnswer | undefined>;
}
