import { batchHeader, RecordsError, readControlRecord, validateBatch } from '../../protocol/index.ts';
import { type AbortedTransaction, adoptBatch, EMPTY_LEDGER, TransactionTracker } from '../../recovery-points/index.ts';
import type { SourceEpoch } from './source-epochs.ts';
import { invalidBatch, oldFormat, type Stop, truncated } from './stop.ts';

/**
 * Sequence number that marks the mirrored batches of an aborted transaction. No producer continues a mirrored sequence,
 * so the field is free. Every replica thus knows how an open transaction ended at the source, even if mirroring stops
 * before its marker.
 */
export const ABORTED_SEQUENCE = -1;

/** Size of offset, length, leader epoch and magic, which all message formats share. */
const COMMON_HEADER_BYTES = 17;

export interface SourceBatches {
  /** The batches, ready to append. */
  readonly batches: Buffer[];
  readonly epochs: SourceEpoch[];
  /** Why mirroring must stop after `batches`. */
  stop?: Stop;
}

/**
 * Checks and adopts the batches of a fetch response, in place, for a log that ends at `endOffset`. As a follower does,
 * it checks the checksums and leaves the records compressed. Yields after each batch.
 */
export function* readBatches(
  result: SourceBatches,
  records: Buffer,
  aborted: readonly AbortedTransaction[],
  { endOffset, batchBytesMax }: { readonly endOffset: number; readonly batchBytesMax: number },
): Generator<void> {
  const tracker = new TransactionTracker(EMPTY_LEDGER);
  tracker.expect(aborted);
  let next = endOffset;
  for (let at = 0; records.length - at >= COMMON_HEADER_BYTES;) {
    const sizeBytes = batchHeader.sizeBytes(records, at);
    const baseOffset = batchHeader.baseOffset(records, at);
    const magic = batchHeader.magic(records, at);
    // A broker may end a response with part of a batch.
    if (sizeBytes > records.length - at) return;
    const batch = records.subarray(at, at + sizeBytes);
    const stop = magic === 0 || magic === 1 ? oldFormat(next) : faultOf(records, at, next, batchBytesMax);
    if (stop !== undefined) {
      result.stop = stop;
      return;
    }
    at += sizeBytes;
    const lastOffset = batchHeader.lastOffset(batch, 0);
    if (lastOffset < endOffset) continue;
    if (baseOffset < next) {
      // Batches keep their bounds, even in compaction, so this is not the log that was mirrored.
      result.stop = next === endOffset ? truncated(baseOffset) : invalidBatch(baseOffset, 'its offsets do not ascend');
      return;
    }
    const epoch = batchHeader.partitionLeaderEpoch(batch, 0);
    if (epoch !== result.epochs.at(-1)?.[0]) result.epochs.push([epoch, baseOffset, false]);
    tracker.add(batch, 0);
    const isAborted = tracker.isAborting(batchHeader.producerId(batch, 0));
    const sequence = batchHeader.baseSequence(batch, 0);
    const marked = isAborted ? ABORTED_SEQUENCE : Math.max(0, sequence);
    result.batches.push(adoptBatch(batch, batchHeader.isControl(batch, 0) ? sequence : marked));
    next = lastOffset + 1;
    yield;
  }
}

function faultOf(records: Buffer, at: number, offset: number, batchBytesMax: number): Stop | undefined {
  try {
    const sizeBytes = validateBatch(records, at, records.length);
    if (batchHeader.isControl(records, at) && batchHeader.recordsCount(records, at) > 0) readControlRecord(records, at);
    if (batchHeader.lastOffsetDelta(records, at) < 0 || !Number.isSafeInteger(batchHeader.lastOffset(records, at) + 1))
      return invalidBatch(offset, 'its offsets are not valid');
    if (sizeBytes <= batchBytesMax) return undefined;
    return invalidBatch(
      offset,
      `it has ${sizeBytes} bytes, more than segment.bytes of the copy; raise that at the source`,
    );
  } catch (error) {
    if (!(error instanceof RecordsError)) throw error;
    return invalidBatch(offset, `${error.message}; check the log of the source`);
  }
}

/**
 * The first offset from `from` on that the batch, or the gap before it, has no record for; undefined if there is none.
 */
export function firstHole(batch: Buffer, from: number): number | undefined {
  const baseOffset = batchHeader.baseOffset(batch, 0);
  if (baseOffset > from) return from;
  return batchHeader.recordsCount(batch, 0) <= batchHeader.lastOffsetDelta(batch, 0) ? baseOffset : undefined;
}
