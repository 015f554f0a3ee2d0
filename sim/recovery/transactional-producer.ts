import { type KafkaConnection, KafkaError } from '../../src/client/index.ts';
import { addOffsetsToTxnApi } from '../../src/protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../src/protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi } from '../../src/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { txnOffsetCommitApi } from '../../src/protocol/generated/txn-offset-commit.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import type { SimClient } from '../restore/sim-client.ts';
import { produce } from '../restore/sim-consumer.ts';

const KeyType = { Group: 0, Transaction: 1 } as const;
/** Longer than any run, so that no timeout ends what a recovery has left open. */
const TIMEOUT_MS = 900_000;

/** One instance of a transactional producer. Its group has the name of its transactional id. Rejects with KafkaError. */
export class TransactionalProducer {
  readonly identity: { readonly transactionalId: string; producerId: number; producerEpoch: number };
  private readonly client: SimClient;
  private readonly protocol: 1 | 2;
  /** The next sequence numbers, by partition. */
  private readonly sequences = new Map<number, number>();

  constructor(client: SimClient, transactionalId: string, protocol: 1 | 2) {
    this.client = client;
    this.protocol = protocol;
    this.identity = { transactionalId, producerId: -1, producerEpoch: -1 };
  }

  async start(): Promise<void> {
    const request = { transactionalId: this.identity.transactionalId, transactionTimeoutMs: TIMEOUT_MS };
    this.identify(await this.ask(KeyType.Transaction, (broker) => broker.ask(initProducerIdApi, request, 4)));
  }

  /** Returns the offset of the record. */
  async send(topic: string, partition: number, value: string): Promise<number> {
    const { transactionalId, producerId, producerEpoch } = this.identity;
    if (this.protocol === 1) {
      const request = {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
      };
      await this.ask(KeyType.Transaction, async (broker) => {
        const { resultsByTopicV3AndBelow: results } = await broker.ask(addPartitionsToTxnApi, request, 3);
        return { errorCode: results[0]!.resultsByPartition[0]!.partitionErrorCode };
      });
    }
    const baseSequence = this.sequences.get(partition) ?? 0;
    this.sequences.set(partition, baseSequence + 1);
    const options = { producerId, producerEpoch, baseSequence, transactional: true };
    const batch = buildBatch([{ key: null, value: Buffer.from(value) }], options);
    return produce(this.client, { topic, partition }, batch, {
      transactionalId,
      version: this.protocol === 2 ? 12 : 11,
    });
  }

  async sendOffset(name: string, committedOffset: number): Promise<void> {
    const group = { ...this.identity, groupId: this.identity.transactionalId };
    if (this.protocol === 1) await this.ask(KeyType.Transaction, (broker) => broker.ask(addOffsetsToTxnApi, group, 3));
    const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
    await this.ask(KeyType.Group, async (broker) => {
      const answer = await broker.ask(txnOffsetCommitApi, { ...group, topics }, this.protocol === 2 ? 5 : 3);
      return answer.topics[0]!.partitions[0]!;
    });
  }

  async end(committed: boolean): Promise<void> {
    const [request, version] = [{ ...this.identity, committed }, this.protocol === 2 ? 5 : 4];
    const answer = await this.ask(KeyType.Transaction, (broker) => broker.ask(endTxnApi, request, version));
    if (this.protocol === 2) this.identify(answer);
  }

  private identify({
    producerId,
    producerEpoch,
  }: {
    readonly producerId: number;
    readonly producerEpoch: number;
  }): void {
    Object.assign(this.identity, { producerId, producerEpoch });
    this.sequences.clear();
  }

  private ask<Answer extends { readonly errorCode: number }>(
    keyType: number,
    request: (coordinator: KafkaConnection) => Promise<Answer>,
  ): Promise<Answer> {
    return this.client.retry(async () => {
      const answer = await request(await this.client.coordinator(this.identity.transactionalId, keyType));
      if (answer.errorCode === ErrorCode.NONE) return answer;
      const mustWait = answer.errorCode === ErrorCode.CONCURRENT_TRANSACTIONS;
      throw new KafkaError(mustWait ? ErrorCode.COORDINATOR_NOT_AVAILABLE : answer.errorCode);
    });
  }
}
