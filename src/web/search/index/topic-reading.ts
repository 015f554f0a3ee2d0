// What the look-up thread needs to read a topic: from the store where it has one, and otherwise from the log.

import { batchRecords, eachRecord, Fetcher, type KafkaClient, KafkaError } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { ErrorCode, iterateBatches, type KafkaRecord } from '../../../protocol/index.ts';
import { readBatches, type ScanRange, type ScanSource } from '../../scan/index.ts';
import { logRecords } from '../../store/index.ts';
import { type LookUp, type PartReader, type ReaderTools, readParts } from './part-reader.ts';

/** Offsets of a topic that may have no store. */
export interface KeyLookUp extends LookUp {
  readonly topicId: string;
  readonly source: ScanSource;
}

export interface KeyTools extends ReaderTools {
  /** With the user's credentials. */
  readonly kafka: KafkaClient;
  /** That of the topic. */
  readonly decoder: Decoder;
  readonly onProblem: (message: string) => void;
}

/** The store only saves time, so after an error it counts as empty. */
export async function fromStore<Result>(
  lookUp: LookUp,
  tools: KeyTools,
  work: (reader: PartReader) => Promise<Result>,
): Promise<Result> {
  try {
    return await readParts(lookUp, tools, work);
  } catch (error) {
    tools.onProblem(
      `the index of ${lookUp.topic} gives no answer, so the topic is scanned: ${(error as Error).message}`,
    );
    return readParts({ ...lookUp, partitions: [] }, tools, work);
  }
}

/** The committed records of a range, a batch at a time. Throws KafkaError, also if some cannot be read yet. */
export async function* fromLog(
  { topic, topicId, source, stop }: KeyLookUp,
  { partition, from, to }: ScanRange,
  { kafka }: KeyTools,
): AsyncGenerator<Iterable<KafkaRecord>, void> {
  const flushedOffset = source.flushedOffsets?.[partition] ?? -1;
  const own = { topic, topicId, partition, dataDir: source.dataDir, flushedOffset };
  const assertWanted = (): void => {
    if (Atomics.load(stop, 0) !== 0) throw new Error('the request has ended');
  };
  const stable = Math.max(from, Math.min(to, source.held?.get(partition)?.from ?? to));
  let reached = from;
  for await (const { records, next } of logRecords(
    { network: kafka, fetcher: new Fetcher(kafka) },
    own,
    from,
    stable,
  )) {
    assertWanted();
    yield records;
    reached = next;
  }
  if (reached < stable)
    throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE, 'its leader is new', `${topic}-${partition}`);
  if (stable === to) return;
  for await (const batches of readBatches(source, { topic, partition }, stable, to)) {
    assertWanted();
    for (const at of iterateBatches(batches)) yield eachRecord(batchRecords(batches, at, stable, to));
  }
}
