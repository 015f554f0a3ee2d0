import { assert, type Clock, type Limits, type LogThrottle } from '../../base/index.ts';
import { buildBatch, buildTransactionMarker, ErrorCode, type RecordInput, Writer } from '../../protocol/index.ts';
import type { Partition, TransactionGuard, TransactionVersion } from '../../replication/index.ts';
import { clientErrorOf, isProducerError } from './append-errors.ts';
import type { CoordinatorMetrics } from './metrics.ts';
import type { RecordCodec, TransactionalProducer, TransactionEnd } from './types.ts';

/** Estimates for the batch header and for the lengths, deltas and attributes of a record. */
const BATCH_OVERHEAD_BYTES = 61;
const RECORD_OVERHEAD_BYTES = 32;
const ENCODER_SLAB_BYTES = 8192;
/**
 * A request with this many records has taken its share of this turn of the event loop, so their batch is built in the
 * next.
 */
const LARGE_WRITE_RECORDS = 500;
/** Limit for the batches of transactions that are appended together. */
const TRANSACTIONAL_BATCHES_MAX = 100;

interface Write {
  readonly records: readonly RecordInput[];
  readonly sizeBytes: number;
  readonly done: (errorCode: number) => void;
  /** Instead of `records`, if the write belongs to a transaction. */
  readonly transactional?: TransactionalBatch;
}

interface TransactionalBatch {
  readonly batch: Buffer;
  readonly guard?: TransactionGuard | undefined;
  readonly transactionVersion?: TransactionVersion | undefined;
}

interface RecordWriterOptions<Rec> {
  readonly partition: Partition;
  readonly codec: RecordCodec<Rec>;
  readonly subjectOf: (record: Rec) => string;
  readonly warnings: LogThrottle;
  readonly clock: Clock;
  readonly defer: (callback: () => void) => void;
  readonly timeoutMs: () => number;
  /**
   * Whether this node is still the leader in the term from whose state the records are derived. They must not be
   * appended in another term.
   */
  readonly isCurrent: () => boolean;
  /**
   * Called once, with the error for clients, when an append has failed: the content of the log is then uncertain.
   */
  readonly onFailed: (errorCode: number) => void;
  readonly metrics: CoordinatorMetrics;
  readonly limits: Limits;
}

/**
 * Appends records to a coordinator partition. Only one batch is in flight; the next one contains everything that was
 * written meanwhile. So concurrent requests share one write, and the records on which a write depends are committed
 * before it. Batches of transactions depend on none of each other, so those that follow one another in the queue are in
 * flight together. The queue holds at most one write for each request in flight and for each timer that has fired, so
 * the number of connections and members limits it.
 */
export class RecordWriter<Rec> {
  readonly #options: RecordWriterOptions<Rec>;
  /** Keys and values are views of its memory until their batch is built. */
  readonly #encoder = new Writer({ slabBytes: ENCODER_SLAB_BYTES });
  #queue: Write[] = [];
  /** The writes in flight. */
  #inFlight: readonly Write[] | undefined;
  #isFlushPlanned = false;
  #closedWith: number | undefined;

  constructor(options: RecordWriterOptions<Rec>) {
    this.#options = options;
  }

