import { decompress, withDecompressed } from './compression.ts';
import * as header from './header.ts';
import { RecordsError } from './records-error.ts';
import { VarintCursor } from './varint.ts';

/** A header of a record. */
export interface RecordHeader {
  readonly key: string;
  readonly value: Buffer | null;
}

/** A record. Its buffers are views of the batch, or of the decompressed records. */
export interface KafkaRecord {
  readonly offset: number;
  /** Milliseconds since the epoch; with LogAppendTime, the timestamp of the batch. */
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

export interface ReadRecordsOptions {
  /** Leaves out the records at other offsets. */
  readonly offsets?: ReadonlySet<number>;
  /** Limit for the decompressed records, bytes. */
  readonly uncompressedBytesMax: number;
  /** Returns the timestamps of the records themselves, even if the batch has LogAppendTime. */
  readonly ownTimestamps?: boolean;
}

const noHeaders: readonly RecordHeader[] = [];

/** Reads the records of the batch at `at`, which must have passed `validateBatch`. Throws RecordsError. */
export function readRecords(buffer: Buffer, at: number, options: ReadRecordsOptions): KafkaRecord[] {
  return [...readRecordChunks(buffer, at, options, Number.POSITIVE_INFINITY)][0]!;
}

/** As `readRecords`, at most `countMax` at a time: a compressed batch can have more records than fit into the heap. */
export function* readRecordChunks(
  buffer: Buffer,
  at: number,
  options: ReadRecordsOptions,
  countMax: number,
): Generator<KafkaRecord[], void> {
  const end = at + header.sizeBytes(buffer, at);
  const codec = header.compression(buffer, at);
  const stored = buffer.subarray(at + header.HEADER_BYTES, end);
  const { offsets, uncompressedBytesMax: bytesMax } = options;
  const parse = (bytes: Buffer) => parseRecords(buffer, at, bytes, options, countMax);
  if (offsets === undefined || codec === header.Compression.None) yield* parse(decompress(codec, stored, bytesMax));
  // A few records then neither need a copy of the whole batch, nor keep it in memory.
  else
    yield* withDecompressed(codec, stored, bytesMax, (bytes) => Array.from(parse(bytes), (some) => some.map(copied)));
}

function copied({ key, value, headers, ...place }: KafkaRecord): KafkaRecord {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes);
  return {
    ...place,
    key: copy(key),
    value: copy(value),
    headers: headers.map((each) => ({ key: each.key, value: copy(each.value) })),
  };
}

/** `bytes`: the decompressed records of the batch at `at`. */
function* parseRecords(
  buffer: Buffer,
  at: number,
  bytes: Buffer,
  options: ReadRecordsOptions,
  countMax: number,
): Generator<KafkaRecord[], void> {
  const count = header.recordsCount(buffer, at);
  const baseOffset = header.baseOffset(buffer, at);
  const baseTimestamp = header.baseTimestamp(buffer, at);
  const appendTime = header.isLogAppendTime(buffer, at) && options.ownTimestamps !== true;
  const batchTimestamp = header.maxTimestamp(buffer, at);
  const cursor = new VarintCursor(bytes, 0, bytes.length);
  let records: KafkaRecord[] = [];
  for (let index = 0; index < count; index++) {
    if (records.length === countMax) {
      yield records;
      records = [];
    }
    const length = cursor.varint();
    const recordEnd = cursor.position + length;
    if (length < 0 || recordEnd > bytes.length) throw malformed(index);
    cursor.position += 1;
    const timestamp = baseTimestamp + cursor.varlong();
    const offset = baseOffset + cursor.varint();
    if (options.offsets?.has(offset) === false) {
      cursor.position = recordEnd;
      continue;
    }
    const key = readBytes(cursor, index);
    const value = readBytes(cursor, index);
    const headers = readHeaders(cursor, index);
    if (cursor.position !== recordEnd) throw malformed(index);
    records.push({ offset, timestamp: appendTime ? batchTimestamp : timestamp, key, value, headers });
  }
  if (cursor.position !== bytes.length) throw malformed(count);
  yield records;
}

function readBytes(cursor: VarintCursor, index: number): Buffer | null {
  const length = cursor.varint();
  if (length === -1) return null;
  const from = cursor.position;
  if (length < 0 || length > cursor.end - from) throw malformed(index);
  cursor.position = from + length;
  return cursor.bytes.subarray(from, from + length);
}

function readHeaders(cursor: VarintCursor, index: number): readonly RecordHeader[] {
  const count = cursor.varint();
  if (count === 0) return noHeaders;
  // Each header takes at least two bytes for its lengths.
  if (count < 0 || count * 2 > cursor.end - cursor.position) throw malformed(index);
  const headers: RecordHeader[] = [];
  for (let i = 0; i < count; i++) {
    const key = readBytes(cursor, index);
    if (key === null) throw malformed(index);
    headers.push({ key: key.toString('utf8'), value: readBytes(cursor, index) });
  }
  return headers;
}

function malformed(index: number): RecordsError {
  return new RecordsError('invalid', `record ${index} of the batch does not have the length that it states`);
}
