import {
  batchHeader,
  Compression,
  decompress,
  type KafkaRecord,
  type RecordHeader,
  RecordsError,
  STORED_UNCOMPRESSED_BYTES_MAX,
  VarintCursor,
} from '../../../protocol/index.ts';
import { COMPRESSION_BITS } from '../reading/batch-span.ts';

const noHeaders: readonly RecordHeader[] = [];

/** Returns the batch at `at`, decompressed if necessary. Throws RecordsError. */
export function uncompressedBatch(batches: Buffer, at: number): Buffer {
  const { HEADER_BYTES, LOG_OVERHEAD_BYTES } = batchHeader;
  const batch = batches.subarray(at, at + batchHeader.sizeBytes(batches, at));
  const codec = batchHeader.compression(batch, 0);
  if (codec === Compression.None) return batch;
  const records = decompress(codec, batch.subarray(HEADER_BYTES), STORED_UNCOMPRESSED_BYTES_MAX);
  const whole = Buffer.allocUnsafeSlow(HEADER_BYTES + records.length);
  batch.copy(whole, 0, 0, HEADER_BYTES);
  records.copy(whole, HEADER_BYTES);
  whole.writeInt32BE(whole.length - LOG_OVERHEAD_BYTES, 8);
  whole.writeInt16BE(batchHeader.attributes(batch, 0) & ~COMPRESSION_BITS, 21);
  return whole;
}

/**
 * Cursor over the records of a batch that reuses one object. Decodes and allocates only the fields that are accessed.
 */
export class BatchRecords implements KafkaRecord {
  offset = -1;
  timestamp = -1;
  readonly #baseOffset: number;
  readonly #baseTimestamp: number;
  /** The log append time of all records, or -1 if each has its own timestamp. */
  readonly #appendTimestamp: number;
  readonly #cursor: VarintCursor;
  #left: number;
  #keyAt = 0;
  #keyBytes = -1;
  #valueAt = 0;
  #valueBytes = -1;
  #end = batchHeader.HEADER_BYTES;
  #headers: readonly RecordHeader[] | undefined;

  /** `batch`: see uncompressedBatch. */
  constructor(batch: Buffer) {
    this.#baseOffset = batchHeader.baseOffset(batch, 0);
    this.#baseTimestamp = batchHeader.baseTimestamp(batch, 0);
    this.#appendTimestamp = batchHeader.isLogAppendTime(batch, 0) ? batchHeader.maxTimestamp(batch, 0) : -1;
    this.#left = batchHeader.recordsCount(batch, 0);
    this.#cursor = new VarintCursor(batch, 0, batch.length);
  }

  /** Goes on to the next record; false if there is none. Throws RecordsError. */
  next(): boolean {
    if (this.#left-- <= 0) return false;
    const cursor = this.#cursor;
    cursor.position = this.#end;
    const length = cursor.varint();
    const end = cursor.position + length;
    cursor.position += 1;
    const timestamp = this.#baseTimestamp + cursor.varlong();
    this.timestamp = this.#appendTimestamp < 0 ? timestamp : this.#appendTimestamp;
    this.offset = this.#baseOffset + cursor.varint();
    this.#keyBytes = cursor.varint();
    this.#keyAt = cursor.position;
    if (this.#keyBytes > 0) cursor.position += this.#keyBytes;
    this.#valueBytes = cursor.varint();
    this.#valueAt = cursor.position;
    if (this.#valueBytes > 0) cursor.position += this.#valueBytes;
    if (length < 0 || cursor.position >= end || end > cursor.end) throw this.#malformed();
    this.#headers = undefined;
    this.#end = end;
    return true;
  }

  get key(): Buffer | null {
    return this.#keyBytes < 0 ? null : this.#cursor.bytes.subarray(this.#keyAt, this.#keyAt + this.#keyBytes);
  }

  get value(): Buffer | null {
    return this.#valueBytes < 0 ? null : this.#cursor.bytes.subarray(this.#valueAt, this.#valueAt + this.#valueBytes);
  }

  get headers(): readonly RecordHeader[] {
    this.#headers ??= this.#readHeaders();
    return this.#headers;
  }

  #readHeaders(): readonly RecordHeader[] {
    const cursor = this.#cursor;
    cursor.position = this.#valueAt + Math.max(0, this.#valueBytes);
    const count = cursor.varint();
    if (count === 0) return noHeaders;
    // Each header takes at least two bytes for its lengths.
    if (count < 0 || count * 2 > this.#end - cursor.position) throw this.#malformed();
    const headers: RecordHeader[] = [];
    for (let index = 0; index < count; index++) {
      const key = this.#readBytes();
      if (key === null) throw this.#malformed();
      headers.push({ key: key.toString('utf8'), value: this.#readBytes() });
    }
    return headers;
  }

  #readBytes(): Buffer | null {
    const cursor = this.#cursor;
    const length = cursor.varint();
    if (length < 0) return null;
    const from = cursor.position;
    cursor.position = from + length;
    if (cursor.position > this.#end) throw this.#malformed();
    return cursor.bytes.subarray(from, from + length);
  }

  #malformed(): RecordsError {
    return new RecordsError('invalid', `the record with offset ${this.offset} does not have the length that it states`);
  }
}
