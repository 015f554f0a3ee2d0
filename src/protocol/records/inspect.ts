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

const NO_BYTES = Buffer.alloc(0);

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
  return new RecordsInspector().inspect(buffer, at, options, uncompressed);
}

/** Inspects one batch after the other. For a batch without compression, it allocates nothing. */
export class RecordsInspector {
  readonly #cursor = new VarintCursor(NO_BYTES, 0, 0);
  readonly #summary = {
    count: 0,
    maxTimestamp: -1,
    maxTimestampOffsetDelta: -1,
    minTimestamp: -1,
    nullKeyIndex: -1,
    uncompressedBytes: 0,
    largestRecordBytes: 0,
  };

  /** See {@link inspectDecompressed}. The result is valid until the next call. */
  inspect(buffer: Buffer, at: number, options: InspectOptions, uncompressed?: Buffer): RecordsSummary {
    const gapsAllowed = options.gapsAllowed === true;
    const count = header.recordsCount(buffer, at);
    const lastOffsetDelta = header.lastOffsetDelta(buffer, at);
    if (count < 0 || lastOffsetDelta < 0) {
      throw new RecordsError('invalid', `record batch with ${count} records and last offset delta ${lastOffsetDelta}`);
    }
    const end = at + header.sizeBytes(buffer, at);
    let lastDelta: number;
    if (header.compression(buffer, at) === header.Compression.None)
      lastDelta = this.#walk(buffer, at, gapsAllowed, buffer, at + header.HEADER_BYTES, end);
    else lastDelta = this.#walkCompressed(buffer, at, options, uncompressed);
    if (lastDelta > lastOffsetDelta || (!gapsAllowed && lastDelta !== lastOffsetDelta)) {
      throw new RecordsError(
        'invalid',
        `last offset delta is ${lastOffsetDelta}, but that of the last record is ${lastDelta}`,
      );
    }
    return this.#summary;
  }

  #walkCompressed(buffer: Buffer, at: number, options: InspectOptions, uncompressed: Buffer | undefined): number {
    const { uncompressedBytesMax, gapsAllowed = false, isStrict } = options;
    const walk = (records: Buffer): number => this.#walk(buffer, at, gapsAllowed, records, 0, records.length);
    if (uncompressed !== undefined) return walk(uncompressed);
    const compressed = buffer.subarray(at + header.HEADER_BYTES, at + header.sizeBytes(buffer, at));
    return withDecompressed(header.compression(buffer, at), compressed, uncompressedBytesMax, walk, isStrict);
  }

  /** Checks the records of the batch at `at`, which fill [start, end) of `records`. Returns the last offset delta. */
  #walk(batch: Buffer, at: number, gapsAllowed: boolean, records: Buffer, start: number, end: number): number {
    const cursor = this.#cursor;
    cursor.bytes = records;
    cursor.position = start;
    cursor.end = end;
    const count = header.recordsCount(batch, at);
    const baseTimestamp = header.baseTimestamp(batch, at);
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
    cursor.bytes = NO_BYTES;
    const summary = this.#summary;
    summary.count = count;
    summary.maxTimestamp = maxTimestamp;
    summary.maxTimestampOffsetDelta = maxTimestampOffsetDelta;
    summary.minTimestamp = minTimestamp;
    summary.nullKeyIndex = nullKeyIndex;
    summary.uncompressedBytes = end - start;
    summary.largestRecordBytes = largestRecordBytes;
    return lastDelta;
  }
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
