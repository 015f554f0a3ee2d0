import { produceApi } from '../../protocol/generated/produce.ts';
import { buildBatch, ErrorCode, type KafkaRecord, type RecordInput } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError, RefusedRecordsError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { type ReadPosition, visibleRecords } from '../reading/fetched.ts';
import { Fetcher } from '../reading/fetcher.ts';
import { groupByLeader, partitionKey, type TopicPartition } from './partition-offsets.ts';

const FETCH_BYTES = 1024 * 1024;
/** Limits the search for a record behind aborted transactions. */
const FETCHES_MAX = 16;
/** The last version that names topics instead of their ids. */
const PRODUCE_VERSION_MAX = 12;
const ACKS_ALL = -1;
const PRODUCE_TIMEOUT_MS = 30_000;
/** A batch is closed once its keys and values reach this size. */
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

/** Appends records to a partition and returns their offsets. A retry may write duplicates. */
export async function sendRecords(
  client: KafkaClient,
  to: TopicPartition,
  records: readonly RecordInput[],
): Promise<number[]> {
  const offsets: number[] = [];
  for (const batch of inBatches(records)) {
    const baseOffset = await sendBatch(client, to, buildBatch(batch));
    for (const index of batch.keys()) offsets.push(baseOffset + index);
  }
  return offsets;
}

/** Like `sendRecords`, but skips individual records that the broker refuses. Returns them with the reasons. */
export async function sendValidRecords<Input extends RecordInput>(
  client: KafkaClient,
  to: TopicPartition,
  records: readonly Input[],
): Promise<Map<Input, string>> {
  const refused = new Map<Input, string>();
  for (let batch of inBatches(records))
    while (batch.length > 0) {
      try {
        await sendBatch(client, to, buildBatch(batch));
        break;
      } catch (error) {
        // INVALID_TIMESTAMP names records too, but its cause is the clock of this machine.
        if (!(error instanceof RefusedRecordsError && error.is(ErrorCode.INVALID_RECORD))) throw error;
        const rest = batch.filter((_, index) => !error.faults.has(index));
        if (rest.length === batch.length) throw error;
        for (const [index, record] of batch.entries())
          if (error.faults.has(index)) refused.set(record, error.faults.get(index)!);
        batch = rest;
      }
    }
  return refused;
}

function* inBatches<Input extends RecordInput>(records: readonly Input[]): Generator<Input[]> {
  for (let next = 0; next < records.length; ) {
    const first = next;
    for (let bytes = 0; next < records.length && (next === first || bytes < SENT_BYTES); next++) {
      bytes += (records[next]!.key?.length ?? 0) + (records[next]!.value?.length ?? 0);
    }
    yield records.slice(first, next);
  }
}

/** Appends a batch and returns its first offset. A retry may write a duplicate. */
export function sendBatch(client: KafkaClient, to: TopicPartition, records: Buffer): Promise<number> {
  const { topic, partition } = to;
  const request = {
    acks: ACKS_ALL,
    timeoutMs: PRODUCE_TIMEOUT_MS,
    topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
  };
  return client.retry(async () => {
    const leader = await leaderOf(client, to);
    const { responses } = await leader.ask(produceApi, request, PRODUCE_VERSION_MAX);
    const { errorCode, errorMessage, recordErrors, baseOffset } = responses[0]!.partitionResponses[0]!;
    if (errorCode === ErrorCode.NONE) return baseOffset;
    const subject = `${topic}-${partition}`;
    if (recordErrors.length === 0) throw new KafkaError(errorCode, errorMessage, subject);
    const faults = recordErrors.map(
      (each) => [each.batchIndex, each.batchIndexErrorMessage ?? 'it is invalid'] as const,
    );
    throw new RefusedRecordsError(errorCode, errorMessage, subject, new Map(faults));
  });
}

async function leaderOf(client: KafkaClient, partition: TopicPartition): Promise<KafkaConnection> {
  const leaders = await groupByLeader(client, [partition], (_, { code }) => {
    throw new KafkaError(code, undefined, partitionKey(partition));
  });
  return client.broker([...leaders.keys()][0]!);
}
