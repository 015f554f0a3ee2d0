import type { ClusterAddress } from '../../../client/index.ts';
import type { UserName } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import type { StoredPartition } from '../../store/index.ts';
import type { SearchResult, StatisticsResult } from '../index/messages.ts';
import type { SearchTask } from '../request/task.ts';

/** A search in one topic, by a user who may read it. */
export interface IndexQuery {
  readonly task: SearchTask;
  readonly stored: readonly StoredPartition[];
  readonly address: ClusterAddress;
  readonly user?: UserName;
}

/** A question gets undefined if there is no index of the topic here. */
export interface SearchIndex {
  /** The next so many look-ups each get a thread of their own. */
  readonly idleThreads: number;
  /** Without an id, those of the topic that has this name as far as the store knows. Never rejects. */
  partitionsOf(topic: string, topicId?: string): Promise<readonly StoredPartition[]>;
  lookUp(search: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal): Promise<SearchResult | undefined>;
  count(search: IndexQuery, ranges: readonly ScanRange[], signal: AbortSignal): Promise<StatisticsResult | undefined>;
}

export function countOf(ranges: readonly ScanRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Splits ranges into rounds with at most one range for each partition, newest first. */
export function rounds(ranges: readonly ScanRange[]): readonly (readonly ScanRange[])[] {
  const found: ScanRange[][] = [];
  const counts = new Map<number, number>();
  for (const range of [...ranges].sort((a, b) => b.from - a.from)) {
    const round = counts.get(range.partition) ?? 0;
    counts.set(range.partition, round + 1);
    found[round] ??= [];
    found[round].push(range);
  }
  return found;
}
