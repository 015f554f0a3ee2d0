import type { Offset } from '../../log/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import {
  type AbortedTransaction,
  CLOCK_SKEW_MS,
  EMPTY_LEDGER,
  type Ledger,
  lastWriteMs,
  TransactionTracker,
} from '../../recovery-points/index.ts';
import { decodeSegmentIndex, type RemoteSegment } from '../format/index.ts';
import { segmentBatches } from './segment-batches.ts';

/** Size of one read request, and approximately of each returned buffer. */
const READ_BYTES = 2_097_152;

/**
 * Reads the batches of a partition from `from` on, in whole batches whose checksums and offsets are right. Rejects
 * with ObjectStoreError.
 */
export async function* storedBatches(
  store: ObjectStore,
  segments: readonly RemoteSegment[],
  from: Offset,
): AsyncIterable<Buffer> {
  for (const segment of segments)
    if (segment.nextOffset > from) yield* segmentBatches(store, segment, { pieceBytes: READ_BYTES, damaged });
}

/** The aborted transactions that overlap a segment. Rejects with ObjectStoreError or RemoteFormatError. */
export async function abortedIn(store: ObjectStore, segment: RemoteSegment): Promise<readonly AbortedTransaction[]> {
  const { key, recordsBytes, indexBytes } = segment;
  const index = await store.get(key, { from: recordsBytes, to: recordsBytes + indexBytes });
  return decodeSegmentIndex(index, key).abortedTransactions;
}

/**
 * The ledger of a stored log that ends with these segments, from their batches. No open transaction counts as whole.
 * Rejects with ObjectStoreError, RemoteFormatError or the signal's reason.
 */
export async function ledgerAtEnd(
  store: ObjectStore,
  segments: readonly RemoteSegment[],
  signal?: AbortSignal,
): Promise<Ledger> {
  // Only decided transactions are uploaded, and those that are open at the end were decided after its last record.
  const decidedMs = lastWriteMs(segments) - CLOCK_SKEW_MS;
  const first = segments.findIndex(({ copiedMs }) => copiedMs >= decidedMs);
  const tracker = new TransactionTracker({ ...EMPTY_LEDGER, isUsed: true });
  for (const segment of segments.slice(first)) {
    tracker.expect(await abortedIn(store, segment));
    for await (const batches of storedBatches(store, [segment], 0)) {
      signal?.throwIfAborted();
      tracker.addAll(batches);
    }
  }
  return tracker.ledger;
}

/** Splits a buffer of whole batches into pieces of about `READ_BYTES`. */
export function* splitBatches(bytes: Buffer): Iterable<Buffer> {
  let [from, at] = [0, 0];
  while (at < bytes.length) {
    at += batchHeader.sizeBytes(bytes, at);
    if (at - from < READ_BYTES && at < bytes.length) continue;
    yield bytes.subarray(from, at);
    from = at;
  }
}

function damaged(message: string): ObjectStoreError {
  return new ObjectStoreError('invalid', `${message}.`);
}
