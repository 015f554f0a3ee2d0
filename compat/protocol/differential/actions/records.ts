import { deleteRecordsApi } from '../../../../src/protocol/generated/delete-records.ts';
import { fetchApi } from '../../../../src/protocol/generated/fetch.ts';
import { listOffsetsApi } from '../../../../src/protocol/generated/list-offsets.ts';
import { produceApi } from '../../../../src/protocol/generated/produce.ts';
import {
  type BatchOptions,
  batchHeader,
  buildBatch,
  Compression,
  ErrorCode,
  type FetchResponse,
  type FetchResponsePartitionData,
} from '../../../../src/protocol/index.ts';
import type { Action, Client } from '../client.ts';
import { eventually, type Place } from '../connections.ts';
import { batchesOf } from '../normal-form.ts';
import { endOffset, startOffset } from '../propagation.ts';

const MINUTE_MS = 60_000;
const LARGE_BYTES = 5_000;
const FUTURE_EPOCH = 1_000;
/** The versions of ListOffsets that have added the special timestamps. */
const FIRST_VERSIONS = new Map([
  [-3, 7],
  [-4, 8],
  [-5, 9],
  [-6, 11],
]);

/** Draws a time that cannot be mistaken for the broker's clock. */
function drawTime(client: Client): number {
  return client.scope.startMs - 10 * MINUTE_MS + client.random.below(20);
}

export function drawBatch(client: Client, producer: BatchOptions = {}): Buffer {
  const { random } = client;
  const usual = () => ({
    key: Buffer.from(random.pick(['k', 'l', ''])),
    value: client.mostly(random.bytes(random.below(26)), null),
    headers: client.mostly([], [{ key: 'h', value: null }], [{ key: 'ü', value: random.bytes(2) }]),
    timestamp: drawTime(client),
  });
  const oddity = random.pick([
    { key: null },
    { value: Buffer.alloc(LARGE_BYTES) },
    { value: random.bytes(LARGE_BYTES) },
    { timestamp: drawTime(client) - 120 * MINUTE_MS },
    { timestamp: drawTime(client) + 120 * MINUTE_MS },
  ]);
  const records = [...Array.from({ length: random.below(3) }, usual), { ...usual(), ...(client.chance(25) && oddity) }];
  return buildBatch(random.shuffle(records), { ...producer, compression: random.pick(Object.values(Compression)) });
}

/** Produces a batch, and waits until consumers can see it. Returns whether it was accepted. */
export async function send(
  client: Client,
  version: number,
  place: Place,
  records: Buffer,
  transactionalId: string | null = null,
): Promise<boolean> {
  const { topic: name, partition: index } = place;
  const topicData = [{ name, topicId: client.idOf(name), partitionData: [{ index, records }] }];
  const acks = batchHeader.producerId(records, 0) >= 0 ? -1 : client.mostly(client.random.pick([-1, 1]), 2);
  if (acks === 2 || (version < 7 && batchHeader.compression(records, 0) === Compression.Zstd))
    client.remark('malformed');
  const { responses } = await client.ask(
    produceApi,
    version,
    { transactionalId, acks, timeoutMs: 20_000, topicData },
    { to: place },
  );
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
  if (errorCode !== ErrorCode.NONE) client.remark('refused');
  if (errorCode === ErrorCode.NONE && acks === 1)
    await eventually(async () => (await endOffset(client, place)) > baseOffset);
  return errorCode === ErrorCode.NONE;
}

export const produce: Action = (client) => {
  const batch = drawBatch(client);
  const flaw = client.mostly('none', 'checksum', 'two batches', 'largest timestamp');
  if (flaw === 'checksum') batch.writeUInt32BE(0, batchHeader.MAGIC_AT + 1);
  if (flaw === 'largest timestamp') batchHeader.setMaxTimestamp(batch, 0, drawTime(client), false);
  return send(
    client,
    client.version(produceApi),
    client.place(),
    flaw === 'two batches' ? Buffer.concat([batch, batch]) : batch,
  );
};

/** Draws an offset up to the end of the partition, or rarely behind it. */
async function drawOffset(client: Client, place: Place): Promise<number> {
  const end = Math.max(0, await endOffset(client, place));
  return client.mostly(client.random.between(0, end), end + 1, -1);
}

export const fetch: Action = async (client) => {
  const place = client.place();
  const { topic, partition } = place;
  const asked = {
    partition,
    fetchOffset: client.chance(40) ? 0 : await drawOffset(client, place),
    currentLeaderEpoch: client.mostly(-1, FUTURE_EPOCH),
    // One batch or all, because compressors differ in their sizes.
    partitionMaxBytes: client.chance(20) ? 1 : 1_000_000,
  };
  const topics = [{ topic, topicId: client.idOf(topic), partitions: [asked] }];
  const request = { maxWaitMs: 0, minBytes: 0, isolationLevel: client.random.below(2), topics };
  const { responses } = await client.ask(fetchApi, client.version(fetchApi), request, {
    to: place,
    view: withoutLaterAborts,
  });
  const answer = responses[0]?.partitions[0];
  if (answer !== undefined && answer.lastStableOffset < answer.logStartOffset) client.remark('before the log start');
};

/** A broker is free to list aborted transactions that begin behind the returned records. */
function withoutLaterAborts(answer: FetchResponse): FetchResponse {
  const trimmed = (partition: FetchResponsePartitionData): FetchResponsePartitionData => {
    const last = batchesOf(partition.records ?? Buffer.alloc(0)).at(-1)?.lastOffset ?? -1;
    const abortedTransactions = partition.abortedTransactions?.filter(({ firstOffset }) => firstOffset <= last) ?? [];
    return { ...partition, abortedTransactions };
  };
  return {
    ...answer,
    responses: answer.responses.map((each) => ({ ...each, partitions: each.partitions.map(trimmed) })),
  };
}

export const listOffsets: Action = async (client) => {
  const place = client.place();
  const version = client.version(listOffsetsApi);
  const timestamp = client.chance(40) ? drawTime(client) : client.mostly(client.random.pick([-1, -2, -3]), -4, -5, -6);
  if (version < (FIRST_VERSIONS.get(timestamp) ?? 0)) client.remark('malformed');
  const partitions = [
    { partitionIndex: place.partition, timestamp, currentLeaderEpoch: client.mostly(-1, FUTURE_EPOCH) },
  ];
  const isolationLevel = version >= 2 ? client.random.below(2) : 0;
  const request = { replicaId: -1, isolationLevel, topics: [{ name: place.topic, partitions }] };
  const { topics } = await client.ask(listOffsetsApi, version, request, { to: place });
  const start = await startOffset(client, place);
  if (start > 0 && topics[0]!.partitions[0]!.offset < start) client.remark('before the log start');
};

export const deleteRecords: Action = async (client) => {
  const place = client.place();
  const partitions = [{ partitionIndex: place.partition, offset: await drawOffset(client, place) }];
  const request = { topics: [{ name: place.topic, partitions }], timeoutMs: 20_000 };
  await client.ask(deleteRecordsApi, client.version(deleteRecordsApi), request, { to: place });
};
