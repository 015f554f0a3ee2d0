import { FairSteps } from '../../base/index.ts';
import type { ShareGroupSettings } from '../../coordinator/index.ts';
import { type AbortedTransaction, LogError, type LogRead, type Offset } from '../../log/index.ts';
import type { Partition } from '../../replication/index.ts';
import { readableEnd } from './offset-reset.ts';
import { isTransactional, readBatches, recordsOf } from './read-batches.ts';
import type { AcquiredRecords } from './state/acquisition.ts';
import type { Deliveries } from './state/deliveries.ts';
import { retryDelay } from './state-writer.ts';
import type { ShareContext } from './types.ts';

/** How long a fetch begins further reads once it could answer. It may hold locks, and each read may wait for an object store. */
export const READ_ON_MS = 100;

/** The parameters of a consumer's request for records. */
export interface DeliveryTerms {
  readonly memberId: string;
  readonly recordsMax: number;
  readonly bytesMax: number;
  /** The first batch may be larger than `bytesMax`. */
  readonly atLeastOneBatch: boolean;
  /** See AcquireTerms. */
  readonly batchSize: number;
  readonly isStrict: boolean;
  /** False if the consumer has left, so that it must not get a lock. */
  isWanted(): boolean;
}

/** Records that a consumer has acquired. */
export interface Delivery {
  /** Whole batches, which may contain other records as well. Views of the log's buffers, valid until `release`. */
  readonly records: readonly Buffer[];
  readonly sizeBytes: number;
  readonly acquired: readonly AcquiredRecords[];
  readonly recordCount: number;
  release(): void;
}

const NONE_ABORTED: readonly AbortedTransaction[] = [];

interface DeliveryOptions {
  readonly context: ShareContext;
  readonly partition: Partition;
  readonly deliveries: Deliveries;
  settings(): ShareGroupSettings;
  /** Records were acquired, with locks until this time. */
  onAcquired(lockedUntilMs: number): void;
  /** Consumers will never acknowledge these records: they are markers, missing or aborted. */
  onHidden(): void;
  /** The partition can be read again. */
  onIdle(): void;
}

/**
 * Reads the records of one share partition for its consumers, one after the other: two that read at the same time would
 * find the same records.
 */
export class RecordDelivery {
  readonly #options: DeliveryOptions;
  #isReading = false;
  #isClosed = false;

  constructor(options: DeliveryOptions) {
    this.#options = options;
  }

  /** There are records that a consumer could have now. */
  get canDeliver(): boolean {
    return !this.#isReading && !this.#isClosed && this.#next() !== undefined;
  }

