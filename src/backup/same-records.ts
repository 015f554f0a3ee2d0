import { isDeepStrictEqual } from 'node:util';
import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches, readRecords, STORED_UNCOMPRESSED_BYTES_MAX } from '../protocol/index.ts';
import { isSameProducer } from '../recovery-points/index.ts';
import type { RemoteSegment } from '../tiering/index.ts';
import { readSegment } from './segment-reader.ts';
import type { SourceReader } from './source-reader.ts';

const DECOMPRESSION = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX };
/** Offsets before a log's last one that are compared too, since the markers of any two topics look alike. */
export const OFFSETS_COMPARED = 100;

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

/**
 * Compares the last records of a segment with those of a log that begins at `startOffset`. Returns the first offset at
 * which they differ. Either may lack records of the other, since each replica compacts on its own.
 */
export async function compareEnd(
  store: ObjectStore,
  segment: RemoteSegment,
  startOffset: number,
  reader: SourceReader,
  signal: AbortSignal,
): Promise<number | 'same' | 'unproven'> {
  const from = Math.max(startOffset, segment.nextOffset - OFFSETS_COMPARED);
  const [saved, present] = [new Map<number, unknown>(), new Map<number, unknown>()];
  const collect = (bytes: Buffer, at: number, into: typeof saved): void => {
    for (const { offset, timestamp, key, value } of readRecords(bytes, at, DECOMPRESSION))
      if (offset >= from) into.set(offset, [timestamp, key, value]);
  };
  let savedBytes = 0;
  for await (const whole of readSegment(store, segment, signal)) {
    const bytes = batchesFrom(whole, from);
    savedBytes += bytes.length;
    for (const at of iterateBatches(bytes)) collect(bytes, at, saved);
  }
  for (let offset = from; offset < segment.nextOffset;) {
    const bytes = await reader.pending(offset, Math.max(1, savedBytes));
    if (bytes.length === 0) break;
    for (const at of iterateBatches(bytes)) {
      offset = batchHeader.lastOffset(bytes, at) + 1;
      if (batchHeader.baseOffset(bytes, at) >= segment.nextOffset) break;
      // A restore puts markers in place of lost records.
      if (!batchHeader.isControl(bytes, at)) collect(bytes, at, present);
    }
  }
  const shared = [...present.keys()].filter((offset) => saved.has(offset));
  if (shared.length === 0) return 'unproven';
  return shared.find((offset) => !isDeepStrictEqual(saved.get(offset), present.get(offset))) ?? 'same';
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
  if (!hasTimes && !isSameProducer(batchHeader.producerId(saved, 0), batchHeader.producerId(present, 0))) return false;
  // A restore gives a record to a marker that Kafka's compaction has emptied.
  if (!hasTimes && batchHeader.recordsCount(saved, 0) === 0) return batchHeader.isControl(present, 0);
  const records = new Map(readRecords(saved, 0, DECOMPRESSION).map((record) => [record.offset, record]));
  return readRecords(present, 0, DECOMPRESSION).every(({ offset, key, value, timestamp }) => {
    const record = records.get(offset);
    if (record === undefined || (hasTimes && record.timestamp !== timestamp)) return false;
    return isDeepStrictEqual([record.key, record.value], [key, value]);
  });
}
