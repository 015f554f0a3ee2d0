import type { Timer } from '../../base/index.ts';
import { LogError, type Offset } from '../../log/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import { endOrChange, firstOffset } from './offset-reset.ts';
import { type Delivery, type DeliveryTerms, RecordDelivery } from './record-delivery.ts';
import { retryTimes } from './retry-delays.ts';
import type { SessionPartition } from './sessions.ts';
import { type Acknowledgement, Deliveries, type ReleaseTerms } from './state/deliveries.ts';
import { isPassing, retryDelay, StateWriter } from './state-writer.ts';
import type { ShareContext, ShareKey, StoreOutcome } from './types.ts';

/** Someone who waits for records of a share partition. */
export interface ShareWaiter {
  /** There may be records, or the share partition was closed. */
  offer(share: SharePartition): void;
}

/**
 * A partition that this node leads, as one share group consumes it. Loads the state from its coordinator, and stores
 * all changes there before they are acknowledged. Closes itself when the leader changes or the state is replaced; the
 * next fetch opens another one.
 */
export class SharePartition {
  readonly key: ShareKey;
  readonly partition: Partition;
  /** The reason why the share partition was closed; undefined while it is open. */
  end: StoreOutcome | undefined;
  readonly #context: ShareContext;
  readonly #onClosed: (share: SharePartition) => void;
  readonly #leaderEpoch: number;
  readonly #writer: StateWriter;
  readonly #waiters = new Set<ShareWaiter>();
  /** The consumers of the partition. False until the state is confirmed for them. */
  readonly #consumers = new WeakMap<SessionPartition, boolean>();
  readonly #endStateWatch: () => void;
  #endAdvanceWatch: (() => void) | undefined;
  #stateEpoch = 0;
  /** Undefined until the state is loaded. */
  #deliveries: Deliveries | undefined;
  /** Undefined until records may be delivered. */
  #delivery: RecordDelivery | undefined;
  readonly #loading: Promise<void>;
  #hasAdmitted = false;
  #lockTimer: Timer | undefined;
  #lockTimerMs = 0;
  #sendingLetters: Promise<void> | undefined;

