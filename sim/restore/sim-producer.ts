import { type KafkaConnection, KafkaError, type TopicPartition } from '../../src/client/index.ts';
import { addOffsetsToTxnApi } from '../../src/protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../src/protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi } from '../../src/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { txnOffsetCommitApi } from '../../src/protocol/generated/txn-offset-commit.ts';
import { buildBatch, ErrorCode, type RecordInput } from '../../src/protocol/index.ts';
import type { SimClient } from './sim-client.ts';
import { produce } from './sim-consumer.ts';

const KeyType = { Group: 0, Transaction: 1 } as const;
/** Longer than any run, so that no timeout ends what a recovery has left open. */
const TIMEOUT_MS = 900_000;

/**
 * One instance of a transactional producer, or of an idempotent one if it has no transactional id. Its group has the name
 * of that id. Rejects with KafkaError.
 */
export class SimProducer {
  /** Is replaced when the producer finds another cluster under the old addresses. */
  client: SimClient;
  readonly identity: { readonly transactionalId: string; producerId: number; producerEpoch: number };
  /** All producer ids that it has had. */
  readonly ids = new Set<number>();
  private readonly protocol: 1 | 2;
  /** The next sequence numbers, by topic and partition. */
  private readonly sequences = new Map<string, number[]>();

  constructor(client: SimClient, transactionalId = '', protocol: 1 | 2 = 2) {
    this.client = client;
    this.protocol = protocol;
    this.identity = { transactionalId, producerId: -1, producerEpoch: -1 };
  }

  get isTransactional(): boolean {
    return this.identity.transactionalId !== '';
  }

  async start(): Promise<void> {
    const request = { transactionalId: this.identity.transactionalId || null, transactionTimeoutMs: TIMEOUT_MS };
    this.identify(await this.ask(KeyType.Transaction, (broker) => broker.ask(initProducerIdApi, request, 4)));
  }

  /** Returns the offset of the first record. */
  async send({ topic, partition }: TopicPartition, records: readonly RecordInput[]): Promise<number> {
    const { transactionalId, producerId, producerEpoch } = this.identity;
    if (this.isTransactional && this.protocol === 1) {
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
    const sequences = this.sequences.get(topic) ?? [];
    const baseSequence = sequences[partition] ?? 0;
    sequences[partition] = baseSequence + records.length;
    this.sequences.set(topic, sequences);
    const batch = buildBatch(records, { producerId, producerEpoch, baseSequence, transactional: this.isTransactional });
    return produce(this.client, { topic, partition }, batch, {
      transactionalId: transactionalId || null,
      version: this.protocol === 2 ? 12 : 11,
    });
  }

  /** To be called when a topic is deleted. */
  forget(topic: string): void {
    this.sequences.delete(topic);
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
    this.ids.add(producerId);
    this.sequences.clear();
  }

  private ask<Answer extends { readonly errorCode: number }>(
    keyType: number,
    request: (coordinator: KafkaConnection) => Promise<Answer>,
  ): Promise<Answer> {
    return this.client.retry(async () => {
      const { client, identity } = this;
      const broker = this.isTransactional ? client.coordinator(identity.transactionalId, keyType) : client.anyBroker();
      const answer = await request(await broker);
      if (answer.errorCode === ErrorCode.NONE) return answer;
      const mustWait = answer.errorCode === ErrorCode.CONCURRENT_TRANSACTIONS;
      throw new KafkaError(mustWait ? ErrorCode.COORDINATOR_NOT_AVAILABLE : answer.errorCode);
    });
  }
}
