import type { FastifyReply } from 'fastify';
import { HttpError } from '../../base/index.ts';
import {
  createTopics,
  ExplainedError,
  existingTopics,
  isTransient,
  KafkaError,
  topicRefusal,
} from '../../client/index.ts';
import { ConfigSource } from '../../config/index.ts';
import { Outbox, type SentRecord } from '../../json-records/index.ts';
import { ErrorCode, type RecordInput } from '../../protocol/index.ts';
import { disconnectSignal, type WebServices } from '../api/index.ts';
import { type BatchSizes, sharedBatchSizes } from './batch-sizes.ts';
import { RecordTimes } from './record-times.ts';
import { sharedSetups } from './setup/setup-store.ts';
import { templatesOf } from './setup/topic-templates.ts';

/** Of a request with records, after decompression. Logstash sends 20 MB, and OTLP recommends this limit. */
export const BODY_BYTES_MAX = 64 * 1024 * 1024;
const LOG_SETTINGS = [
  ['searchable', 'true'],
  ['search.analyzer', 'logs'],
] as const;

const { LEADER_NOT_AVAILABLE, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

/** The records of one request for one topic. Unlike an import, it stores the valid ones even if others are refused. */
export class Delivery {
  readonly topic: string;
  readonly times: RecordTimes;
  readonly #reply: FastifyReply;
  readonly #outbox: Outbox;
  readonly #sizes: BatchSizes;
  readonly #partitions: number;
  #count = 0;
  #bytes = 0;

  private constructor(
    reply: FastifyReply,
    topic: string,
    partitions: number,
    times: RecordTimes,
    expectedBytes: number,
  ) {
    this.times = times;
    this.topic = topic;
    this.#reply = reply;
    this.#partitions = partitions;
    this.#sizes = reply.request.services.host.shared.get(sharedBatchSizes);
    this.#outbox = new Outbox(topic, partitions, { expectedBytes, batchBytes: this.#sizes.of(topic) });
  }

  /** Creates the topic if it is missing. Throws as `finalRefusal` does, or that refusal. */
  static async open(reply: FastifyReply, topic: string, expectedBytes = 0): Promise<Delivery> {
    const { services } = reply.request;
    const partitions = await openTopic(services, topic).catch(fail);
    return new Delivery(
      reply,
      topic,
      partitions,
      await RecordTimes.of(services.host, topic).catch(fail),
      expectedBytes,
    );
  }

  /** Copies the record, and returns its position in the result of `send`. */
  add({ key, value, headers, timestamp }: RecordInput): number {
    this.#bytes += this.#outbox.add({ key, value, headers, timestamp, partition: undefined }, '');
    return this.#count++;
  }

  /** Resolves when each record is committed or refused for good. Throws as `open` does. */
  async send(): Promise<(SentRecord | KafkaError)[]> {
    const { services, keepMemory } = this.#reply.request;
    const outbox = this.#outbox;
    this.#sizes.note(this.topic, this.#bytes / this.#partitions, (bytesMax) => outbox.sample(bytesMax));
    const outcomes = await keepMemory(outbox.sendValid(services.kafka, disconnectSignal(this.#reply))).catch(
      (error: unknown) => {
        if (error instanceof KafkaError && error.is(TOPIC_AUTHORIZATION_FAILED)) throw forbidden('Write', this.topic);
        // The next request creates the topic again.
        if (error instanceof KafkaError && error.is(UNKNOWN_TOPIC_OR_PARTITION)) throw unavailable(error);
        return fail(error);
      },
    );
    if (outbox.hasSplit) this.#sizes.keepSmall(this.topic);
    return outcomes;
  }
}

/** Returns the number of partitions. A missing topic is created for logs, if the user and the settings allow it. */
export async function openTopic(services: WebServices, name: string): Promise<number> {
  const { kafka, config } = services;
  const count = async (): Promise<number | undefined> => {
    try {
      return (await existingTopics(kafka, [name]))[0]!.partitions.length || undefined;
    } catch (error) {
      if (error instanceof KafkaError && error.is(TOPIC_AUTHORIZATION_FAILED)) throw forbidden('Write', name);
      if (error instanceof KafkaError && error.is(UNKNOWN_TOPIC_OR_PARTITION)) return undefined;
      throw error;
    }
  };
  const known = await count();
  if (known !== undefined) return known;
  if (name.startsWith('_'))
    throw new ExplainedError(
      ErrorCode.INVALID_TOPIC_EXCEPTION,
      `there is no topic ${name}, and the name of a new one must not begin with '_'`,
    );
  if (!config.boolean('auto.create.topics.enable'))
    throw new ExplainedError(
      UNKNOWN_TOPIC_OR_PARTITION,
      `there is no topic ${name}, and auto.create.topics.enable is false: create it first`,
    );
  const planned = await plannedTopic(services, name);
  const [result] = await createTopics(kafka, [{ ...planned, settings: [...LOG_SETTINGS, ...planned.settings] }]);
  const refusal = topicRefusal(result!);
  if (refusal.is(TOPIC_AUTHORIZATION_FAILED)) throw forbidden('Create', `${name}, which does not exist`);
  if (!refusal.is(ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS)) throw refusal;
  // This node may learn of the topic after the controller has answered.
  return kafka.retry(async () => (await count()) ?? Promise.reject(new KafkaError(LEADER_NOT_AVAILABLE, null, name)));
}

/**
 * A new topic as the templates want it. Their count of replicas can only raise the default, which protects the records.
 * Unless they or `num.partitions` say otherwise, each broker leads one partition.
 */
export async function plannedTopic({ host, kafka, config }: WebServices, name: string) {
  const setups = await host.shared.get(sharedSetups).current();
  const plan = setups.planOf(await templatesOf(host, setups, name, 'settings'));
  const { replicas = 0, retentionMs } = plan;
  const brokers = (await kafka.metadata([])).brokers.length;
  const isChosen = config.sources('num.partitions').some(({ source }) => source !== ConfigSource.Default);
  const partitions = plan.partitions ?? (isChosen ? -1 : brokers);
  const wantsMore = replicas + 1 > config.number('default.replication.factor');
  const replicationFactor = wantsMore ? Math.min(replicas + 1, brokers) : -1;
  const settings: (readonly [string, string])[] =
    retentionMs === undefined ? [] : [['retention.ms', String(retentionMs)]];
  return { name, partitions, replicationFactor, settings };
}

/** Returns an error that a repetition of the request would get too. For any other, throws status 503, which shippers retry. */
export function finalRefusal(error: unknown): KafkaError {
  if (error instanceof HttpError) throw error;
  // Too few nodes are up for a new topic.
  if (error instanceof KafkaError && !isTransient(error) && !error.is(ErrorCode.INVALID_REPLICATION_FACTOR))
    return error;
  throw unavailable(error as Error);
}

function fail(error: unknown): never {
  throw finalRefusal(error);
}

function unavailable({ message }: Error): HttpError {
  return new HttpError(503, `${message}. Some records may have been stored; send the request again`);
}

function forbidden(operation: string, topic: string): KafkaError {
  return new ExplainedError(TOPIC_AUTHORIZATION_FAILED, `this needs ${operation} on the topic ${topic}`);
}
