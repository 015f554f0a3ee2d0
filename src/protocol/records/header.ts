/**
 * The header of a record batch (magic 2), which is read and written in place. The batch starts at `at`:
 *
 *      0 baseOffset int64            21 attributes int16         43 producerId int64
 *      8 batchLength int32           23 lastOffsetDelta int32    51 producerEpoch int16
 *     12 partitionLeaderEpoch int32  27 baseTimestamp int64      53 baseSequence int32
 *     16 magic int8                  35 maxTimestamp int64       57 recordsCount int32
 *     17 crc uint32                                              61 records
 *
 * The CRC covers everything from the attributes on, so base offset and leader epoch can change without a new CRC. These
 * functions check and allocate nothing: the caller must know that the batch is complete (see `validateBatch`).
 */
import { batchCrc } from './batch-crc.ts';

/** Size of the header, after which the records start. */
export const HEADER_BYTES = 61;
/** The bytes that `batchLength` does not include: the base offset and the length itself. */
export const LOG_OVERHEAD_BYTES = 12;
/** The only format that is stored and sent to clients. */
export const MAGIC = 2;
export const MAGIC_AT = 16;

const CRC_FROM = 21;
const COMPRESSION_MASK = 0x07;
const LOG_APPEND_TIME_BIT = 0x08;
const TRANSACTIONAL_BIT = 0x10;
const CONTROL_BIT = 0x20;
const DELETE_HORIZON_BIT = 0x40;

/** Compression codecs by their number in the attributes. */
export const Compression = { None: 0, Gzip: 1, Snappy: 2, Lz4: 3, Zstd: 4 } as const;
export type Compression = (typeof Compression)[keyof typeof Compression];

export function baseOffset(buffer: Buffer, at: number): number {
  return readInt64(buffer, at);
}

export function setBaseOffset(buffer: Buffer, at: number, offset: number): void {
  writeInt64(buffer, at, offset);
}

export function lastOffset(buffer: Buffer, at: number): number {
  return readInt64(buffer, at) + lastOffsetDelta(buffer, at);
}

/** Bytes after the length field. */
export function batchLength(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 8);
}

/** Bytes of the whole batch. */
export function sizeBytes(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 8) + LOG_OVERHEAD_BYTES;
}

export function partitionLeaderEpoch(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 12);
}

export function setPartitionLeaderEpoch(buffer: Buffer, at: number, epoch: number): void {
  writeInt32(buffer, at + 12, epoch);
}

export function magic(buffer: Buffer, at: number): number {
  return (buffer[at + MAGIC_AT]! << 24) >> 24;
}

/** The CRC-32C in the header. */
export function crc(buffer: Buffer, at: number): number {
  return signedCrc(buffer, at) >>> 0;
}

export function signedCrc(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 17);
}

/** The CRC-32C computed from the batch. */
export function computeCrc(buffer: Buffer, at: number): number {
  return computeSignedCrc(buffer, at) >>> 0;
}

export function hasValidCrc(buffer: Buffer, at: number): boolean {
  return computeSignedCrc(buffer, at) === signedCrc(buffer, at);
}

function computeSignedCrc(buffer: Buffer, at: number): number {
  return batchCrc(buffer, at + CRC_FROM, Math.min(buffer.length, at + sizeBytes(buffer, at)));
}

/** Updates the CRC after a change to the bytes that it covers. */
export function updateCrc(buffer: Buffer, at: number): void {
  buffer.writeUInt32BE(computeCrc(buffer, at), at + 17);
}

export function attributes(buffer: Buffer, at: number): number {
  return buffer.readInt16BE(at + 21);
}

/** 0 to 7, of which 0 to 4 are defined. */
export function compression(buffer: Buffer, at: number): number {
  return buffer[at + 22]! & COMPRESSION_MASK;
}

/** For a header that was copied in front of recompressed records, which fill `batch`: sets codec, length and CRC. */
export function setCompression(batch: Buffer, codec: Compression): void {
  batch[22] = (batch[22]! & ~COMPRESSION_MASK) | codec;
  batch.writeInt32BE(batch.length - LOG_OVERHEAD_BYTES, 8);
  updateCrc(batch, 0);
}

export function isLogAppendTime(buffer: Buffer, at: number): boolean {
  return (buffer[at + 22]! & LOG_APPEND_TIME_BIT) !== 0;
}

export function isTransactional(buffer: Buffer, at: number): boolean {
  return (buffer[at + 22]! & TRANSACTIONAL_BIT) !== 0;
}

/** Control batches contain markers instead of records for consumers. */
export function isControl(buffer: Buffer, at: number): boolean {
  return (buffer[at + 22]! & CONTROL_BIT) !== 0;
}

/** With a delete horizon, `baseTimestamp` is the time from which the batch's tombstones may be removed (KIP-534). */
export function hasDeleteHorizon(buffer: Buffer, at: number): boolean {
  return (buffer[at + 22]! & DELETE_HORIZON_BIT) !== 0;
}

/** Removes the delete horizon and updates the CRC. The records keep their timestamps. */
export function clearDeleteHorizon(buffer: Buffer, at: number): void {
  buffer[at + 22] = buffer[at + 22]! & ~DELETE_HORIZON_BIT;
  updateCrc(buffer, at);
}

export function lastOffsetDelta(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 23);
}

export function baseTimestamp(buffer: Buffer, at: number): number {
  return readInt64(buffer, at + 27);
}

export function maxTimestamp(buffer: Buffer, at: number): number {
  return readInt64(buffer, at + 35);
}

/** Exact up to 2^53, rounded to the nearest double beyond: {@link exactProducerId} distinguishes such ids. */
export function producerId(buffer: Buffer, at: number): number {
  return readInt64(buffer, at + 43);
}

