import { batchHeader, ControlType, readControlRecord } from '../../protocol/index.ts';
import type { TransactionTable } from '../state/transaction-table.ts';
import type { Offset, ProducerId } from '../types.ts';
import type { OffsetRange } from './types.ts';

const NEVER = Number.POSITIVE_INFINITY;

export interface LostMarker {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
}

export interface LostAbort extends LostMarker {
  readonly offset: Offset;
}

/** The offset of a commit marker is unknown: it lay between these two. */
export interface LostCommit extends LostMarker {
  readonly after: Offset;
  readonly before: Offset;
}

/** An intact batch of a producer. */
interface Seen extends LostMarker {
  readonly offset: Offset;
  readonly kind: 'records' | 'commit' | 'abort';
}

/**
 * Finds the markers that the damaged ranges of a segment held, from the transactions of the log and the batches around
 * them. Without an abort marker, consumers would drop the producer's later transactions too. Without a commit marker,
 * whoever replays the log (a coordinator, a link or a new replica) would leave the transaction open, or abort it.
 */
export class LostMarkers {
  readonly #transactions: TransactionTable;
  readonly #ranges: readonly OffsetRange[];
  readonly #last = new Map<ProducerId, Seen>();
  /** Successive batches of a producer with damage between them. */
  readonly #pairs: (readonly [Seen, Seen | undefined])[] = [];

  constructor(transactions: TransactionTable, ranges: readonly OffsetRange[]) {
    this.#transactions = transactions;
    this.#ranges = ranges;
  }

  /** To be called with the intact batches of transactions, in order. */
  note(batch: Buffer): void {
    const seen: Seen = {
      producerId: batchHeader.exactProducerId(batch, 0),
      producerEpoch: batchHeader.producerEpoch(batch, 0),
      offset: batchHeader.baseOffset(batch, 0),
      kind: kindOf(batch),
    };
    const last = this.#last.get(seen.producerId);
    if (last !== undefined && this.#hasDamage(last.offset, seen.offset)) this.#pairs.push([last, seen]);
    this.#last.set(seen.producerId, seen);
  }

  aborts(): readonly LostAbort[] {
    const byProducer = Map.groupBy(this.#allPairs(), ([{ producerId }]) => producerId);
    return this.#ranges.flatMap(({ fromOffset, toOffset }) =>
      this.#transactions
        .abortedRanges(fromOffset, toOffset)
        .filter(({ lastOffset }) => lastOffset >= fromOffset && lastOffset < toOffset)
        .map(({ producerId, lastOffset: offset }) => {
          const before = byProducer.get(producerId)?.findLast(([seen]) => seen.offset < offset)?.[0];
          return { producerId, producerEpoch: before?.producerEpoch ?? 0, offset };
        }),
    );
  }

  /** For the committed batches that no later marker commits too. */
  commits(): readonly LostCommit[] {
    const { open, aborted } = this.#transactions.image(NEVER);
    const openFrom = new Map(open.map(({ producerId, firstOffset }) => [producerId, firstOffset]));
    const abortedBy = Map.groupBy(aborted, ({ producerId }) => producerId);
    return this.#allPairs().flatMap(([{ producerId, producerEpoch, offset: after, kind }, next]) => {
      const abortedFrom = abortedBy.get(producerId)?.find(({ lastOffset }) => lastOffset > after)?.firstOffset;
      const uncommittedFrom = Math.min(abortedFrom ?? NEVER, openFrom.get(producerId) ?? NEVER);
      if (kind !== 'records' || uncommittedFrom <= after) return [];
      if (next !== undefined && next.offset < uncommittedFrom && next.kind !== 'abort') return [];
      return [{ producerId, producerEpoch, after, before: Math.min(uncommittedFrom, next?.offset ?? NEVER) }];
    });
  }

  #allPairs(): readonly (readonly [Seen, Seen | undefined])[] {
    return [...this.#pairs, ...[...this.#last.values()].map((seen) => [seen, undefined] as const)];
  }

  #hasDamage(after: Offset, before: Offset): boolean {
    return this.#ranges.some(({ fromOffset }) => after < fromOffset && fromOffset < before);
  }
}

function kindOf(batch: Buffer): Seen['kind'] {
  if (!batchHeader.isControl(batch, 0)) return 'records';
  return readControlRecord(batch, 0).type === ControlType.Commit ? 'commit' : 'abort';
}
