import { Steps } from '../../base/index.ts';
import {
  batchHeader,
  ErrorCode,
  iterateBatches,
  RecordsError,
  readControlRecord,
  STORED_UNCOMPRESSED_BYTES_MAX,
  validateBatch,
} from '../../protocol/index.ts';
import { adoptBatch } from '../../recovery-points/index.ts';
import type { BrokerServices } from '../types.ts';

const decompression = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX, gapsAllowed: true };

export interface BatchRefusal {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/**
 * Checks record batches of a backup as completely as those of producers, but for what only new records must have, and
 * adopts them. `from`: their first offset is not below it.
 */
export async function prepareRestored(
  { clock, codecs }: Pick<BrokerServices, 'clock' | 'codecs'>,
  records: Buffer,
  from: number,
  batchBytesMax: number,
): Promise<readonly Buffer[] | BatchRefusal> {
  const steps = new Steps(clock);
  const batches: Buffer[] = [];
  let next = from;
  try {
    for (const at of iterateBatches(records)) {
      if (steps.isOver) await steps.next();
      const sizeBytes = validateBatch(records, at, records.length);
      const baseOffset = batchHeader.baseOffset(records, at);
      const named = `the record batch with base offset ${baseOffset}`;
      if (!Number.isSafeInteger(baseOffset) || baseOffset < next)
        return refusal(ErrorCode.INVALID_RECORD, `${named} comes after offset ${next - 1}; offsets must ascend`);
      if (sizeBytes > batchBytesMax)
        return refusal(
          ErrorCode.RECORD_LIST_TOO_LARGE,
          `${named} has ${sizeBytes} bytes, more than segment.bytes, which is ${batchBytesMax}; raise it for the topic`,
        );
      const lastOffsetDelta = batchHeader.lastOffsetDelta(records, at);
      const batch = records.subarray(at, at + sizeBytes);
      if (batchHeader.recordsCount(records, at) > 0) {
        if (batchHeader.isControl(records, at)) readControlRecord(records, at);
        else {
          const check = await codecs.check(records, batch, decompression);
          if ('fault' in check) throw new RecordsError(check.fault, check.message);
        }
      }
      batches.push(adoptBatch(batch));
      next = baseOffset + lastOffsetDelta + 1;
    }
  } catch (error) {
    if (!(error instanceof RecordsError)) throw error;
    return refusal(ErrorCode.CORRUPT_MESSAGE, `after offset ${next - 1}: ${error.message}`);
  }
  return batches;
}

function refusal(errorCode: number, errorMessage: string): BatchRefusal {
  return { errorCode, errorMessage };
}
