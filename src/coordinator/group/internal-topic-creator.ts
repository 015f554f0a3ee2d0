import { type Clock, type Logger, withTimeout } from '../../base/index.ts';
import { ApiError, type Controller, type NewTopic } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** A heartbeat waits this long for its topics, milliseconds. Then its client learns that they are missing. */
const CREATION_WAIT_MS = 2_000;

interface CreatorOptions {
  readonly controller: Controller;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Creates the repartition and changelog topics of Kafka Streams applications. */
export class InternalTopicCreator {
  readonly #options: CreatorOptions;
  /** By topic; each resolves with the reason if the creation fails. Heartbeats of the same group share them. */
  readonly #creating = new Map<string, Promise<string | undefined>>();

  constructor(options: CreatorOptions) {
    this.#options = options;
  }

  /**
   * Resolves with the reasons why topics could not be created, or with 'late' after a time limit; the creation goes on
   * then.
   */
  async create(topics: readonly NewTopic[]): Promise<readonly string[] | 'late'> {
    const reasons = Promise.all(topics.map((topic) => this.#create(topic)));
    const outcome = await withTimeout(this.#options.clock, CREATION_WAIT_MS, reasons, () => 'late' as const);
    return outcome === 'late' ? outcome : outcome.filter((reason) => reason !== undefined);
  }

  #create(topic: NewTopic): Promise<string | undefined> {
    const present = this.#creating.get(topic.name);
    if (present !== undefined) return present;
    const creating = this.#attempt(topic).finally(() => this.#creating.delete(topic.name));
    this.#creating.set(topic.name, creating);
    return creating;
  }

  async #attempt(topic: NewTopic): Promise<string | undefined> {
    const { controller, logger } = this.#options;
    try {
      await controller.createTopic(topic, { validateOnly: false });
      return undefined;
    } catch (error) {
      if (error instanceof ApiError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS) return undefined;
      logger.warn(
        { topic: topic.name, err: error },
        'an internal topic of a Kafka Streams application cannot be created; the next heartbeat retries',
      );
      return `${topic.name}: ${error instanceof Error ? error.message : String(error)}`;
    }
  }
}
