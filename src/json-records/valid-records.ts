import { type KafkaClient, KafkaError, RefusedRecordsError, sendBatch, type TopicPartition } from '../client/index.ts';
import { Compression, ErrorCode, RecordBatchBuilder, readRecords, UNCOMPRESSED_BYTES_MAX } from '../protocol/index.ts';

export interface SentRecord {
  readonly partition: number;
  readonly offset: number;
}

/** Where a record is stored, or why it never will be. */
export type Outcome = SentRecord | KafkaError;

const { INVALID_RECORD, INVALID_TIMESTAMP, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE } = ErrorCode;

/** Smaller batches gain too little from compression. */
const COMPRESSED_BYTES_MIN = 4 * 1024;
/** Batches of this size were chosen to save space, which a longer search for repeats then does too. */
const LARGE_BYTES_MIN = 2 ** 20;
/** A larger record is sent alone and uncompressed, so that `max.message.bytes` keeps its meaning for it. */
export const SHARED_RECORD_BYTES_MAX = 512 * 1024;

export interface Sending {
  readonly kafka: KafkaClient;
  readonly to: TopicPartition;
  readonly signal: AbortSignal;
  /** Called if a batch of several records exceeds the limit of the topic. */
  readonly onTooLarge: () => void;
}

/**
 * Compresses a batch, and stores those records that the broker accepts, in their order. Throws if a failure is not due to the records.
 * A broker refuses a batch as a whole and need not name every bad record, so the rest is sent again in two halves.
 */
export async function sendValidRecords(builder: RecordBatchBuilder, sending: Sending): Promise<Outcome[]> {
  const { kafka, to, signal } = sending;
  signal.throwIfAborted();
  const { sizeBytes, recordsCount: count } = builder;
  const isCompressed = sizeBytes >= COMPRESSED_BYTES_MIN && (count > 1 || sizeBytes <= SHARED_RECORD_BYTES_MAX);
  const batch = builder.build(isCompressed ? Compression.Zstd : Compression.None, sizeBytes >= LARGE_BYTES_MIN);
  const outcomes = new Array<Outcome>(count);
  const result = await sendBatch(kafka, to, batch).catch(refusalOfRecords);
  if (typeof result === 'number') {
    for (let at = 0; at < outcomes.length; at++) outcomes[at] = { partition: to.partition, offset: result + at };
    return outcomes;
  }
  if (outcomes.length === 1) return [result];
  if (result.is(MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE)) sending.onTooLarge();
  if (result instanceof RefusedRecordsError)
    for (const [at, reason] of result.faults) outcomes[at] = new KafkaError(result.code, reason);
  const records = readRecords(batch, 0, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX });
  const open = [...records.keys()].filter((at) => outcomes[at] === undefined);
  const middle = Math.ceil(open.length / 2);
  for (const half of [open.slice(0, middle), open.slice(middle)]) {
    if (half.length === 0) continue;
    const smaller = new RecordBatchBuilder({});
    for (const at of half) smaller.append(records[at]!);
    const own = await sendValidRecords(smaller, sending);
    for (const [position, at] of half.entries()) outcomes[at] = own[position]!;
  }
  return outcomes;
}

function refusalOfRecords(error: unknown): KafkaError {
  if (error instanceof RefusedRecordsError) return error;
  if (
    error instanceof KafkaError &&
    error.is(INVALID_RECORD, INVALID_TIMESTAMP, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE)
  )
    return error;
  throw error;
}
