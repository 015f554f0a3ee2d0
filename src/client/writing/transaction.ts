import { addPartitionsToTxnApi } from '../../protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi } from '../../protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../protocol/generated/init-producer-id.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { type KafkaClient, KeyType } from '../kafka-client.ts';
import { partitionKey, type TopicPartition } from '../partitions/partition-offsets.ts';
import { sendBatch } from './batch-writer.ts';

/** The last version of the first protocol, in which a commit keeps the epoch and so can be repeated by anyone. */
const VERSION_MAX = 3;
const { PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING, INVALID_TXN_STATE } = ErrorCode;

/** All that another process needs to end a transaction. */
export interface TransactionHandle {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** One transaction, with a producer epoch of its own. All methods reject with KafkaError. */
export class Transaction {
  readonly handle: TransactionHandle;
  readonly #client: KafkaClient;
  /** The next sequence number of each partition that was added. */
  readonly #sequences = new Map<string, number>();

  constructor(client: KafkaClient, handle: TransactionHandle) {
    this.#client = client;
    this.handle = handle;
  }

  /** Aborts the open transaction of this id, and fences its producer. */
  static async begin(client: KafkaClient, transactionalId: string, transactionTimeoutMs: number): Promise<Transaction> {
    const { producerId, producerEpoch } = await ask(client, transactionalId, (coordinator) =>
      coordinator.ask(initProducerIdApi, { transactionalId, transactionTimeoutMs }),
    );
    return new Transaction(client, { transactionalId, producerId: Number(producerId), producerEpoch });
  }

  /** `batch` must be marked as transactional, and gets its producer here. One call at a time. */
  async send(to: TopicPartition, batch: Buffer): Promise<void> {
    const { transactionalId, producerId, producerEpoch } = this.handle;
    const sequence = this.#sequences.get(partitionKey(to));
    if (sequence === undefined)
      await ask(this.#client, transactionalId, async (coordinator) => {
        const request = {
          v3AndBelowTransactionalId: transactionalId,
          v3AndBelowProducerId: producerId,
          v3AndBelowProducerEpoch: producerEpoch,
          v3AndBelowTopics: [{ name: to.topic, partitions: [to.partition] }],
        };
        const { resultsByTopicV3AndBelow } = await coordinator.ask(addPartitionsToTxnApi, request, VERSION_MAX);
        return { errorCode: resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode };
      });
    batchHeader.setProducer(batch, 0, producerId, producerEpoch, sequence ?? 0);
    await sendBatch(this.#client, to, batch, { transactionalId });
    this.#sequences.set(partitionKey(to), batchHeader.lastSequence(batch, 0) + 1);
  }

  /** Resolves with false if the transaction was aborted. Until its id begins another one, a repetition has the same result. */
  commit(): Promise<boolean> {
    return this.#end(true);
  }

  async abort(): Promise<void> {
    await this.#end(false);
  }

  async #end(committed: boolean): Promise<boolean> {
    try {
      await ask(this.#client, this.handle.transactionalId, (coordinator) =>
        coordinator.ask(endTxnApi, { ...this.handle, committed }, VERSION_MAX),
      );
      return true;
    } catch (error) {
      const codes = [PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING, INVALID_TXN_STATE];
      if (error instanceof KafkaError && error.is(...codes)) return false;
      throw error;
    }
  }
}

function ask<Response extends { readonly errorCode: number }>(
  client: KafkaClient,
  transactionalId: string,
  send: (coordinator: KafkaConnection) => Promise<Response>,
): Promise<Response> {
  return client.retry(async () => {
    const response = await send(await client.coordinator(transactionalId, KeyType.Transaction));
    if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode, undefined, transactionalId);
    return response;
  });
}
