import { type Clock, type Limits, type Logger, Steps, sleep } from '../base/index.ts';
import { DamagedRecordsError, LogError, type LogRead, type Offset } from '../log/index.ts';
import { batchHeader, ErrorCode, iterateBatches } from '../protocol/index.ts';
import type { Partition } from '../replication/index.ts';
import { ClusterError } from './cluster-error.ts';
import { decodeEventBatches, encodeEventBatch } from './event-batch.ts';
import type { MetadataEvent } from './events.ts';
import { LEADERS_PER_ENTITY } from './topics.ts';
import { ApiError } from './types.ts';

/** A read of damaged records waits until replication has repaired them, or has taken the log offline. */
const REPAIR_WAIT = { attempts: 100, pauseMs: 100 };
/** Maximum number of waiting proposals; further ones are rejected with REQUEST_TIMED_OUT, so that clients retry. */
const PROPOSALS_MAX = 10_000;
const NO_CHANGE: MetadataEvent = { kind: 'producer-ids-allocated', next: 0 };

export interface MetadataLogOptions {
  readonly partition: Partition;
  readonly clock: Clock;
  /** Unlike a timer, it keeps alive a process that only replays the log. */
  readonly defer: (callback: () => void) => void;
  readonly logger: Logger;
  /** Applies an event to the state. Called in log order, on every node. */
  readonly apply: (event: MetadataEvent) => void;
  /** `snapshot` returns the state as events, and `snapshotSize` their number. */
  readonly snapshot: () => Iterable<MetadataEvent>;
  readonly snapshotSize: () => number;
  /** A log with fewer events than this is never replaced by a snapshot. */
  readonly snapshotEventsMin: () => number;
  /**
   * Called when the log starts after the last applied event: this node was so far behind that its log was replaced. The
   * events applied from here on build a new state, until `rebuilt`.
   */
  readonly rebuild: () => void;
  readonly rebuilt: () => void;
  /** Called when this release cannot understand a committed event. */
  readonly onUnreadable: (error: ClusterError) => void;
  readonly limits: Limits;
}

interface Waiter {
  readonly offset: Offset;
  readonly promise: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Stores the metadata as events in the partition `__meta`-0. Committed events are applied in log order, at the start
 * and afterwards. A proposal is complete when its events have been applied in this way, so leader and followers run the
 * same code.
 *
 * Replay stays short: when the log holds more than three times the events that a snapshot needs, a snapshot is written
 * and everything before it is deleted. If a node was away for so long that the log starts after what it has applied, it
 * rebuilds its state from there.
 */
export class MetadataLog {
  readonly #options: MetadataLogOptions;
  #applied: Offset;
  #unreadable: ClusterError | undefined;
  #applying: Promise<void> | undefined;
  #isApplying = false;
  #waiters: Waiter[] = [];
  #proposals = 0;
  #eventsInLog = 0;
  /** Set while a snapshot waits for proposals to finish and is written; later proposals wait for it. */
  #snapshotGate: Promise<void> | undefined;
  #proposalsDrained: (() => void) | undefined;
  /** End of the damaged events that a snapshot has replaced. */
  #replacedEnd: Offset = 0;
  #isAtStart = true;
  #startsWithSnapshot = true;
  #rebuilding = false;
  /** End offset of the state that readers see, while that state lags behind the events being applied. */
  #visibleEnd: Offset | undefined = 0;
  readonly #listeners = new Set<() => void>();
  /** Reject functions of pending appends, for `close`: a closed partition does not respond any more. */
  readonly #pendingRejects = new Set<(error: ApiError) => void>();
  readonly #stopListening: () => void;

  constructor(options: MetadataLogOptions) {
    this.#options = options;
    this.#applied = options.partition.status.logStartOffset;
    this.#stopListening = options.partition.onAdvance(() => {
      // `#applyCommitted` has logged why the log cannot be read; any other error is a defect and must stop the node.
      this.catchUp().catch((error: unknown) => {
        if (error instanceof ClusterError) options.onUnreadable(error);
        else if (!(error instanceof LogError)) throw error;
      });
    });
    // Without another copy, damaged events would fail the next start, and the snapshot for a node that joins.
    options.partition.onUnrepaired = (endOffset) => {
      if (endOffset > this.#replacedEnd) this.#beginSnapshot(endOffset);
    };
  }

