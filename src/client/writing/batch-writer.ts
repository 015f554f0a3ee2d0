import { produceApi } from '../../protocol/generated/produce.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError, RefusedRecordsError } from '../errors.ts';
import { isTransient, type KafkaClient, NobodyAnswersError } from '../kafka-client.ts';
import { partitionKey, type TopicPartition } from '../partitions/partition-offsets.ts';
import { Leaders } from '../reading/leaders.ts';
import { Producers, type Sequence } from './producers.ts';

/** The last version that names topics instead of their ids. */
const PRODUCE_VERSION_MAX = 12;
/** From the next version on, a transaction follows the second protocol (KIP-890). */
const TRANSACTIONAL_VERSION_MAX = 11;
const ACKS_ALL = -1;
const PRODUCE_TIMEOUT_MS = 30_000;

const { LEADER_NOT_AVAILABLE, OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID } = ErrorCode;

/** For errors that come without a message. */
const WORDS: Readonly<Record<number, string>> = {
  [ErrorCode.KAFKA_STORAGE_ERROR]: "the broker's disk is full or fails; its log says why",
};

export interface SendOptions {
  /** With 0 or 1, a retry can store the batch twice. Default: all. */
  readonly acks?: number;
  /** How long to retry, even while no broker responds. Default: as for any request. */
  readonly retryMs?: number;
  /** Receives the error of each attempt that is worth another one. */
  readonly onRetry?: (error: unknown) => void;
  /** For a batch that has the producer of a transaction. */
  readonly transactionalId?: string;
}

const writers = new WeakMap<KafkaClient, BatchWriter>();

/**
 * Appends a batch once, however often it has to be sent, and returns its first offset (-1 with `acks` 0). If it rejects
 * with another error than a broker's final refusal, the batch may have been stored.
 */
export function sendBatch(
  client: KafkaClient,
  to: TopicPartition,
  batch: Buffer,
  options: SendOptions = {},
): Promise<number> {
  const writer = writers.getOrInsertComputed(client, () => new BatchWriter(client));
  return writer.send(to, batch, options);
}

class BatchWriter {
  readonly #client: KafkaClient;
  readonly #producers: Producers;
  readonly #leaders: Leaders;
  readonly #lookups = new Map<string, Promise<unknown>>();

  constructor(client: KafkaClient) {
    this.#client = client;
    this.#producers = new Producers(client);
    this.#leaders = new Leaders(client);
  }

  send(to: TopicPartition, batch: Buffer, options: SendOptions): Promise<number> {
    const { acks = ACKS_ALL } = options;
    if (acks !== ACKS_ALL || batchHeader.producerId(batch, 0) >= 0)
      return this.#retry(to, options, (leader) => produce(leader, to, batch, acks, options.transactionalId));
    return this.#producers.use(partitionKey(to), (sequence) =>
      this.#retry(to, options, (leader) => produceNumbered(leader, to, batch, sequence)),
    );
  }

  #retry(
    to: TopicPartition,
    { retryMs, onRetry }: SendOptions,
    attempt: (leader: KafkaConnection) => Promise<number>,
  ): Promise<number> {
    return this.#client.retry(async () => {
      try {
        return await attempt(await this.#leaderOf(to));
      } catch (error) {
        this.#leaders.forget(to.topic);
        if (!isTransient(error)) throw error;
        onRetry?.(error);
        throw error instanceof NobodyAnswersError && retryMs !== undefined ? error.errors.find(isTransient) : error;
      }
    }, retryMs);
  }

  async #leaderOf({ topic, partition }: TopicPartition): Promise<KafkaConnection> {
    // The batches of a topic with many partitions share one request for its metadata.
    const position = { topic, partition, offset: 0 };
    const lookup =
      this.#lookups.get(topic) ?? this.#leaders.find([position]).finally(() => this.#lookups.delete(topic));
    this.#lookups.set(topic, lookup);
    await lookup;
    const [route] = await this.#leaders.find([position]);
    if (route instanceof KafkaError) throw route;
    return this.#client.broker(route!.leader);
  }
}

async function produceNumbered(
  leader: KafkaConnection,
  to: TopicPartition,
  batch: Buffer,
  sequence: Sequence,
): Promise<number> {
  const numbered = await sequence.number(batch);
  try {
    const baseOffset = await produce(leader, to, numbered ?? batch, ACKS_ALL);
    if (numbered !== undefined) sequence.stored(numbered);
    return baseOffset;
  } catch (error) {
    if (numbered === undefined && isTransient(error)) {
      const advice = 'They were not sent again, which is only safe with the right IdempotentWrite on the cluster';
      throw new Error(`${(error as Error).message}. The records may have been stored. ${advice}`, { cause: error });
    }
    if (!(error instanceof KafkaError && error.is(OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID))) throw error;
    // The partition lacks this batch and earlier ones, as after its topic was restored or created again.
    sequence.restart();
    throw new KafkaError(LEADER_NOT_AVAILABLE, error.message);
  }
}

async function produce(
  leader: KafkaConnection,
  to: TopicPartition,
  records: Buffer,
  acks: number,
  transactionalId: string | null = null,
): Promise<number> {
  const topicData = [{ name: to.topic, partitionData: [{ index: to.partition, records }] }];
  const request = { transactionalId, acks, timeoutMs: PRODUCE_TIMEOUT_MS, topicData };
  const response = await leader.ask(
    produceApi,
    request,
    transactionalId === null ? PRODUCE_VERSION_MAX : TRANSACTIONAL_VERSION_MAX,
  );
  if (acks === 0) return -1;
  const { errorCode, errorMessage, recordErrors, baseOffset } = response.responses[0]!.partitionResponses[0]!;
  if (errorCode === ErrorCode.NONE) return baseOffset;
  const subject = `${to.topic}-${to.partition}`;
  // The broker has not heard of the partition yet, or no longer has it: the metadata of the next attempt tells.
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    throw new KafkaError(LEADER_NOT_AVAILABLE, undefined, subject);
  if (recordErrors.length === 0) throw new KafkaError(errorCode, errorMessage ?? WORDS[errorCode], subject);
  const faults = recordErrors.map((each) => [each.batchIndex, each.batchIndexErrorMessage ?? 'it is invalid'] as const);
  throw new RefusedRecordsError(errorCode, errorMessage, subject, new Map(faults));
}
