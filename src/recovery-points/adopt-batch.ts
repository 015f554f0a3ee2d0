import { batchHeader, buildBatch } from '../protocol/index.ts';

const NONE = -1;
/**
 * Added to the producer ids of another cluster, again with each further transfer. The ids that a cluster allocates
 * itself stay below this value.
 */
const FOREIGN_PRODUCERS = 2 ** 46;

/**
 * Adapts a batch of another cluster for storage here, possibly in place. Its producer id must not collide with a local
 * one: a new producer with that id would have its first records rejected or, worse, dropped as duplicates. Consumers
 * need producer ids only for transactions, so other batches lose theirs. `sequence`: the base sequence for a
 * transactional batch.
 */
export function adoptBatch(batch: Buffer, sequence = batchHeader.baseSequence(batch, 0)): Buffer {
  if (batchHeader.recordsCount(batch, 0) === 0) {
    // An empty batch left by compaction; only its offsets must be kept.
    const baseOffset = batchHeader.baseOffset(batch, 0);
    return buildBatch([], { baseOffset, lastOffsetDelta: batchHeader.lastOffsetDelta(batch, 0) });
  }
  // This log may still have the values that the tombstones delete, so their retention begins again.
  if (batchHeader.hasDeleteHorizon(batch, 0)) batchHeader.clearDeleteHorizon(batch, 0);
  const id = batchHeader.exactProducerId(batch, 0);
  if (id === NONE) return batch;
  if (!batchHeader.isTransactional(batch, 0)) {
    batchHeader.setProducer(batch, 0, NONE, NONE, NONE);
    return batch;
  }
  const adopted = Number(id) + FOREIGN_PRODUCERS;
  if (Number.isSafeInteger(adopted))
    batchHeader.setProducer(batch, 0, adopted, batchHeader.producerEpoch(batch, 0), sequence);
  return batch;
}

/** Whether two producer ids are the same, apart from what transfers between clusters have added. */
export function isSameProducer(one: number, other: number): boolean {
  return one % FOREIGN_PRODUCERS === other % FOREIGN_PRODUCERS;
}

/** Whether a producer id is that of an adopted batch. */
export function isAdopted(producerId: number): boolean {
  return producerId >= FOREIGN_PRODUCERS;
}
