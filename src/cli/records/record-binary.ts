import type { ConsumedRecord, RecordContent } from './record.ts';

/** Maximum record size; brokers accept no larger request. */
export const RECORD_BYTES_MAX = 100 * 1024 * 1024;

/** The input is not in the binary record format. */
export class RecordBinaryError extends Error {
  override readonly name = 'RecordBinaryError';
}

/**
 * A record as bytes. All numbers are big-endian, a length of -1 is null:
 *
 *     int32 length of the rest | int32 partition | int64 timestamp | int32 length, key | int32 length, value
 *     | int32 number of headers | for each: int32 length, name; int32 length, value
 */
export function recordToBinary(record: ConsumedRecord): Buffer {
  const start = Buffer.alloc(16);
  start.writeInt32BE(record.partition, 4);
  start.writeBigInt64BE(record.timestamp, 8);
  const parts = [start, ...sized(record.key), ...sized(record.value), int32(record.headers.length)];
  for (const [name, value] of record.headers) parts.push(...sized(Buffer.from(name)), ...sized(value));
  const bytes = Buffer.concat(parts);
  bytes.writeInt32BE(bytes.length - 4, 0);
  return bytes;
}

function sized(bytes: Buffer | null): Buffer[] {
  return bytes === null ? [int32(-1)] : [int32(bytes.length), bytes];
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/** Reads what `recordToBinary` writes, without its leading length. Throws RecordBinaryError. */
export function recordFromBinary(bytes: Buffer): RecordContent {
  let at = 12;
  const readInt32 = (): number => {
    if (at + 4 > bytes.length) throw new RecordBinaryError('ends within a field');
    at += 4;
    return bytes.readInt32BE(at - 4);
  };
  const readSized = (): Buffer | null => {
    const length = readInt32();
    if (length === -1) return null;
    if (length < 0 || at + length > bytes.length) throw new RecordBinaryError(`has a field of ${length} bytes`);
    at += length;
    return bytes.subarray(at - length, at);
  };
  if (bytes.length < at) throw new RecordBinaryError(`has ${bytes.length} bytes, which is too few`);
  const key = readSized();
  const value = readSized();
  const count = readInt32();
  if (count < 0 || count > (bytes.length - at) / 8) throw new RecordBinaryError(`has ${count} headers`);
  const headers = Array.from({ length: count }, () => [readSized()?.toString() ?? '', readSized()] as const);
  if (at !== bytes.length) throw new RecordBinaryError(`has ${bytes.length - at} bytes too many`);
  return { key, value, headers, partition: bytes.readInt32BE(0), timestamp: bytes.readBigInt64BE(4) };
}
