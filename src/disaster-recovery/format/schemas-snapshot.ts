import { batchHeader, iterateBatches, RecordsError, validateBatch } from '../../protocol/index.ts';
import { SnapshotError } from './packed-lines.ts';

/** Leaves room for the offsets that a restore skips, and for new records. */
const OFFSET_MAX = 2 ** 52;

/** Returns the batches of a schema snapshot. Their CRC does not cover offsets, so these must ascend. Throws SnapshotError. */
export function decodeSchemasSnapshot(body: Buffer): Buffer {
  let next = 0;
  try {
    for (const at of iterateBatches(body)) {
      validateBatch(body, at, body.length);
      const offset = batchHeader.baseOffset(body, at);
      if (offset < next || offset > OFFSET_MAX)
        throw new SnapshotError(`it is damaged (record batch at ${at} cannot have offset ${offset})`);
      next = batchHeader.lastOffset(body, at) + 1;
    }
  } catch (error) {
    throw error instanceof RecordsError ? new SnapshotError(`it is damaged (${error.message})`) : error;
  }
  return body;
}
