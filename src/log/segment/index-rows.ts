import { batchCrc } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import type { SegmentImage } from '../state/segment-image.ts';
import type { Offset, TimestampMs } from '../types.ts';

// A segment's `.raft` file is its sparse index: one row for each indexed batch, little endian.
//
// 0 last offset i32 | 4 position i32 | 8 Raft index i32 | 12 largest timestamp of all earlier batches f64
// 20 last offset of the batch with that timestamp i32 | 24 CRC-32C u32, which starts from the segment's base offset
//
// Offsets and Raft indexes are relative to the segment's first. Each row has its own CRC, so that a search reads only
// the rows that it compares. The checkpoint says how many rows count.

export const ROW_BYTES = 28;
const CRC_AT = 24;
const INT32_MAX = 0x7fff_ffff;

/** A position in a segment file from which a reader can step from batch to batch. */
export interface IndexedPlace {
  readonly position: number;
  /** Raft index of the batch there. */
  readonly index: Index;
}

/** An indexed batch. No field decreases from row to row. `index` is infinite if unknown, as after compaction. */
export interface IndexRow extends IndexedPlace {
  readonly lastOffset: Offset;
  /** Largest timestamp of the batches before it; -1 if they have none. */
  readonly maxTimestamp: TimestampMs;
  readonly maxTimestampOffset: Offset;
}

export type IndexBase = Pick<SegmentImage, 'baseOffset' | 'firstIndex'>;

/** Delete horizons can enlarge a full segment beyond 31 bits. Readers walk on from the last row then. */
export function fitsRow(position: number): boolean {
  return position <= INT32_MAX;
}

export function writeRow(bytes: Buffer, at: number, { baseOffset, firstIndex }: IndexBase, row: IndexRow): void {
  bytes.writeInt32LE(row.lastOffset - baseOffset, at);
  bytes.writeInt32LE(row.position, at + 4);
  bytes.writeInt32LE(Math.min(INT32_MAX, row.index - firstIndex), at + 8);
  bytes.writeDoubleLE(row.maxTimestamp, at + 12);
  bytes.writeInt32LE(Math.max(0, row.maxTimestampOffset - baseOffset), at + 20);
  bytes.writeInt32LE(crcOf(bytes, at, baseOffset), at + CRC_AT);
}

export function isIntactRow(bytes: Buffer, at: number, { baseOffset }: IndexBase): boolean {
  return at + ROW_BYTES <= bytes.length && bytes.readInt32LE(at + CRC_AT) === crcOf(bytes, at, baseOffset);
}

export function readRow(bytes: Buffer, at: number, { baseOffset, firstIndex }: IndexBase): IndexRow {
  const index = bytes.readInt32LE(at + 8);
  return {
    lastOffset: baseOffset + bytes.readInt32LE(at),
    position: bytes.readInt32LE(at + 4),
    index: index === INT32_MAX ? Number.POSITIVE_INFINITY : firstIndex + index,
    maxTimestamp: bytes.readDoubleLE(at + 12),
    maxTimestampOffset: baseOffset + bytes.readInt32LE(at + 20),
  };
}

function crcOf(bytes: Buffer, at: number, baseOffset: Offset): number {
  return batchCrc(bytes, at, at + CRC_AT, baseOffset >>> 0);
}
