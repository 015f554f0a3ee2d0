import type { SeededRandom } from '../../../../sim/world/random.ts';
import type { KafkaClient } from '../../../../src/client/index.ts';
import { produceApi } from '../../../../src/protocol/generated/produce.ts';
import { buildBatch, type Compression, type RecordInput } from '../../../../src/protocol/index.ts';
import { TransactionalClient } from '../../../support/transactional-client.ts';

const WORDS = ['alpha', 'beta', 'gamma', 'delta', 'rare-word-in-few-records', 'x'.repeat(40)];

/** Fills a topic with batches of all kinds. Timestamps ascend over all partitions, so that their order is known. */
export class RandomTopic {
  readonly #kafka: KafkaClient;
  readonly #random: SeededRandom;
  readonly #topic: string;
  readonly #partitions: number;
  #timestamp = 1_700_000_000_000;

  constructor(kafka: KafkaClient, random: SeededRandom, topic: string, partitions: number) {
    this.#kafka = kafka;
    this.#random = random;
    this.#topic = topic;
    this.#partitions = partitions;
  }

  /** About this many bytes, and `transactions` that are committed or aborted, with other batches between their records. */
  async fill(port: number, bytes: number, transactions: number): Promise<void> {
    const producers = await Promise.all([1, 2].map((id) => TransactionalClient.start(port, `${this.#topic}-${id}`, 2)));
    const step = bytes / Math.max(1, transactions);
    for (let transaction = 0; transaction < Math.max(1, transactions); transaction++) {
      const producer = producers[this.#random.below(2)]!;
      for (let written = 0; written < step;) {
        if (transactions > 0 && this.#random.below(4) === 0) {
          const value = this.#text(this.#random.below(3_000));
          const partition = this.#random.below(this.#partitions);
          await this.#check(await producer.produce(this.#topic, partition, value, { timestamp: ++this.#timestamp }));
        }
        written += await this.#sendBatches();
      }
      if (transactions > 0) await this.#end(producer);
    }
    for (const producer of producers) producer.close();
  }

  async #end(producer: TransactionalClient): Promise<void> {
    const errorCode = await producer.end(this.#random.below(2) === 0);
    // INVALID_TXN_STATE: it had no records.
    if (errorCode !== 48) await this.#check(errorCode);
  }

  async #check(errorCode: number): Promise<void> {
    if (errorCode !== 0) throw new Error(`a transaction fails with ${errorCode}`);
  }

  /** One batch for each partition. Returns their size. */
  async #sendBatches(): Promise<number> {
    const partitionData = Array.from({ length: this.#partitions }, (_, index) => ({ index, records: this.#batch() }));
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: this.#topic, partitionData }] };
    const { responses } = await (await this.#kafka.anyBroker()).ask(produceApi, request, 12);
    for (const { errorCode } of responses[0]!.partitionResponses) await this.#check(errorCode);
    return partitionData.reduce((sum, { records }) => sum + records.length, 0);
  }

  #batch(): Buffer {
    const random = this.#random;
    const count = 1 + random.below(random.below(3) === 0 ? 200 : 10);
    const records = Array.from({ length: count }, (): RecordInput => {
      const headers =
        random.below(8) === 0 ? [{ key: 'trace', value: random.below(2) === 0 ? null : random.bytes(9) }] : [];
      return {
        timestamp: ++this.#timestamp,
        key: random.below(3) === 0 ? null : Buffer.from(this.#text(random.below(12))),
        value: random.below(10) === 0 ? null : Buffer.from(this.#text(random.below(600))),
        headers,
      };
    });
    return buildBatch(records, { compression: random.below(5) as Compression });
  }

  #text(length: number): string {
    let text = '';
    while (text.length < length) {
      const word = this.#random.below(300) === 0 ? 4 : this.#random.below(4);
      text += `${WORDS[word]} ${this.#random.below(1_000)} `;
    }
    return text;
  }
}
