import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterMetadata, Consumer, TimeoutError } from '@platformatic/kafka';
import { clientOptions, type GlobalOptions } from '../connection/session.ts';
import { explain } from '../failure.ts';
import { note } from '../output/output.ts';
import { Patience } from './patience.ts';
import type { ConsumedRecord } from './record.ts';
import { EARLIEST } from './topic-facts.ts';

/** Where reading a partition stands; `endOffset` undefined: for ever. */
export interface Position {
  readonly topic: string;
  readonly partition: number;
  offset: bigint;
  readonly endOffset: bigint | undefined;
}

const FETCH_BYTES_MAX = 8 * 1024 * 1024;
const FETCH_WAIT_MS = 500;
const RETRY_MS = 250;
/** A member of a group without partitions looks for new ones so often, milliseconds. */
const IDLE_MS = 100;
const LOG_APPEND_TIME_BIT = 0x08;
const CONTROL_BIT = 0x20;

export type RecordConsumer = Consumer<Buffer, Buffer, Buffer, Buffer>;

/** A batch with records, and where its partition stands: before the batch. */
interface ReadBatch {
  readonly batch: Batch;
  readonly position: Position;
}

/** Nobody leads the partition at present. */
class LeaderlessError extends Error {}

/**
 * Reads partitions from given positions without a group, until each has reached its end or the caller stops iterating. Gives the records
 * of a batch together.
 */
export async function* readPartitions(
  options: GlobalOptions,
  metadata: ClusterMetadata,
  positions: readonly Position[],
): AsyncGenerator<readonly ConsumedRecord[]> {
  for await (const { batch, position } of readBatches(options, metadata, positions)) {
    yield batchRecords(batch, position);
  }
}

/** The same, in whole batches: the first and the last of a partition may have records beyond what was asked for. */
export async function* readBatches(
  options: GlobalOptions,
  metadata: ClusterMetadata,
  positions: readonly Position[],
): AsyncGenerator<ReadBatch> {
  const topics = [...new Set(positions.map((position) => position.topic))];
  yield* fetchBatches(options, metadata, topics, async () => {
    const open = positions.filter(({ offset, endOffset }) => endOffset === undefined || offset < endOffset);
    return open.length === 0 ? undefined : open;
  });
}

/** Reads from the positions that `next` gives before each round, until it gives undefined. Follows partitions to new leaders. */
export async function* fetchBatches(
  options: GlobalOptions,
  metadata: ClusterMetadata,
  topics: readonly string[],
  next: () => Promise<readonly Position[] | undefined>,
): AsyncGenerator<ReadBatch> {
  const consumer: RecordConsumer = new Consumer({
    ...clientOptions(options),
    groupId: 'chronik-cli',
    minBytes: 1,
    maxBytes: FETCH_BYTES_MAX,
    maxWaitTime: FETCH_WAIT_MS,
  });
  try {
    consumer.topics.trackAll(...topics);
    yield* fetchRounds(consumer, metadata, topics, next, options.bootstrap);
  } finally {
    await consumer.close(true);
  }
}

async function* fetchRounds(
  consumer: RecordConsumer,
  metadata: ClusterMetadata,
  topics: readonly string[],
  next: () => Promise<readonly Position[] | undefined>,
  bootstrap: string,
): AsyncGenerator<ReadBatch> {
  let known = metadata;
  const patience = new Patience();
  for (;;) {
    const open = await next();
    if (open === undefined) return;
    if (open.length === 0) {
      await sleep(IDLE_MS);
      patience.succeeded();
      continue;
    }
    let fetched: ReadBatch[];
    try {
      const led = Map.groupBy(open, (position) => leaderOf(known, position));
      const answers = [...led].map(([leader, mine]) => fetchFrom(consumer, known, leader, mine));
      fetched = (await Promise.all(answers)).flat();
      if (fetched.length > 0) patience.succeeded();
    } catch (error) {
      if (hasProperty(error, 'apiId', 'OFFSET_OUT_OF_RANGE') && (await skipDeleted(consumer, open))) continue;
      const advice = patience.failed(performance.now());
      if (!mayPass(error) || advice === 'give up') throw error;
      if (advice === 'tell') note(`${explain(error, bootstrap)}; trying again`);
      await sleep(RETRY_MS);
      known = await consumer.metadata({ topics: [...topics], forceUpdate: true }).catch((failure: unknown) => {
        if (mayPass(failure)) return known;
        throw failure;
      });
      continue;
    }
    for (const { batch, position } of fetched) {
      const beyond = position.endOffset !== undefined && batch.firstOffset >= position.endOffset;
      if (!beyond && (batch.attributes & CONTROL_BIT) === 0) yield { batch, position };
      position.offset = max(position.offset, batch.firstOffset + BigInt(batch.lastOffsetDelta) + 1n);
    }
  }
}

