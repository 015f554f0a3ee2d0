import {
  type AbortedTransaction,
  CLOCK_SKEW_MS,
  EMPTY_LEDGER,
  type Ledger,
  lastWriteMs,
  TransactionTracker,
} from '../../copies/index.ts';
import type { Offset } from '../../log/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { batchHeader, RecordsError, validateBatch } from '../../protocol/index.ts';
import { decodeSegmentIndex, type RemoteSegment } from '../format/index.ts';

/** Size of one read request, and approximately of each returned buffer. */
const READ_BYTES = 2_097_152;
/** Size of base offset and length, the header fields needed to know a batch's size. */
const SIZE_KNOWN_BYTES = 12;

/**
 * Reads the batches of a partition from `from` on, in whole batches whose checksums are right. Rejects with
 * ObjectStoreError.
 */
export async function* storedBatches(
  store: ObjectStore,
  segments: readonly RemoteSegment[],
  from: Offset,
): AsyncIterable<Buffer> {
  for (const { key, nextOffset, recordsBytes } of segments) {
    if (nextOffset <= from) continue;
    let rest: Buffer = Buffer.alloc(0);
    for (let position = 0; position < recordsBytes; ) {
      const to = Math.min(recordsBytes, position + Math.max(READ_BYTES, missingBytes(rest)));
      const bytes = Buffer.concat([rest, await store.get(key, { from: position, to })]);
      position = to;
      const end = endOfWhole(bytes);
      checkBatches(bytes.subarray(0, end), `${key} in ${store.description}`);
      rest = bytes.subarray(end);
      if (end > 0) yield bytes.subarray(0, end);
    }
    if (rest.length > 0) throw damaged(`${key} in ${store.description}`);
  }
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
  signal: AbortSignal,
): Promise<Ledger> {
  // Only decided transactions are uploaded, and those that are open at the end were decided after its last record.
  const decidedMs = lastWriteMs(segments) - CLOCK_SKEW_MS;
  const first = segments.findIndex(({ copiedMs }) => copiedMs >= decidedMs);
  const tracker = new TransactionTracker({ ...EMPTY_LEDGER, isUsed: true });
  for (const segment of segments.slice(first)) {
    tracker.expect(await abortedIn(store, segment));
    for await (const batches of storedBatches(store, [segment], 0)) {
      signal.throwIfAborted();
      tracker.addAll(batches);
    }
  }
  return tracker.ledger;
}

/** Splits a buffer of whole batches into pieces of about `READ_BYTES`, and checks them. */
export function* splitBatches(bytes: Buffer, description: string): Iterable<Buffer> {
  checkBatches(bytes, description);
  let [from, at] = [0, 0];
  while (at < bytes.length) {
    at += batchHeader.sizeBytes(bytes, at);
    if (at - from < READ_BYTES && at < bytes.length) continue;
    yield bytes.subarray(from, at);
    from = at;
  }
}

/** How much of the first batch is missing; 0 if that is not known. */
function missingBytes(bytes: Buffer): number {
  return bytes.length < SIZE_KNOWN_BYTES ? 0 : batchHeader.sizeBytes(bytes, 0) - bytes.length;
}

/** The end of the last whole batch. */
function endOfWhole(bytes: Buffer): number {
  let at = 0;
  while (bytes.length - at >= SIZE_KNOWN_BYTES) {
    const size = batchHeader.sizeBytes(bytes, at);
    if (size < batchHeader.HEADER_BYTES || size > bytes.length - at) break;
    at += size;
  }
  return at;
}

function checkBatches(bytes: Buffer, description: string): void {
  try {
    for (let at = 0; at < bytes.length; ) at += validateBatch(bytes, at, bytes.length);
  } catch (error) {
    if (error instanceof RecordsError) throw damaged(description);
    throw error;
  }
}

function damaged(description: string): ObjectStoreError {
  return new ObjectStoreError('invalid', `A record batch of ${description} is damaged.`);
}