  /** Acquires records for a consumer; undefined if there are none. Synchronous if they are in memory. */
  deliver(terms: DeliveryTerms): Delivery | undefined | Promise<Delivery | undefined> {
    const from = this.#isReading || !terms.isWanted() ? undefined : this.#next();
    if (from === undefined) return undefined;
    const read = this.#read(from, terms);
    if (read === undefined) return undefined;
    if (read instanceof Promise || this.#needsTransactions(read)) return this.#deliverLater(from, read, terms);
    const delivery = this.#acquire(from, read, NONE_ABORTED, terms);
    if (delivery !== undefined) return delivery;
    const next = this.#next();
    return next === undefined || next === from ? undefined : this.#deliverLater(next, undefined, terms);
  }

  close(): void {
    this.#isClosed = true;
  }

  async #deliverLater(
    offset: Offset,
    started: LogRead | Promise<LogRead> | undefined,
    terms: DeliveryTerms,
  ): Promise<Delivery | undefined> {
    this.#isReading = true;
    const { context, partition } = this.#options;
    const steps = new FairSteps(context.clock);
    const untilMs = context.clock.monotonicMs() + READ_ON_MS;
    let from: Offset | undefined = offset;
    let reading = started;
    let hasFailed = false;
    try {
      while (from !== undefined) {
        reading ??= this.#read(from, terms);
        if (reading === undefined) return undefined;
        const read: LogRead = await reading;
        const aborted = this.#needsTransactions(read) ? await this.#abortedIn(from, read) : NONE_ABORTED;
        if (this.#isClosed || !terms.isWanted()) {
          read.release();
          return undefined;
        }
        // The log forgets the aborted transactions before its start.
        const isDeleted = from < partition.status.logStartOffset;
        if (isDeleted) read.release();
        const delivery = isDeleted ? undefined : this.#acquire(from, read, aborted, terms);
        if (delivery !== undefined) return delivery;
        reading = undefined;
        const next = this.#next();
        // Another read would find as little. After a long run of hidden records, the next call goes on.
        from = next === from || context.clock.monotonicMs() >= untilMs ? undefined : next;
        if (steps.isOver) await steps.next();
      }
    } catch (error) {
      // Retention was faster, the object store has failed, or the partition, which its status says.
      if (!(error instanceof LogError)) throw error;
      hasFailed = true;
    } finally {
      // A waiting fetch tries again at once, and the next read may fail without a pause.
      if (hasFailed) void retryDelay(context.clock).then(() => this.#end());
      else this.#end();
    }
    return undefined;
  }

  #end(): void {
    this.#isReading = false;
    queueMicrotask(() => this.#options.onIdle());
  }

  /** The offset to read, if there is a readable record. */
  #next(): Offset | undefined {
    const { partition, deliveries, settings } = this.#options;
    const { isReadCommitted } = settings();
    deliveries.startAt(partition.status.logStartOffset);
    const offset = deliveries.nextOffset(this.#locksMax());
    return offset !== undefined && offset < readableEnd(partition, isReadCommitted) ? offset : undefined;
  }

  #locksMax(): number {
    const { deliveries, settings } = this.#options;
    const { locksMax, backoffMs } = settings();
    return backoffMs === 0 && !deliveries.hasDelays ? locksMax : deliveries.locksMaxWithoutFinished(locksMax);
  }

  #read(from: Offset, { bytesMax, atLeastOneBatch }: DeliveryTerms): LogRead | Promise<LogRead> | undefined {
    const { partition, settings } = this.#options;
    try {
      return partition.read(from, bytesMax, atLeastOneBatch, settings().isReadCommitted);
    } catch (error) {
      if (error instanceof LogError) return undefined;
      throw error;
    }
  }

  #needsTransactions(read: LogRead): boolean {
    return this.#options.settings().isReadCommitted && isTransactional(read);
  }

  /** Releases the read if it rejects. */
  async #abortedIn(from: Offset, read: LogRead): Promise<readonly AbortedTransaction[]> {
    try {
      return read.abortedTransactions?.() ?? (await this.#options.partition.abortedTransactions(from, read.nextOffset));
    } catch (error) {
      read.release();
      throw error;
    }
  }

  /** Releases the read if the consumer gets nothing of it. */
  #acquire(
    from: Offset,
    read: LogRead,
    aborted: readonly AbortedTransaction[],
    terms: DeliveryTerms,
  ): Delivery | undefined {
    const { context, deliveries, settings, onAcquired, onHidden } = this.#options;
    const { lockDurationMs, deliveriesMax } = settings();
    const locksMax = this.#locksMax();
    const lockedUntilMs = context.clock.monotonicMs() + lockDurationMs;
    const batches = readBatches(read, aborted);
    const acquired = deliveries.acquire(from, batches, { ...terms, locksMax, deliveriesMax, lockedUntilMs });
    if (acquired.length === 0) {
      read.release();
      if (batches.length > 0) onHidden();
      return undefined;
    }
    const records = recordsOf(batches, acquired);
    let recordCount = 0;
    for (const { firstOffset, lastOffset } of acquired) recordCount += lastOffset - firstOffset + 1;
    let sizeBytes = 0;
    for (const view of records) sizeBytes += view.length;
    context.metrics.acquired += recordCount;
    onAcquired(lockedUntilMs);
    return { records, sizeBytes, acquired, recordCount, release: () => read.release() };
  }
}
