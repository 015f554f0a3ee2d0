import { Producer } from '@platformatic/kafka';
import { existingTopics, findOffsets, type KafkaClient, LATEST } from '../../../client/index.ts';
import type { Compression } from '../../arguments.ts';
import { clientOptions, type GlobalOptions } from '../../connection/session.ts';
import { Progress } from '../../output/progress.ts';
import { type Position, type RecordSource, readBatches, unfinished } from '../../records/partition-reader.ts';
import { type BenchProducer, type Load, type Written, writeRecords } from './bench-write.ts';

/** How long to write when neither a time nor a number of records is given. */
export const DEFAULT_SECONDS = 5;

/** Parameters of a benchmark. */
export interface MeasureOptions extends GlobalOptions {
  readonly seconds?: number;
  readonly records?: number;
  readonly recordSize: number;
  readonly rate?: number;
  readonly acks: number;
  readonly compression: Compression;
}

export interface Read {
  readonly records: number;
  readonly bytes: number;
  readonly seconds: number;
}

export interface Measured {
  readonly written: Written;
  readonly read: Read;
}

/** Writes to the topic, then reads back what was written. Rejects soon after `signal` aborts. */
export async function measure(
  client: KafkaClient,
  topic: string,
  options: MeasureOptions,
  signal: AbortSignal,
): Promise<Measured> {
  const { topicId, partitions } = (await existingTopics(client, [topic]))[0]!;
  const endOffsets = () => findOffsets(client, topic, [...partitions.keys()], LATEST, true);
  const load: Load = {
    topic,
    partitions: partitions.length,
    leaders: new Set(partitions.map(({ leaderId }) => leaderId)).size,
    acks: options.acks,
    recordBytes: options.recordSize,
    seconds: options.seconds ?? (options.records === undefined ? DEFAULT_SECONDS : Number.POSITIVE_INFINITY),
    records: options.records ?? Number.POSITIVE_INFINITY,
    rate: options.rate ?? Number.POSITIVE_INFINITY,
  };
  let starts = await endOffsets();
  const written = await withProducer(options, signal, async (producer) => {
    // Connect first, so that connecting does not count as latency.
    await touch(producer, load);
    starts = await endOffsets();
    const result = await counted('written', (count) => writeRecords(producer, load, count));
    // Brokers process a connection's requests in order, so this acknowledgement covers all earlier ones.
    if (load.acks === 0) await touch(producer, load);
    return result;
  });
  const ends = await endOffsets();
  const touched = load.acks === 0 ? 1 : 0;
  const byLeader = [...Map.groupBy(partitions, ({ leaderId }) => leaderId).values()].map((led) =>
    led.map(({ partitionIndex: partition }): Position => {
      return {
        topic,
        topicId,
        partition,
        offset: starts.get(partition)!.offset,
        endOffset: ends.get(partition)!.offset - touched,
      };
    }),
  );
  const source = { client, bootstrap: options.bootstrap };
  return { written, read: await counted('read', (count) => readBack(source, byLeader, signal, count)) };
}

/** Runs `work` with a producer that is closed when `signal` aborts, so that nothing keeps waiting for a broker. */
async function withProducer<Result>(
  options: MeasureOptions,
  signal: AbortSignal,
  work: (producer: BenchProducer) => Promise<Result>,
): Promise<Result> {
  signal.throwIfAborted();
  const producer: BenchProducer = new Producer({
    ...clientOptions(options),
    compression: options.compression,
    // With acks=0, only the socket provides backpressure.
    handleBackPressure: options.acks === 0,
  });
  const close = (): void => void producer.close();
  signal.addEventListener('abort', close);
  try {
    return await work(producer);
  } finally {
    signal.removeEventListener('abort', close);
    await producer.close();
  }
}

/** Writes a record to each partition and waits for its acknowledgement. */
async function touch(producer: BenchProducer, { topic, partitions, acks }: Load): Promise<void> {
  const messages = Array.from({ length: partitions }, (_, partition) => ({
    topic,
    partition,
    value: Buffer.from('-'),
  }));
  await producer.send({ messages, acks: acks === 0 ? 1 : acks });
}

/** Reads from all leaders concurrently. */
async function readBack(
  source: RecordSource,
  byLeader: readonly (readonly Position[])[],
  signal: AbortSignal,
  onRead: (records: number) => void,
): Promise<Read> {
  const startMs = performance.now();
  let records = 0;
  let bytes = 0;
  const readers = byLeader.map(async (led) => {
    for await (const batch of readBatches(source, unfinished(led))) {
      signal.throwIfAborted();
      records += batch.records.length;
      for (const { value } of batch.records) bytes += value?.length ?? 0;
      onRead(batch.records.length);
    }
  });
  await Promise.all(readers);
  return { records, bytes, seconds: (performance.now() - startMs) / 1_000 };
}

async function counted<Result>(
  verb: string,
  work: (count: (more: number) => void) => Promise<Result>,
): Promise<Result> {
  const progress = new Progress(verb);
  try {
    return await work((more) => progress.count(more));
  } finally {
    progress.end();
  }
}
