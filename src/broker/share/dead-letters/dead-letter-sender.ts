import { NodeRequestError, type NodeRequests } from '../../../api/index.ts';
import { backoffMs, type Clock, type Logger, LogThrottle, sleep } from '../../../base/index.ts';
import type { LiveConfig } from '../../../config/index.ts';
import type { ShareGroupSettings } from '../../../coordinator/index.ts';
import type { Controller, MetadataView, TopicImage } from '../../../metadata/index.ts';
import { produceApi } from '../../../protocol/generated/produce.ts';
import { ErrorCode, errorInfo } from '../../../protocol/index.ts';
import type { Partition } from '../../../replication/index.ts';
import type { ShareMetrics } from '../metrics.ts';
import type { DeadLetters } from '../state/deliveries.ts';
import type { DeadLetterQueue } from '../types.ts';
import { type DeadLetterBatch, deadLetterBatch } from './dead-letter-batch.ts';
import { type DeadLetterFault, deadLetterTopic } from './dead-letter-topic.ts';

/** As in Kafka: after this number of attempts without success, the records are only archived. */
const ATTEMPTS_MAX = 5;
/** Doubles each time, so the attempts span 30 s. */
const RETRY_DELAY_MS = 2_000;
const PRODUCE_TIMEOUT_MS = 30_000;
const PRODUCE_VERSION = 13;
const ALL_REPLICAS = -1;
const LETTER_ERRORS: readonly number[] = [
  ErrorCode.INVALID_RECORD,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
];

interface SenderOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly config: LiveConfig;
  readonly metadata: MetadataView;
  readonly controller: Controller;
  readonly requests: NodeRequests;
  readonly metrics: ShareMetrics;
  readonly settingsOf: (groupId: string) => ShareGroupSettings;
}

/**
 * Writes records that share groups have given up to their dead-letter queues (KIP-1191): at least once, unless the
 * queue cannot be written to for half a minute, or its settings are wrong.
 */
export class DeadLetterSender implements DeadLetterQueue {
  readonly #options: SenderOptions;
  readonly #log: LogThrottle;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#log = new LogThrottle(options.logger, options.clock);
  }

  async send(groupId: string, source: Partition, letters: DeadLetters, isCancelled: () => boolean): Promise<void> {
    const { clock, metrics } = this.#options;
    let first = letters.first;
    let failures = 0;
    /** Once the queue has refused a letter, they are sent one at a time, so that it takes the others. */
    let isSingly = false;
    while (first <= letters.last && !isCancelled()) {
      const last = isSingly ? first : letters.last;
      const sent = await this.#sendSome(groupId, source, { ...letters, first, last }, failures < ATTEMPTS_MAX - 1);
      if ('nextOffset' in sent) {
        metrics.deadLetters += sent.recordCount;
        first = sent.nextOffset;
        failures = 0;
      } else if (sent.isOfLetter === true) {
        isSingly = true;
        if (first < last) continue;
        this.#giveUp(groupId, source, { first, last }, sent);
        first++;
      } else if (sent.isPassing && ++failures < ATTEMPTS_MAX) await sleep(clock, backoffMs(failures, RETRY_DELAY_MS));
      else return this.#giveUp(groupId, source, { ...letters, first }, sent);
    }
  }

  #giveUp(
    group: string,
    { topic, partition }: Partition,
    { first, last }: Pick<DeadLetters, 'first' | 'last'>,
    { message }: DeadLetterFault,
  ): void {
    this.#options.metrics.deadLettersLost += last - first + 1;
    this.#log.warn(
      { group, topic, partition, offset: first, lastOffset: last },
      `records that the share group gave up are not in its dead-letter queue: ${message}`,
    );
  }

  /** Writes the first records, as many as fit into one batch. */
  async #sendSome(
    groupId: string,
    source: Partition,
    letters: DeadLetters,
    mayWait: boolean,
  ): Promise<DeadLetterBatch | DeadLetterFault> {
    const { clock, config, metadata, controller, settingsOf } = this.#options;
    const settings = settingsOf(groupId);
    const topic = await deadLetterTopic(metadata, controller, settings);
    if ('message' in topic) return topic;
    const batch = await deadLetterBatch({
      groupId,
      source,
      letters,
      copies: settings.copiesDeadLetters,
      mayWait,
      bytesMax: config.topicSettings(topic.configs).maxMessageBytes,
      timestampMs: clock.wallMs(),
    });
    if (batch === undefined) return { message: `${source.topic} cannot be read at the moment`, isPassing: true };
    const errorCode = await this.#produce(topic, source.partition % topic.partitions.length, batch.records);
    if (errorCode === ErrorCode.NONE) return batch;
    const { name, retriable } = errorInfo.get(errorCode)!;
    return {
      message: `${topic.name} answers ${name}`,
      isPassing: retriable,
      isOfLetter: LETTER_ERRORS.includes(errorCode),
    };
  }

  async #produce({ id, partitions }: TopicImage, index: number, records: Buffer): Promise<number> {
    const leaderId = partitions.find(({ partition }) => partition === index)?.leaderId ?? -1;
    if (leaderId < 0) return ErrorCode.LEADER_NOT_AVAILABLE;
    const topicData = [{ topicId: id, partitionData: [{ index, records }] }];
    const request = { acks: ALL_REPLICAS, timeoutMs: PRODUCE_TIMEOUT_MS, topicData };
    try {
      const { requests } = this.#options;
      const response = await requests.send(leaderId, produceApi, PRODUCE_VERSION, request, PRODUCE_TIMEOUT_MS);
      return response.responses[0]!.partitionResponses[0]!.errorCode;
    } catch (error) {
      if (!(error instanceof NodeRequestError)) throw error;
      return ErrorCode.NETWORK_EXCEPTION;
    }
  }
}
