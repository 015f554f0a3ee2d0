import { assert, NO_ITEMS, withItem } from '../../base/index.ts';
import type { Index, Term } from '../../raft/index.ts';
import type { EpochEnd } from '../record-log.ts';
import type { LeaderEpoch, Offset } from '../types.ts';

/** Start of a term: its first index, and the offset that its first record has or would have. */
export interface TermStart {
  readonly term: Term;
  readonly startIndex: Index;
  readonly startOffset: Offset;
}

/** The terms of a log in order. They are Raft's terms by index and Kafka's leader epochs by offset. */
export class TermHistory {
  #starts: readonly TermStart[];

  constructor(starts: readonly TermStart[] = NO_ITEMS) {
    this.#starts = starts;
  }

  get starts(): readonly TermStart[] {
    return this.#starts;
  }

  get lastTerm(): Term {
    return this.#starts.at(-1)?.term ?? 0;
  }

  /** Records an appended entry. Terms never decrease along a log. */
  append(index: Index, term: Term, nextRecordOffset: Offset): void {
    assert(term >= this.lastTerm, 'terms never decrease along a log');
    if (term === this.lastTerm) return;
    this.#starts = withItem(this.#starts, { term, startIndex: index, startOffset: nextRecordOffset });
  }

  truncateFrom(index: Index): void {
    const kept = this.#starts.findLastIndex(({ startIndex }) => startIndex < index) + 1;
    if (kept < this.#starts.length) this.#starts = this.#starts.slice(0, kept);
  }

  /** Forgets terms that ended before both `index` and `offset`; those of the entry and the record there stay known. */
  forgetBefore(index: Index, offset: Offset): void {
    const first = this.#starts.findLastIndex(
      ({ startIndex, startOffset }) => startIndex <= index && startOffset <= offset,
    );
    if (first > 0) this.#starts = this.#starts.slice(first);
  }

  /** The term of an index that lies in the log; 0 before the first known one. */
  termAt(index: Index): Term {
    for (let at = this.#starts.length - 1; at >= 0; at--) {
      if (this.#starts[at]!.startIndex <= index) return this.#starts[at]!.term;
    }
    return 0;
  }

  /** The epoch of the record at `offset`; 0 before the first known one. */
  epochAt(offset: Offset): LeaderEpoch {
    for (let at = this.#starts.length - 1; at >= 0; at--) {
      if (this.#starts[at]!.startOffset <= offset) return this.#starts[at]!.term;
    }
    return 0;
  }

  /** The epochs of the records in [from, to) with their first offsets there, ascending. */
  epochsIn(from: Offset, to: Offset): readonly (readonly [LeaderEpoch, Offset])[] {
    const found: (readonly [LeaderEpoch, Offset])[] = [];
    for (const [at, { term, startOffset }] of this.#starts.entries()) {
      if (startOffset >= to) break;
      const endOffset = this.#starts[at + 1]?.startOffset ?? to;
      if (endOffset > from && endOffset > startOffset) found.push([term, Math.max(startOffset, from)]);
    }
    return found;
  }

  /** KIP-101: end offset of the largest epoch at or below `epoch`; -1, -1 if `epoch` is newer or older than all. */
  endOffsetForEpoch(epoch: LeaderEpoch, logEndOffset: Offset): EpochEnd {
    if (epoch > this.lastTerm) return { leaderEpoch: -1, endOffset: -1 };
    for (let at = this.#starts.length - 1; at >= 0; at--) {
      if (this.#starts[at]!.term > epoch) continue;
      return { leaderEpoch: this.#starts[at]!.term, endOffset: this.#starts[at + 1]?.startOffset ?? logEndOffset };
    }
    return { leaderEpoch: -1, endOffset: -1 };
  }
}
