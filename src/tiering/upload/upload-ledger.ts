import { Steps } from '../../base/index.ts';
import { LogError, type Offset } from '../../log/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import { type Ledger, TransactionTracker } from '../../recovery-points/index.ts';
import type { UploadedPartition, UploadServices } from './types.ts';

/** Read in one turn of the event loop. */
const READ_BYTES = 256 << 10;

/**
 * Extends the ledger after the uploaded range has grown from `from` to `to`. Reads these batches again, and those after
 * them until it is known what became of the transactions that are open at `to`. Rejects with LogError or the signal's
 * reason.
 */
export async function extendLedger(
  { log }: UploadedPartition,
  ledger: Ledger,
  { from, to, startOffset = 0 }: { readonly from: Offset; readonly to: Offset; readonly startOffset?: Offset },
  { clock }: UploadServices,
  signal: AbortSignal,
): Promise<Ledger> {
  const steps = new Steps(clock);
  const read = async (offset: Offset, endOffset: Offset): Promise<Buffer> => {
    if (steps.isOver) await steps.next();
    signal.throwIfAborted();
    return readFrom(log, offset, endOffset);
  };
  const tracker = new TransactionTracker(ledger);
  // Records may have been deleted, or have expired, before they were uploaded. They may be damaged.
  const first = Math.max(from, log.logStartOffset, startOffset);
  if (first > from) tracker.skip(from, first);
  for (let offset = first; offset < to;) {
    const batches = await read(offset, to);
    if (batches.length === 0) break;
    offset = batchHeader.lastOffset(batches, [...iterateBatches(batches)].at(-1)!) + 1;
    tracker.expect(await log.abortedTransactions(batchHeader.baseOffset(batches, 0), offset));
    tracker.addAll(batches);
  }
  await tracker.lookAhead(to, (offset) => read(offset, log.highWatermark));
  // Unlike a backup, the store keeps no records that the log has lost, and a marker goes only after its records.
  const extended = tracker.ledger;
  return { ...extended, open: extended.open.filter(({ nextOffset }) => nextOffset !== -1), broken: [] };
}

/** A copy of the batches from an offset on, or from the log start if that is later. Empty if there are none. */
async function readFrom(log: UploadedPartition['log'], from: Offset, endOffset: Offset): Promise<Buffer> {
  for (;;) {
    const offset = Math.max(from, log.logStartOffset, log.localStartOffset);
    if (offset >= endOffset) return Buffer.alloc(0);
    try {
      const read = await log.read({ offset, endOffset, bytesMax: READ_BYTES, atLeastOneBatch: true });
      const batches = Buffer.concat(read.buffers);
      read.release();
      return batches;
    } catch (error) {
      if (!(error instanceof LogError) || log.logStartOffset <= offset) throw error;
    }
  }
}
