import {
  existingTopics,
  findOffsets,
  type KafkaClient,
  LATEST,
  type ReadNetwork,
  type TopicPartition,
} from '../../client/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import type { SearchablePartition } from '../api/index.ts';
import { PartitionReader } from './reading/partition-reader.ts';
import { readAside } from './reading/segment-file.ts';
import { withClient } from './shared-client.ts';
import type { Held, ScanRange, ScanSource } from './types.ts';

interface BatchesPartition extends TopicPartition {
  /** Includes batches of open and aborted transactions, up to the high watermark. */
  readonly readUncommitted?: boolean;
}

export type KnownPartition = Pick<SearchablePartition, 'topic' | 'topicId' | 'partition' | 'flushedOffset'> &
  Pick<ScanSource, 'dataDir'>;

/**
 * Reads the record batches of [from, to), oldest first, as raw bytes: each buffer has one or many whole batches (see
 * iterateBatches) and belongs to the caller. The first may begin before `from`, the last may end after `to`. As for a
 * consumer with read_committed, there are no control batches and none of aborted transactions, and nothing that is not
 * committed. Records that were deleted are left out. Throws KafkaError.
 */
export function readBatches(
  source: ScanSource,
  partition: BatchesPartition,
  from: number,
  to: number,
  signal?: AbortSignal,
): AsyncGenerator<Buffer, void> {
  return withClient(source, (kafka) => readWith(kafka, source, partition, from, to, signal));
}

/** Shortens a range that ends within a batch without records, with which a recovery skips a billion offsets. */
export async function beforeGap(
  source: ScanSource,
  topic: string,
  range: ScanRange,
  signal: AbortSignal,
): Promise<ScanRange> {
  const { partition, from, to } = range;
  if (from >= to) return range;
  for await (const batches of readBatches(source, { topic, partition }, to - 1, to, signal))
    if (batchHeader.recordsCount(batches, 0) === 0)
      return { ...range, to: Math.max(from, Math.min(to, batchHeader.baseOffset(batches, 0))) };
  return range;
}

async function* readWith(
  kafka: KafkaClient,
  source: ScanSource,
  { topic, partition, readUncommitted = false }: BatchesPartition,
  from: number,
  to: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<Buffer, void> {
  const [[description], ends] = await Promise.all([
    existingTopics(kafka, [topic]),
    findOffsets(kafka, topic, [partition], LATEST, readUncommitted),
  ]);
  const held = source.held?.get(partition);
  const end = held?.to ?? ends.get(partition)!.offset;
  const read = { topic, topicId: description!.topicId, partition, readUncommitted, held };
  const local = { dataDir: source.dataDir, flushedOffset: source.flushedOffsets?.[partition] ?? -1 };
  yield* readRange(kafka, { ...read, ...local }, from, Math.min(to, end), signal);
}

/**
 * As `readBatches`, for a known topic id and a range that ends at or before the last stable offset. `onLogStart` is
 * called before each buffer and at the end: records before its offset may have been left out because they are deleted.
 */
export function readCommittedRange(
  network: ReadNetwork,
  partition: KnownPartition,
  from: number,
  to: number,
  signal: AbortSignal | undefined,
  onLogStart?: (offset: number) => void,
): AsyncGenerator<Buffer, void> {
  return readRange(network, partition, from, to, signal, onLogStart);
}

async function* readRange(
  network: ReadNetwork,
  {
    topic,
    topicId,
    partition,
    dataDir,
    flushedOffset,
    readUncommitted = false,
    held,
  }: KnownPartition & BatchesPartition & { readonly held?: Held | undefined },
  from: number,
  to: number,
  signal: AbortSignal | undefined,
  onLogStart?: (offset: number) => void,
): AsyncGenerator<Buffer, void> {
  const reader = new PartitionReader(
    network,
    { topic, topicId, partition, readUncommitted, held },
    { from, to },
    dataDir === null ? undefined : { dataDir, flushedOffset, read: readAside, reusesBuffers: false },
  );
  try {
    for (;;) {
      signal?.throwIfAborted();
      const piece = await reader.next();
      if (piece === undefined) break;
      for (const view of piece.views)
        for await (const batches of intact(reader, view)) {
          onLogStart?.(reader.logStartOffset);
          yield batches;
        }
    }
    onLogStart?.(reader.logStartOffset);
  } finally {
    reader.close();
  }
}

/**
 * Replaces batches that are damaged in a file by those of the leader, and leaves out those that were deleted meanwhile.
 */
async function* intact(reader: PartitionReader, batches: Buffer): AsyncGenerator<Buffer, void> {
  let from = 0;
  for (const at of iterateBatches(batches)) {
    const isThere = batchHeader.lastOffset(batches, at) >= reader.logStartOffset;
    if (isThere && batchHeader.hasValidCrc(batches, at)) continue;
    if (at > from) yield batches.subarray(from, at);
    from = at + batchHeader.sizeBytes(batches, at);
    if (!isThere) continue;
    const again = await reader.readAgain(batchHeader.baseOffset(batches, at));
    if (again.length > 0) yield again;
  }
  if (from < batches.length) yield batches.subarray(from);
}