/** Another node may lead soon, or this one be back. */
function mayPass(error: unknown): boolean {
  return error instanceof TimeoutError || error instanceof LeaderlessError || hasProperty(error, 'canRetry', true);
}

/** Whether an error of the client library, or one inside it, has this property. */
export function hasProperty(error: unknown, property: string, value: unknown): boolean {
  const { findBy } = error as { findBy?: (property: string, value: unknown) => unknown };
  return findBy?.call(error, property, value) != null;
}

/** Retention may be faster than the reader. False if no position was below the first record. */
async function skipDeleted(consumer: RecordConsumer, positions: readonly Position[]): Promise<boolean> {
  const topics = [...new Set(positions.map(({ topic }) => topic))];
  const earliest = await consumer.listOffsets({ topics, timestamp: EARLIEST });
  let skipped = false;
  for (const position of positions) {
    const first = earliest.get(position.topic)?.[position.partition] ?? -1n;
    if (position.offset >= first) continue;
    note(`${position.topic}-${position.partition}: the records before offset ${first} were deleted meanwhile`);
    position.offset = first;
    skipped = true;
  }
  return skipped;
}

export function leaderOf(metadata: ClusterMetadata, { topic, partition }: Position): number {
  return metadata.topics.get(topic)?.partitions[partition]?.leader ?? -1;
}

async function fetchFrom(
  consumer: RecordConsumer,
  metadata: ClusterMetadata,
  node: number,
  positions: readonly Position[],
): Promise<ReadBatch[]> {
  if (!metadata.brokers.has(node)) {
    const { topic, partition } = positions[0]!;
    throw new LeaderlessError(`${topic}-${partition} has no leader at present; try again when more nodes are up`);
  }
  const names = [...new Set(positions.map(({ topic }) => topic))];
  const response = await consumer.fetch({
    node,
    topics: names.map((name) => ({
      topicId: metadata.topics.get(name)!.id,
      partitions: positions
        .filter(({ topic }) => topic === name)
        .map(({ partition, offset }) => ({
          partition,
          currentLeaderEpoch: -1,
          fetchOffset: offset,
          lastFetchedEpoch: -1,
          partitionMaxBytes: FETCH_BYTES_MAX,
        })),
    })),
  });
  const found: ReadBatch[] = [];
  for (const { topicId, partitions } of response.responses) {
    for (const { partitionIndex, records: batches } of partitions) {
      const position = positions.find(
        (each) => each.partition === partitionIndex && metadata.topics.get(each.topic)?.id === topicId,
      );
      if (position !== undefined) for (const batch of batches ?? []) found.push({ batch, position });
    }
  }
  return found;
}

type Batch = NonNullable<
  Awaited<ReturnType<RecordConsumer['fetch']>>['responses'][number]['partitions'][number]['records']
>[number];

/** The records of the batch that were asked for. */
export function batchRecords(batch: Batch, { topic, partition, offset: from, endOffset }: Position): ConsumedRecord[] {
  const appendTime = (batch.attributes & LOG_APPEND_TIME_BIT) !== 0;
  const records: ConsumedRecord[] = [];
  for (const record of batch.records) {
    const offset = batch.firstOffset + BigInt(record.offsetDelta);
    if (offset < from || (endOffset !== undefined && offset >= endOffset)) continue;
    records.push({
      topic,
      partition,
      offset,
      timestamp: appendTime ? batch.maxTimestamp : batch.firstTimestamp + record.timestampDelta,
      key: record.key,
      value: record.value,
      headers: record.headers.map(([name, value]) => [name?.toString() ?? '', value] as const),
    });
  }
  return records;
}

export function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
