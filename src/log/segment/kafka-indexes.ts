import { crc32c } from '@node-rs/crc32';
import type { FileCache } from '../disk/file-cache.ts';
import type { Offset, TimestampMs } from '../types.ts';
import { type IndexRow, ROW_BYTES, readRow } from './index-rows.ts';
import type { Segment } from './segment.ts';

// A closed segment has Kafka's index files for Kafka's tools. Big endian, with offsets relative to the segment's first:
//
// .index:     last offset of a batch i32 | its position i32
// .timeindex: largest timestamp so far i64 | last offset of the batch with it i32

export const OFFSET_ENTRY_BYTES = 8;
const TIME_ENTRY_BYTES = 12;
/** Rows that are converted in one turn of the event loop. */
const PIECE_ROWS = 8192;

/**
 * Writes both files from the stored rows of a segment that gets no more batches. The server never reads them, so the
 * rows are not checked, and the files are not synced. Errors: DiskError.
 */
export async function writeKafkaIndexes(files: FileCache, segment: Segment): Promise<void> {
  const { storedRows } = segment.index;
  const encoder = new Encoder(segment);
  const ends = { '.index': 0, '.timeindex': 0 };
  for (let from = 0; from === 0 || from < storedRows; from += PIECE_ROWS) {
    const sizeBytes = Math.min(PIECE_ROWS, storedRows - from) * ROW_BYTES;
    const rows = await files.read(segment.filePath('.raft'), from * ROW_BYTES, sizeBytes);
    const encoded = encoder.encode(rows, from + PIECE_ROWS >= storedRows);
    for (const suffix of ['.index', '.timeindex'] as const) {
      const bytes = encoded[suffix];
      await files.use(segment.filePath(suffix), { create: true }, async (file) => {
        if (from === 0) await file.truncate(0);
        if (bytes.length > 0) await file.write(bytes, 0, bytes.length, ends[suffix]);
      });
      await files.forget(segment.filePath(suffix));
      ends[suffix] += bytes.length;
    }
  }
}

class Encoder {
  readonly #segment: Segment;
  #lastPosition = 0;
  #lastTimestamp = -1;

  constructor(segment: Segment) {
    this.#segment = segment;
  }

  encode(rows: Buffer, isLast: boolean): Record<'.index' | '.timeindex', Buffer> {
    const segment = this.#segment;
    const count = Math.floor(rows.length / ROW_BYTES);
    const offsets = Buffer.alloc(count * OFFSET_ENTRY_BYTES);
    const times = Buffer.alloc((count + 1) * TIME_ENTRY_BYTES);
    let [offsetsEnd, timesEnd] = [0, 0];
    const addTime = (timestamp: TimestampMs, offset: Offset): void => {
      if (!Number.isInteger(timestamp) || timestamp <= this.#lastTimestamp) return;
      this.#lastTimestamp = timestamp;
      // The largest int64 was rounded up when it was read from its batch.
      timesEnd = times.writeBigInt64BE(timestamp >= 2 ** 63 ? 2n ** 63n - 1n : BigInt(timestamp), timesEnd);
      timesEnd = times.writeInt32BE(offset - segment.baseOffset, timesEnd);
    };
    for (let at = 0; at < count; at++) {
      const row = readRow(rows, at * ROW_BYTES, segment);
      if (row.position <= this.#lastPosition) continue;
      this.#lastPosition = row.position;
      offsetsEnd = offsets.writeInt32BE(row.lastOffset - segment.baseOffset, offsetsEnd);
      offsetsEnd = offsets.writeInt32BE(row.position, offsetsEnd);
      addTime(row.maxTimestamp, row.maxTimestampOffset);
    }
    if (isLast) addTime(segment.maxTimestamp, segment.maxTimestampOffset);
    return { '.index': offsets.subarray(0, offsetsEnd), '.timeindex': times.subarray(0, timesEnd) };
  }
}

// Releases up to 0.5 searched in Kafka's files, and their `.raft` file only added to them, big endian:
//
// 0 magic u32 | 4 CRC-32C of the rest, `.index` and `.timeindex` u32 | 8 size of the `.log` u32
// 12 relative Raft index i32, for each entry of `.index`
const OLD_MAGIC = 0x4348_5258;
const OLD_HEAD_BYTES = 12;

/** The rows of a segment that such a release has closed; undefined if it has no such files. Errors: DiskError. */
export async function readOldIndex(files: FileCache, segment: Segment): Promise<Iterable<IndexRow> | undefined> {
  const raft = await files.read(segment.filePath('.raft'));
  if (raft.length < OLD_HEAD_BYTES || raft.readUInt32BE(0) !== OLD_MAGIC) return undefined;
  const offsets = await files.read(segment.filePath('.index'));
  const times = await files.read(segment.filePath('.timeindex'));
  const isIntact = raft.readUInt32BE(4) === crc32c(times, crc32c(offsets, crc32c(raft.subarray(8))));
  if (!isIntact || raft.readUInt32BE(8) !== segment.sizeBytes) return undefined;
  return oldRows(segment, offsets, times, raft.subarray(OLD_HEAD_BYTES));
}

function* oldRows(segment: Segment, offsets: Buffer, times: Buffer, indexes: Buffer): Iterable<IndexRow> {
  const { baseOffset, firstIndex } = segment;
  let [maxTimestamp, maxTimestampOffset, timeAt] = [-1, -1, 0];
  for (let at = 0; at < offsets.length; at += OFFSET_ENTRY_BYTES) {
    const lastOffset = baseOffset + offsets.readInt32BE(at);
    for (; timeAt < times.length; timeAt += TIME_ENTRY_BYTES) {
      const offset = baseOffset + times.readInt32BE(timeAt + 8);
      if (offset >= lastOffset) break;
      maxTimestamp = Number(times.readBigInt64BE(timeAt));
      maxTimestampOffset = offset;
    }
    const index = firstIndex + indexes.readInt32BE(at / 2);
    yield { lastOffset, position: offsets.readInt32BE(at + 4), index, maxTimestamp, maxTimestampOffset };
  }
}
