import type { ClusterAddress } from '../../../client/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { Findings } from '../collect/collector.ts';
import type { QueryFilter } from '../record-query.ts';
import type { SearchTask } from '../request/task.ts';
import type { Statistics } from '../score/statistics.ts';
import type { LookUp } from './part-reader.ts';
import type { KeyLookUp } from './topic-reading.ts';

export interface LookUpMethods {
  /** `address` has the user's credentials, for reading the records that the store finds. */
  readonly search: (lookUp: LookUp & { task: SearchTask; address: ClusterAddress }) => Promise<SearchResult>;
  readonly count: (lookUp: LookUp & { task: SearchTask }) => Promise<StatisticsResult>;
  readonly find: (lookUp: LookUp & FindTask) => Promise<readonly ScanRange[]>;
  /** Calls the default export of the module at the URL `program`. */
  readonly run: (lookUp: KeyLookUp & { program: string }) => Promise<unknown>;
}

export interface LookUpSetup {
  /** Maximum size of the columns that the thread keeps. */
  readonly cacheBytes: number;
  /** Added to that of the web process. */
  readonly niceness: number;
}

export interface SearchResult {
  readonly findings: Findings;
  /** The offsets that the store did not cover. */
  readonly rest: readonly ScanRange[];
  /** Number of offsets that it covered. */
  readonly records: number;
  /** False: there are more matches than were counted. */
  readonly isComplete: boolean;
}

export interface StatisticsResult {
  readonly statistics: Statistics;
  readonly rest: readonly ScanRange[];
}

export interface FindTask {
  readonly filter: QueryFilter;
  readonly hitsMax: number;
  readonly isNewestFirst: boolean;
}
