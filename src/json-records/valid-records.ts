import { type KafkaClient, KafkaError, RefusedRecordsError, sendBatch, type TopicPartition } from '../client/index.ts';
import { batchHeader, buildBatch, ErrorCode, readRecords, UNCOMPRESSED_BYTES_MAX } from '../protocol/index.ts';

export interface SentRecord {
  readonly partition: number;
  readonly offset: number;
}

/** Where a record is stored, or why it never will be. */
export type Outcome = SentRecord | KafkaError;

const { INVALID_RECORD, INVALID_TIMESTAMP, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE } = ErrorCode;

/**
 * Stores those records of a batch that the broker accepts, in their order. Throws if a failure is not due to the records.
 * A broker refuses a batch as a whole and need not name every bad record, so the rest is sent again in two halves.
 */
export async function sendValidRecords(
  kafka: KafkaClient,
  to: TopicPartition,
  batch: Buffer,
  signal: AbortSignal,
): Promise<Outcome[]> {
  signal.throwIfAborted();
  const outcomes = new Array<Outcome>(batchHeader.recordsCount(batch, 0));
  const result = await sendBatch(kafka, to, batch).catch(refusalOfRecords);
  if (typeof result === 'number') {
    for (let at = 0; at < outcomes.length; at++) outcomes[at] = { partition: to.partition, offset: result + at };
    return outcomes;
  }
  if (outcomes.length === 1) return [result];
  if (result instanceof RefusedRecordsError)
    for (const [at, reason] of result.faults) outcomes[at] = new KafkaError(result.code, reason);
  const records = readRecords(batch, 0, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX });
  const open = [...records.keys()].filter((at) => outcomes[at] === undefined);
  const middle = Math.ceil(open.length / 2);
  for (const half of [open.slice(0, middle), open.slice(middle)]) {
    if (half.length === 0) continue;
    const own = await sendValidRecords(kafka, to, buildBatch(half.map((at) => records[at]!)), signal);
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
