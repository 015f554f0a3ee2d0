import { batchHeader, iterateBatches, type KafkaRecord, readRecordChunks } from '../../protocol/index.ts';
import type { TopicPartition } from '../partitions/partition-offsets.ts';
import { type AbortedTransaction, TransactionBatches } from './transaction-batches.ts';

const UNCOMPRESSED_BYTES_MAX = 256 * 1024 * 1024;
const CHUNK_RECORDS = 5_000;

/** Where to read a partition. */
export interface ReadPosition extends TopicPartition {
  /** With it, the read fails if the topic was deleted and created again. Without it, the current topic is read. */
  readonly topicId?: string | undefined;
  readonly offset: number;
}

/** The result of one fetch for one partition. */
export interface Fetched<Position extends ReadPosition = ReadPosition> {
  readonly position: Position;
  /** The offset that was requested. */
  readonly offset: number;
  readonly topicId: string;
  /** Whole batches as the log has them, with markers and aborted records. The first may begin before `offset`. */
  readonly bytes: Buffer;
  /** Aborted transactions that overlap `bytes`; undefined for read_uncommitted. */
  readonly aborted: readonly AbortedTransaction[] | undefined;
  /** Where to continue: after `bytes`, deleted records or a gap. Equal to `offset` at the end of the partition. */
  readonly nextOffset: number;
  /** Greater than `offset` if the requested records are deleted. */
  readonly logStartOffset: number;
  readonly lastStableOffset: number;
  readonly highWatermark: number;
}

/** The batches below offset `to` that a consumer gets, in few buffers: no markers and no aborted records. */
export function visibleBatches(
  { bytes, aborted, offset }: Pick<Fetched, 'bytes' | 'aborted' | 'offset'>,
  to = Number.POSITIVE_INFINITY,
): Buffer[] {
  let end = 0;
  for (const at of iterateBatches(bytes)) {
    if (batchHeader.baseOffset(bytes, at) >= to) break;
    end = at + batchHeader.sizeBytes(bytes, at);
  }
  return new TransactionBatches(bytes.subarray(0, end)).visible(aborted, offset);
}

/** The records below offset `to` that a consumer gets. Decodes a batch, or a part of a large one, at a time. */
export function* visibleRecords(
  fetched: Pick<Fetched, 'bytes' | 'aborted' | 'offset'>,
  to = Number.POSITIVE_INFINITY,
): Generator<KafkaRecord[], void> {
  for (const batches of visibleBatches(fetched, to))
    for (const at of iterateBatches(batches)) yield* batchRecords(batches, at, fetched.offset, to);
}

/** The records that a consumer gets at these ascending offsets. Other batches are not decompressed. */
export function* recordsAt(
  fetched: Pick<Fetched, 'bytes' | 'aborted' | 'offset'>,
  wanted: readonly number[],
): Generator<KafkaRecord, void> {
  const options = { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX, offsets: new Set(wanted) };
  let next = 0;
  for (const batches of visibleBatches(fetched))
    for (const at of iterateBatches(batches)) {
      while (wanted[next]! < batchHeader.baseOffset(batches, at)) next++;
      if (wanted[next]! <= batchHeader.lastOffset(batches, at))
        yield* eachRecord(readRecordChunks(batches, at, options, CHUNK_RECORDS));
    }
}

/** The records of one batch with offsets in [from, to), in parts of a limited size. */
export function* batchRecords(
  batches: Buffer,
  at: number,
  from: number,
  to = Number.POSITIVE_INFINITY,
): Generator<KafkaRecord[], void> {
  for (const records of readRecordChunks(
    batches,
    at,
    { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX },
    CHUNK_RECORDS,
  )) {
    if (records.length > 0 && records[0]!.offset >= to) return;
    yield records.filter(({ offset }) => offset >= from && offset < to);
  }
}

export function* eachRecord(parts: Iterable<readonly KafkaRecord[]>): Generator<KafkaRecord, void> {
  for (const records of parts) yield* records;
}

/** Drops the partial batch that brokers may append to a response. `nextOffset` is -1 without a whole batch. */
export function wholeBatches(records: Buffer): { readonly bytes: Buffer; readonly nextOffset: number } {
  let end = 0;
  let last = -1;
  while (records.length - end >= batchHeader.HEADER_BYTES) {
    const sizeBytes = batchHeader.sizeBytes(records, end);
    if (sizeBytes < batchHeader.HEADER_BYTES || sizeBytes > records.length - end) break;
    last = end;
    end += sizeBytes;
  }
  return { bytes: records.subarray(0, end), nextOffset: last < 0 ? -1 : batchHeader.lastOffset(records, last) + 1 };
}
