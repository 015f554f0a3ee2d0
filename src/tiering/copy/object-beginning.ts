import type { Offset } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import { decodeSegmentIndex, placeOfOffset, type RemoteSegment } from '../format/index.ts';
import type { UploadedRecords } from './types.ts';

const READ_BYTES = 4 << 20;

/** The batches of an object before `endOffset`, for another upload. Rejects with ObjectStoreError or RemoteFormatError. */
export async function beginningOf(
  store: ObjectStore,
  { key, baseOffset, recordsBytes, indexBytes }: RemoteSegment,
  endOffset: Offset,
  signal: AbortSignal,
): Promise<UploadedRecords> {
  const get = (from: number, to: number): Promise<Buffer> => store.get(key, { from, to }, signal);
  const index = decodeSegmentIndex(await get(recordsBytes, recordsBytes + indexBytes), key);
  const place = placeOfOffset(index, endOffset);
  const position = index.positions[place]!;
  const batches = await get(position, index.positions[place + 1] ?? recordsBytes);
  const cut = [...iterateBatches(batches)].find((at) => batchHeader.baseOffset(batches, at) >= endOffset);
  const sizeBytes = position + (cut ?? batches.length);
  return {
    baseOffset,
    nextOffset: endOffset,
    sizeBytes,
    abortedTransactions: index.abortedTransactions.filter(({ firstOffset }) => firstOffset < endOffset),
    read: async (from) => ({ bytes: await get(from, Math.min(sizeBytes, from + READ_BYTES)), release: () => {} }),
  };
}
