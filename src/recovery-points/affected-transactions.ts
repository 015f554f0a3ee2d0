import type { Ledger, Transaction } from './ledger.ts';

/** Allowed difference between the clocks of producers and nodes. */
export const CLOCK_SKEW_MS = 1_000;

/**
 * Why a report names a committed transaction:
 * - `hidden`: it was not complete in the stored log of this partition, so it is aborted there;
 * - `split`: it is visible here, and may have had records that another partition lacks, or in a lost object;
 * - `unverified`: it is visible, and the stored log does not say whether it had more records here.
 */
export type TransactionState = 'hidden' | 'split' | 'unverified';

export interface AffectedTransaction extends Transaction {
  readonly topic: string;
  readonly partition: number;
  readonly state: TransactionState;
}

/** One of the partitions that are restored together. */
export interface RestoredTransactions {
  readonly topic: string;
  readonly partition: number;
  readonly ledger: Ledger;
  /** Lower bound of the write time of the records that the stored log lacks; undefined if it lacks none. */
  readonly missingSinceMs: number | undefined;
  /** The end of this partition when the losses of the others were last known; any later commit may be split. */
  readonly knownEnd?: number;
  /** The start of the log, if the objects before it are lost. */
  readonly lostTo?: number | undefined;
  readonly unverified?: readonly Transaction[];
}

/**
 * The committed transactions that a restore does not show completely, or may not. Nothing in a partition says where
 * else a transaction wrote, but it was committed after all its records were written: so only those can be split that
 * were committed after the first missing record of another partition.
 */
export function affectedTransactions(partitions: readonly RestoredTransactions[]): AffectedTransaction[] {
  const sinceMs = ({ missingSinceMs }: RestoredTransactions): number => missingSinceMs ?? Number.POSITIVE_INFINITY;
  const [first, second] = partitions
    .filter(({ missingSinceMs }) => missingSinceMs !== undefined)
    .sort((a, b) => sinceMs(a) - sinceMs(b));
  return partitions.flatMap((restored) => {
    const { topic, partition, ledger, unverified = [], lostTo = 0, knownEnd = Number.POSITIVE_INFINITY } = restored;
    const other = restored === first ? second : first;
    const maySplit = (
      { firstOffset }: Transaction,
      markerOffset: number,
      markerMs = Number.POSITIVE_INFINITY,
    ): boolean =>
      (firstOffset < lostTo && markerOffset > lostTo) ||
      (markerOffset >= knownEnd && partitions.length > 1) ||
      (other !== undefined && markerMs >= sinceMs(other) - CLOCK_SKEW_MS);
    const named = (state: TransactionState) => (each: Transaction) => {
      const { producerId, producerEpoch, firstOffset } = each;
      return { topic, partition, producerId, producerEpoch, firstOffset, state };
    };
    const split = [
      ...ledger.commits.filter((each) => maySplit(each, each.markerOffset, each.markerMs)),
      ...ledger.open.filter((each) => each.outcome === 'whole' && maySplit(each, each.nextOffset)),
      ...ledger.broken.filter((each) => each.outcome === 'whole' && maySplit(each, each.gapOffset)),
    ];
    const hidden = [...ledger.broken, ...ledger.open].filter(({ outcome }) => outcome === 'partial');
    return [...hidden.map(named('hidden')), ...unverified.map(named('unverified')), ...split.map(named('split'))];
  });
}

/** Lower bound of the write time of all records that follow these segments. */
export function lastWriteMs(segments: readonly { readonly maxTimestamp: number; readonly copiedMs: number }[]): number {
  const last = segments.findLast(({ maxTimestamp }) => maxTimestamp >= 0);
  // A timestamp later than the upload cannot be the write time.
  return last === undefined || last.maxTimestamp > last.copiedMs + CLOCK_SKEW_MS ? 0 : last.maxTimestamp;
}
