import { batchHeader, ControlType, readControlRecord } from '../../protocol/index.ts';
import type { DerivedState } from '../state/derived-state.ts';
import type { Offset, ProducerId } from '../types.ts';
import type { OffsetRange } from './types.ts';

export interface LostMarker {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  /** Of an abort marker. The offset of a commit marker is unknown. */
  readonly offset?: Offset;
}

/** What a producer wrote last. */
interface Seen {
  readonly producerEpoch: number;
  readonly offset: Offset;
  readonly isInTransaction: boolean;
}

/**
 * Finds the markers that a damaged range held, from the transactions of the log and the batches around the range.
 * Without an abort marker, consumers would drop the producer's later transactions too. Without a commit marker, the
 * transaction would stay open for whoever replays the log: a coordinator, a link or a new replica.
 */
export class LostMarkers {
  readonly #state: Pick<DerivedState, 'transactions' | 'producers'>;
  readonly #range: OffsetRange;
  readonly #before = new Map<ProducerId, Seen>();
  /** Whether the first marker of a producer behind the range commits. */
  readonly #commitsAfter = new Map<ProducerId, boolean>();

  constructor(state: Pick<DerivedState, 'transactions' | 'producers'>, range: OffsetRange) {
    this.#state = state;
    this.#range = range;
  }

  /** To be called with the intact batches of transactions, in order. */
  note(batch: Buffer): void {
    const producerId = batchHeader.exactProducerId(batch, 0);
    const offset = batchHeader.baseOffset(batch, 0);
    const isMarker = batchHeader.isControl(batch, 0);
    if (offset < this.#range.fromOffset) {
      const producerEpoch = batchHeader.producerEpoch(batch, 0);
      this.#before.set(producerId, { producerEpoch, offset, isInTransaction: !isMarker });
    } else if (isMarker && !this.#commitsAfter.has(producerId)) {
      this.#commitsAfter.set(producerId, readControlRecord(batch, 0).type === ControlType.Commit);
    }
  }

  /** In the order of their offsets. */
  aborts(): readonly Required<LostMarker>[] {
    const { fromOffset, toOffset } = this.#range;
    return this.#state.transactions
      .abortedRanges(fromOffset, toOffset)
      .filter(({ lastOffset }) => lastOffset >= fromOffset && lastOffset < toOffset)
      .map(({ producerId, lastOffset: offset }) => {
        return { producerId, producerEpoch: this.#before.get(producerId)?.producerEpoch ?? 0, offset };
      });
  }

  /** For the transactions that began before the range and did commit, unless a later marker says so too. */
  commits(): readonly LostMarker[] {
    const { transactions, producers } = this.#state;
    const abortedInRange = new Set(this.aborts().map(({ producerId }) => producerId));
    return [...this.#before]
      .filter(([producerId, { offset, isInTransaction }]) => {
        const openFrom = producers.find(producerId)?.currentTxnStartOffset ?? -1;
        const isOpen = openFrom !== -1 && openFrom <= offset;
        if (!isInTransaction || isOpen || transactions.isAborted(producerId, offset)) return false;
        return abortedInRange.has(producerId) || this.#commitsAfter.get(producerId) !== true;
      })
      .map(([producerId, { producerEpoch }]) => ({ producerId, producerEpoch }));
  }
}
