import { HttpError, isObject } from '../../../base/index.ts';
import type { Positions } from '../../../saved-queries/index.ts';
import type { WebServices } from '../../api/index.ts';
import { firstPart, type NewRecords, newRecords, offsetCount, positionsAfter } from '../new-records.ts';
import { find, type Hit, inOrder, topicsOf } from '../searches.ts';

const HITS_MAX = 5_000;

export interface FollowRequest {
  readonly topics: string;
  readonly query?: string;
  readonly timeZone?: string;
  readonly position?: string;
  readonly newest: number;
}

/**
 * Returns each match once, also one with an old timestamp, and those of topics that appear later. The position has all
 * state, so any node continues it.
 */
export async function follow(services: WebServices, request: FollowRequest, signal: AbortSignal) {
  const { topics, query: search = '', timeZone, position, newest } = request;
  const names = await topicsOf(services, topics);
  const all = await newRecords(services.kafka, names, position === undefined ? {} : readPosition(position), 'earliest');
  const answer = (records: NewRecords, hits: readonly Hit[], warnings: readonly string[] = []) => ({
    hits,
    position: Buffer.from(JSON.stringify(positionsAfter(records))).toString('base64url'),
    hasMore: offsetCount(records) < offsetCount(all),
    warnings: all.loss === undefined ? warnings : [all.loss, ...warnings],
  });
  const findIn = (records: NewRecords, options: object) =>
    find(services, { topics, search, timeZone, records }, options, signal);
  if (position === undefined) {
    const { hits, warnings } = await findIn(all, { size: newest });
    return answer(all, hits.hits.toReversed(), warnings);
  }
  if (offsetCount(all) === 0) return answer(all, []);
  // With one offset of each partition, no smaller part is left.
  const size = Math.min(10_000, Math.max(HITS_MAX, all.ranges.length));
  for (let share = 1; ;) {
    const records = firstPart(all, share);
    const { hits } = await findIn(records, { size, sort: inOrder('asc'), track_total_hits: true });
    if (hits.total!.value <= size) return answer(records, hits.hits);
    if (offsetCount(records) <= all.ranges.length) throw new HttpError(400, 'there are too many partitions to follow');
    share *= size / hits.total!.value / 2;
  }
}

function readPosition(text: string): Positions {
  const isValid = (each: unknown): boolean =>
    isObject(each) && Array.isArray(each['offsets']) && each['offsets'].every(Number.isSafeInteger);
  try {
    const positions: unknown = JSON.parse(Buffer.from(text, 'base64url').toString());
    if (isObject(positions) && Object.values(positions).every(isValid)) return positions as Positions;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new HttpError(400, 'position must be that of the last answer');
}
