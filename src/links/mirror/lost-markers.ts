import { batchHeader, buildEmptyBatch, isAbortMarker } from '../../protocol/index.ts';
import { ABORTED_SEQUENCE } from './source-batches.ts';

/** A transaction that is open at the end of the mirror. */
export interface OpenTransaction {
  readonly producerId: number;
  /** Whether the source aborted the transaction. */
  readonly isAborted: boolean;
  /** A marker that ends the transaction with the source's outcome. */
  readonly marker: Buffer;
}

/**
 * Adds markers to the batches after offset `from`, for open transactions whose own marker may have been removed. Such a
 * transaction would stay open, or get the outcome of its producer's next one. Each marker needs an offset without a
 * record; returns undefined if there are too few. A transaction that continues after its added marker has the same
 * outcome in both parts.
 */
export function withLostMarkers(
  batches: readonly Buffer[],
  from: number,
  open: readonly OpenTransaction[],
): readonly Buffer[] | undefined {
  const firstUnused = firstUnusedOffset(batches, from);
  if (firstUnused === undefined) return batches;
  const byProducer = Map.groupBy(batches, (batch) => batchHeader.producerId(batch, 0));
  const due = open
    .flatMap(({ producerId, isAborted, marker }) => {
      const next = byProducer.get(producerId)?.[0];
      if (next === undefined) return [{ marker, before: Number.MAX_SAFE_INTEGER }];
      const before = batchHeader.baseOffset(next, 0);
      return before < firstUnused || isOfAborted(next) === isAborted ? [] : [{ marker, before }];
    })
    .sort((a, b) => a.before - b.before);
  const result: Buffer[] = [];
  let offset = from;
  for (const batch of batches) {
    const [base, end] = [batchHeader.baseOffset(batch, 0), batchHeader.lastOffset(batch, 0) + 1];
    for (const { marker, before } of due.splice(0, (isEmpty(batch) ? end : base) - offset)) {
      if (offset >= before) return undefined;
      batchHeader.setBaseOffset(marker, 0, offset++);
      result.push(marker);
    }
    if (offset <= base) result.push(batch);
    else if (offset < end) result.push(buildEmptyBatch(offset, end));
    offset = end;
  }
  return due.length === 0 ? result : undefined;
}

function firstUnusedOffset(batches: readonly Buffer[], from: number): number | undefined {
  let offset = from;
  for (const batch of batches) {
    if (batchHeader.baseOffset(batch, 0) > offset || isEmpty(batch)) return offset;
    offset = batchHeader.lastOffset(batch, 0) + 1;
  }
  return undefined;
}

/** Whether a batch has no records; Kafka's compaction can leave a marker's batch empty. */
function isEmpty(batch: Buffer): boolean {
  return batchHeader.recordsCount(batch, 0) === 0;
}

function isOfAborted(batch: Buffer): boolean {
  return batchHeader.isControl(batch, 0)
    ? isAbortMarker(batch, 0)
    : batchHeader.baseSequence(batch, 0) === ABORTED_SEQUENCE;
}
