import { batchHeader } from '../../../protocol/index.ts';

/** Bits in the attributes of a batch. */
export const COMPRESSION_BITS = 0x07;
export const TRANSACTION_BITS = 0x30;

/** The whole batches at the start of a buffer, as their headers describe them. */
export interface BatchSpan {
  readonly sizeBytes: number;
  /** The offset after the last record; the span's start offset if it is empty. */
  readonly nextOffset: number;
  /** Position of the last batch. */
  readonly lastAt: number;
  /** Bitwise OR of the attributes of all batches. */
  readonly attributes: number;
  /** Size of the incomplete batch after the span; 0 if there is none. */
  readonly largerBatchBytes: number;
  /**
   * Why the span ends: the bytes ran out, a batch begins at or after the end offset, or the data is not a valid batch.
   */
  readonly end: 'bytes' | 'offset' | 'broken';
}

/**
 * Finds the whole batches in the first `length` bytes, up to the first one that begins at or after `toOffset`. Offsets
 * must ascend from `fromOffset`.
 */
export function spanBatches(bytes: Buffer, length: number, fromOffset: number, toOffset: number): BatchSpan {
  let at = 0;
  let lastAt = 0;
  let nextOffset = fromOffset;
  let attributes = 0;
  let largerBatchBytes = 0;
  let end: BatchSpan['end'] = 'bytes';
  while (at < length) {
    if (length - at < batchHeader.HEADER_BYTES) {
      largerBatchBytes = batchHeader.HEADER_BYTES;
      break;
    }
    const baseOffset = int32(bytes, at) * 0x100000000 + (int32(bytes, at + 4) >>> 0);
    const sizeBytes = int32(bytes, at + 8) + batchHeader.LOG_OVERHEAD_BYTES;
    const lastOffsetDelta = int32(bytes, at + 23);
    if (
      bytes[at + batchHeader.MAGIC_AT] !== batchHeader.MAGIC ||
      sizeBytes < batchHeader.HEADER_BYTES ||
      baseOffset < nextOffset ||
      lastOffsetDelta < 0
    ) {
      end = 'broken';
      break;
    }
    if (baseOffset >= toOffset) {
      end = 'offset';
      break;
    }
    if (sizeBytes > length - at) {
      largerBatchBytes = sizeBytes;
      break;
    }
    attributes |= bytes[at + 22]!;
    nextOffset = baseOffset + lastOffsetDelta + 1;
    lastAt = at;
    at += sizeBytes;
  }
  return { sizeBytes: at, nextOffset, lastAt, attributes, largerBatchBytes, end };
}

/** Avoids the checks of Buffer.readInt32BE, which take most of the time when batches are small. */
function int32(bytes: Buffer, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}
