import type { LogReadRequest, Offset } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';

/** Whole batches that follow each other: the bytes [start, end) of a buffer. */
export interface BatchCut {
  readonly start: number;
  readonly end: number;
  /** Offset after the last of them; without any, where the next batch may be. */
  readonly nextOffset: Offset;
  /** The next batch is more than what the request asks for. */
  readonly isDone: boolean;
}

/** Finds the batches that a request asks for, from the batch at `position` on. They must have been checked. */
export function cutBatches(batches: Buffer, position: number, request: LogReadRequest): BatchCut {
  const { offset, endOffset, bytesMax, atLeastOneBatch } = request;
  let start = position;
  while (start < batches.length && batchHeader.lastOffset(batches, start) < offset) {
    start += batchHeader.sizeBytes(batches, start);
  }
  let end = start;
  let nextOffset = offset;
  while (end < batches.length) {
    const batchEnd = batchHeader.lastOffset(batches, end) + 1;
    const sizeBytes = batchHeader.sizeBytes(batches, end);
    const fits = end + sizeBytes - start <= bytesMax || (end === start && atLeastOneBatch);
    // Compaction has removed everything up to the end of the request.
    if (end === start && batchHeader.baseOffset(batches, end) >= endOffset) nextOffset = endOffset;
    if (batchEnd > endOffset || !fits) return { start, end, nextOffset, isDone: true };
    end += sizeBytes;
    nextOffset = batchEnd;
  }
  return { start, end, nextOffset, isDone: false };
}
