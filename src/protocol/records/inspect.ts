import { withDecompressed } from './compression.ts';
import * as header from './header.ts';
import { RecordsError } from './records-error.ts';
import { VarintCursor } from './varint.ts';

/** The results of one pass over the records of a batch. Indexes count records from 0. */
export interface RecordsSummary {
  readonly count: number;
  /** Largest record timestamp, or -1 without records. */
  readonly maxTimestamp: number;
  /** Offset delta of the first record with this timestamp; -1 without records. */
  readonly maxTimestampOffsetDelta: number;
  /** Smallest timestamp of the records that have one, or -1. */
  readonly minTimestamp: number;
  /** Index of the first record without a key, which a compacted topic must reject; -1 if every record has one. */
  readonly nullKeyIndex: number;
  /** Size of the records without compression. */
  readonly uncompressedBytes: number;
  /** Size of the largest record without compression and without its length field. */
  readonly largestRecordBytes: number;
}

/**
 * Limit for the decompressed records of a producer's batch: larger than any real batch, but it stops decompression
 * bombs.
 */
export const UNCOMPRESSED_BYTES_MAX = 128 * 1024 * 1024;
/** Maximum decompressed size of a stored batch. Above the producers' limit, since compaction can enlarge a batch. */
export const STORED_UNCOMPRESSED_BYTES_MAX = 4 * UNCOMPRESSED_BYTES_MAX;

export interface InspectOptions {
  /** Limit for the decompressed records, bytes. */
  readonly uncompressedBytesMax: number;
  /** Allows gaps between the offset deltas, as after compaction. Otherwise they must be 0, 1, 2 and so on. */
  readonly gapsAllowed?: boolean;
  /**
   * Refuses forms of compression that Kafka's Java consumer cannot read. Only for new batches: earlier releases have
   * stored such forms.
   */
  readonly isStrict?: boolean;
}

/**
 * Checks every record of the batch at `at`, which must have passed `validateBatch`: sizes must match to the byte,
 * offset deltas must ascend, and the count and last delta must match the header. Compressed records are decompressed
 * for this, up to the limit. Nothing is allocated per record. Throws RecordsError.
 */
export function inspectRecords(buffer: Buffer, at: number, options: InspectOptions): RecordsSummary {
  return inspectDecompressed(buffer, at, options, undefined);
}

/** {@link inspectRecords} for a caller that may have decompressed the records already. */
export function inspectDecompressed(
  buffer: Buffer,
  at: number,
  options: InspectOptions,
  uncompressed: Buffer | undefined,
): RecordsSummary {
  const count = header.recordsCount(buffer, at);
  const lastOffsetDelta = header.lastOffsetDelta(buffer, at);
  if (count < 0 || lastOffsetDelta < 0) {
    throw new RecordsError('invalid', `record batch with ${count} records and last offset delta ${lastOffsetDelta}`);
  }
  const end = at + header.sizeBytes(buffer, at);
  const codec = header.compression(buffer, at);
  const from = at + header.HEADER_BYTES;
  const baseTimestamp = header.baseTimestamp(buffer, at);
  const { uncompressedBytesMax, gapsAllowed = false, isStrict } = options;
  const check = (bytes: Buffer, start = 0, to = bytes.length) =>
    walk(new VarintCursor(bytes, start, to), count, baseTimestamp, gapsAllowed);
  let summary: ReturnType<typeof walk>;
  if (codec === header.Compression.None) summary = check(buffer, from, end);
  else if (uncompressed !== undefined) summary = check(uncompressed);
  else summary = withDecompressed(codec, buffer.subarray(from, end), uncompressedBytesMax, check, isStrict);
  if (summary.lastDelta > lastOffsetDelta || (!gapsAllowed && summary.lastDelta !== lastOffsetDelta)) {
    throw new RecordsError(
      'invalid',
      `last offset delta is ${lastOffsetDelta}, but that of the last record is ${summary.lastDelta}`,
    );
  }
  return summary;
}

/** Checks `count` records that fill the range of `cursor` in one pass. Allocates only its result. */
function walk(
  cursor: VarintCursor,
  count: number,
  baseTimestamp: number,
  gapsAllowed: boolean,
): RecordsSummary & { lastDelta: number } {
  const { position: start, end } = cursor;
  let maxTimestamp = -1;
  let maxTimestampOffsetDelta = -1;
  let minTimestamp = -1;
  let nullKeyIndex = -1;
  let largestRecordBytes = 0;
  let lastDelta = -1;
  for (let index = 0; index < count; index++) {
    const length = cursor.varint();
    const recordEnd = cursor.position + length;
    if (length < 0 || recordEnd > end) throw malformed(index, `has length ${length}`);
    if (length > largestRecordBytes) largestRecordBytes = length;
    cursor.position += 1;
    const timestamp = baseTimestamp + cursor.varlong();
    const delta = cursor.varint();
    if (gapsAllowed ? delta <= lastDelta : delta !== index) throw malformed(index, `has offset delta ${delta}`);
    lastDelta = delta;
    const keyLength = cursor.varint();
    if (keyLength >= 0) cursor.position += keyLength;
    else if (keyLength === -1) {
      if (nullKeyIndex === -1) nullKeyIndex = index;
    } else throw malformed(index, `has a key of length ${keyLength}`);
    const valueLength = cursor.varint();
    if (valueLength >= 0) cursor.position += valueLength;
    else if (valueLength !== -1) throw malformed(index, `has a value of length ${valueLength}`);
    const headers = cursor.varint();
    if (headers !== 0) skipHeaders(cursor, headers, index);
    if (cursor.position !== recordEnd) throw malformed(index, `ends at ${cursor.position} instead of ${recordEnd}`);
    if (index === 0 || timestamp > maxTimestamp) {
      maxTimestamp = timestamp;
      maxTimestampOffsetDelta = delta;
    }
    if (timestamp !== -1 && (minTimestamp === -1 || timestamp < minTimestamp)) minTimestamp = timestamp;
  }
  if (cursor.position !== end) {
    throw new RecordsError('invalid', `${end - cursor.position} bytes left over after ${count} records`);
  }
  return {
    count,
    maxTimestamp,
    maxTimestampOffsetDelta,
    minTimestamp,
    nullKeyIndex,
    uncompressedBytes: end - start,
    largestRecordBytes,
    lastDelta,
  };
}

function skipHeaders(cursor: VarintCursor, count: number, index: number): void {
  if (count < 0) throw malformed(index, `has ${count} headers`);
  for (let left = count; left > 0; left--) {
    const keyLength = cursor.varint();
    if (keyLength < 0) throw malformed(index, `has a header key of length ${keyLength}`);
    cursor.position += keyLength;
    const valueLength = cursor.varint();
    if (valueLength < -1) throw malformed(index, `has a header value of length ${valueLength}`);
    if (valueLength > 0) cursor.position += valueLength;
  }
}

function malformed(index: number, what: string): RecordsError {
  return new RecordsError('invalid', `record ${index} of the batch ${what}`);
}
