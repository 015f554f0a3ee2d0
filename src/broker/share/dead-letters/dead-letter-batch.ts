import { LogError, type Offset } from '../../../log/index.ts';
import {
  batchHeader,
  iterateBatches,
  type KafkaRecord,
  RecordBatchBuilder,
  type RecordInput,
  RecordsError,
  readRecordChunks,
  STORED_UNCOMPRESSED_BYTES_MAX,
} from '../../../protocol/index.ts';
import type { Partition } from '../../../replication/index.ts';
import type { DeadLetters } from '../state/deliveries.ts';

/** Source records that are read for one batch. Usually, single records are given up. */
const SOURCE_BYTES_MAX = 1_048_576;
const RECORDS_AT_ONCE = 1_000;
/** Building more records at once would take milliseconds. */
const RECORDS_MAX = 1_000;

interface BatchOptions {
  readonly groupId: string;
  readonly source: Partition;
  readonly letters: DeadLetters;
  /** Includes key and value of the original records. */
  readonly copies: boolean;
  /** Whether originals that cannot be read at the moment are worth another attempt. */
  readonly mayWait: boolean;
  /** Limit for the batch; the headers of the first record may exceed it. */
  readonly bytesMax: number;
  readonly timestampMs: number;
}

interface Originals {
  readonly records: ReadonlyMap<Offset, KafkaRecord>;
  /** The last offset that was read. */
  readonly last: Offset;
}

export interface DeadLetterBatch {
  readonly records: Buffer;
  readonly recordCount: number;
  /** The source offset after the last record of the batch. */
  readonly nextOffset: Offset;
}

/**
 * Builds the next batch for the dead-letter queue. Its headers, whose names are Kafka's, tell where a record comes
 * from. Records that the log does not have any more, or that are too large, are represented by their headers. Undefined
 * if the caller is to wait.
 */
export async function deadLetterBatch(options: BatchOptions): Promise<DeadLetterBatch | undefined> {
  const { letters, copies, mayWait, bytesMax, timestampMs } = options;
  const originals = copies ? await readOriginals(options) : undefined;
  if (copies && originals === undefined && mayWait) return undefined;
  const builder = new RecordBatchBuilder();
  const last = Math.min(letters.last, letters.first + RECORDS_MAX - 1, originals?.last ?? letters.last);
  let offset = letters.first;
  do {
    const original = originals?.records.get(offset);
    const bare = { key: null, value: null, timestamp: timestampMs, headers: headersOf(options, offset) };
    const copy = { ...bare, key: original?.key ?? null, value: original?.value ?? null };
    const record = batchHeader.HEADER_BYTES + sizeOf(copy) > bytesMax ? bare : copy;
    if (builder.recordsCount > 0 && builder.sizeBytes + sizeOf(record) > bytesMax) break;
    builder.append(record);
    offset++;
  } while (offset <= last);
  return { recordCount: builder.recordsCount, nextOffset: offset, records: builder.build() };
}

function headersOf(
  { groupId, source, letters }: BatchOptions,
  offset: Offset,
): { readonly key: string; readonly value: Buffer }[] {
  const header = (name: string, value: string | number): { readonly key: string; readonly value: Buffer } => {
    return { key: `__dlq.errors.${name}`, value: Buffer.from(String(value)) };
  };
  return [
    header('topic', source.topic),
    header('partition', source.partition),
    header('offset', offset),
    header('group', groupId),
    header('delivery.count', letters.deliveryCount),
    // Not in Kafka. Without it, redrive cannot tell the topic from a later one of the same name.
    header('topic.id', source.topicId),
  ];
}

/** An upper bound for the size in a batch. */
function sizeOf({ key, value, headers = [] }: RecordInput): number {
  let bytes = 50 + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += 10 + header.key.length + (header.value?.length ?? 0);
  return bytes;
}

/** Reads the original records, or the first ones of many. Undefined if the log cannot be read at the moment. */
async function readOriginals({ source, letters }: BatchOptions): Promise<Originals | undefined> {
  const records = new Map<Offset, KafkaRecord>();
  try {
    const read = await source.read(letters.first, SOURCE_BYTES_MAX, true, false);
    try {
      for (const record of recordsOf(read.buffers, letters)) {
        // The memory of the log is released below.
        const key = record.key && Buffer.from(record.key);
        records.set(record.offset, { ...record, key, value: record.value && Buffer.from(record.value) });
      }
      return read.nextOffset > letters.first ? { records, last: read.nextOffset - 1 } : undefined;
    } finally {
      read.release();
    }
  } catch (error) {
    if (!(error instanceof LogError || error instanceof RecordsError)) throw error;
    if (error instanceof LogError && error.reason !== 'offset-out-of-range') return undefined;
    // The records from the log start on are still there.
    const { logStartOffset } = source.status;
    return { records, last: logStartOffset > letters.first ? logStartOffset - 1 : letters.last };
  }
}

function* recordsOf(buffers: readonly Buffer[], { first, last }: DeadLetters): Generator<KafkaRecord> {
  const options = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX };
  for (const buffer of buffers) {
    for (const at of iterateBatches(buffer)) {
      if (batchHeader.baseOffset(buffer, at) > last) return;
      for (const chunk of readRecordChunks(buffer, at, options, RECORDS_AT_ONCE))
        yield* chunk.filter(({ offset }) => offset >= first && offset <= last);
    }
  }
}
