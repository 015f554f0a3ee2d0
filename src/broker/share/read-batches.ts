import type { AbortedTransaction, LogRead } from '../../log/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import type { AcquiredRecords, ReadBatch } from './state/acquisition.ts';

/** A batch with its position in a buffer of the log. */
export interface PlacedBatch extends ReadBatch {
  readonly buffer: Buffer;
  readonly from: number;
  readonly to: number;
}

/** Whether some batches of a read belong to a transaction. */
export function isTransactional({ buffers }: LogRead): boolean {
  for (const buffer of buffers) {
    for (const at of iterateBatches(buffer)) if (batchHeader.isTransactional(buffer, at)) return true;
  }
  return false;
}

/** Finds the batches of a read. Markers and empty batches are hidden, and so are the given aborted transactions. */
export function readBatches({ buffers }: LogRead, aborted: readonly AbortedTransaction[]): PlacedBatch[] {
  const batches: PlacedBatch[] = [];
  const starting = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  const producers = new Set<number | bigint>();
  for (const buffer of buffers) {
    for (const at of iterateBatches(buffer)) {
      const last = batchHeader.lastOffset(buffer, at);
      while (starting.length > 0 && starting[0]!.firstOffset <= last) producers.add(starting.shift()!.producerId);
      const isMarker = batchHeader.isControl(buffer, at);
      const producerId = producers.size === 0 ? -1 : batchHeader.exactProducerId(buffer, at);
      const isAborted = producers.has(producerId) && batchHeader.isTransactional(buffer, at);
      // A producer has one transaction at a time, so this marker ends the aborted one.
      if (isMarker) producers.delete(producerId);
      batches.push({
        first: batchHeader.baseOffset(buffer, at),
        last,
        isHidden: isMarker || isAborted || batchHeader.recordsCount(buffer, at) === 0,
        buffer,
        from: at,
        to: at + batchHeader.sizeBytes(buffer, at),
      });
    }
  }
  return batches;
}

/** Returns the batches that contain acquired records, as views of the log's buffers. */
export function recordsOf(batches: readonly PlacedBatch[], acquired: readonly AcquiredRecords[]): Buffer[] {
  const views: Buffer[] = [];
  let next = 0;
  let open: { buffer: Buffer; from: number; to: number } | undefined;
  const close = (): void => {
    if (open !== undefined) views.push(open.buffer.subarray(open.from, open.to));
  };
  for (const { buffer, first, last, from, to } of batches) {
    while (next < acquired.length && acquired[next]!.lastOffset < first) next++;
    if (next === acquired.length) break;
    if (acquired[next]!.firstOffset > last) continue;
    if (open?.buffer === buffer && open.to === from) open.to = to;
    else {
      close();
      open = { buffer, from, to };
    }
  }
  close();
  return views;
}