/** A number up to 2^53 and a bigint beyond, so that two ids are equal only if all their bits are. */
export function exactProducerId(buffer: Buffer, at: number): number | bigint {
  const id = readInt64(buffer, at + 43);
  return Number.isSafeInteger(id) ? id : buffer.readBigInt64BE(at + 43);
}

/** Copies the producer id, whatever its size, to a batch that was built from another one, and updates the CRC. */
export function copyProducerId(from: Buffer, to: Buffer): void {
  if (from.compare(to, 43, 51, 43, 51) === 0) return;
  from.copy(to, 43, 43, 51);
  updateCrc(to, 0);
}

/** For a batch of one record: sets a timestamp that a number cannot hold, and updates the CRC. */
export function setExactTimestamp(batch: Buffer, timestampMs: bigint): void {
  batch.writeBigInt64BE(timestampMs, 27);
  batch.writeBigInt64BE(timestampMs, 35);
  updateCrc(batch, 0);
}

/** Replaces the producer and updates the CRC; -1 for all: none. */
export function setProducer(buffer: Buffer, at: number, id: number | bigint, epoch: number, sequence: number): void {
  if (typeof id === 'bigint') buffer.writeBigInt64BE(id, at + 43);
  else writeInt64(buffer, at + 43, id);
  buffer.writeInt16BE(epoch, at + 51);
  buffer.writeInt32BE(sequence, at + 53);
  updateCrc(buffer, at);
}

export function producerEpoch(buffer: Buffer, at: number): number {
  return ((buffer[at + 51]! << 24) >> 16) | buffer[at + 52]!;
}

export function baseSequence(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 53);
}

/** Sequence number of the last record. After 2^31 - 1, sequence numbers continue with 0. */
export function lastSequence(buffer: Buffer, at: number): number {
  return (baseSequence(buffer, at) + lastOffsetDelta(buffer, at)) & 0x7fffffff;
}

export function recordsCount(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + 57);
}

/**
 * Sets the broker's time for every record (`message.timestamp.type=LogAppendTime`), or sets the largest create time,
 * and updates the CRC.
 */
export function setMaxTimestamp(buffer: Buffer, at: number, timestampMs: number, logAppendTime: boolean): void {
  const bits = buffer[at + 22]!;
  buffer[at + 22] = logAppendTime ? bits | LOG_APPEND_TIME_BIT : bits & ~LOG_APPEND_TIME_BIT;
  writeInt64(buffer, at + 35, timestampMs);
  updateCrc(buffer, at);
}

/** The header fields for {@link write}, which computes the size and the CRC from the bytes after the header. */
export interface HeaderFields {
  readonly baseOffset: number;
  readonly partitionLeaderEpoch: number;
  readonly compression: Compression;
  readonly logAppendTime: boolean;
  readonly transactional: boolean;
  readonly control: boolean;
  readonly deleteHorizon: boolean;
  readonly lastOffsetDelta: number;
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly recordsCount: number;
}

/** Writes the header for records that fill the buffer from `at + HEADER_BYTES` to its end. */
export function write(buffer: Buffer, at: number, fields: HeaderFields): void {
  writeInt64(buffer, at, fields.baseOffset);
  buffer.writeInt32BE(buffer.length - at - LOG_OVERHEAD_BYTES, at + 8);
  buffer.writeInt32BE(fields.partitionLeaderEpoch, at + 12);
  buffer.writeInt8(MAGIC, at + MAGIC_AT);
  const bits =
    fields.compression |
    (fields.logAppendTime ? LOG_APPEND_TIME_BIT : 0) |
    (fields.transactional ? TRANSACTIONAL_BIT : 0) |
    (fields.control ? CONTROL_BIT : 0) |
    (fields.deleteHorizon ? DELETE_HORIZON_BIT : 0);
  buffer.writeInt16BE(bits, at + 21);
  buffer.writeInt32BE(fields.lastOffsetDelta, at + 23);
  writeInt64(buffer, at + 27, fields.baseTimestamp);
  writeInt64(buffer, at + 35, fields.maxTimestamp);
  writeInt64(buffer, at + 43, fields.producerId);
  buffer.writeInt16BE(fields.producerEpoch, at + 51);
  buffer.writeInt32BE(fields.baseSequence, at + 53);
  buffer.writeInt32BE(fields.recordsCount, at + 57);
  updateCrc(buffer, at);
}

/** Buffer's own methods check their arguments, which makes them too large to be inlined a dozen times for each batch. */
function readInt32(buffer: Buffer, at: number): number {
  return (buffer[at]! << 24) | (buffer[at + 1]! << 16) | (buffer[at + 2]! << 8) | buffer[at + 3]!;
}

function writeInt32(buffer: Buffer, at: number, value: number): void {
  buffer[at] = value >> 24;
  buffer[at + 1] = value >> 16;
  buffer[at + 2] = value >> 8;
  buffer[at + 3] = value;
}

function readInt64(buffer: Buffer, at: number): number {
  const high = readInt32(buffer, at);
  const low = readInt32(buffer, at + 4) >>> 0;
  // The product would make a double of a small number too, which takes memory of its own in each object.
  if (high === 0) return low;
  return high === -1 && low === 0xffff_ffff ? -1 : high * 0x100000000 + low;
}

function writeInt64(buffer: Buffer, at: number, value: number): void {
  // The largest int64, which a timestamp can be, is rounded up when it is read.
  if (value >= 2 ** 63) {
    buffer.writeBigInt64BE(2n ** 63n - 1n, at);
    return;
  }
  const high = Math.floor(value / 0x100000000);
  writeInt32(buffer, at, high);
  writeInt32(buffer, at + 4, value - high * 0x100000000);
}
