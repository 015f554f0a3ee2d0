import { ErrorCode } from '../../../protocol/index.ts';
import type { CoordinatorContext } from '../../runtime/index.ts';
import type { TransactionEnvironment } from './environment.ts';
import { isEnding, type Transaction, TransactionState } from './model.ts';
import { completed } from './transitions.ts';

/** The new state of a transactional id; null: it is forgotten. */
export interface TransactionRecord {
  readonly transactionalId: string;
  readonly value: Transaction | null;
}

/**
 * How long a request of the next transaction waits until the previous one has all its markers, milliseconds. After that
 * the client is told to retry, which costs it a backoff.
 */
const MARKERS_WAIT_MS = 300;

/** An age above this many transaction timeouts is attributed to a different wall clock. */
const PLAUSIBLE_TIMEOUTS = 10;

interface Waiter {
  readonly resume: () => void;
  readonly fail: (errorCode: number) => void;
}

/**
 * The transactional ids of one partition of `__transaction_state`. A change is applied at once and acknowledged when it
 * is committed; if it cannot be written, the runtime discards this state and loads it again.
 */
export class TransactionCore {
  readonly environment: TransactionEnvironment;
  readonly transactions = new Map<string, Transaction>();
  /**
   * The ids whose transaction is open or has partitions without a marker, with the monotonic time at which it began.
   */
  readonly unfinished = new Map<string, number>();
  readonly #context: CoordinatorContext<TransactionRecord>;
  /** Waiting requests by transactional id. Each request in progress has one entry at most. */
  readonly #waiting = new Map<string, Set<Waiter>>();
  #waits = 0;
  #isUnloaded = false;

  constructor(context: CoordinatorContext<TransactionRecord>, environment: TransactionEnvironment) {
    this.#context = context;
    this.environment = environment;
  }

  get nowMs(): number {
    return this.#context.wallMs();
  }

  /** Applies a record, of the log or of a change. */
  apply({ transactionalId, value }: TransactionRecord): void {
    const wasOpen = this.transactions.get(transactionalId)?.state === TransactionState.Ongoing;
    if (value === null || value.state === TransactionState.Dead) this.transactions.delete(transactionalId);
    else this.transactions.set(transactionalId, value);
    if (value?.state !== TransactionState.Ongoing && (value === null || !isEnding(value))) {
      this.unfinished.delete(transactionalId);
    } else if (!wasOpen) this.unfinished.set(transactionalId, this.environment.monotonicMs() - this.#ageOf(value));
  }

  /**
   * The age of an open transaction. It carries over between coordinators, since they may change more often than it can
   * time out. An implausible age comes from differing wall clocks, and restarts at 0.
   */
  #ageOf({ startMs, timeoutMs }: Transaction): number {
    const ageMs = this.nowMs - startMs;
    return ageMs >= 0 && ageMs <= timeoutMs * PLAUSIBLE_TIMEOUTS ? ageMs : 0;
  }

  /** Applies the records and calls `done` when they are committed, or with the error code for the client. */
  change(records: readonly TransactionRecord[], done: (errorCode: number) => void): void {
    for (const record of records) this.apply(record);
    this.#context.persist(records, done, true);
  }

  /** Calls `done` when everything up to now is committed, or with the error code for the client. */
  whenCommitted(done: (errorCode: number) => void): void {
    this.#context.persist([], done);
  }

  /** Changes a transaction to a decided state. Its markers are sent when the decision is committed. */
  decide(transactionalId: string, decided: Transaction, done: (errorCode: number) => void): void {
    this.change([{ transactionalId, value: decided }], (errorCode) => {
      done(errorCode);
      if (errorCode === ErrorCode.NONE) this.sendMarkers(transactionalId, decided);
    });
  }

  sendMarkers(transactionalId: string, decided: Transaction): void {
    const { producerId, producerEpoch, partitions, clientVersion, state } = decided;
    const markers = {
      transactionalId,
      producerId,
      producerEpoch,
      commits: state === TransactionState.PrepareCommit,
      partitions,
      coordinatorEpoch: this.#context.coordinatorEpoch,
      clientVersion,
      isCurrent: () => !this.#isUnloaded,
    };
    this.environment.sendMarkers(markers, () => {
      if (this.#isUnloaded || this.transactions.get(transactionalId) !== decided) return;
      // A record that is lost here is written again by the next coordinator, which sends all markers again.
      this.change([{ transactionalId, value: completed(decided, this.nowMs) }], () => {});
      this.#resume(transactionalId);
    });
  }

  /**
   * Calls `resume` when the transaction has all its markers. Calls `fail` after a time limit, or when this node stops
   * being the coordinator.
   */
  whenEnded(transactionalId: string, resume: () => void, fail: (errorCode: number) => void): void {
    const { timers } = this.#context;
    this.#waits += 1;
    const timer = `markers/${this.#waits}`;
    const waiting = this.#waiting.get(transactionalId) ?? new Set();
    const waiter: Waiter = {
      resume: () => {
        timers.cancel(timer);
        resume();
      },
      fail,
    };
    this.#waiting.set(transactionalId, waiting.add(waiter));
    timers.schedule(timer, MARKERS_WAIT_MS, () => {
      waiting.delete(waiter);
      if (waiting.size === 0 && this.#waiting.get(transactionalId) === waiting) this.#waiting.delete(transactionalId);
      fail(ErrorCode.CONCURRENT_TRANSACTIONS);
    });
  }

  unload(errorCode: number): void {
    this.#isUnloaded = true;
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const waiters of waiting) for (const waiter of waiters) waiter.fail(errorCode);
  }

  #resume(transactionalId: string): void {
    const waiters = this.#waiting.get(transactionalId);
    this.#waiting.delete(transactionalId);
    for (const waiter of waiters ?? []) waiter.resume();
  }
}
