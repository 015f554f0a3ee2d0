import type { Offset } from '../log/index.ts';
import { batchHeader, CodecError, iterateBatches, readRecords } from '../protocol/index.ts';

const UNCOMPRESSED_BYTES_MAX = 64 << 20;

/** Visits the records in batches of a coordinator topic. Skips those that cannot be decoded, as the coordinators do. */
export function eachStoredRecord(
  batches: Buffer,
  visit: (key: Buffer, value: Buffer | null, offset: Offset, isTransactional: boolean) => void,
): void {
  for (const at of iterateBatches(batches)) {
    if (batchHeader.isControl(batches, at)) continue;
    for (const { key, value, offset } of readRecords(batches, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
      if (key === null) continue;
      try {
        visit(key, value, offset, batchHeader.isTransactional(batches, at));
      } catch (error) {
        if (!(error instanceof CodecError)) throw error;
      }
    }
  }
}
