import { type Clock, type Logger, withTimeout } from '../../base/index.ts';
import { ApiError, type Controller, type MetadataView, type NewTopic, type TopicImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** A request that creates the topic waits this long, milliseconds; after that, its client has to retry. */
const CREATION_WAIT_MS = 2_000;

interface CoordinatorTopicOptions {
  readonly name: string;
  readonly newTopic: () => NewTopic;
  readonly metadata: MetadataView;
  readonly controller: Controller;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The topic of a coordinator, which is created by the first request that looks for a coordinator. */
export class CoordinatorTopic {
  readonly #options: CoordinatorTopicOptions;
  #creating: Promise<void> | undefined;

  constructor(options: CoordinatorTopicOptions) {
    this.#options = options;
  }

  get image(): TopicImage | undefined {
    return this.#options.metadata.topic(this.#options.name);
  }

  /**
   * Creates the topic if it does not exist yet. Resolves after the attempt or the time limit, even if it failed.
   * Concurrent calls share one creation.
   */
  ensure(): Promise<void> {
    if (this.image !== undefined) return Promise.resolve();
    this.#creating ??= this.#create().finally(() => {
      this.#creating = undefined;
    });
    return withTimeout(this.#options.clock, CREATION_WAIT_MS, this.#creating, () => {});
  }

  async #create(): Promise<void> {
    const { name, newTopic, controller, logger } = this.#options;
    try {
      await controller.createTopic(newTopic(), { validateOnly: false, internal: true });
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // Another node may have been faster, and this one will learn of the topic soon.
      if (this.image === undefined && error.code !== ErrorCode.TOPIC_ALREADY_EXISTS) {
        logger.warn(
          { topic: name, err: error },
          'the topic of a coordinator cannot be created; the next request retries',
        );
      }
    }
  }
}
