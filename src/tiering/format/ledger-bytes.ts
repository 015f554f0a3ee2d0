import type { Ledger, Outcome, Transaction } from '../../recovery-points/index.ts';
import type { PackedReader, PackedWriter } from './packed-bytes.ts';

/** The positions are stored: only append. */
const OUTCOMES: readonly Outcome[] = ['aborted', 'whole', 'partial'];
/** Least encoded size of a transaction, which limits the memory for a damaged manifest. */
const TRANSACTION_BYTES_MIN = 5;

/** Five bytes without transactions, and about 20 for each. */
export function writeLedger(writer: PackedWriter, ledger: Ledger): void {
  const list = <Each extends Transaction>(all: readonly Each[], more: (each: Each) => readonly number[]): void => {
    writer.uint(all.length);
    for (const each of all) {
      for (const value of [each.producerId, each.producerEpoch, each.firstOffset, ...more(each)]) writer.int(value);
    }
  };
  writer.uint(ledger.knownFrom);
  writer.uint(Number(ledger.isUsed));
  list(ledger.open, ({ outcome, nextOffset, wholeOffset }) => [OUTCOMES.indexOf(outcome), nextOffset, wholeOffset]);
  list(ledger.broken, ({ outcome, gapOffset }) => [OUTCOMES.indexOf(outcome), gapOffset]);
  list(ledger.commits, ({ markerOffset, markerMs }) => [markerOffset, markerMs]);
}

/** Throws RemoteFormatError. */
export function readLedger(reader: PackedReader): Ledger {
  const list = <More>(more: () => More): (Transaction & More)[] =>
    Array.from({ length: reader.count(TRANSACTION_BYTES_MIN) }, () => ({
      producerId: reader.int(),
      producerEpoch: reader.int(),
      firstOffset: reader.int(),
      ...more(),
    }));
  const outcome = (): Outcome => {
    const found = OUTCOMES[reader.int()];
    if (found === undefined) throw reader.damaged('a transaction has an unknown outcome');
    return found;
  };
  return {
    knownFrom: reader.uint(),
    isUsed: reader.uint() !== 0,
    open: list(() => ({ outcome: outcome(), nextOffset: reader.int(), wholeOffset: reader.int() })),
    broken: list(() => ({ outcome: outcome(), gapOffset: reader.int() })),
    commits: list(() => ({ markerOffset: reader.int(), markerMs: reader.int() })),
  };
}
