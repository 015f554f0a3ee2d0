import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import type { Segment } from '../segment/segment.ts';
import { checkBatch, checkedBatchBytes } from '../segment/segment-walk.ts';
import { type DamagedRange, type Remains, unlessDamaged } from './damage-survey.ts';
import type { BatchSource } from './types.ts';

/** The CRC of a batch covers what follows it. */
const CRC_END = 21;

/** No source has the batches that a segment has lost. */
export class NoSourceError extends Error {}

/**
 * Fetches the batches that a damaged range held. Other batches with the same offsets will not do: a copy that is
 * compacted differently could bring back a key whose tombstone this log has removed. Errors: NoSourceError, DiskError.
 */
export async function* sameBatches(
  segment: Segment,
  remains: Remains,
  range: DamagedRange,
  sources: readonly BatchSource[],
): AsyncGenerator<Buffer> {
  let rest = range;
  const take = async (bytes: Buffer, source: BatchSource): Promise<Buffer> => {
    let at = 0;
    while (at + batchHeader.HEADER_BYTES <= bytes.length && rest.fromPosition < rest.toPosition) {
      const batch = bytes.subarray(at, at + batchHeader.sizeBytes(bytes, at));
      if (!fits(segment, rest, batch) || !(await isSame(segment, remains, rest, batch, source))) break;
      const fromOffset = batchHeader.lastOffset(batch, 0) + 1;
      rest = { ...rest, fromPosition: rest.fromPosition + batch.length, fromOffset };
      at += batch.length;
    }
    return bytes.subarray(0, at);
  };
  while (rest.fromPosition < rest.toPosition) {
    let taken: Buffer = Buffer.alloc(0);
    for (const source of sources) {
      const bytes = rest.fromOffset < rest.toOffset ? await source(rest) : undefined;
      if (bytes !== undefined) taken = await take(bytes, source);
      if (taken.length > 0) break;
    }
    if (taken.length === 0) throw new NoSourceError();
    yield taken;
  }
}

/** Whether the batch is intact, and can be the first of the range. */
function fits(segment: Segment, range: DamagedRange, batch: Buffer): boolean {
  const { fromPosition, toPosition, fromOffset, toOffset } = range;
  if (batch.length < batchHeader.HEADER_BYTES || fromPosition + batch.length > toPosition) return false;
  const isIntact = unlessDamaged(() => {
    const sizeBytes = checkedBatchBytes(segment, batch, 0, fromPosition, fromOffset);
    checkBatch(segment, batch, 0, fromPosition);
    return sizeBytes === batch.length;
  });
  return isIntact === true && batchHeader.lastOffset(batch, 0) < toOffset;
}

async function isSame(
  segment: Segment,
  remains: Remains,
  range: DamagedRange,
  batch: Buffer,
  source: BatchSource,
): Promise<boolean> {
  // All replicas have appended the same bytes, and nothing has been removed from either batch.
  const offsets = batchHeader.lastOffset(batch, 0) + 1 - range.fromOffset;
  const isAsAppended = batchHeader.recordsCount(batch, 0) === offsets && !batchHeader.hasDeleteHorizon(batch, 0);
  if (!segment.compacted && !segment.hasGaps && isAsAppended) return true;
  // Otherwise the damage must have left two of the offset, the CRC, and all that the CRC covers.
  const old = await remains.from(range.fromPosition, batch.length);
  const hasSameCrc = batchHeader.crc(old, 0) === batchHeader.crc(batch, 0);
  const hasSameBody = old.subarray(CRC_END, batch.length).equals(batch.subarray(CRC_END));
  if (batchHeader.baseOffset(old, 0) === batchHeader.baseOffset(batch, 0)) return hasSameCrc || hasSameBody;
  return hasSameCrc && hasSameBody && !(await mayBeRepeated(batch, range.toOffset, source));
}

/** Whether the source may have the same batch again before `toOffset`. Compaction has kept only the later one then. */
async function mayBeRepeated(batch: Buffer, toOffset: number, source: BatchSource): Promise<boolean> {
  for (let fromOffset = batchHeader.lastOffset(batch, 0) + 1; fromOffset < toOffset;) {
    const bytes = await source({ fromOffset, toOffset });
    if (bytes === undefined) return true;
    const before = fromOffset;
    for (const at of iterateBatches(bytes)) {
      const baseOffset = batchHeader.baseOffset(bytes, at);
      if (baseOffset >= before && baseOffset < toOffset && batchHeader.crc(bytes, at) === batchHeader.crc(batch, 0))
        return true;
      fromOffset = Math.max(fromOffset, batchHeader.lastOffset(bytes, at) + 1);
    }
    if (fromOffset === before) break;
  }
  return false;
}
