import {
  type AbortedTransactionRange,
  encodeSegmentIndex,
  indexBytesFor,
  type ObjectWriter,
  partitionPrefix,
  type RemoteSegment,
  SegmentIndexBuilder,
  segmentKey,
} from '../format/index.ts';
import { BatchWalk } from './batch-walk.ts';
import type { UploadedPartition, UploadedRecords, UploadServices } from './types.ts';

/** Given to the store in one turn of the event loop. With 1 MiB, the p99 of producers doubled. */
const PIECE_BYTES = 256 << 10;

/**
 * Stores segments that follow each other as one object, which is visible when it is complete. Rejects with
 * ObjectStoreError, LogError or the signal's reason.
 */
export async function uploadSegments(
  { log }: UploadedPartition,
  copies: readonly UploadedRecords[],
  writer: ObjectWriter,
  services: UploadServices,
  signal: AbortSignal,
): Promise<{ readonly segment: RemoteSegment; readonly hasTransactions: boolean }> {
  const { baseOffset } = copies[0]!;
  const { nextOffset } = copies.at(-1)!;
  const { store, clock, health, metrics } = services;
  const recordsBytes = copies.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const aborted = abortedIn(copies);
  const indexBytes = indexBytesFor(recordsBytes, aborted);
  const index = new SegmentIndexBuilder();
  const walk = new BatchWalk(index, `${log.id.topic}-${log.id.partition}`);
  const parts = async function* (): AsyncIterable<Buffer> {
    for (const copy of copies) yield* piecesOf(copy, walk, services, signal);
    walk.end();
    yield encodeSegmentIndex(index.build(baseOffset, nextOffset, aborted), indexBytes);
  };
  const key = segmentKey(partitionPrefix(log.id), baseOffset, writer);
  await store.upload(key, recordsBytes + indexBytes, parts(), signal);
  health.succeeded();
  metrics.copies++;
  metrics.copiedBytes += recordsBytes;
  const segment = {
    key,
    baseOffset,
    nextOffset,
    recordsBytes,
    indexBytes,
    recordsCount: walk.recordsCount,
    maxTimestamp: walk.maxTimestamp,
    maxTimestampOffset: walk.maxTimestampOffset,
    copiedMs: clock.wallMs(),
  };
  return { segment, hasTransactions: walk.hasTransactions };
}

async function* piecesOf(
  copy: UploadedRecords,
  walk: BatchWalk,
  { lane }: UploadServices,
  signal: AbortSignal,
): AsyncIterable<Buffer> {
  for (let position = 0; position < copy.sizeBytes;) {
    const chunk = await copy.read(position);
    try {
      // The store frees a piece that is a whole buffer. The log lends only parts of its buffers.
      const { length } = chunk.bytes;
      for (let at = 0; at < length; at += PIECE_BYTES) {
        const piece = chunk.bytes.subarray(at, at + PIECE_BYTES);
        await lane.take(piece.length, signal);
        signal.throwIfAborted();
        walk.add(piece);
        yield piece;
      }
      position += length;
    } finally {
      chunk.release();
    }
  }
}

/** In the order of their markers. Neighbours both have those that overlap them both. */
function abortedIn(copies: readonly UploadedRecords[]): readonly AbortedTransactionRange[] {
  const found = new Map<string, AbortedTransactionRange>();
  for (const { abortedTransactions } of copies) {
    for (const range of abortedTransactions) found.set(`${range.producerId} ${range.firstOffset}`, range);
  }
  return [...found.values()].sort((one, other) => one.lastOffset - other.lastOffset);
}
