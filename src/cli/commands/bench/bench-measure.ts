import { type Admin, type ClusterMetadata, Producer } from '@platformatic/kafka';
import type { Compression } from '../../arguments.ts';
import { clientOptions, type GlobalOptions } from '../../connection/session.ts';
import { Progress } from '../../output/progress.ts';
import { leaderOf, type Position, readBatches } from '../../records/partition-reader.ts';
import { indexes, LATEST, offsetsAt, topicMetadata } from '../../records/topic-facts.ts';
import { type BenchProducer, type Load, type Written, writeRecords } from './bench-write.ts';

/** How long to write when neither a time nor a number of records is given. */
export const DEFAULT_SECONDS = 5;

/** What to measure with. */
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

/** Writes to the topic, then reads back what was written. Fails soon after the signal. */
export async function measure(
  admin: Admin,
  topic: string,
  options: MeasureOptions,
  signal: AbortSignal,
): Promise<Measured> {
  const metadata = await topicMetadata(admin, [topic]);
  const { partitions } = metadata.topics.get(topic)!;
  const asked = new Map([[topic, indexes(partitions.length)]]);
  const load: Load = {
    topic,
    partitions: partitions.length,
    leaders: new Set(partitions.map(({ leader }) => leader)).size,
    acks: options.acks,
    recordBytes: options.recordSize,
    seconds: options.seconds ?? (options.records === undefined ? DEFAULT_SECONDS : Number.POSITIVE_INFINITY),
    records: options.records ?? Number.POSITIVE_INFINITY,
    rate: options.rate ?? Number.POSITIVE_INFINITY,
  };
  let starts = new Map<string, bigint>();
  const written = await withProducer(options, signal, async (producer) => {
    // So that connecting does not count as latency.
    await touch(producer, load);
    starts = await offsetsAt(admin, asked, LATEST);
    const result = await counted('written', (count) => writeRecords(producer, load, count));
    // Brokers take the requests of a connection in turn: once these are acknowledged, all before them were taken.
    if (load.acks === 0) await touch(producer, load);
    return result;
  });
  const ends = await offsetsAt(admin, asked, LATEST);
  const touched = load.acks === 0 ? 1n : 0n;
  const positions = indexes(partitions.length).map((partition): Position => {
    const key = `${topic}:${partition}`;
    return { topic, partition, offset: starts.get(key) ?? 0n, endOffset: (ends.get(key) ?? 0n) - touched };
  });
  return { written, read: await counted('read', (count) => readBack(options, metadata, positions, signal, count)) };
}

/** A producer that the signal closes, so that nothing waits for a broker any more. */
async function withProducer<Result>(
  options: MeasureOptions,
  signal: AbortSignal,
  work: (producer: BenchProducer) => Promise<Result>,
): Promise<Result> {
  signal.throwIfAborted();
  const producer: BenchProducer = new Producer({
    ...clientOptions(options),
    compression: options.compression,
    // Without acknowledgements it is the socket that says when there is room for more.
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
  const messages = indexes(partitions).map((partition) => ({ topic, partition, value: Buffer.from('-') }));
  await producer.send({ messages, acks: acks === 0 ? 1 : acks });
}

/** Reads from all leaders at a time. */
async function readBack(
  options: MeasureOptions,
  metadata: ClusterMetadata,
  positions: readonly Position[],
  signal: AbortSignal,
  onRead: (records: number) => void,
): Promise<Read> {
  const startMs = performance.now();
  let records = 0;
  let bytes = 0;
  const leaders = Map.groupBy(positions, (position) => leaderOf(metadata, position));
  const readers = [...leaders.values()].map(async (led) => {
    for await (const { batch } of readBatches(options, metadata, led)) {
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
