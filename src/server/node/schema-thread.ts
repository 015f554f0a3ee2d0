import type { CheckSchemas, NodeRequests } from '../../api/index.ts';
import { Thread, workerFile } from '../../base/index.ts';
import { type LiveConfig, memoryPlan } from '../../config/index.ts';
import type { ValidatorHost, ValidatorMethods, ValidatorStart } from '../../web/api/index.ts';
import { relay } from '../web/relay.ts';

/**
 * Maximum time without any response. Exceeds the timeouts for reading schemas and checking batches, so only a hung
 * thread reaches it.
 */
const SILENCE_MS_MAX = 60_000;

/** The thread that validates records against their schemas. */
export class SchemaThread {
  readonly #thread: Thread<ValidatorMethods>;
  #waiting = 0;
  #watchdog: NodeJS.Timeout | undefined;

  constructor(nodeId: number, config: LiveConfig, requests: NodeRequests) {
    this.#thread = new Thread({
      program: () => ({
        file: workerFile('web/validation/validator'),
        workerData: { nodeId, topic: config.string('kafkastore.topic') } satisfies ValidatorStart,
        // The flags of a program that embeds the server may not suit a thread.
        execArgv: ['--disable-warning=ExperimentalWarning'],
        resourceLimits: { maxOldGenerationSizeMb: memoryPlan(config).heapMegabytes },
      }),
      methods: { relay: (request) => relay(requests, request) } satisfies ValidatorHost,
      onEnd: (cause) =>
        new Error(`the thread for schema validation has ended: ${cause?.message ?? 'it did not answer in time'}`),
    });
  }

  readonly check: CheckSchemas = async (question) => {
    if (this.#waiting++ === 0) this.#watchdog = setTimeout(() => void this.#thread.stop(), SILENCE_MS_MAX).unref();
    try {
      // Copy the batch: posting a view would clone its whole buffer, with the requests of other clients.
      return await this.#thread.call('check', { ...question, batch: new Uint8Array(question.batch) });
    } finally {
      if (--this.#waiting === 0) clearTimeout(this.#watchdog);
      else this.#watchdog?.refresh();
    }
  };

  close(): Promise<void> {
    return this.#thread.close(new Error('the node is stopping'));
  }
}
