import type { PartitionLog, TimestampMs } from '../../log/index.ts';
import { decodeEventBatches, MetadataState } from '../../metadata/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';

const READ_BYTES = 1_048_576;

export interface StoredMetadata {
  readonly state: MetadataState;
  /** Time of the newest event. */
  readonly changedMs: TimestampMs;
}

/** Applies a whole log of `__meta`, committed or not, without changing it. Rejects with LogError or ClusterError. */
export async function readStoredMetadata(log: PartitionLog): Promise<StoredMetadata> {
  const state = new MetadataState();
  const endOffset = log.logEndOffset;
  let changedMs = -1;
  let isAtStart = true;
  let offset = log.logStartOffset;
  while (offset < endOffset) {
    const read = await log.read({ offset, endOffset, bytesMax: READ_BYTES, atLeastOneBatch: true });
    try {
      for (const { event, snapshot } of decodeEventBatches(read.buffers, offset)) {
        // Snapshots count only at the start of a log.
        if (!snapshot) isAtStart = false;
        if (!snapshot || isAtStart) state.apply(event);
      }
      for (const buffer of read.buffers) {
        for (const at of iterateBatches(buffer)) changedMs = batchHeader.maxTimestamp(buffer, at);
      }
      offset = read.nextOffset;
    } finally {
      read.release();
    }
  }
  return { state, changedMs };
}
