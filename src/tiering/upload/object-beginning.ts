import type { Offset } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import { decodeSegmentIndex, type RemoteSegment } from '../format/index.ts';
import { storedBatches } from '../read/stored-batches.ts';
import type { UploadedRecords } from './types.ts';

const READ_BYTES = 4 << 20;

/** The batches of an object before `endOffset`, for another upload. Rejects with ObjectStoreError or RemoteFormatError. */
export async function beginningOf(
  store: ObjectStore,
  segment: RemoteSegment,
  endOffset: Offset,
  signal: AbortSignal,
): Promise<UploadedRecords> {
  const { key, baseOffset, recordsBytes, indexBytes } = segment;
  const get = (from: number, to: number): Promise<Buffer> => store.get(key, { from, to }, signal);
  const index = decodeSegmentIndex(await get(recordsBytes, recordsBytes + indexBytes), key);
  let sizeBytes = 0;
  for await (const batches of storedBatches(store, [segment], 0)) {
    signal.throwIfAborted();
    const cut = [...iterateBatches(batches)].find((at) => batchHeader.baseOffset(batches, at) >= endOffset);
    sizeBytes += cut ?? batches.length;
    if (cut !== undefined) break;
  }
  return {
    baseOffset,
    nextOffset: endOffset,
    sizeBytes,
    abortedTransactions: index.abortedTransactions.filter(({ firstOffset }) => firstOffset < endOffset),
    read: async (from) => ({ bytes: await get(from, Math.min(sizeBytes, from + READ_BYTES)), release: () => {} }),
  };
}
