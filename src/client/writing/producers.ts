import { initProducerIdApi } from '../../protocol/generated/init-producer-id.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

/** Batches of one partition that are in flight at once, each with another producer id. Further ones wait. */
const PRODUCERS_MAX = 16;
/** A producer is replaced when it has written to this many partitions, so that those of deleted topics are forgotten. */
const PARTITIONS_MAX = 100_000;
/** Half of what a batch can hold, which leaves room for the retries of the last batch. */
const EPOCH_MAX = 0x4000;

/** The numbering of one producer's batches in one partition (KIP-98). One batch uses it at a time. */
export class Sequence {
  isUsed = false;
  readonly #producer: Producer;
  #epoch = 0;
  #next = 0;

  constructor(producer: Producer) {
    this.#producer = producer;
  }

  /** A copy of the batch with the next numbers; undefined if the user may not have a producer id. */
  async number(batch: Buffer): Promise<Buffer | undefined> {
    const id = await this.#producer.id();
    if (id === undefined) return undefined;
    const copy = Buffer.from(batch);
    batchHeader.setProducer(copy, 0, id, this.#epoch, this.#next);
    return copy;
  }

  stored(numbered: Buffer): void {
    this.#next = (batchHeader.lastSequence(numbered, 0) + 1) & 0x7fffffff;
  }

  /**
   * Begins a new epoch (KIP-360). If a failed batch was stored after all, the broker would take another batch with its
   * numbers for a duplicate.
   */
  restart(): void {
    this.#next = 0;
    if (++this.#epoch >= EPOCH_MAX) this.#producer.isWornOut = true;
  }
}

class Producer {
  isWornOut = false;
  readonly #client: KafkaClient;
  readonly #sequences = new Map<string, Sequence>();
  #id: Promise<number | bigint | undefined> | undefined;

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  sequenceOf(partition: string): Sequence {
    const sequence = this.#sequences.get(partition) ?? new Sequence(this);
    if (this.#sequences.set(partition, sequence).size >= PARTITIONS_MAX) this.isWornOut = true;
    return sequence;
  }

  id(): Promise<number | bigint | undefined> {
    this.#id ??= this.#requestId();
    return this.#id;
  }

  async #requestId(): Promise<number | bigint | undefined> {
    try {
      const broker = await this.#client.anyBroker();
      const request = { transactionalId: null, transactionTimeoutMs: 0, producerId: -1, producerEpoch: -1 };
      const { errorCode, producerId } = await broker.ask(initProducerIdApi, request);
      if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, 'no producer id');
      return producerId;
    } catch (error) {
      this.#id = undefined;
      // Write on a topic is enough, except with MSK's IAM and before Kafka 2.8.
      if (error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)) return undefined;
      throw error;
    }
  }
}

/** The producer ids of a client. They are reused, since a broker remembers each one for a day in each partition. */
export class Producers {
  readonly #client: KafkaClient;
  readonly #producers: Producer[] = [];
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  /** Runs `work` with a sequence of the partition that nothing else uses meanwhile. */
  async use<Result>(partition: string, work: (sequence: Sequence) => Promise<Result>): Promise<Result> {
    let sequence = this.#take(partition);
    while (sequence === undefined) {
      const queue = this.#waiting.getOrInsertComputed(partition, () => []);
      await new Promise<void>((resolve) => queue.push(resolve));
      sequence = this.#take(partition);
    }
    try {
      return await work(sequence);
    } catch (error) {
      sequence.restart();
      throw error;
    } finally {
      sequence.isUsed = false;
      const queue = this.#waiting.get(partition);
      queue?.shift()?.();
      if (queue?.length === 0) this.#waiting.delete(partition);
    }
  }

  #take(partition: string): Sequence | undefined {
    for (let index = 0; index < PRODUCERS_MAX; index++) {
      if (this.#producers[index]?.isWornOut !== false) this.#producers[index] = new Producer(this.#client);
      const sequence = this.#producers[index]!.sequenceOf(partition);
      if (sequence.isUsed) continue;
      sequence.isUsed = true;
      return sequence;
    }
    return undefined;
  }
}
