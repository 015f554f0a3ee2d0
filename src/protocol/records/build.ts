import { assert, freeMemory } from '../../base/index.ts';
import { compress } from './compression.ts';
import * as header from './header.ts';
import { varintBytes, varlongBytes, writeVarint, writeVarlong } from './varint.ts';

/** A record to write. */
export interface RecordInput {
  readonly key?: Buffer | null | undefined;
  readonly value?: Buffer | null | undefined;
  readonly headers?: readonly { readonly key: string; readonly value: Buffer | null }[] | undefined;
  /** Milliseconds since the epoch; -1 (none) if absent. */
  readonly timestamp?: number | undefined;
  /** Offset relative to the batch's base offset. Default: one more than that of the previous record. */
  readonly offsetDelta?: number | undefined;
}

/**
 * The header of a new batch. Fields that are absent are 0, false or Kafka's "none" (-1), or are derived from the
 * records.
 */
export interface BatchOptions {
  readonly baseOffset?: number | undefined;
  readonly partitionLeaderEpoch?: number | undefined;
  readonly compression?: header.Compression | undefined;
  /** The broker's time for every record, which makes LogAppendTime the timestamp type of the batch. */
  readonly logAppendTimeMs?: number | undefined;
  readonly producerId?: number | undefined;
  readonly producerEpoch?: number | undefined;
  readonly baseSequence?: number | undefined;
  readonly transactional?: boolean | undefined;
  readonly control?: boolean | undefined;
  /** Time from which the tombstones of a compacted batch may be removed. Stored in place of the base timestamp. */
  readonly deleteHorizonMs?: number | undefined;
  /** The timestamp to which the deltas of the records are added. Default: that of the first record. */
  readonly baseTimestamp?: number | undefined;
  /** At least that of the last record; larger if compaction has removed records from the end. */
  readonly lastOffsetDelta?: number | undefined;
}

/** Collects records into one batch. */
export class RecordBatchBuilder {
  readonly #options: BatchOptions;
  #buffer: Buffer;
  #position = header.HEADER_BYTES;
  #count = 0;
  #lastDelta = -1;
  #baseTimestamp: number | undefined;
  #maxTimestamp = -1;

  constructor(options: BatchOptions = {}, capacityBytes = 1024) {
    this.#options = options;
    this.#buffer = Buffer.allocUnsafeSlow(Math.max(header.HEADER_BYTES, capacityBytes));
    this.#baseTimestamp = options.deleteHorizonMs ?? options.baseTimestamp;
  }

  get recordsCount(): number {
    return this.#count;
  }

  /** Current size of the batch, before compression. */
  get sizeBytes(): number {
    return this.#position;
  }

  /** The records so far, before compression. Valid until the next one is added. */
  get encodedRecords(): Buffer {
    return this.#buffer.subarray(header.HEADER_BYTES, this.#position);
  }

  /** Adds a record and copies its bytes. */
  append(record: RecordInput): void {
    const timestamp = record.timestamp ?? -1;
    this.#baseTimestamp ??= timestamp;
    const delta = record.offsetDelta ?? this.#lastDelta + 1;
    assert(delta > this.#lastDelta, 'offsets of a batch ascend');
    const timestampDelta = timestamp - this.#baseTimestamp;
    const headers = record.headers ?? [];
    let length = 1 + varlongBytes(timestampDelta) + varintBytes(delta) + varintBytes(headers.length);
    length += fieldBytes(record.key) + fieldBytes(record.value);
    for (const { key, value } of headers) {
      const keyBytes = Buffer.byteLength(key, 'utf8');
      length += varintBytes(keyBytes) + keyBytes + fieldBytes(value);
    }
    this.#reserve(length + 5);
    const buffer = this.#buffer;
    let at = writeVarint(buffer, this.#position, length);
    buffer[at++] = 0;
    at = writeVarlong(buffer, at, timestampDelta);
    at = writeVarint(buffer, at, delta);
    at = writeField(buffer, at, record.key);
    at = writeField(buffer, at, record.value);
    at = writeVarint(buffer, at, headers.length);
    for (const { key, value } of headers) {
      at = writeVarint(buffer, at, Buffer.byteLength(key, 'utf8'));
      at += buffer.write(key, at, 'utf8');
      at = writeField(buffer, at, value);
    }
    this.#position = at;
    this.#count++;
    this.#lastDelta = delta;
    if (this.#count === 1 || timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
  }

  /** Returns the finished batch in a buffer of its own. The builder cannot be used afterwards. */
  build(compression = this.#options.compression ?? header.Compression.None, isLargeLog = false): Buffer {
    const options = this.#options;
    let batch = this.#buffer.subarray(0, this.#position);
    if (compression !== header.Compression.None) {
      const records = compress(compression, this.encodedRecords, isLargeLog);
      batch = Buffer.allocUnsafeSlow(header.HEADER_BYTES + records.length);
      records.copy(batch, header.HEADER_BYTES);
      if (isLargeLog) freeMemory(this.#buffer);
    }
    header.write(batch, 0, {
      baseOffset: options.baseOffset ?? 0,
      partitionLeaderEpoch: options.partitionLeaderEpoch ?? -1,
      compression,
      logAppendTime: options.logAppendTimeMs !== undefined,
      transactional: options.transactional ?? false,
      control: options.control ?? false,
      deleteHorizon: options.deleteHorizonMs !== undefined,
      lastOffsetDelta: options.lastOffsetDelta ?? Math.max(0, this.#lastDelta),
      baseTimestamp: this.#baseTimestamp ?? -1,
      maxTimestamp: options.logAppendTimeMs ?? this.#maxTimestamp,
      producerId: options.producerId ?? -1,
      producerEpoch: options.producerEpoch ?? -1,
      baseSequence: options.baseSequence ?? -1,
      recordsCount: this.#count,
    });
    return batch;
  }

  #reserve(length: number): void {
    if (length <= this.#buffer.length - this.#position) return;
    const grown = Buffer.allocUnsafeSlow(2 * (this.#position + length));
    this.#buffer.copy(grown, 0, 0, this.#position);
    this.#buffer = grown;
  }
}

/** Builds a batch from the given records. */
export function buildBatch(records: Iterable<RecordInput>, options?: BatchOptions): Buffer {
  const builder = new RecordBatchBuilder(options);
  for (const record of records) builder.append(record);
  return builder.build();
}

function fieldBytes(value: Buffer | null | undefined): number {
  return value === null || value === undefined ? 1 : varintBytes(value.length) + value.length;
}

function writeField(buffer: Buffer, at: number, value: Buffer | null | undefined): number {
  if (value === null || value === undefined) return writeVarint(buffer, at, -1);
  const from = writeVarint(buffer, at, value.length);
  value.copy(buffer, from);
  return from + value.length;
}
