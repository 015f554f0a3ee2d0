import type { LeaderEpoch, LogId, Offset } from '../../log/index.ts';

// Keys of a partition's objects:
//
// topics/<topic>/<topicId>/<partition>/manifests/<term, 10 digits>-<counter, 13 digits>
// topics/<topic>/<topicId>/<partition>/segments/<base offset, 20 digits>-<term>-<counter>
//
// Term and counter are those of the leader that wrote the object; no other object has the same, so a key is never
// written twice. Manifests sort by age.

const TOPICS = 'topics/';
const MANIFESTS = 'manifests/';
const SEGMENTS = 'segments/';
const OFFSET_DIGITS = 20;
const ZEROS = '0'.repeat(OFFSET_DIGITS);

const TOPIC_KEY = /^topics\/([a-zA-Z0-9._-]+)\/([a-zA-Z0-9_-]{22})\//;
const PARTITION_KEY = /^topics\/([a-zA-Z0-9._-]+)\/([a-zA-Z0-9_-]{22})\/(\d{1,10})\//;
const OBJECT_NAME = /^(?:manifests\/(\d{10})-(\d{13})|segments\/(\d{20})-(\d{1,10})-(\d{1,13}))$/;

/** The writer of an object: the leader of `term`, which never uses a counter again. */
export interface ObjectWriter {
  readonly term: LeaderEpoch;
  /** Begins with the time in milliseconds, so that names also tell when an object was written. */
  readonly counter: number;
}

/** The first counter at a time. Limited, so that a wrong clock leaves room within its 13 digits. */
export function counterAt(wallMs: number): number {
  return Math.min(wallMs, 9e12);
}

/** The fields encoded in an object's key. */
export interface RemoteObjectName extends ObjectWriter {
  readonly id: LogId;
  /** Set only for segments. */
  readonly baseOffset?: Offset;
}

/** Beginning of the keys of all topics. */
export const TOPICS_PREFIX = TOPICS;

/** Beginning of the keys of all objects of a topic. */
export function topicPrefix({ topic, topicId }: Pick<LogId, 'topic' | 'topicId'>): string {
  return `${TOPICS}${topic}/${topicId}/`;
}

/** Beginning of the keys of all objects of a partition. */
export function partitionPrefix(id: LogId): string {
  return `${topicPrefix(id)}${id.partition}/`;
}

/** Beginning of the keys of a partition's manifests; the last one in a listing is the newest. */
export function manifestsPrefix(id: LogId): string {
  return partitionPrefix(id) + MANIFESTS;
}

export function manifestKey(id: LogId, { term, counter }: ObjectWriter): string {
  return `${manifestsPrefix(id)}${digits(term, 10)}-${digits(counter, 13)}`;
}

export function segmentKey(partitionPrefix: string, baseOffset: Offset, { term, counter }: ObjectWriter): string {
  return `${partitionPrefix}${SEGMENTS}${digits(baseOffset, OFFSET_DIGITS)}-${term}-${counter}`;
}

/** The writer of the segment `key`, which begins with `partitionPrefix`. Faster than `parseObjectKey`. */
export function segmentWriter(partitionPrefix: string, key: string): ObjectWriter {
  const termAt = partitionPrefix.length + SEGMENTS.length + OFFSET_DIGITS + 1;
  const dashAt = key.indexOf('-', termAt);
  return { term: Number(key.slice(termAt, dashAt)), counter: Number(key.slice(dashAt + 1)) };
}

/** Undefined if `key` is not that of a manifest or segment. */
export function parseObjectKey(key: string): RemoteObjectName | undefined {
  const folder = PARTITION_KEY.exec(key);
  const name = folder === null ? null : OBJECT_NAME.exec(key.slice(folder[0].length));
  if (name === null) return undefined;
  const id = { topic: folder![1]!, topicId: folder![2]!, partition: Number(folder![3]) };
  if (name[3] === undefined) return { id, term: Number(name[1]), counter: Number(name[2]) };
  return { id, term: Number(name[4]), counter: Number(name[5]), baseOffset: Number(name[3]) };
}

/** Topic and id in the key of any object below `topics/`; undefined for other keys. */
export function parseTopicKey(key: string): Pick<LogId, 'topic' | 'topicId'> | undefined {
  const [, topic, topicId] = TOPIC_KEY.exec(key) ?? [];
  return topic === undefined ? undefined : { topic, topicId: topicId! };
}

function digits(value: number, length: number): string {
  const text = String(value);
  return ZEROS.slice(0, Math.max(0, length - text.length)) + text;
}
