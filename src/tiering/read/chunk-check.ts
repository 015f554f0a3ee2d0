import type { LeaderEpoch, Offset } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import { decodeSegmentIndex, RemoteFormatError } from '../format/index.ts';
import type { Chunk, Epochs } from './segment-chunks.ts';

/**
 * Throws RemoteFormatError unless `bytes` are the whole batches that the chunk should have, and the index behind them
 * if it has one. The CRC of a batch, which its producer computed, covers neither its offset nor its leader epoch: these
 * must fit the manifest.
 */
export function checkChunk(bytes: Buffer, chunk: Chunk): void {
  const end = chunk.to - chunk.from;
  // Only compaction leaves gaps between batches.
  const hasGaps = offsetsOf(bytes, end) !== chunk.nextOffset - chunk.firstOffset;
  let expected = chunk.firstOffset;
  for (let at = 0; at < end; at += batchHeader.sizeBytes(bytes, at)) {
    if (!hasBatch(bytes, at, end)) throw damaged(chunk, at, 'there is no whole batch');
    if (!batchHeader.hasValidCrc(bytes, at)) {
      throw damaged(chunk, at, 'the CRC of the batch is wrong');
    }
    const baseOffset = batchHeader.baseOffset(bytes, at);
    const lastOffset = batchHeader.lastOffset(bytes, at);
    const follows = hasGaps ? baseOffset >= expected : baseOffset === expected;
    if (!follows || lastOffset < baseOffset || lastOffset >= chunk.nextOffset) {
      throw damaged(chunk, at, `the batch has offsets ${baseOffset} to ${lastOffset}, and ${expected} is the next one`);
    }
    const epoch = missedEpoch(chunk.epochs, bytes, at);
    if (epoch !== undefined) throw damaged(chunk, at, `the leader epoch of the batch is not ${epoch}`);
    expected = lastOffset + 1;
  }
  if (chunk.loadTo > chunk.to) decodeSegmentIndex(bytes, chunk.objectKey);
}

/** The leader epoch that a batch should have, if it has another one. */
export function missedEpoch(epochs: Epochs, bytes: Buffer, at: number): LeaderEpoch | undefined {
  const own = batchHeader.partitionLeaderEpoch(bytes, at);
  // A backup may have the empty batch that a broker returns for a gap, which has no epoch.
  if (own === -1 && batchHeader.recordsCount(bytes, at) === 0) return undefined;
  const epoch = epochAt(epochs, batchHeader.baseOffset(bytes, at));
  return epoch === own ? undefined : epoch;
}

/** The epoch of the record at `offset`; undefined if it is older than all known ones. */
function epochAt(epochs: Epochs, offset: Offset): LeaderEpoch | undefined {
  return epochs.findLast(([, start]) => start <= offset)?.[0];
}

function damaged(chunk: Chunk, at: number, what: string): RemoteFormatError {
  const position = chunk.from + at;
  return new RemoteFormatError(`${chunk.objectKey} in the object store is damaged at byte ${position}: ${what}.`);
}

function hasBatch(bytes: Buffer, at: number, end: number): boolean {
  if (at + batchHeader.HEADER_BYTES > end || batchHeader.magic(bytes, at) !== batchHeader.MAGIC) return false;
  const sizeBytes = batchHeader.sizeBytes(bytes, at);
  return sizeBytes >= batchHeader.HEADER_BYTES && at + sizeBytes <= end;
}

/** How many offsets the batches take. */
function offsetsOf(bytes: Buffer, end: number): number {
  let count = 0;
  for (let at = 0; hasBatch(bytes, at, end); at += batchHeader.sizeBytes(bytes, at)) {
    count += batchHeader.lastOffsetDelta(bytes, at) + 1;
  }
  return count;
}
