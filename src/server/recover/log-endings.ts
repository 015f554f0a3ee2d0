import { type PlannedPartition, type RecoveryPlan, storedBatches } from '../../cluster/index.ts';
import { StoredProgress } from '../../coordinator/index.ts';
import type { ActiveProducer, Offset, TimestampMs } from '../../log/index.ts';
import { coordinatorTopics, LINK_SOURCE } from '../../metadata/index.ts';
import { buildEmptyBatch, buildTransactionMarker } from '../../protocol/index.ts';

/** The most offsets that one batch can take. A group that is further ahead is out of range, and is told so. */
const SKIPPED_OFFSETS_MAX = 2 ** 31 - 1;

/** What a recovery appends to a log that has less than the coordinators know of. */
export interface LogEnding {
  /** Producers with an open transaction that no coordinator would end. */
  readonly aborted: readonly ActiveProducer[];
  /** The offset of the next record. A group that has committed it would skip new records with lower offsets. */
  readonly nextOffset: Offset;
  readonly batches: readonly Buffer[];
}

/** Has only the partitions that need an ending. */
export type LogEndings = ReadonlyMap<PlannedPartition, LogEnding>;

/** Compares the surviving logs with those of the coordinators. Changes nothing. Rejects with LogError. */
export async function planEndings({ partitions, state }: RecoveryPlan, nowMs: TimestampMs): Promise<LogEndings> {
  const progress = new StoredProgress();
  for (const { topic, log } of partitions) {
    if (log === undefined || !coordinatorTopics.has(topic)) continue;
    for await (const { buffers } of storedBatches(log)) for (const buffer of buffers) progress.add(topic, buffer);
  }
  const endings = new Map<PlannedPartition, LogEnding>();
  for (const partition of partitions) {
    const { configs } = state.topic(partition.topic)!;
    // Copies get the missing records again from their source, with the same offsets.
    const isCopy = configs.has(LINK_SOURCE) || (configs.get('remote.source') ?? '') !== '';
    if (isCopy || partition.condition === 'damaged') continue;
    const ending = endingOf(partition, progress, nowMs);
    if (ending.batches.length > 0) endings.set(partition, ending);
  }
  return endings;
}

function endingOf(partition: PlannedPartition, progress: StoredProgress, timestampMs: TimestampMs): LogEnding {
  const aborted = (partition.log?.producers.list() ?? []).filter(
    (producer) => producer.currentTxnStartOffset !== -1 && !progress.isCoordinated(partition, producer),
  );
  const batches = aborted.map(({ producerId, producerEpoch, coordinatorEpoch }) =>
    buildTransactionMarker({
      // Coordinators assign only safe integers.
      producerId: Number(producerId),
      producerEpoch,
      coordinatorEpoch: Math.max(coordinatorEpoch, 0),
      committed: false,
      timestampMs,
    }),
  );
  const endOffset = partition.endOffset + batches.length;
  const nextOffset = progress.furthestOffset(partition);
  if (nextOffset <= endOffset || nextOffset - endOffset > SKIPPED_OFFSETS_MAX) {
    return { aborted, nextOffset: endOffset, batches };
  }
  return { aborted, nextOffset, batches: [...batches, buildEmptyBatch(endOffset, nextOffset)] };
}
