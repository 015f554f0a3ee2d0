import type { Offset, PartitionLog } from '../../log/index.ts';
import { buildEmptyBatch } from '../../protocol/index.ts';
import type { Term } from '../../raft/index.ts';
import { stamp } from './append-validation.ts';

// Records that are acknowledged from memory (`write.caching`) can be lost after groups have committed their offsets.
// These offsets are never used again: they stay below a ceiling, and a leader that may lack such records continues
// there. The ceiling is a fixed distance above the committed records, so it is durable without a write of its own.

/** Must never be lowered: the leader that cached the records may have run an earlier release. */
export const CACHED_OFFSETS_MAX = 1_000_000;

/** Whether a batch that ends at `lastOffset` may be acknowledged from memory. */
export function isBelowCeiling({ committedOffset }: PartitionLog, lastOffset: Offset): boolean {
  return lastOffset < committedOffset + CACHED_OFFSETS_MAX;
}

/** The empty batch that takes a new leader's log past every ceiling of its predecessors. */
export function batchToCeiling({ logEndOffset }: PartitionLog, term: Term): Buffer {
  const batch = buildEmptyBatch(logEndOffset, logEndOffset + CACHED_OFFSETS_MAX);
  stamp(batch, logEndOffset, term);
  return batch;
}
