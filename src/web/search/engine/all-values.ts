import { SearchError } from '../request/search-error.ts';
import type { RunningSearch } from './running-search.ts';

/** Finds the values for the empty buckets of `terms` with `min_doc_count` 0, in all records. Throws SearchError. */
export async function addAllValues(
  running: RunningSearch,
  search: (body: object) => Promise<RunningSearch>,
): Promise<void> {
  const { aggregations, isCurrent, timeoutMs } = running.request;
  const { allValues } = aggregations;
  if (allValues.length === 0 || running.isTimedOut) return;
  const aggs = Object.fromEntries(allValues.map(({ terms }, at) => [at, { terms }]));
  const pit = running.pit && { pit: { id: running.pit.id } };
  const all = await search({ size: 0, aggs, ...pit, current: isCurrent, timeout: `${timeoutMs}ms` });
  if (all.isTimedOut)
    throw new SearchError(
      '[min_doc_count] 0 reads all records, which took too long: set it to 1, or raise [timeout]',
      'timeout_exception',
      504,
    );
  const states = all.findings().aggregations;
  for (const [at, each] of allValues.entries()) each.found = states[at];
}
