/** A transaction in one partition. */
export interface Transaction {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly firstOffset: number;
}

/**
 * Outcome of a transaction whose marker is not in the stored log:
 * - `aborted`: it was aborted;
 * - `whole`: it was committed, and all its records of this partition are stored;
 * - `partial`: some of its records are not stored, or may not be.
 */
export type Outcome = 'aborted' | 'whole' | 'partial';

/** A transaction whose marker comes after the end of the stored log. */
export interface OpenTransaction extends Transaction {
  readonly outcome: Outcome;
  /** Offset of its next batch in the source, records or marker; -1 if that is not known. */
  readonly nextOffset: number;
  /** The last offset up to `firstOffset` at which the stored log can end without splitting a committed transaction. */
  readonly wholeOffset: number;
}

/** A transaction whose next batch was deleted in the source before it could be stored. */
export interface BrokenTransaction extends Transaction {
  readonly outcome: Outcome;
  /** The first offset that the stored log lacks. */
  readonly gapOffset: number;
}

export interface Commit extends Transaction {
  readonly markerOffset: number;
  readonly markerMs: number;
}

/**
 * Transaction state that cannot be derived from the batches of a stored log (a backup, or the uploaded segments of a
 * tiered topic). Written with the manifest, while the source is still available.
 */
export interface Ledger {
  /** Transactions that began earlier may be missing: release 0.2 stored these records, without a ledger. */
  readonly knownFrom: number;
  /** False if no stored batch is transactional. */
  readonly isUsed: boolean;
  readonly open: readonly OpenTransaction[];
  readonly broken: readonly BrokenTransaction[];
  /** The newest commits, oldest first; at most {@link COMMITS_MAX}. */
  readonly commits: readonly Commit[];
}

export const COMMITS_MAX = 64;

export const EMPTY_LEDGER: Ledger = { knownFrom: 0, isUsed: false, open: [], broken: [], commits: [] };

/** The ledger of a stored log. If it was written without one, returns a ledger that marks all offsets as unknown. */
export function ledgerOf(copy: {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly ledger?: Ledger | undefined;
}): Ledger {
  if (copy.ledger !== undefined) return copy.ledger;
  if (copy.startOffset === copy.endOffset) return EMPTY_LEDGER;
  return { ...EMPTY_LEDGER, knownFrom: copy.endOffset, isUsed: true };
}

/** The first offset of the oldest transaction that a restore must hide; Infinity if there is none. */
export function firstHiddenOffset({ open }: Ledger): number {
  return oldestPartial(open, ({ firstOffset }) => firstOffset);
}

/** The last offset up to `endOffset` before which every committed transaction is complete. */
export function wholeEnd({ open }: Ledger, endOffset: number): number {
  return Math.min(
    endOffset,
    oldestPartial(open, ({ wholeOffset }) => wholeOffset),
  );
}

function oldestPartial(open: readonly OpenTransaction[], offsetOf: (each: OpenTransaction) => number): number {
  const partial = open.filter(({ outcome }) => outcome === 'partial');
  return partial.reduce((oldest, each) => Math.min(oldest, offsetOf(each)), Number.POSITIVE_INFINITY);
}
