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

/**
 * All that a node needs to continue a scroll. The id is not signed: it grants nothing, because each page checks the
 * request and the caller's rights again.
 */
export interface ScrollState {
  /** The request in JSON. */
  readonly body: string;
  /** The meaning of `now` in the query, for all pages. */
  readonly nowMs: number;
  readonly partitions: number;
  /** The total from the first page; undefined if matches are not counted. */
  readonly total: unknown;
  /** The offsets that are left to read, in order. */
  readonly ranges: readonly TopicRange[];
}

/** Throws SearchError. */
export function scrollIdOf(state: ScrollState): string {
  const bytes = Buffer.from(JSON.stringify(state));
  if (bytes.length > STATE_BYTES_MAX)
    throw new SearchError('[scroll] cannot keep so much: shorten the query, or name fewer topics');
  return deflateSync(bytes).toString('base64url');
}

/** Throws SearchError. */
export function readScrollId(id: string): ScrollState {
  const state = unpack(id);
  if (isState(state)) return state;
  throw new SearchError('[scroll_id] must be the [_scroll_id] of the last page', 'illegal_argument_exception');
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
  const { body, nowMs, partitions, ranges } = value;
  const hasRanges = Array.isArray(ranges) && ranges.every(isRange);
  return typeof body === 'string' && isCount(nowMs) && isCount(partitions) && hasRanges;
}

function isRange(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { topic, topicId, partition, from, to } = value;
  return typeof topic === 'string' && typeof topicId === 'string' && [partition, from, to].every(isCount);
}

function isCount(value: unknown): boolean {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}
