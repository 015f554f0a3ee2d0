// The ids of scrolls and of points in time. They are not signed: they grant nothing, because each request checks its
// options and the caller's rights again.
import { deflateSync, inflateSync } from 'node:zlib';
import { checkJsonLimits } from '../../../base/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { isObject } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';

/** Maximum size of the state in JSON; every page unpacks it. */
const STATE_BYTES_MAX = 4 * 1024 * 1024;

export interface TopicRange extends ScanRange {
  readonly topic: string;
  readonly topicId: string;
}

/** All that a node needs to continue a scroll. */
export interface ScrollState {
  /** The request in JSON. */
  readonly body: string;
  /** The meaning of `now` in the query, for all pages. */
  readonly nowMs: number;
  readonly partitions: number;
  /** The total from the first page; undefined if matches are not counted. */
  readonly total: unknown;
  /** The offsets that are left to read, in order. A sorted scroll keeps all of them. */
  readonly ranges: readonly TopicRange[];
  /** All offsets that the topics had at the start, if some have document ids. */
  readonly pinned?: PointInTime['ranges'] | undefined;
  /** The `search_after` of a sorted scroll's next page, in JSON. */
  readonly after?: string;
}

/** The offsets that some topics had at one time. */
export interface PointInTime {
  /** Also the topics without records. */
  readonly topics: readonly Pick<TopicRange, 'topic' | 'topicId'>[];
  readonly ranges: readonly ({ readonly topic: string } & ScanRange)[];
}

/** Throws SearchError. */
export function idOfState(state: ScrollState | PointInTime): string {
  const bytes = Buffer.from(JSON.stringify(state));
  if (bytes.length > STATE_BYTES_MAX)
    throw new SearchError('an id cannot keep so much: shorten the query, or name fewer topics');
  return deflateSync(bytes).toString('base64url');
}

/** Throws SearchError. */
export function readScrollId(id: string): ScrollState {
  const state = unpack(id);
  if (isState(state)) return state;
  throw new SearchError('[scroll_id] must be the [_scroll_id] of the last page', 'illegal_argument_exception');
}

/** Throws SearchError. */
export function readPointInTime(id: string): PointInTime {
  const state = unpack(id);
  const { topics, ranges } = isObject(state) ? state : {};
  if (Array.isArray(topics) && topics.every(isTopic) && Array.isArray(ranges) && ranges.every(isRange))
    return { topics, ranges };
  throw new SearchError('[pit] needs the [id] that POST /{topic}/_pit has returned', 'illegal_argument_exception');
}

function unpack(id: string): unknown {
  try {
    const text = inflateSync(Buffer.from(id, 'base64url'), { maxOutputLength: STATE_BYTES_MAX }).toString();
    checkJsonLimits(text);
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isState(value: unknown): value is ScrollState {
  if (!isObject(value)) return false;
  const { body, nowMs, partitions, ranges, pinned = [], after = '' } = value;
  const areRanges = (all: unknown): all is unknown[] => Array.isArray(all) && all.every(isRange);
  const hasRanges = areRanges(ranges) && ranges.every(isTopic) && areRanges(pinned);
  return typeof body === 'string' && typeof after === 'string' && isCount(nowMs) && isCount(partitions) && hasRanges;
}

function isRange(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { topic, partition, from, to, held } = value;
  return typeof topic === 'string' && [partition, from, to].every(isCount) && (held === undefined || isHeld(held));
}

function isHeld(value: unknown): boolean {
  if (!isObject(value)) return false;
  const isSpan = (span: unknown): boolean => Array.isArray(span) && span.length === 2 && span.every(isCount);
  const { from, to, open, aborted } = value;
  return isSpan([from, to]) && [open, aborted].every((spans) => Array.isArray(spans) && spans.every(isSpan));
}

function isTopic(value: unknown): boolean {
  return isObject(value) && typeof value['topic'] === 'string' && typeof value['topicId'] === 'string';
}

function isCount(value: unknown): boolean {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}
