import { AclOperation, type RequestContext } from '../../api/index.ts';
import { FairSteps, NO_ITEMS } from '../../base/index.ts';
import { ErrorCode, type ProduceRequest, type ProduceRequestTopicProduceData } from '../../protocol/index.ts';
import {
  type AppendOptions,
  Moment,
  type Partition,
  PendingAppend,
  type RecordsVerdict,
} from '../../replication/index.ts';
import { findPartition, findPartitionById } from '../partitions/partition-lookup.ts';
import type { HandlerServices } from '../types.ts';
import { BatchChecks } from './batch-checks.ts';
import type { ProduceTransaction } from './produce-transaction.ts';
import type { RefusedBatches } from './refused-batches.ts';

const FIRST_VERSION_BY_TOPIC_ID = 13;
/** Kafka's own tools may write to internal topics with this client id. */
const ADMIN_CLIENT_ID = '__admin_client';
/** The clock is read after so much work, which takes far less than a step. A batch counts as much as 8 KiB. */
const UNTIMED_BYTES = 512 << 10;
const BATCH_BYTES = 8 << 10;
const NO_RECORDS = Buffer.alloc(0);

type PartitionData = ProduceRequestTopicProduceData['partitionData'][number];

/** One batch of a request. With its result, it is that partition's part of the response. */
export class ProducedBatch extends PendingAppend {
  readonly topic: ProducedTopic;
  readonly #data: PartitionData;

  constructor(topic: ProducedTopic, data: PartitionData) {
    super();
    this.topic = topic;
    this.#data = data;
  }

  get index(): number {
    return this.#data.index;
  }
  /** Valid until the request ends. */
  get records(): Buffer {
    return this.#data.records ?? NO_RECORDS;
  }

  onSettled(): void {
    this.topic.owner.onSettled(this);
  }

  refuse(errorCode: number, errorMessage: string | null): void {
    this.refusal = { errorCode, errorMessage, recordErrors: NO_ITEMS };
    this.onSettled();
  }
}

export interface ProducedTopic {
  readonly owner: ProduceBatches;
  readonly data: ProduceRequestTopicProduceData;
  readonly batches: ProducedBatch[];
}

/**
 * The batches of one Produce request, from the request to their results. A batch that needs neither another thread nor
 * a coordinator is in its log when `start` returns, and costs no promise or closure.
 */
