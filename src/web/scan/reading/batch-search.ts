import { batchHeader } from '../../../protocol/index.ts';
import type { SegmentFile } from './segment-file.ts';

const WINDOW_BYTES = 256 * 1024;
/** Batches may be larger than a window. */
const WINDOW_BYTES_MAX = 16 * 1024 * 1024;
/** Each step halves the range at least every second time, so this is enough for any file. */
const STEPS_MAX = 64;

interface BatchPosition {
  readonly offset: number;
  readonly position: number;
}

/**
 * Finds the file position of the batch with this header. Without an index, it interpolates from the offsets found near
 * each guess. Returns undefined if the file does not have exactly this batch at its offset.
 */
export async function findBatch(file: SegmentFile, header: Buffer): Promise<number | undefined> {
  const wanted = batchHeader.baseOffset(header, 0);
  // Invariant: a batch begins at `low`, and the wanted one is neither before `low` nor at or after `high`.
  const indexed = file.indexedPosition(wanted);
  let low: BatchPosition = { offset: file.baseOffset, position: indexed };
  let high: BatchPosition = { offset: file.endOffset, position: file.sizeBytes };
  let window = Buffer.allocUnsafeSlow(Math.min(WINDOW_BYTES, file.sizeBytes));
  for (let step = 0; step < STEPS_MAX; step++) {
    if (low.position >= high.position || wanted < low.offset || wanted >= high.offset) return undefined;
    const position = step === 0 && indexed > 0 ? indexed : guess(low, high, wanted, step, window.length);
    const bytes = window.subarray(0, await file.read(window, window.length, position));
    const isAtLow = position === low.position;
    const first = isAtLow ? 0 : firstHeader(bytes, low.offset, high.offset);
    if (first < 0) {
      if (position + bytes.length >= high.position) high = { ...high, position };
      else if (window.length >= WINDOW_BYTES_MAX) return undefined;
      else window = Buffer.allocUnsafeSlow(window.length * 4);
      continue;
    }
    const found = walk(bytes, first, header, wanted);
    if (found.isMatch) return position + found.at;
    if (found.offset < wanted) low = { offset: found.offset, position: position + found.at };
    // Bytes within a record can look like a header, so only the batch at `low` is reliable. The caller can fall back to
    // the leader.
    else if (isAtLow || found.at > first) return undefined;
    else high = { offset: found.offset, position };
  }
  return undefined;
}

/**
 * Estimates the position of offset `wanted`. Every other step bisects instead, for logs with very uneven record sizes.
 */
function guess(low: BatchPosition, high: BatchPosition, wanted: number, step: number, windowBytes: number): number {
  const share = step % 2 === 1 ? 0.5 : (wanted - low.offset) / (high.offset - low.offset);
  const position = Math.floor(low.position + share * (high.position - low.position) - windowBytes / 2);
  return Math.max(low.position, position);
}

/**
 * Position of the first bytes that can be the header of a batch with an offset in (above, below); -1 if there are none.
 */
function firstHeader(bytes: Buffer, above: number, below: number): number {
  const { HEADER_BYTES, MAGIC, MAGIC_AT } = batchHeader;
  for (let from = MAGIC_AT; ;) {
    const magicAt = bytes.indexOf(MAGIC, from);
    const at = magicAt - MAGIC_AT;
    if (magicAt < 0 || at + HEADER_BYTES > bytes.length) return -1;
    from = magicAt + 1;
    const offset = batchHeader.baseOffset(bytes, at);
    if (offset <= above || offset >= below) continue;
    const lastOffsetDelta = batchHeader.lastOffsetDelta(bytes, at);
    const count = batchHeader.recordsCount(bytes, at);
    if (lastOffsetDelta < 0 || count < 0 || count > lastOffsetDelta + 1 || bytes[at + 21] !== 0) continue;
    if (batchHeader.sizeBytes(bytes, at) < HEADER_BYTES) continue;
    return at;
  }
}

interface Walked {
  readonly at: number;
  /** Base offset of the batch at `at`; a lower bound if only the position of that batch is known. */
  readonly offset: number;
  readonly isMatch: boolean;
}

/** Steps from batch to batch, until the wanted one or the end of `bytes`. */
function walk(bytes: Buffer, first: number, header: Buffer, wanted: number): Walked {
  const { HEADER_BYTES } = batchHeader;
  let nextOffset = 0;
  let at = first;
  while (at + HEADER_BYTES <= bytes.length) {
    const offset = batchHeader.baseOffset(bytes, at);
    if (offset >= wanted) {
      const isMatch = offset === wanted && header.compare(bytes, at, at + HEADER_BYTES, 0, HEADER_BYTES) === 0;
      return { at, offset, isMatch };
    }
    nextOffset = batchHeader.lastOffset(bytes, at) + 1;
    at += Math.max(HEADER_BYTES, batchHeader.sizeBytes(bytes, at));
  }
  // With a gap in the offsets, the next batch can still be the wanted one.
  return { at, offset: Math.min(nextOffset, wanted - 1), isMatch: false };
}
