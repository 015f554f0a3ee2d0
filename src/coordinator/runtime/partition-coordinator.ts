import { type Clock, type Limiter, type Limits, type Logger, LogThrottle, runInSteps } from '../../base/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import { PartitionLoader } from './loader.ts';
import type { CoordinatorMetrics } from './metrics.ts';
import { RecordWriter } from './record-writer.ts';
import { Timers } from './timers.ts';
import type { CoordinatorDefinition } from './types.ts';

interface PartitionCoordinatorOptions<Core, Rec> {
  readonly definition: CoordinatorDefinition<Core, Rec>;
  readonly partition: Partition;
  readonly clock: Clock;
  readonly skippedMs?: (() => number) | undefined;
  readonly defer: (callback: () => void) => void;
  readonly logger: Logger;
  readonly metrics: CoordinatorMetrics;
  /** Limits the partitions that are loaded at the same time. */
  readonly loads: Limiter;
  /** Called when requests can be served. */
  readonly onReady: () => void;
  /** Called when the leadership has ended or an append has failed. Another coordinator may replace this one. */
  readonly onClosed: (coordinator: PartitionCoordinator<Core, Rec>) => void;
  readonly limits: Limits;
}

/**
 * The coordinator of one partition during one term of leadership. Loads the state from the log and serves requests,
 * until the leadership ends or the result of an append is uncertain.
 */
export class PartitionCoordinator<Core, Rec> {
  readonly partition: Partition;
  readonly core: Core;
  /** Resolves when loading has ended, successfully or not. */
  readonly loaded: Promise<void>;
  readonly #options: PartitionCoordinatorOptions<Core, Rec>;
  readonly #term: number;
  readonly #timers: Timers;
  readonly #writer: RecordWriter<Rec>;
  readonly #endAdvance: () => void;
  #isReady = false;
  #isUnloaded = false;
  #closedWith: number | undefined;

  constructor(options: PartitionCoordinatorOptions<Core, Rec>) {
    const { definition, partition, clock, defer, metrics, limits } = options;
    this.#options = options;
    this.partition = partition;
    this.#term = partition.status.leaderEpoch;
    this.#timers = new Timers(clock);
    const writer = new RecordWriter({
      partition,
      codec: definition.codec,
      subjectOf: definition.subjectOf,
      warnings: new LogThrottle(options.logger, clock),
      clock,
      defer,
      limits,
      timeoutMs: () => definition.appendTimeoutMs(),
      isCurrent: () => this.#leads,
      onFailed: (errorCode) => this.close(errorCode),
      metrics,
    });
    this.#writer = writer;
    this.core = definition.newCore({
      timers: this.#timers,
      coordinatorEpoch: this.#term,
      wallMs: () => clock.wallMs() + (options.skippedMs?.() ?? 0),
      persist: (records, done, isApplied) => writer.write(records, done, isApplied),
      persistInTransaction: (producer, records, done) => writer.writeInTransaction(producer, records, done),
      persistTransactionEnd: (end, done) => writer.writeTransactionEnd(end, done),
    });
    this.#endAdvance = partition.onStateChange(() => this.checkLeadership());
    this.loaded = this.#load();
  }

  /** 0 if requests can be served, otherwise the error code for their responses. */
  get errorCode(): number {
    if (this.#closedWith !== undefined) return this.#closedWith;
    return this.#isReady ? ErrorCode.NONE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /** Resolves when all changes up to now are committed: with 0, or with the error code for the client. */
  whenCommitted(): Promise<number> {
    return new Promise((resolve) => this.#writer.write([], resolve));
  }

  /**
   * Closes the coordinator if its leadership has ended. A later term needs a new one, because another leader may have
   * written in between.
   */
  checkLeadership(): void {
    if (!this.#leads) this.close(ErrorCode.NOT_COORDINATOR);
  }

  get #leads(): boolean {
    return this.partition.status.isLeader && this.partition.status.leaderEpoch === this.#term;
  }

  /** Ends waiting requests and all timers. Writes in progress are completed. */
  unload(errorCode: number): void {
    if (this.#isUnloaded) return;
    this.#isUnloaded = true;
    this.#timers.close();
    this.#options.definition.onUnloaded?.(this.core, errorCode);
  }

  close(errorCode: number): void {
    if (this.#closedWith !== undefined) return;
    this.#closedWith = errorCode;
    this.#options.metrics.unloads += 1;
    this.#endAdvance();
    this.#writer.close(errorCode);
    this.unload(errorCode);
    this.#options.onClosed(this);
  }

  async #load(): Promise<void> {
    const { definition, clock, defer, logger, metrics, loads, limits } = this.#options;
    const { topic, partition, status } = this.partition;
    const fields = { topic, partition, term: this.#term };
    const startMs = clock.monotonicMs();
    const isCancelled = () => this.#closedWith !== undefined;
    try {
      const loader = new PartitionLoader({
        definition,
        partition: this.partition,
        clock,
        defer,
        logger,
        isCancelled,
        limits,
      });
      const endOffset = status.logEndOffset;
      await loader.waitForCommit(endOffset);
      const { records, sizeBytes } = await loads.run(() => loader.replay(this.core, endOffset));
      await definition.prepare?.(this.core);
      await runInSteps(clock, definition.onLoaded?.(this.core) ?? [], isCancelled);
      // The log was read to its end at the start of the term, which is still the current one, so no other node can have
      // written since.
      this.checkLeadership();
      if (isCancelled()) return;
      this.#isReady = true;
      this.#options.onReady();
      const durationMs = Math.round(clock.monotonicMs() - startMs);
      metrics.observeLoad({ records, sizeBytes, durationMs });
      if (records > 0) logger.info({ ...fields, records, sizeBytes, durationMs }, `loaded ${definition.contents}`);
    } catch (error) {
      metrics.loadFailures += 1;
      logger.error(
        { ...fields, err: error },
        `${definition.contents} of a partition cannot be loaded; the next request tries again`,
      );
      this.close(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
  }
}
