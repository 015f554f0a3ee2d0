import { NodeRequestError, type NodeRequests } from '../../../api/index.ts';
import { backoffMs, type Clock, type Logger, sleep } from '../../../base/index.ts';
import type { LiveConfig } from '../../../config/index.ts';
import type { ShareGroupSettings } from '../../../coordinator/index.ts';
import type { Controller, MetadataView, TopicImage } from '../../../metadata/index.ts';
import { produceApi } from '../../../protocol/generated/produce.ts';
import { ErrorCode, errorInfo } from '../../../protocol/index.ts';
import type { Partition } from '../../../replication/index.ts';
import { LogThrottle } from '../../requests/log-throttle.ts';
import type { ShareMetrics } from '../metrics.ts';
import type { DeadLetters } from '../state/deliveries.ts';
import type { DeadLetterQueue } from '../types.ts';
import { type DeadLetterBatch, deadLetterBatch } from './dead-letter-batch.ts';
import { type DeadLetterFault, deadLetterTopic } from './dead-letter-topic.ts';

/** As in Kafka: after this number of attempts without success, the records are only archived. */
const ATTEMPTS_MAX = 5;
const RETRY_DELAY_MS = 1_000;
const PRODUCE_TIMEOUT_MS = 30_000;
const PRODUCE_VERSION = 13;
const ALL_REPLICAS = -1;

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
    while (first <= letters.last && !isCancelled()) {
      const sent = await this.#sendSome(groupId, source, { ...letters, first });
      if ('nextOffset' in sent) {
        metrics.deadLetters += sent.recordCount;
        first = sent.nextOffset;
        failures = 0;
        continue;
      }
      failures++;
      if (!sent.isPassing || failures === ATTEMPTS_MAX) {
        const { topic, partition } = source;
        metrics.deadLettersLost += letters.last - first + 1;
        this.#log.warn(
          { group: groupId, topic, partition, offset: first, lastOffset: letters.last },
          `records that the share group gave up are not in its dead-letter queue: ${sent.message}`,
        );
        return;
      }
      const delayMs = backoffMs(failures, RETRY_DELAY_MS);
      await sleep(clock, delayMs);
    }
  }

  /** Writes the first records, as many as fit into one batch. */
  async #sendSome(
    groupId: string,
    source: Partition,
    letters: DeadLetters,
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
      bytesMax: config.topicSettings(topic.configs).maxMessageBytes,
      timestampMs: clock.wallMs(),
    });
    const errorCode = await this.#produce(topic, source.partition % topic.partitions.length, batch.records);
    if (errorCode === ErrorCode.NONE) return batch;
    const { name, retriable } = errorInfo.get(errorCode)!;
    return { message: `${topic.name} answers ${name}`, isPassing: retriable };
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
