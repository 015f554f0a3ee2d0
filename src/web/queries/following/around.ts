import { HttpError } from '../../../base/index.ts';
import type { WebServices } from '../../api/index.ts';
import { find, type Hit, inOrder } from '../searches.ts';

/** The periods that are searched on each side, until one has enough records. The last is the limit. */
const REACHES_MS = [10_000, 600_000, 86_400_000];

export interface AroundRequest {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly count: number;
  readonly same?: readonly string[];
}

/** A record between its neighbours in time. Lines without a key are spread over the partitions, so all are searched. */
export async function around(services: WebServices, request: AroundRequest, signal: AbortSignal): Promise<Hit[]> {
  const { topic: topics, partition, offset, count, same = [] } = request;
  const place = { topics, search: '', filters: [{ term: { _partition: partition } }, { term: { _offset: offset } }] };
  const [hit] = (await find(services, place, { size: 1, sort: inOrder('asc'), fields: same }, signal)).hits.hits;
  if (hit === undefined) throw new HttpError(404, `${topics}-${partition} has no record at offset ${offset}`);
  const { fields = {}, ...middle } = hit as Hit & { readonly fields?: Readonly<Record<string, readonly unknown[]>> };
  const filters = same.map((field) => {
    const [value] = Object.hasOwn(fields, field) ? fields[field]! : [];
    if (value === undefined) throw new HttpError(400, `the record has no field ${field}`);
    return { term: { [typeof value === 'string' ? `${field}.keyword` : field]: value } };
  });
  const { timestamp } = hit._source;
  const side = async (order: 'asc' | 'desc'): Promise<readonly Hit[]> => {
    let found: readonly Hit[] = [];
    for (const reachMs of REACHES_MS) {
      const [fromMs, toMs] = order === 'asc' ? [timestamp, timestamp + reachMs] : [timestamp - reachMs, timestamp + 1];
      const search = { topics, search: '', filters, window: { fromMs, toMs } };
      found = (await find(services, search, { size: count, sort: inOrder(order), search_after: hit.sort }, signal)).hits
        .hits;
      if (found.length === count) break;
    }
    return found;
  };
  const [before, after] = await Promise.all([side('desc'), side('asc')]);
  return [...before.toReversed(), middle, ...after];
}