  /** Applies all committed events. Rejects if they cannot be read or understood. */
  catchUp(): Promise<void> {
    if (this.#unreadable !== undefined) return Promise.reject(this.#unreadable);
    if (this.#applying !== undefined) return this.#applying;
    const applying = this.#applyCommitted();
    this.#applying = this.#isApplying ? applying : undefined;
    return applying;
  }

  /**
   * End offset (exclusive) of the events in the state that readers see. While listeners are notified of a change, this
   * is the offset of its event. 0 if there is no state yet.
   */
  get appliedEnd(): Offset {
    return this.#visibleEnd ?? this.#applied;
  }

  /** Calls the listener after more events were applied. */
  onApplied(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Resolves when all events below `end` are applied here. Rejects with ApiError after `timeoutMs`, or if the log
   * cannot be read or is closed.
   */
  async waitUntilApplied(end: Offset, timeoutMs: number): Promise<void> {
    if (this.appliedEnd >= end) return;
    const late = new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'The metadata did not reach this node in time.');
    const waiter = this.#waitFor(end - 1);
    const timer = this.#options.clock.setTimer(timeoutMs, () => waiter.reject(late));
    try {
      await waiter.promise;
    } finally {
      timer.cancel();
      this.#waiters = this.#waiters.filter((each) => each !== waiter);
    }
  }

  /** Appends events as one batch, all or none, and resolves when they are applied here. Rejects with ApiError. */
  async propose(events: readonly MetadataEvent[]): Promise<void> {
    if (this.#proposals >= PROPOSALS_MAX) {
      throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'Too many metadata changes are waiting; try again.');
    }
    const { partition } = this.#options;
    const { leaderEpoch } = partition.status;
    // A request may have waited since an earlier epoch, and was then validated without the events of other controllers.
    if (this.appliedEnd < partition.endOffsetForEpoch(leaderEpoch - 1).endOffset)
      throw this.#errorOf(ErrorCode.NOT_LEADER_OR_FOLLOWER, null);
    while (this.#snapshotGate !== undefined) await this.#snapshotGate;
    // The events were validated without the changes of another controller, which may have got the same request.
    if (partition.status.leaderEpoch !== leaderEpoch) throw this.#errorOf(ErrorCode.NOT_LEADER_OR_FOLLOWER, null);
    this.#proposals++;
    try {
      await this.#append(this.#encode(events, false));
    } finally {
      this.#proposals--;
      if (this.#proposals === 0) this.#proposalsDrained?.();
    }
    this.#writeSnapshotIfDue();
  }

  close(): void {
    this.#stopListening();
    this.#options.partition.onUnrepaired = undefined;
    const closed = new ApiError(ErrorCode.NOT_CONTROLLER, 'The server shuts down.');
    for (const giveUp of this.#pendingRejects) giveUp(closed);
    this.#rejectWaiters(closed);
  }

  #encode(events: readonly MetadataEvent[], snapshot: boolean): Buffer {
    return encodeEventBatch(events, snapshot, this.#options.clock.wallMs());
  }

  async #append(batch: Buffer): Promise<Offset> {
    const appended = this.#options.partition.append(batch, {
      acks: -1,
      origin: 'coordinator',
      // Waits until the outcome is known, at the latest when leadership is lost. After a timeout, the batch could still
      // be committed after changes that were validated without it.
      timeoutMs: Number.POSITIVE_INFINITY,
      apiVersion: -1,
    });
    const result = await this.#rejectedByClose(appended);
    if (result.errorCode !== ErrorCode.NONE) throw this.#errorOf(result.errorCode, result.errorMessage);
    await this.#appliedThrough(result.lastOffset);
    return result.baseOffset;
  }

  #rejectedByClose<Result>(result: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#pendingRejects.add(reject);
      result.then(resolve, reject).finally(() => this.#pendingRejects.delete(reject));
    });
  }

  #errorOf(errorCode: number, message: string | null): ApiError {
    if (errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
      const { leaderId } = this.#options.partition.status;
      return new ApiError(ErrorCode.NOT_CONTROLLER, `The metadata is led by node ${leaderId}.`);
    }
    return new ApiError(errorCode, message ?? 'The metadata could not be written.');
  }

  async #appliedThrough(offset: Offset): Promise<void> {
    if (this.#applied > offset) return;
    const waiter = this.#waitFor(offset);
    this.catchUp().catch(() => {});
    await waiter.promise;
  }

  #waitFor(offset: Offset): Waiter {
    const waiter: Waiter = { offset, ...Promise.withResolvers<void>() };
    this.#waiters.push(waiter);
    return waiter;
  }

  async #applyCommitted(): Promise<void> {
    const { partition } = this.#options;
    this.#isApplying = true;
    try {
      while (this.#applied < partition.status.highWatermark) {
        if (this.#applied < partition.status.logStartOffset) this.#rebuild();
        if (!(await this.#applyNext())) break;
      }
      // Finish a rebuild only after the first event, since the new log's commit index may not be known yet.
      if (this.#rebuilding && !this.#isAtStart) {
        this.#rebuilding = false;
        this.#visibleEnd = undefined;
        this.#options.rebuilt();
      }
      if (!this.#rebuilding) this.#resolveWaiters();
    } catch (error) {
      if (error instanceof ClusterError) this.#unreadable = error;
      else this.#logReadError(error);
      this.#rejectWaiters(new ApiError(ErrorCode.KAFKA_STORAGE_ERROR, 'The metadata cannot be read.'));
      throw error;
    } finally {
      // Reset in the same turn as the last check of the high watermark, so that no advance is missed.
      this.#isApplying = false;
      this.#applying = undefined;
    }
  }

  #logReadError(error: unknown): void {
    const { partition, logger } = this.#options;
    logger.error(
      { topic: partition.topic, partition: partition.partition, offset: this.#applied, err: error },
      `cannot read the metadata at offset ${this.#applied}`,
    );
  }

  /** Returns false if there was nothing to apply. */
  async #applyNext(): Promise<boolean> {
    const { partition, clock, defer } = this.#options;
    const read = await this.#read();
    if (read === undefined) return true;
    try {
      // Only decoding pauses, which takes most of the time. Readers see the events of one read together.
      const steps = new Steps(clock, defer);
      const decoded = [];
      for (const batch of batchesOf(read)) {
        if (decoded.length > 0 && steps.isOver) await steps.next();
        decoded.push(decodeEventBatches([batch], this.#applied));
      }
      for (const { event, snapshot, offset } of decoded.flat()) {
        this.#applied = offset;
        this.#applyOne(event, snapshot);
      }
    } finally {
      read.release();
    }
    if (read.nextOffset === this.#applied) return this.#applied < partition.status.logStartOffset;
    this.#applied = read.nextOffset;
    if (!this.#rebuilding) this.#resolveWaiters();
    return true;
  }

  /** Returns undefined if the log was replaced by one that starts later. */
  async #read(attempt = 1): Promise<LogRead | undefined> {
    const { partition, clock } = this.#options;
    try {
      return await partition.read(this.#applied, this.#options.limits.metadataReadBytes, true, false);
    } catch (error) {
      if (error instanceof LogError && this.#applied < partition.status.logStartOffset) return undefined;
      if (!(error instanceof DamagedRecordsError) || attempt === REPAIR_WAIT.attempts) throw error;
      await sleep(clock, REPAIR_WAIT.pauseMs);
      return await this.#read(attempt + 1);
    }
  }

  #rebuild(): void {
    this.#visibleEnd = this.appliedEnd;
    this.#applied = this.#options.partition.status.logStartOffset;
    this.#isAtStart = true;
    this.#startsWithSnapshot = true;
    this.#eventsInLog = 0;
    this.#rebuilding = true;
    this.#options.rebuild();
  }

  #applyOne(event: MetadataEvent, snapshot: boolean): void {
    if (this.#isAtStart && !snapshot && this.#applied > 0) {
      throw new ClusterError(
        `The metadata begins at offset ${this.#applied} without the state that came before: start this node with an empty data folder, so that it receives everything from the other nodes.`,
      );
    }
    this.#isAtStart = false;
    this.#eventsInLog += weight(event);
    if (!snapshot) this.#startsWithSnapshot = false;
    else if (!this.#startsWithSnapshot) return;
    if (!this.#rebuilding) this.#visibleEnd = undefined;
    this.#options.apply(event);
  }

  #resolveWaiters(): void {
    for (const listener of this.#listeners) listener();
    const done = this.#waiters.filter((waiter) => waiter.offset < this.#applied);
    if (done.length === 0) return;
    this.#waiters = this.#waiters.filter((waiter) => waiter.offset >= this.#applied);
    for (const waiter of done) waiter.resolve();
  }

  #rejectWaiters(error: ApiError): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter.reject(error);
  }

  #writeSnapshotIfDue(): void {
    if (this.#snapshotGate !== undefined) return;
    const { snapshotEventsMin, snapshotSize } = this.#options;
    if (this.#eventsInLog >= Math.max(snapshotEventsMin(), 3 * snapshotSize())) this.#beginSnapshot(this.#replacedEnd);
  }

  #beginSnapshot(replacedEnd: Offset): void {
    this.#snapshotGate ??= this.#writeSnapshot(replacedEnd)
      .catch((error: unknown) => {
        this.#options.logger.warn(
          { err: error },
          'cannot write a snapshot of the metadata; the log stays valid, and the next change tries again',
        );
      })
      .finally(() => {
        this.#snapshotGate = undefined;
      });
  }

  /**
   * Writes a snapshot and deletes the log before it. No other event may be between the state and its snapshot in the
   * log, so earlier proposals finish first and later ones wait.
   */
  async #writeSnapshot(replacedEnd: Offset): Promise<void> {
    if (this.#proposals > 0) {
      await new Promise<void>((resolve) => {
        this.#proposalsDrained = resolve;
      });
      this.#proposalsDrained = undefined;
    }
    // A proposal that timed out may still be committed. The snapshot must not miss events that are in the log but not
    // applied.
    const isAllApplied = (): boolean => this.#applied >= this.#options.partition.status.logEndOffset;
    // A replay takes two snapshots for one, unless another event is between them.
    if (replacedEnd > this.#replacedEnd && isAllApplied()) await this.#append(this.#encode([NO_CHANGE], false));
    if (!isAllApplied()) return;
    const { partition, clock, defer } = this.#options;
    const { leaderEpoch, logEndOffset } = partition.status;
    const steps = new Steps(clock, defer);
    const events = [...this.#options.snapshot()];
    const batches: Buffer[] = [];
    for (let from = 0; from < events.length; from += this.#options.limits.metadataSnapshotBatchEvents) {
      if (from > 0 && steps.isOver) await this.#rejectedByClose(steps.next());
      batches.push(this.#encode(events.slice(from, from + this.#options.limits.metadataSnapshotBatchEvents), true));
    }
    // Another controller may have changed the state between two steps.
    if (partition.status.leaderEpoch !== leaderEpoch || partition.status.logEndOffset !== logEndOffset) return;
    const [first] = await Promise.all(batches.map((batch) => this.#append(batch)));
    // Also if the deletion fails: another snapshot would only make the log longer.
    this.#eventsInLog = events.reduce((total, event) => total + weight(event), 0);
    await partition.deleteRecordsBefore(first!);
    this.#replacedEnd = replacedEnd;
  }
}

function* batchesOf({ buffers }: LogRead): Iterable<Buffer> {
  for (const buffer of buffers) {
    for (const at of iterateBatches(buffer)) yield buffer.subarray(at, at + batchHeader.sizeBytes(buffer, at));
  }
}

/** An event about many topics or partitions counts as several. */
function weight(event: MetadataEvent): number {
  if (event.kind !== 'leaders-changed') return 1;
  return event.topics.reduce((sum, { partitions }) => sum + 1 + Math.floor(partitions.length / LEADERS_PER_ENTITY), 0);
}
