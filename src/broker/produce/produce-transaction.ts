import { AclOperation, AclResource, type RequestContext } from '../../api/index.ts';
import type { SharedBuffer } from '../../base/index.ts';
import { isCoordinatorBusy } from '../../coordinator/index.ts';
import { batchHeader, ErrorCode, type ProduceRequest } from '../../protocol/index.ts';
import type {
  AppendOptions,
  AppendResult,
  Partition,
  PendingAppend,
  TransactionGuard,
} from '../../replication/index.ts';
import type { BrokerServices } from '../types.ts';

/** From this version on, writing to a partition adds it to the transaction: transaction.version 2 (KIP-890). */
const FIRST_VERSION_ADDING = 12;
/** Earlier clients do not know TRANSACTION_ABORTABLE. */
const FIRST_VERSION_OF_ABORTABLE = 11;

/** A Produce request with a transactional id. Its batches may or may not belong to a transaction. */
export class ProduceTransaction {
  /** Resolves when all batches that wait for their coordinator are in the log or refused; undefined if none waits. */
  appending: Promise<unknown> | undefined;
  readonly #services: BrokerServices;
  readonly #context: RequestContext;
  readonly #transactionalId: string;

  constructor(services: BrokerServices, context: RequestContext, transactionalId: string) {
    this.#services = services;
    this.#context = context;
    this.#transactionalId = transactionalId;
  }

  /** The error for the whole request, or NONE. Like Kafka, checks nothing if no batch belongs to a transaction. */
  errorOf({ topicData }: ProduceRequest): number {
    const isAffected = topicData.some((topic) => topic.partitionData.some(({ records }) => isInTransaction(records)));
    if (!isAffected) return ErrorCode.NONE;
    return this.#context.authorize(AclOperation.Write, AclResource.TransactionalId, this.#transactionalId);
  }

  /**
   * See Partition.submit. Asks the coordinator first if the transaction is not open in the partition, and then returns
   * a promise that resolves when the batch is submitted or refused.
   */
  submit(
    partition: Partition,
    records: Buffer,
    options: AppendOptions,
    pending: PendingAppend,
    memory: SharedBuffer | undefined,
  ): Promise<void> | undefined {
    if (!isInTransaction(records)) return void partition.submit(records, options, pending, memory);
    const guard = partition.guardTransaction({
      producerId: batchHeader.exactProducerId(records, 0),
      producerEpoch: batchHeader.producerEpoch(records, 0),
      baseSequence: batchHeader.baseSequence(records, 0),
      transactionVersion: options.apiVersion >= FIRST_VERSION_ADDING ? 2 : 1,
    });
    const moment = guard.needsVerification ? undefined : options.moment;
    const submit = (): void => {
      partition.submit(records, { ...options, guard, moment }, pending, memory);
      guard.release();
    };
    if (!guard.needsVerification) return void submit();
    const verified = this.#verify(partition, guard).then((errorCode) => {
      if (errorCode === ErrorCode.NONE) return submit();
      guard.release(isCoordinatorBusy(errorCode));
      pending.settle(refused(errorCode));
    });
    this.appending = Promise.allSettled([this.appending, verified]);
    return verified;
  }

  #verify({ topic, partition }: Partition, { producer }: TransactionGuard): Promise<number> {
    const { apiVersion } = this.#context;
    return this.#services.transactionParticipant.addPartitions({
      transactionalId: this.#transactionalId,
      // May be a bigint, which the codec encodes exactly.
      producerId: producer.producerId as number,
      producerEpoch: producer.producerEpoch,
      partitions: [{ topic, partition }],
      verifyOnly: apiVersion < FIRST_VERSION_ADDING,
      knowsAbortable: apiVersion >= FIRST_VERSION_OF_ABORTABLE,
    });
  }

  /**
   * Producers do not expect the errors of a coordinator. Like Kafka, returns one after which they send the batch again
   * without asking for metadata.
   */
  errorForClient(errorCode: number): number {
    const isKnown = errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && this.#context.apiVersion >= FIRST_VERSION_ADDING;
    return isKnown || !isCoordinatorBusy(errorCode) ? errorCode : ErrorCode.NOT_ENOUGH_REPLICAS;
  }
}

function isInTransaction(records: Buffer | null): records is Buffer {
  return records !== null && records.length >= batchHeader.HEADER_BYTES && batchHeader.isTransactional(records, 0);
}

function refused(errorCode: number): AppendResult {
  const errorMessage = isCoordinatorBusy(errorCode)
    ? 'The coordinator of the transaction did not confirm it in time; send the records again.'
    : 'The coordinator of the transaction has refused it for this partition.';
  return {
    errorCode,
    errorMessage,
    baseOffset: -1,
    lastOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: [],
  };
}
