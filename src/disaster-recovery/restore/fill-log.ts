import type { Offset } from '../../log/index.ts';
import { ApiError } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { batchHeader, ErrorCode, iterateBatches } from '../../protocol/index.ts';
import { hasTransactions, lastWriteMs, RestoredLog, type Transaction } from '../../recovery-points/index.ts';
import { abortedIn, storedBatches } from '../../tiering/index.ts';
import type { LogPlan } from './log-plan.ts';
import { finishLog, type RefillOptions, sendBatches, type TopicToFill } from './refill.ts';

export interface FillOptions extends RefillOptions {
  /** The store that holds the segments. */
  readonly store: ObjectStore;
  readonly signal: AbortSignal;
}

/**
 * Appends the planned batches to a new log, or resumes doing so. Returns the transactions that may be incomplete.
 * `prepare` changes batches before they are sent. Rejects with ApiError, ObjectStoreError or RemoteFormatError.
 */
export async function fillLog(
  options: FillOptions,
  topic: TopicToFill,
  partition: number,
  plan: LogPlan,
  prepare = (batches: Buffer): Buffer => batches,
): Promise<readonly Transaction[]> {
  const { store, signal } = options;
  const { startOffset, endOffset, continueAt, ledger, appended, beginAt } = plan;
  const logEnd = await sendBatches(options, topic, partition, Buffer.alloc(0));
  const send = async (batches: Buffer): Promise<void> => {
    if (signal.aborted) throw interrupted();
    const missing = batchesIn(batches, logEnd, Number.POSITIVE_INFINITY);
    if (missing.length > 0) await sendBatches(options, topic, partition, prepare(missing));
  };
  const log = new RestoredLog(ledger, beginAt, lastWriteMs(plan.kept));
  for (const segment of appended) {
    // Skip segments that are already appended if the ledger covers their transactions.
    if (segment.nextOffset < logEnd && ledger.knownFrom <= startOffset && ledger.broken.length === 0) continue;
    log.beginSegment();
    let hasIndex = false;
    for await (const all of storedBatches(store, [segment], startOffset)) {
      const batches = batchesIn(all, startOffset, endOffset);
      if (!hasIndex && hasTransactions(batches)) {
        log.expect(await abortedIn(store, segment));
        hasIndex = true;
      }
      await send(log.add(batches));
      if (batchHeader.baseOffset(all, 0) >= endOffset) break;
    }
  }
  await send(log.end(endOffset, continueAt));
  await finishLog(options, topic, partition, plan);
  return log.unverified;
}

/** The batches whose last offset is in [from, to). */
function batchesIn(batches: Buffer, from: Offset, to: Offset): Buffer {
  let start = 0;
  for (const at of iterateBatches(batches)) {
    const lastOffset = batchHeader.lastOffset(batches, at);
    if (lastOffset >= to) return batches.subarray(start, at);
    if (lastOffset < from) start = at + batchHeader.sizeBytes(batches, at);
  }
  return batches.subarray(start);
}

export function interrupted(): ApiError {
  return new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'The restore was interrupted. The same command continues it.');
}