  constructor(groupId: string, partition: Partition, context: ShareContext, onClosed: (share: SharePartition) => void) {
    this.key = { groupId, topicId: partition.topicId, partition: partition.partition };
    this.partition = partition;
    this.#context = context;
    this.#onClosed = onClosed;
    this.#leaderEpoch = partition.status.leaderEpoch;
    this.#writer = new StateWriter({
      clock: context.clock,
      take: () => this.#deliveries?.takeChange(),
      write: ({ startOffset, completeCount, batches }) =>
        context.states.write(this.key, {
          stateEpoch: this.#stateEpoch,
          leaderEpoch: this.#leaderEpoch,
          startOffset,
          deliveryCompleteCount: completeCount,
          stateBatches: batches,
        }),
      onStored: () => {
        this.#sendDeadLetters();
        // Storing joins finished ranges, which makes room for further records.
        if (this.#deliveries?.hasDelays === true) this.#offer();
      },
      onRefused: (outcome) => this.close(outcome),
    });
    this.#endStateWatch = partition.onStateChange(() => this.checkLeadership());
    this.#loading = this.#load();
  }

  /** The records in delivery; undefined until the state is loaded. */
  get deliveries(): Pick<Deliveries, 'ranges'> | undefined {
    return this.#deliveries;
  }

  /**
   * Call this with each fetch. A former member may have kept the state in memory while the group was reset or deleted,
   * so a new consumer gets records only after the coordinator has accepted another write.
   */
  admit(consumer: SessionPartition): void {
    if (this.#consumers.has(consumer)) return;
    // Only the consumer that has begun the load is certainly older than the state that is read.
    const hasBegunLoad = !this.#hasAdmitted && this.#deliveries === undefined;
    this.#hasAdmitted = true;
    this.#consumers.set(consumer, hasBegunLoad);
    if (!hasBegunLoad) void this.#confirm(consumer);
  }

  canDeliverTo(consumer: SessionPartition): boolean {
    return this.#consumers.get(consumer) === true && this.#delivery?.canDeliver === true;
  }

  /** See RecordDelivery. */
  deliver(terms: DeliveryTerms): Delivery | undefined | Promise<Delivery | undefined> {
    return this.#delivery?.deliver(terms);
  }

  /** Applies all acknowledgements or none, and resolves when they are stored. */
  acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): Promise<StoreOutcome> {
    const deliveries = this.#deliveries;
    if (this.end !== undefined || deliveries === undefined) {
      const errorMessage = 'The leader of the partition has changed: the records will be delivered again.';
      return Promise.resolve(this.end ?? { errorCode: ErrorCode.INVALID_RECORD_STATE, errorMessage });
    }
    const lockedUntilMs = this.#context.clock.monotonicMs() + this.#context.settingsOf(this.key.groupId).lockDurationMs;
    const terms = { ...this.#releaseTerms(), lockedUntilMs };
    const refusal = deliveries.acknowledge(memberId, acknowledgements, terms);
    if (refusal !== undefined) return Promise.resolve(refusal);
    if (terms.retryAtMs !== undefined) this.#watchNextExpiry();
    const stored = this.#writer.stored();
    this.#offer();
    return stored;
  }

  /** Releases what a consumer holds that has left. */
  release(memberId: string): void {
    if (this.#deliveries?.releaseMember(memberId, this.#releaseTerms()) !== true) return;
    this.#watchNextExpiry();
    this.#onReleased();
  }

  /** Offers records to `waiter` when there are some, in the order of these calls. Returns a function that ends this. */
  watch(waiter: ShareWaiter): () => void {
    this.#waiters.add(waiter);
    const { isReadCommitted } = this.#context.settingsOf(this.key.groupId);
    this.#endAdvanceWatch ??= this.partition.onAdvance(() => this.#offer(), isReadCommitted);
    return () => {
      this.#waiters.delete(waiter);
      if (this.#waiters.size > 0) return;
      this.#endAdvanceWatch?.();
      this.#endAdvanceWatch = undefined;
    };
  }

  /** Resolves when everything is stored and no dead letter is left, or when it is closed. */
  async settled(): Promise<void> {
    while (this.end === undefined) {
      const outcome = await this.#writer.stored();
      if (this.#sendingLetters === undefined && !isPassing(outcome)) return;
      await this.#sendingLetters;
    }
  }

  /** Closes it if this node does not lead the partition any more, or not in the same epoch. */
  checkLeadership(): void {
    const { isLeader, leaderEpoch, failure } = this.partition.status;
    if (failure !== undefined) this.close({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: failure.message });
    else if (!isLeader || leaderEpoch !== this.#leaderEpoch) {
      this.close({
        errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
        errorMessage: 'The leader of the partition has changed.',
      });
    }
  }

  close(outcome: StoreOutcome): void {
    if (this.end !== undefined) return;
    this.end = outcome;
    this.#lockTimer?.cancel();
    this.#delivery?.close();
    if (this.#delivery !== undefined && this.#releaseTerms().retryAtMs !== undefined)
      this.#context.retries.keep(this.partition, this.key.groupId, this.#epochs, this.#deliveries!.retries());
    this.#endStateWatch();
    this.#writer.close(outcome);
    this.#onClosed(this);
    for (const waiter of this.#waiters) waiter.offer(this);
  }

  async #load(): Promise<void> {
    const { states, clock } = this.#context;
    let stored = await states.read(this.key, this.#leaderEpoch);
    while (isPassing(stored) && this.end === undefined) {
      await retryDelay(clock);
      stored = await states.read(this.key, this.#leaderEpoch);
    }
    if (stored.errorCode !== ErrorCode.NONE) this.close(stored);
    if (this.end !== undefined) return;
    this.#stateEpoch = stored.stateEpoch;
    const { startOffset, stateBatches } = stored;
    try {
      const start = startOffset >= 0 ? startOffset : await this.#chooseStart();
      if (start === undefined) return;
      this.#deliveries = new Deliveries({ startOffset, batches: stateBatches }, start);
    } catch (error) {
      if (!(error instanceof LogError)) throw error;
      this.close({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: error.message });
      return;
    }
    // The next leader must not choose another start, or the records in between would be lost.
    if (startOffset < 0) await this.settled();
    if (this.end === undefined) this.#serve(this.#deliveries);
  }

  /** Undefined if the share partition is closed before the start is known. */
  async #chooseStart(): Promise<Offset | undefined> {
    const { clock, settingsOf } = this.#context;
    while (this.end === undefined) {
      const start = await firstOffset(this.partition, settingsOf(this.key.groupId), clock);
      if (start !== undefined) return start;
      await endOrChange(this.partition);
    }
    return undefined;
  }

  async #confirm(consumer: SessionPartition): Promise<void> {
    if (this.#deliveries === undefined) await this.#loading;
    if (this.#deliveries === undefined) return;
    this.#deliveries.storeAgain();
    let outcome = await this.#writer.stored();
    while (isPassing(outcome) && this.end === undefined) outcome = await this.#writer.stored();
    this.#consumers.set(consumer, outcome.errorCode === ErrorCode.NONE);
    this.#offer();
  }

  #serve(deliveries: Deliveries): void {
    const { partition } = this;
    const kept = this.#context.retries.take(partition, this.key.groupId, this.#epochs);
    const { retryAtMs } = this.#releaseTerms();
    if (retryAtMs !== undefined) {
      deliveries.delay(kept ?? deliveries.retries(retryAtMs));
      deliveries.endDelays(this.#context.clock.monotonicMs());
      this.#watchNextExpiry();
    }
    this.#delivery = new RecordDelivery({
      context: this.#context,
      partition,
      deliveries,
      settings: () => this.#context.settingsOf(this.key.groupId),
      onAcquired: (lockedUntilMs) => this.#watchLocks(lockedUntilMs),
      onHidden: () => this.#writer.begin(),
      onIdle: () => this.#offer(),
    });
    this.#sendDeadLetters();
    this.#offer();
  }

  #releaseTerms(): ReleaseTerms {
    const settings = this.#context.settingsOf(this.key.groupId);
    const retryAtMs = retryTimes(settings, this.#context.clock.monotonicMs());
    return { deliveriesMax: settings.deliveriesMax, hasDeadLetters: settings.deadLetterTopic !== '', retryAtMs };
  }

  get #epochs(): { readonly leaderEpoch: number; readonly stateEpoch: number } {
    return { leaderEpoch: this.#leaderEpoch, stateEpoch: this.#stateEpoch };
  }

  #onReleased(): void {
    this.#writer.begin();
    this.#offer();
  }

  /** Offers records to one consumer after the other, as long as there are some. */
  #offer(): void {
    for (const waiter of this.#waiters) {
      if (this.#delivery?.canDeliver !== true) return;
      waiter.offer(this);
    }
  }

  /** One timer serves all locks and retry delays: it is set for the first one that ends. */
  #watchLocks(expiryMs: number): void {
    if (this.end !== undefined || (this.#lockTimer !== undefined && this.#lockTimerMs <= expiryMs)) return;
    this.#lockTimer?.cancel();
    this.#lockTimerMs = expiryMs;
    const { clock } = this.#context;
    this.#lockTimer = clock.setTimer(expiryMs - clock.monotonicMs(), () => this.#expireLocks());
  }

  #expireLocks(): void {
    this.#lockTimer = undefined;
    const deliveries = this.#deliveries!;
    const { clock, metrics } = this.#context;
    if (deliveries.expire(clock.monotonicMs(), this.#releaseTerms())) {
      metrics.lockTimeouts++;
      this.#onReleased();
    }
    if (deliveries.endDelays(clock.monotonicMs())) this.#offer();
    this.#watchNextExpiry();
  }

  #watchNextExpiry(): void {
    const next = this.#deliveries?.nextExpiryMs();
    if (next !== undefined) this.#watchLocks(next);
  }

  #sendDeadLetters(): void {
    if (this.#sendingLetters !== undefined || this.#deliveries?.deadLetters(this.#writer.inFlight) === undefined)
      return;
    this.#sendingLetters = this.#sendAll(this.#deliveries);
  }

  async #sendAll(deliveries: Deliveries): Promise<void> {
    const { deadLetters } = this.#context;
    const isClosed = (): boolean => this.end !== undefined;
    const next = () => deliveries.deadLetters(this.#writer.inFlight);
    for (let letters = next(); letters !== undefined; letters = next()) {
      await deadLetters.send(this.key.groupId, this.partition, letters, isClosed);
      if (isClosed()) break;
      deliveries.finishDeadLetters(letters);
      this.#onReleased();
    }
    this.#sendingLetters = undefined;
  }
}
