import { intactBatches, type PlannedPartition, type RecoveryPlan } from '../../cluster/index.ts';
import {
  type StoredLog,
  StoredProgress,
  StoredTransactions,
  type TransactionOutcome,
} from '../../coordinator/index.ts';
import type { ActiveProducer, Offset, TimestampMs } from '../../log/index.ts';
import { coordinatorTopics, LINK_SOURCE, TRANSACTION_STATE } from '../../metadata/index.ts';
import { buildEmptyBatch, buildTransactionMarker } from '../../protocol/index.ts';
import { offsetsToSkip } from '../../recovery-points/index.ts';

/** A group that is further ahead of its partition has committed a wrong offset. It is out of range, and is told so. */
const GROUP_LEAD_MAX = 2 ** 31 - 1;
/** Highest plausible group offset for a log that may lack any number of records; no partition ever reaches it. */
const GROUP_OFFSET_MAX = 2 ** 48;

/** What a recovery appends to a log, so that it agrees with logs that end at other moments. */
export interface LogEnding {
  /** All transactions that are open in the log. */
  readonly transactions: readonly TransactionOutcome[];
  /** The offset of the next record, if lost records may have had the offsets after the log's end. */
  readonly continuesAt: Offset | undefined;
  readonly batches: readonly Buffer[];
}

/** Has only the partitions that need an ending. */
export type LogEndings = ReadonlyMap<PlannedPartition, LogEnding>;

/** Compares the surviving logs with those of the coordinators. Changes nothing. Rejects with LogError. */
export async function planEndings({ partitions, state }: RecoveryPlan, nowMs: TimestampMs): Promise<LogEndings> {
  const own = partitions.filter(({ topic, condition }) => {
    const { configs } = state.topic(topic)!;
    // Copies get the missing records again from their source, with the same offsets.
    const isCopy = configs.has(LINK_SOURCE) || (configs.get('remote.source') ?? '') !== '';
    return !isCopy && condition !== 'damaged';
  });
  const progress = new StoredProgress();
  const stored = new StoredTransactions(own.flatMap(openProducers));
  for (const partition of own) {
    const { topic, log } = partition;
    if (log === undefined || !coordinatorTopics.has(topic)) continue;
    for await (const buffer of intactBatches(log)) {
      if (topic === TRANSACTION_STATE) stored.add(storedLog(partition), log.committedOffset, buffer);
      else progress.add(topic, buffer);
    }
  }
  const endings = own.map((partition) => {
    const firstOffset = state.firstHead(partition.topicId, partition.partition)?.endOffset ?? 0;
    return [partition, endingOf(partition, firstOffset, progress, stored, nowMs)] as const;
  });
  return new Map(endings.filter(([, { batches }]) => batches.length > 0));
}

/** `firstOffset`: where the partition began, if it continues another log. */
function endingOf(
  partition: PlannedPartition,
  firstOffset: Offset,
  progress: StoredProgress,
  stored: StoredTransactions,
  timestampMs: TimestampMs,
): LogEnding {
  if (partition.topic === TRANSACTION_STATE) {
    return { transactions: [], continuesAt: undefined, batches: stored.tombstones(partition.partition, timestampMs) };
  }
  const transactions = stored
    .outcomesIn(storedLog(partition), openProducers(partition))
    .map((outcome) =>
      partition.rebuiltProducers?.wasCommitted(outcome.producer) ? { ...outcome, commits: true } : outcome,
    );
  const markers = transactions.map(({ producer: { producerId, producerEpoch, coordinatorEpoch }, commits }) =>
    buildTransactionMarker({
      // Coordinators assign only safe integers.
      producerId: Number(producerId),
      producerEpoch,
      coordinatorEpoch: Math.max(coordinatorEpoch, 0),
      committed: commits,
      timestampMs,
    }),
  );
  const endOffset = partition.endOffset + markers.length;
  const isRecent = partition.condition === 'complete' || partition.condition === 'in-sync';
  const readTo = progress.furthestOffset(partition, isRecent ? endOffset + GROUP_LEAD_MAX : GROUP_OFFSET_MAX);
  const knownEnd = Math.max(endOffset, readTo, firstOffset);
  const lostEpochs = partition.leaderEpoch - (partition.log?.lastTerm ?? 0);
  const continuesAt = knownEnd + (mayLackOffsets(partition) ? offsetsToSkip(lostEpochs) : 0);
  if (continuesAt === endOffset) return { transactions, continuesAt: undefined, batches: markers };
  return { transactions, continuesAt, batches: [...markers, buildEmptyBatch(endOffset, continuesAt)] };
}

/** Nobody stores offsets of the coordinators' topics. */
function mayLackOffsets({ topic, condition, wasCaching }: PlannedPartition): boolean {
  return !coordinatorTopics.has(topic) && (condition !== 'complete' || wasCaching === true);
}

function openProducers({ log, rebuiltProducers }: PlannedPartition): readonly ActiveProducer[] {
  return (rebuiltProducers?.producers() ?? log?.producers.list() ?? []).filter(
    ({ currentTxnStartOffset }) => currentTxnStartOffset !== -1,
  );
}

function storedLog({ topic, topicId, partition, condition, damage }: PlannedPartition): StoredLog {
  return { topic, topicId, partition, isComplete: condition === 'complete' && damage === undefined };
}
