import {
  DamagedRecordsError,
  LogError,
  type Offset,
  type PartitionLog,
  type ProducerStateRebuild,
  type TimestampMs,
} from '../../log/index.ts';
import { decodeEventBatches, MetadataState } from '../../metadata/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';

const READ_BYTES = 1_048_576;

export interface StoredMetadata {
  readonly state: MetadataState;
  /** Time of the newest event. */
  readonly changedMs: TimestampMs;
}

/** Reads a whole log, committed or not. The buffers are valid until the next step. Rejects with LogError. */
async function* storedBatches(
  log: PartitionLog,
  from = log.logStartOffset,
): AsyncIterable<{ readonly offset: Offset; readonly buffers: readonly Buffer[] }> {
  const endOffset = log.logEndOffset;
  for (let offset = from; offset < endOffset;) {
    const read = await log.read({ offset, endOffset, bytesMax: READ_BYTES, atLeastOneBatch: true });
    try {
      yield { offset, buffers: read.buffers };
      offset = read.nextOffset;
    } finally {
      read.release();
    }
  }
}

/** As `storedBatches`, but passes over damaged batches. */
export async function* intactBatches(log: PartitionLog): AsyncIterable<Buffer> {
  for (let from = log.logStartOffset; ;) {
    try {
      for await (const { buffers } of storedBatches(log, from)) yield* buffers;
      return;
    } catch (error) {
      const damaged = log.damage.ranges.find(({ toOffset }) => toOffset > from);
      if (!(error instanceof DamagedRecordsError) || damaged === undefined) throw error;
      from = damaged.toOffset;
    }
  }
}

/**
 * The producers and transactions that follow from the batches of a log, if its state may differ and they can all be
 * read. Changes nothing. Rejects with LogError.
 */
export async function rebuildProducers(log: PartitionLog): Promise<ProducerStateRebuild | undefined> {
  const rebuild = log.beginProducerRebuild();
  if (rebuild === undefined) return undefined;
  try {
    for await (const { buffers } of storedBatches(log, rebuild.startOffset)) {
      for (const buffer of buffers) {
        for (const at of iterateBatches(buffer)) {
          rebuild.add(buffer.subarray(at, at + batchHeader.sizeBytes(buffer, at)));
        }
      }
    }
    return rebuild;
  } catch (error) {
    if (error instanceof LogError && error.reason === 'damaged') return undefined;
    throw error;
  }
}

/** Applies a whole log of `__meta` without changing it. Rejects with LogError or ClusterError. */
export async function readStoredMetadata(log: PartitionLog): Promise<StoredMetadata> {
  const state = new MetadataState();
  let changedMs = -1;
  let isAtStart = true;
  for await (const { offset, buffers } of storedBatches(log)) {
    for (const { event, snapshot } of decodeEventBatches(buffers, offset)) {
      // Snapshots count only at the start of a log.
      if (!snapshot) isAtStart = false;
      if (!snapshot || isAtStart) state.apply(event);
    }
    for (const buffer of buffers) {
      for (const at of iterateBatches(buffer)) changedMs = batchHeader.maxTimestamp(buffer, at);
    }
  }
  return { state, changedMs };
}