  /** See CoordinatorContext.persist. */
  write(records: readonly Rec[], done: (errorCode: number) => void, isApplied = false): void {
    if (this.#closedWith !== undefined) {
      done(this.#closedWith);
      return;
    }
    if (records.length === 0 && this.#inFlight === undefined && this.#queue.length === 0) {
      done(ErrorCode.NONE);
      return;
    }
    const inputs = this.#encode(records);
    const large = inputs.findIndex((input) => sizeOf(input) + BATCH_OVERHEAD_BYTES > this.#bytesMax);
    if (large !== -1) {
      if (isApplied) this.#fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      this.#refuseTooLarge(records[large]!, sizeOf(inputs[large]!), done);
      return;
    }
    this.#enqueue(inputs, done);
    this.#planFlush(inputs.length >= LARGE_WRITE_RECORDS);
  }

  /** See CoordinatorContext.persistInTransaction. */
  writeInTransaction(
    { producerId, producerEpoch, guard }: TransactionalProducer,
    records: readonly Rec[],
    done: (errorCode: number) => void,
  ): void {
    const inputs = this.#encode(records);
    const sizeBytes = inputs.reduce((sum, input) => sum + sizeOf(input), 0);
    // A part of the records could be committed without the rest if there were several batches.
    if (sizeBytes + BATCH_OVERHEAD_BYTES > this.#bytesMax) {
      this.#refuseTooLarge(records[0]!, sizeBytes, done);
      return;
    }
    this.#writeAlone({ batch: buildBatch(inputs, { producerId, producerEpoch, transactional: true }), guard }, done);
  }

  /** See CoordinatorContext.persistTransactionEnd. */
  writeTransactionEnd(end: TransactionEnd, done: (errorCode: number) => void): void {
    const timestampMs = this.#options.clock.wallMs();
    const { transactionVersion } = end;
    this.#writeAlone({ batch: buildTransactionMarker({ ...end, timestampMs }), transactionVersion }, done);
  }

  /**
   * Completes all waiting writes with `errorCode` and refuses new ones. The batch in flight may still be committed;
   * clients learn the result from the next coordinator.
   */
  close(errorCode: number): void {
    if (this.#closedWith !== undefined) return;
    this.#closedWith = errorCode;
    const waiting = [...(this.#inFlight ?? []), ...this.#queue];
    this.#inFlight = undefined;
    this.#queue = [];
    for (const write of waiting) write.done(errorCode);
  }

  get #bytesMax(): number {
    return this.#options.partition.settings.maxMessageBytes;
  }

  #encode(records: readonly Rec[]): RecordInput[] {
    const { clock, codec } = this.#options;
    const timestamp = clock.wallMs();
    return records.map((record) => ({ ...codec.encode(record, this.#encoder), timestamp }));
  }

  #writeAlone(transactional: TransactionalBatch, done: (errorCode: number) => void): void {
    if (this.#closedWith !== undefined) {
      done(this.#closedWith);
      return;
    }
    this.#queue.push({ records: [], sizeBytes: 0, done, transactional });
    this.#planFlush();
  }

  /** The records of one write stay in one batch unless they exceed its size limit. */
  #enqueue(inputs: readonly RecordInput[], done: (errorCode: number) => void): void {
    let part: RecordInput[] = [];
    let sizeBytes = 0;
    for (const input of inputs) {
      const inputBytes = sizeOf(input);
      if (part.length > 0 && BATCH_OVERHEAD_BYTES + sizeBytes + inputBytes > this.#bytesMax) {
        this.#queue.push({ records: part, sizeBytes, done: () => {} });
        part = [];
        sizeBytes = 0;
      }
      part.push(input);
      sizeBytes += inputBytes;
    }
    this.#queue.push({ records: part, sizeBytes, done });
  }

  /** Writes at the end of the current turn of the event loop, so that all its records are in one batch. */
  #planFlush(isLater = false): void {
    if (this.#inFlight !== undefined || this.#isFlushPlanned) return;
    this.#isFlushPlanned = true;
    const flush = (): void => {
      this.#isFlushPlanned = false;
      this.#flush();
    };
    // A callback that another one defers runs after the timers and sockets.
    if (isLater) this.#options.defer(() => this.#options.defer(flush));
    else queueMicrotask(flush);
  }

  #flush(): void {
    if (this.#inFlight !== undefined || this.#closedWith !== undefined || this.#queue.length === 0) return;
    if (!this.#options.isCurrent()) {
      this.#fail(ErrorCode.NOT_COORDINATOR);
      return;
    }
    const isShared = this.#queue[0]!.records.length > 0;
    const writes = isShared ? this.#takeBatch() : this.#takeTransactional();
    this.#inFlight = writes;
    if (isShared) {
      const batch = buildBatch(writes.flatMap((write) => write.records));
      this.#append({ batch }).then((errorCode) => this.#finish(writes, () => errorCode));
      return;
    }
    const appends = writes.map(({ transactional }) => transactional && this.#append(transactional));
    if (appends.every((append) => append === undefined)) this.#finish(writes, () => ErrorCode.NONE);
    else Promise.all(appends).then((results) => this.#finish(writes, (at) => results[at] ?? ErrorCode.NONE));
  }

  async #append({ batch, ...checks }: TransactionalBatch): Promise<number> {
    const { partition, metrics, timeoutMs } = this.#options;
    metrics.writes += 1;
    const options = { acks: -1, origin: 'coordinator', timeoutMs: timeoutMs(), apiVersion: -1 } as const;
    const { errorCode } = await partition.append(batch, { ...options, ...checks });
    return errorCode;
  }

  /** Takes the writes at the head of the queue that fit into one batch. */
  #takeBatch(): Write[] {
    let sizeBytes = BATCH_OVERHEAD_BYTES;
    let records = 0;
    let count = 0;
    for (const write of this.#queue) {
      const isFull =
        sizeBytes + write.sizeBytes > this.#bytesMax ||
        records + write.records.length > this.#options.limits.coordinatorBatchRecordsMax;
      if (count > 0 && (isFull || write.transactional !== undefined)) break;
      sizeBytes += write.sizeBytes;
      records += write.records.length;
      count += 1;
    }
    assert(count > 0, 'a flush has something to write');
    return this.#queue.splice(0, count);
  }

  /** Takes the batches of transactions at the head of the queue, and writes without records. */
  #takeTransactional(): Write[] {
    const next = this.#queue.slice(0, TRANSACTIONAL_BATCHES_MAX).findIndex(({ records }) => records.length > 0);
    return this.#queue.splice(0, next === -1 ? TRANSACTIONAL_BATCHES_MAX : next);
  }

  /** `errorOf`: the result of the append for the write at a position. */
  #finish(writes: readonly Write[], errorOf: (at: number) => number): void {
    // If the writer was closed meanwhile, the callbacks have been called already.
    if (this.#closedWith !== undefined) return;
    const errorCodes = writes.map((_write, at) => errorOf(at));
    const failure = errorCodes.find((errorCode, at) => {
      const isRefused = writes[at]!.transactional !== undefined && isProducerError(errorCode);
      return errorCode !== ErrorCode.NONE && !isRefused;
    });
    if (failure !== undefined) {
      this.#fail(clientErrorOf(failure));
      return;
    }
    this.#inFlight = undefined;
    for (const [at, write] of writes.entries()) write.done(errorCodes[at]!);
    this.#flush();
  }

  /**
   * Tells the caller that its records do not fit into the log, so that it does not retry. The writes of other callers
   * may fail at the same time with an error after which they retry; they are told first.
   */
  #refuseTooLarge(record: Rec, sizeBytes: number, done: (errorCode: number) => void): void {
    const { partition, subjectOf, warnings } = this.#options;
    const { topic } = partition;
    warnings.warn(
      { topic, partition: partition.partition },
      `cannot store the state of ${subjectOf(record)}: it takes ${sizeBytes + BATCH_OVERHEAD_BYTES} bytes, and ${topic} allows ${this.#bytesMax}. Raise the limit: chronik config set topic:${topic} max.message.bytes=BYTES`,
    );
    queueMicrotask(() => done(ErrorCode.UNKNOWN_SERVER_ERROR));
  }

  #fail(errorCode: number): void {
    this.#options.metrics.writeFailures += 1;
    this.close(errorCode);
    this.#options.onFailed(errorCode);
  }
}

function sizeOf(input: RecordInput): number {
  return RECORD_OVERHEAD_BYTES + (input.key?.length ?? 0) + (input.value?.length ?? 0);
}
