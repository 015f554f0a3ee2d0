import { batchHeader, iterateBatches, readRecords, validateBatch } from '../../src/protocol/index.ts';
import { isLeftOutBy, isLeftOutKey, type RemoteSegment, TOPICS_PREFIX } from '../../src/tiering/index.ts';
import type { ClusterHistory } from '../client/history.ts';
import { printOf } from '../client/reader.ts';
import type { PartitionHistory } from '../client/record-history.ts';
import { identityOf } from '../client/record-identity.ts';
import { CACHED, INVOICES, ORDERS } from '../client/topic-names.ts';
import { check } from '../run/violation.ts';
import type { SimWorld } from '../world/host.ts';
import type { TieringPlan } from './cluster-plan.ts';
import type { StoreCheck } from './store-check.ts';

const UNCOMPRESSED_BYTES_MAX = 1 << 24;
const SEGMENT = /^(.*)\/(\d{20})\.log$/;

/**
 * Returns what is not yet as it must be some time after the last fault: all closed segments are in the store, the store
 * has nothing else, and the nodes have removed what they need not keep. Undefined: everything is.
 */
export function findDisorder(
  storeCheck: StoreCheck,
  { localBytes, losesCluster }: TieringPlan,
  world: SimWorld,
): string | undefined {
  const { bucket, expectedKeys } = storeCheck;
  const marks = bucket.keys.filter(isLeftOutKey);
  const isLeftOut = (key: string): boolean =>
    marks.includes(key) ||
    marks.some((mark) => key.startsWith(mark.slice(0, mark.lastIndexOf('/') + 1)) && isLeftOutBy(mark, key));
  const orphan = bucket.keys.find((key) => key.startsWith(TOPICS_PREFIX) && !expectedKeys.has(key) && !isLeftOut(key));
  if (orphan !== undefined) return `${orphan} is in the store, but no committed head names it`;
  for (const { replica, nodeId } of storeCheck.replicas()) {
    const { topic, partition, status } = replica;
    if (topic.startsWith('__')) continue;
    const name = `${topic}-${partition}`;
    const end = status.remoteHead?.endOffset ?? 0;
    const starts = segmentStarts(world, nodeId, name);
    const openStart = starts.at(-1) ?? 0;
    // Records that were deleted before they could be copied need not be there.
    const missingFrom = Math.max(end, status.logStartOffset);
    if (status.isLeader && openStart > missingFrom) {
      return `${name}: the store has records up to ${end}, but closed segments on the leader n${nodeId} reach ${openStart}`;
    }
    if (losesCluster && status.isLeader && status.highWatermark > missingFrom) {
      return `${name}: the store has records up to ${end}, but there are more up to ${status.highWatermark}`;
    }
    // A node may keep its last segment, even if that is closed.
    const covered = starts.filter((_, at) => (starts[at + 1] ?? Number.POSITIVE_INFINITY) <= end);
    if (localBytes === 1 && !replica.settings.cleanupCompact && covered.length > 1) {
      return `${name}: n${nodeId} still has the segments ${covered.join(', ')}, which the store has up to ${end}`;
    }
    const first = storeCheck.manifest(replica)?.segments[0];
    if (status.isLeader && first !== undefined && first.nextOffset <= status.logStartOffset) {
      return `${name}: the store still has ${first.key}, though the log starts at ${status.logStartOffset}`;
    }
  }
  return undefined;
}

/** Reads all segments from the store, without any server, and compares them with what producers and consumers know. */
export function verifyObjects(storeCheck: StoreCheck, history: ClusterHistory): void {
  for (const manifest of storeCheck.manifests()) {
    const { topic: name, topicId, partition, segments, startOffset, endOffset } = manifest;
    // Their records are not known by offset.
    if (name === ORDERS || name === INVOICES || name === CACHED) continue;
    const records = history.partition({ name, topicId }, partition);
    let next = segments[0]?.baseOffset ?? endOffset;
    for (const segment of segments) {
      check(records.isCompacted || segment.baseOffset === next, 'a committed head finds its objects', () => {
        return `${records.name}: ${segment.key} begins behind ${next}`;
      });
      readSegment(records, segment, storeCheck.bucket.get(segment.key)!);
      next = segment.nextOffset;
    }
    check(records.isCompacted || next === endOffset, 'a committed head finds its objects', () => {
      return `${records.name}: the segments end at ${next}, not at ${endOffset}, and begin before ${startOffset}`;
    });
  }
}

function readSegment(records: PartitionHistory, segment: RemoteSegment, object: Buffer): void {
  const bytes = object.subarray(0, segment.recordsBytes);
  const reader = `the store in ${segment.key}`;
  let next = segment.baseOffset;
  for (const at of iterateBatches(bytes)) {
    validateBatch(bytes, at, bytes.length);
    for (const record of readRecords(bytes, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
      if (record.offset > next) records.skipped(next, record.offset, reader);
      records.read(record.offset, identityOf(record), reader);
      next = record.offset + 1;
    }
    records.readBatch(batchHeader.baseOffset(bytes, at), printOf(bytes, at), reader);
  }
}

/** First offsets of a replica's segments on the disk of a node, ascending; the last segment is open. */
export function segmentStarts(world: SimWorld, nodeId: number, folder: string): number[] {
  const names = world
    .disk(nodeId)
    .paths()
    .map((path) => SEGMENT.exec(path));
  return names.flatMap((match) => (match?.[1] === folder ? [Number(match[2])] : [])).sort((a, b) => a - b);
}
