import { isDeepStrictEqual } from 'node:util';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches, readRecords, STORED_UNCOMPRESSED_BYTES_MAX } from '../protocol/index.ts';
import type { RemoteSegment } from '../tiering/index.ts';
import { readSegment } from './segment-reader.ts';

const DECOMPRESSION = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX };

/** The first batch of a segment that ends at or after `offset`, and what follows it in the same read. */
export async function batchAt(
  store: ObjectStore,
  segment: RemoteSegment,
  offset: number,
  signal: AbortSignal,
): Promise<Buffer> {
  for await (const bytes of readSegment(store, segment, signal)) {
    const rest = batchesFrom(bytes, offset);
    if (rest.length > 0) return rest;
  }
  return Buffer.alloc(0);
}

/** Drops the batches that end before `offset`. */
export function batchesFrom(bytes: Buffer, offset: number): Buffer {
  for (const at of iterateBatches(bytes)) if (batchHeader.lastOffset(bytes, at) >= offset) return bytes.subarray(at);
  return bytes.subarray(bytes.length);
}

/**
 * Whether the first batch of `present` is the first one of `saved`, or what compaction has left of it. A restore
 * replaces leader epoch and producer, and with them the checksum.
 */
export function isSameBatch(saved: Buffer, present: Buffer): boolean {
  if (Math.min(saved.length, present.length) < batchHeader.HEADER_BYTES) return false;
  const isSame = (field: (bytes: Buffer, at: number) => number): boolean => field(saved, 0) === field(present, 0);
  if (!isSame(batchHeader.baseOffset) || !isSame(batchHeader.lastOffsetDelta)) return false;
  if (batchHeader.recordsCount(present, 0) === 0) return true;
  // Markers that a restore adds get their time from the batches that it has read.
  const hasTimes = !batchHeader.isControl(saved, 0);
  const records = new Map(readRecords(saved, 0, DECOMPRESSION).map((record) => [record.offset, record]));
  return readRecords(present, 0, DECOMPRESSION).every(({ offset, key, value, timestamp }) => {
    const record = records.get(offset);
    if (record === undefined || (hasTimes && record.timestamp !== timestamp)) return false;
    return isDeepStrictEqual([record.key, record.value], [key, value]);
  });
}
