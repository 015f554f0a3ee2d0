import type { PartitionLog, ProducerId } from '../../log/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Term } from '../../raft/index.ts';
import type { GuardedProducer, TransactionGuard } from '../types.ts';

/** Producers with a batch that must not be overtaken. Beyond the limit, the oldest is forgotten. */
const RETRIED_MAX = 1_000;

/** The part of a Raft group that the guards need. */
export interface GuardedGroup {
  readonly log: PartitionLog;
  readonly term: Term;
  readonly isLeader: boolean;
}

type SentBatch = Omit<GuardedProducer, 'transactionVersion'>;

interface Retried {
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly term: Term;
}

/**
 * The guards of batches whose transactions are being verified by their coordinators; see TransactionGuard. Each request
 * in progress has at most one for each of its partitions.
 */
export class TransactionGuards {
  readonly #group: GuardedGroup;
  // The maps are created when needed, because most of thousands of partitions see no transaction.
  /** The valid guards that need a verification, with the term in which they were taken. */
  #valid: Map<TransactionGuard, Term> | undefined;
  /** The first batch of each producer that will be sent again because its coordinator did not respond. */
  #retried: Map<ProducerId, Retried> | undefined;

  constructor(group: GuardedGroup) {
    this.#group = group;
  }

  take(producer: GuardedProducer): TransactionGuard {
    const { log, term, isLeader } = this.#group;
    const known = log.producers.find(producer.producerId);
    const isFenced = known !== undefined && known.producerEpoch > producer.producerEpoch;
    const isOpen = known?.producerEpoch === producer.producerEpoch && known.currentTxnStartOffset !== -1;
    const guard: TransactionGuard = {
      producer,
      needsVerification: isLeader && !isFenced && !isOpen,
      release: (isRetried = false) => {
        this.#valid?.delete(guard);
        if (isRetried) this.noteRetried(producer);
      },
    };
    if (!guard.needsVerification) return guard;
    this.#valid ??= new Map();
    this.#valid.set(guard, term);
    return guard;
  }

  /** The error for a batch that would open a transaction; NONE if its coordinator knows that transaction. */
  errorOf(guard: TransactionGuard): number {
    const term = this.#valid?.get(guard);
    if (term === undefined) return ErrorCode.INVALID_TXN_STATE;
    // Another leader may have written a marker.
    return term === this.#group.term ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Whether an earlier batch of the producer will be sent again. If not, the present one is about to be appended. */
  isOvertaking({ producerId, producerEpoch, baseSequence }: SentBatch): boolean {
    const retried = this.#retried?.get(producerId);
    if (retried === undefined) return false;
    const isLater = retried.producerEpoch === producerEpoch && retried.baseSequence < baseSequence;
    if (isLater && !this.#mayBeStored(producerId, retried)) return true;
    this.#retried?.delete(producerId);
    return false;
  }

  /** Another leader may have stored the batch, or this one without looking at the guards. */
  #mayBeStored(producerId: ProducerId, { producerEpoch, baseSequence, term }: Retried): boolean {
    const known = this.#group.log.producers.find(producerId);
    if (known?.producerEpoch === producerEpoch) return known.lastSequence >= baseSequence;
    // The log forgets idle producers. Leadership takes at least two terms to leave and return.
    return this.#group.term > term + 1;
  }

  /** A marker with this epoch has ended the producer's transaction. */
  onMarker(producerId: ProducerId, producerEpoch: number): void {
    this.#retried?.delete(producerId);
    for (const guard of this.#valid?.keys() ?? []) {
      const { producer } = guard;
      if (producer.producerId !== producerId) continue;
      // With version 2, the marker of a transaction has a higher epoch than its batches. So this one has ended an
      // earlier transaction, for which the coordinator has waited.
      const isEarlier = producer.transactionVersion === 2 && producerEpoch <= producer.producerEpoch;
      if (!isEarlier) this.#valid?.delete(guard);
    }
  }

  /** The producer will send this batch again. */
  noteRetried({ producerId, producerEpoch, baseSequence }: SentBatch): void {
    if (baseSequence < 0) return;
    this.#retried ??= new Map();
    const known = this.#retried.get(producerId);
    const isLater = known?.producerEpoch === producerEpoch && known.baseSequence <= baseSequence;
    if (isLater && !this.#mayBeStored(producerId, known)) return;
    this.#retried.set(producerId, { producerEpoch, baseSequence, term: this.#group.term });
    if (this.#retried.size > RETRIED_MAX) this.#retried.delete(this.#retried.keys().next().value!);
  }
}
