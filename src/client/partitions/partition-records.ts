import { buildBatch, Compression, ErrorCode, type KafkaRecord, type RecordInput } from '../../protocol/index.ts';
import { KafkaError, RefusedRecordsError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { type ReadPosition, visibleRecords } from '../reading/fetched.ts';
import { Fetcher } from '../reading/fetcher.ts';
import { sendBatch } from '../writing/batch-writer.ts';
import type { TopicPartition } from './partition-offsets.ts';

const FETCH_BYTES = 1024 * 1024;
/** Limits the search for a record behind aborted transactions. */
const FETCHES_MAX = 16;
/** Maximum size of the keys, values and headers in a batch of several records. */
const SENT_BYTES = 512 * 1024;

/**
 * The first record at or after a position, by default the first committed one; undefined if there is none, or if the
 * position is deleted. Throws KafkaError, with OFFSET_OUT_OF_RANGE for an offset beyond the end of the log.
 */
export async function firstRecord(
  client: KafkaClient,
  position: ReadPosition,
  readUncommitted = false,
): Promise<KafkaRecord | undefined> {
  const fetcher = new Fetcher(client, { readUncommitted });
  let { offset, topicId } = position;
  for (let fetches = 0; fetches < FETCHES_MAX; fetches++) {
    // One batch is usually enough.
    const limits = { maxBytes: fetches === 0 ? 1 : FETCH_BYTES, maxWaitMs: 0 };
    const fetched = await fetcher.read({ ...position, offset, topicId }, limits);
    for (const [record] of visibleRecords(fetched)) if (record !== undefined) return record;
    if (fetched.bytes.length === 0) break;
    ({ nextOffset: offset, topicId } = fetched);
  }
  return undefined;
}

/** Appends records to a partition once, and returns their offsets. */
export async function sendRecords(
  client: KafkaClient,
  to: TopicPartition,
  records: readonly RecordInput[],
): Promise<number[]> {
  const offsets: number[] = [];
  await sendInBatches(records, async (batch) => {
    const baseOffset = await sendFitting(client, to, batch);
    for (const index of batch.keys()) offsets.push(baseOffset + index);
  });
  return offsets;
}

/** Like `sendRecords`, but skips individual records that the broker refuses. Returns them with the reasons. */
export async function sendValidRecords<Input extends RecordInput>(
  client: KafkaClient,
  to: TopicPartition,
  records: readonly Input[],
): Promise<Map<Input, string>> {
  const refused = new Map<Input, string>();
  const send = async (given: readonly Input[]): Promise<void> => {
    const batch = given.filter((record) => !refused.has(record));
    if (batch.length === 0) return;
    try {
      await sendFitting(client, to, batch);
    } catch (error) {
      // INVALID_TIMESTAMP names records too, but its cause is the clock of this machine.
      const faults = error instanceof RefusedRecordsError && error.is(ErrorCode.INVALID_RECORD) ? error.faults : [];
      const before = refused.size;
      for (const [index, reason] of faults) if (index in batch) refused.set(batch[index]!, reason);
      if (isTooLarge(error) && batch.length === 1) refused.set(batch[0]!, error.message);
      if (refused.size === before) throw error;
      await send(batch);
    }
  };
  await sendInBatches(records, send);
  return refused;
}

/** Halves a batch that is too large for its topic, whose limit the user may not be allowed to look up. */
async function sendInBatches<Input extends RecordInput>(
  records: readonly Input[],
  send: (batch: readonly Input[]) => Promise<void>,
): Promise<void> {
  let countMax = records.length;
  for (let first = 0; first < records.length;) {
    let end = first + 1;
    for (let bytes = sizeOf(records[first]!); end < Math.min(records.length, first + countMax); end++) {
      bytes += sizeOf(records[end]!);
      if (bytes > SENT_BYTES) break;
    }
    try {
      await send(records.slice(first, end));
      countMax = Math.max(countMax, 2 * (end - first));
      first = end;
    } catch (error) {
      if (!isTooLarge(error) || end - first === 1) throw error;
      countMax = (end - first) >> 1;
    }
  }
}

/** A single record may fit only in compressed form, as its producer sent it. */
async function sendFitting(client: KafkaClient, to: TopicPartition, batch: readonly RecordInput[]): Promise<number> {
  try {
    return await sendBatch(client, to, buildBatch(batch));
  } catch (error) {
    if (!isTooLarge(error) || batch.length > 1) throw error;
    return await sendBatch(client, to, buildBatch(batch, { compression: Compression.Gzip }));
  }
}

function sizeOf({ key, value, headers = [] }: RecordInput): number {
  const own = (key?.length ?? 0) + (value?.length ?? 0);
  return headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), own);
}

function isTooLarge(error: unknown): error is KafkaError {
  return error instanceof KafkaError && error.is(ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE);
}
