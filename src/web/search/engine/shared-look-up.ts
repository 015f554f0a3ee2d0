import type { ScanRange } from '../../scan/index.ts';
import type { SearchResult } from '../index/messages.ts';
import type { SearchRequest } from '../request/search-request.ts';
import { countOf, type IndexQuery, type SearchIndex } from './search-index.ts';

/** With fewer offsets, another thread costs more than it saves. */
export const SHARE_OFFSETS_MIN = 2_000_000;

export interface Share {
  readonly ranges: readonly ScanRange[];
  /** Undefined if the store has no answer for these ranges. */
  readonly answer: SearchResult | undefined;
}

/** Divides a search that visits all of its matches among the threads that have nothing to do. */
export async function sharedLookUp(
  index: Pick<SearchIndex, 'idleThreads' | 'lookUp'>,
  query: IndexQuery,
  { aggregations, countMax }: SearchRequest,
  all: readonly ScanRange[],
  signal: AbortSignal,
): Promise<readonly Share[]> {
  const ask = async (ranges: readonly ScanRange[]): Promise<Share> => ({
    ranges,
    answer: await index.lookUp(query, ranges, signal),
  });
  const count = Math.min(index.idleThreads, Math.floor(countOf(all) / SHARE_OFFSETS_MIN));
  if (count < 2 || (aggregations.isEmpty && countMax < Number.POSITIVE_INFINITY)) return [await ask(all)];
  const shares = await Promise.all(divided(all, count).map(ask));
  // Each thread can have the same buckets, which must not exceed a limit that one thread would keep.
  const bytes = shares.reduce((sum, { answer }) => sum + (answer?.findings.aggregationBytes ?? 0), 0);
  return 2 * bytes > (query.task.aggregationBytesMax ?? Number.POSITIVE_INFINITY) ? [await ask(all)] : shares;
}

/** Consecutive offsets stay together, so that a thread gets the parts again that it has in its cache. */
function divided(ranges: readonly ScanRange[], count: number): ScanRange[][] {
  const size = Math.ceil(countOf(ranges) / count);
  const shares = Array.from({ length: count }, (): ScanRange[] => []);
  let done = 0;
  for (const range of ranges)
    for (let { from } = range; from < range.to;) {
      const to = Math.min(range.to, from + size - (done % size));
      shares[Math.floor(done / size)]!.push({ ...range, from, to });
      done += to - from;
      from = to;
    }
  return shares;
}
