import { HttpError, parseIsoMs } from '../../../base/index.ts';
import { existingTopics, type KafkaClient } from '../../../client/index.ts';
import { type Gap, gapError, type RangePoint, resolveRange, type ScanRange } from '../../scan/index.ts';
import { beyond, type Order, parseCursor } from './cursor.ts';

export type Isolation = 'read_committed' | 'read_uncommitted';

/** Which records a request is about, as its query says. */
export interface PlaceQuery {
  /** Such as "0,3,8-11". */
  readonly partitions?: string;
  readonly from?: 'earliest' | 'latest';
  readonly offset?: number;
  /** Milliseconds since 1970, or a date in ISO 8601. */
  readonly timestamp?: string;
  readonly order?: Order;
  readonly cursor?: string;
  readonly isolation?: Isolation;
}

/** Its JSON schema, for the routes. */
export const placeQuery = {
  partitions: {
    type: 'string',
    maxLength: 2_000,
    pattern: String.raw`^\d{1,6}(-\d{1,6})?(,\d{1,6}(-\d{1,6})?)*$`,
    description: 'such as 0,3,8-11; all if absent',
  },
  from: {
    type: 'string',
    enum: ['earliest', 'latest'],
    description:
      'where to begin: at the oldest record, or behind the newest one. Default: the newest records, newest first',
  },
  offset: { type: 'integer', minimum: 0, description: 'begin at this offset in each partition' },
  timestamp: { type: 'string', maxLength: 40, description: 'begin at this time: ISO 8601, or milliseconds since 1970' },
  order: {
    type: 'string',
    enum: ['newest', 'oldest'],
    description: 'which records come first. Default: the oldest if the request says where to begin, else the newest',
  },
  cursor: { type: 'string', maxLength: 15_000, description: '`older` or `newer` of an earlier answer' },
  isolation: {
    type: 'string',
    enum: ['read_committed', 'read_uncommitted'],
    default: 'read_committed',
    description: 'read_uncommitted: also records in and behind open transactions, and those of aborted ones',
  },
} as const;

export interface Place {
  readonly order: Order;
  readonly topicId: string;
  readonly ranges: readonly ScanRange[];
  /** Partitions that cannot be read now. They have no range. */
  readonly gaps: readonly Gap[];
  /** The offsets that the request's cursor has for the gaps, where later pages continue. */
  readonly resumes: ReadonlyMap<number, number>;
  readonly readUncommitted: boolean;
}

const PARTITIONS_MAX = 100_000;

/** Finds the offsets in each partition. Throws HttpError, and KafkaError, also if no partition can be read. */
export async function resolvePlace(
  kafka: KafkaClient,
  topic: string,
  query: PlaceQuery,
  passesOpen = false,
): Promise<Place> {
  const partitions = query.partitions === undefined ? undefined : parsePartitions(query.partitions);
  const { topicId, partitions: all } = (await existingTopics(kafka, [topic]))[0]!;
  if (partitions?.some((partition) => partition < all.length) === false)
    throw new HttpError(
      400,
      `${topic} has no partition ${query.partitions}: it has ${all.length}, and they count from 0`,
    );
  const readUncommitted = query.isolation === 'read_uncommitted';
  const cursor = query.cursor === undefined ? undefined : parseCursor(query.cursor, topicId);
  const start = cursor === undefined ? startOf(query) : undefined;
  const order = cursor?.order ?? query.order ?? (start === undefined || query.from === 'latest' ? 'newest' : 'oldest');
  // Towards older records the place is where they end.
  const isEnd = order === 'newest' && query.from !== 'earliest';
  const gaps: Gap[] = [];
  const bounds = await resolveRange(kafka, topic, {
    partitions,
    readUncommitted,
    passesOpen,
    onGap: (gap) => gaps.push(gap),
    ...(isEnd ? { to: start } : { from: start }),
  });
  if (bounds.length === 0 && gaps.length > 0) throw gapError(topic, gaps);
  const missing = new Set(gaps.map(({ partition }) => partition));
  const resumes = new Map([...(cursor?.offsets ?? [])].filter(([partition]) => missing.has(partition)));
  const ranges = cursor === undefined ? bounds : beyond(cursor, bounds);
  return { order, topicId, ranges, gaps, resumes, readUncommitted };
}

function startOf({ from, offset, timestamp }: PlaceQuery): RangePoint | undefined {
  if ([from, offset, timestamp].filter((each) => each !== undefined).length > 1)
    throw new HttpError(400, 'give only one of from, offset and timestamp');
  if (offset !== undefined) return { offset };
  return timestamp === undefined ? from : { timestampMs: parseTime(timestamp) };
}

export function parseTime(text: string): number {
  const ms = /^\d+$/.test(text) ? Number(text) : parseIsoMs(text);
  if (Number.isSafeInteger(ms)) return ms!;
  throw new HttpError(400, `"${text}" is no time: use a date such as 2026-01-31T12:00:00Z, or milliseconds since 1970`);
}

function parsePartitions(text: string): number[] {
  const found = new Set<number>();
  for (const part of text.split(',')) {
    const [first = 0, last = first] = part.split('-').map(Number);
    if (last - first > PARTITIONS_MAX) throw new HttpError(400, `${part} are too many partitions`);
    for (let partition = first; partition <= last; partition++) found.add(partition);
  }
  return [...found];
}
