import type { Limits } from '../../base/index.ts';
import type { Index } from '../../raft/index.ts';
import type { ActiveProducer } from '../record-log.ts';
import type { Offset } from '../types.ts';
import { DerivedState } from './derived-state.ts';
import type { ProducerLimit } from './producer-limit.ts';

const NOTHING = { terms: [], committedIndex: 0, producers: new Map(), transactions: { open: [], aborted: [] } };

export interface RebuiltLog {
  readonly state: DerivedState;
  readonly lastIndex: Index;
  /** The first offset on this node. Object stores have only transactions that have ended. */
  readonly startOffset: Offset;
  /** The state is known to include the log's own batches below this offset. */
  readonly sharedEnd: Offset;
  readonly checkpoint: () => Promise<void>;
}

/**
 * Derives producers and transactions again from the batches of a log that will never get the committed entries which
 * its state includes. The log must not change meanwhile.
 */
export class ProducerStateRebuild {
  readonly #log: RebuiltLog;
  readonly #found: DerivedState;

  constructor(log: RebuiltLog, limit: ProducerLimit, limits: Limits) {
    this.#log = log;
    // Not counted, so that no log forgets a producer because of this copy.
    const uncounted = { perLogMax: limit.perLogMax, nowMs: () => limit.nowMs(), changed() {} };
    this.#found = new DerivedState(NOTHING, uncounted, limits);
  }

  get startOffset(): Offset {
    return this.#log.startOffset;
  }

  /** Takes the batches from `startOffset` on, in the order of the log. */
  add(batch: Buffer): void {
    this.#found.track(this.#log.lastIndex, batch);
    this.#found.commitTo(this.#log.lastIndex);
  }

  producers(): readonly ActiveProducer[] {
    return this.#found.producers.list();
  }

  /** Whether the lacking entries committed the open transaction of one of `producers`. Call this before `apply`. */
  wasCommitted({ producerId, currentTxnStartOffset: firstOffset }: ActiveProducer): boolean {
    const { state, sharedEnd } = this.#log;
    const openedAt = state.producers.find(producerId)?.currentTxnStartOffset ?? -1;
    const hasEnded = openedAt === -1 || openedAt > firstOffset;
    return firstOffset < sharedEnd && hasEnded && !state.transactions.isAborted(producerId, firstOffset);
  }

  /** Replaces the state of the log, durably. No entry may be truncated afterwards. Rejects with DiskError. */
  async apply(): Promise<void> {
    this.#log.state.adopt(this.#found, this.#log.lastIndex);
    await this.#log.checkpoint();
  }
}