export class ProduceBatches {
  readonly topics: readonly ProducedTopic[];
  readonly #services: HandlerServices;
  readonly #context: RequestContext;
  readonly #request: ProduceRequest;
  readonly #transaction: ProduceTransaction | undefined;
  readonly #refused: RefusedBatches | undefined;
  readonly #arrival: number;
  readonly #checks: BatchChecks;
  /** The next batch to submit. */
  #topicAt = 0;
  #batchAt = 0;
  /** Batches without a result, and one more until all are submitted. */
  #open = 1;
  #ended: PromiseWithResolvers<void> | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(
    services: HandlerServices,
    context: RequestContext,
    request: ProduceRequest,
    transaction: ProduceTransaction | undefined,
    refused: RefusedBatches | undefined,
  ) {
    this.#services = services;
    this.#context = context;
    this.#request = request;
    this.#transaction = transaction;
    this.#refused = refused;
    this.#arrival = refused?.nextArrival() ?? 0;
    this.#checks = new BatchChecks(services, context);
    this.topics = request.topicData.map((data) => ({
      owner: this,
      data,
      batches: new Array(data.partitionData.length),
    }));
  }

  /** Undefined if all batches have their result already. */
  start(): Promise<void> | undefined {
    if (this.#submitSome()) this.#onSubmitted();
    else void this.#submitRest();
    if (this.#open === 0 && this.#failure !== undefined) throw this.#failure.error;
    if (this.#open > 0) this.#ended = Promise.withResolvers();
    return this.#ended?.promise;
  }

  onSettled(batch: ProducedBatch): void {
    if (batch.errorCode !== ErrorCode.NONE) {
      const errorCode = this.#transaction?.errorForClient(batch.errorCode) ?? batch.errorCode;
      batch.refusal = { ...batch.refusal, errorCode };
      this.#refused?.note(keyOf(batch.topic), batch.index, batch.records, this.#arrival, errorCode);
    }
    this.#closeOne();
  }

  /** Continues in steps, so that a request for thousands of partitions does not block the event loop. */
  async #submitRest(): Promise<void> {
    const steps = new FairSteps(this.#services.clock);
    do if (steps.isOver) await steps.next();
    while (!this.#submitSome());
    this.#onSubmitted();
  }

  /** Returns false if batches are left to submit. */
  #submitSome(): boolean {
    const options = this.#options(new Moment());
    let bytes = 0;
    for (; this.#topicAt < this.topics.length; this.#topicAt++, this.#batchAt = 0) {
      const topic = this.topics[this.#topicAt]!;
      const { partitionData } = topic.data;
      while (this.#batchAt < partitionData.length) {
        if (bytes >= UNTIMED_BYTES) return false;
        const batch = new ProducedBatch(topic, partitionData[this.#batchAt]!);
        topic.batches[this.#batchAt++] = batch;
        this.#open++;
        try {
          bytes += this.#submit(batch, options);
        } catch (error) {
          this.#fail(error);
          return true;
        }
      }
    }
    return true;
  }

  #options(moment: Moment | undefined): AppendOptions {
    const { acks, timeoutMs } = this.#request;
    return {
      acks: acks as AppendOptions['acks'],
      origin: 'client',
      timeoutMs: Math.max(0, timeoutMs),
      apiVersion: this.#context.apiVersion,
      moment,
      // Some batches replace these in copies, which is fast only if they add no property.
      followsUnacknowledged: false,
      recordsVerdict: undefined,
      guard: undefined,
    };
  }

  /** Returns the work, in the unit of `UNTIMED_BYTES`. */
  #submit(batch: ProducedBatch, options: AppendOptions): number {
    const partition = this.#partitionOf(batch);
    if (partition === undefined) return BATCH_BYTES;
    const verdict = this.#checks.check(partition, batch.records);
    if (verdict instanceof Promise) this.#writeLater(partition, batch, verdict);
    else this.#write(partition, batch, verdict, options);
    // A compressed batch may take long whatever its size.
    return verdict === undefined ? BATCH_BYTES + batch.records.length : UNTIMED_BYTES;
  }

  /** Undefined if the batch is refused. */
  #partitionOf(batch: ProducedBatch): Partition | undefined {
    const services = this.#services;
    const context = this.#context;
    const { name, topicId } = batch.topic.data;
    const partition =
      context.apiVersion >= FIRST_VERSION_BY_TOPIC_ID
        ? findPartitionById(services, context, AclOperation.Write, topicId, batch.index)
        : findPartition(services, context, AclOperation.Write, name, batch.index);
    if (typeof partition === 'number') batch.refuse(partition, null);
    else if (isInternal(services, partition) && context.clientId !== ADMIN_CLIENT_ID)
      batch.refuse(ErrorCode.INVALID_TOPIC_EXCEPTION, `${partition.topic} is written by the broker only`);
    else if (batch.records.length === 0)
      batch.refuse(ErrorCode.INVALID_RECORD, 'a produce request carries one record batch for each partition');
    else return partition;
    return undefined;
  }

  #writeLater(partition: Partition, batch: ProducedBatch, verdict: Promise<RecordsVerdict | undefined>): void {
    this.#checks
      .passLater(partition, verdict, (found) => this.#write(partition, batch, found, this.#options(undefined)))
      .catch((error: unknown) => this.#fail(error));
  }

  #write(partition: Partition, batch: ProducedBatch, verdict: RecordsVerdict | undefined, usual: AppendOptions): void {
    const followsUnacknowledged = this.#refused?.takeBefore(keyOf(batch.topic), batch.index, batch.records) === true;
    const isUsual = verdict === undefined && !followsUnacknowledged;
    const options = isUsual ? usual : { ...usual, followsUnacknowledged, recordsVerdict: verdict };
    const { memory } = this.#context;
    if (this.#transaction === undefined) partition.submit(batch.records, options, batch, memory);
    else this.#transaction.submit(partition, batch.records, options, batch, memory)?.catch(this.#fail.bind(this));
  }

  /** Batches whose records or transaction are being verified must have their position in the log before the next request. */
  #onSubmitted(): void {
    const transaction = this.#transaction;
    const appending = this.#checks.done?.then(() => transaction?.appending) ?? transaction?.appending;
    if (appending === undefined) this.#letNextBegin();
    else void Promise.allSettled([appending]).then(() => this.#letNextBegin());
    this.#closeOne();
  }

  /** After a failure, the connection is closed instead. */
  #letNextBegin(): void {
    if (this.#failure === undefined) this.#context.letNextBegin();
  }

  /** Ends one batch without a result. The request's buffer is reused when the request ends, so a failure waits for the other batches. */
  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#closeOne();
  }

  #closeOne(): void {
    if (--this.#open > 0) return;
    if (this.#failure === undefined) this.#ended?.resolve();
    else this.#ended?.reject(this.#failure.error);
  }
}

function keyOf({ data }: ProducedTopic): string {
  return data.name || data.topicId;
}

/** The names of internal topics begin with two underscores; this check avoids the lookup for all others. */
function isInternal(services: HandlerServices, partition: Partition): boolean {
  return partition.topic.startsWith('__') && services.metadata.topic(partition.topic)?.internal === true;
}
