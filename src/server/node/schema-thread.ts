import type { Worker } from 'node:worker_threads';
import type { CheckSchemas, NodeRequests } from '../../api/index.ts';
import { Channel, workerFile } from '../../base/index.ts';
import { type LiveConfig, memoryPlan } from '../../config/index.ts';
import type { ValidatorHost, ValidatorMethods, ValidatorStart } from '../../web/api/index.ts';
import { relay } from '../web/relay.ts';

/**
 * Maximum time without any response. Exceeds the timeouts for reading schemas and checking batches, so only a hung
 * thread reaches it.
 */
const SILENCE_MS_MAX = 60_000;

interface Running {
  readonly worker: Worker;
  readonly channel: Channel<ValidatorMethods>;
}

/** The thread that validates records against their schemas. Starts at the first request, and again after a failure. */
export class SchemaThread {
  readonly #nodeId: number;
  readonly #config: LiveConfig;
  readonly #requests: NodeRequests;
  #running: Running | undefined;
  #waiting = 0;
  #watchdog: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(nodeId: number, config: LiveConfig, requests: NodeRequests) {
    this.#nodeId = nodeId;
    this.#config = config;
    this.#requests = requests;
  }

  readonly check: CheckSchemas = async (question) => {
    if (this.#isClosed) throw new Error('the node is stopping');
    this.#running ??= this.#start();
    const { channel } = this.#running;
    if (this.#waiting++ === 0)
      this.#watchdog = setTimeout(() => void this.#running?.worker.terminate(), SILENCE_MS_MAX).unref();
    try {
      // Copy the batch: posting a view would clone its whole buffer, with the requests of other clients.
      return await channel.call('check', { ...question, batch: new Uint8Array(question.batch) });
    } finally {
      if (--this.#waiting === 0) clearTimeout(this.#watchdog);
      else this.#watchdog?.refresh();
    }
  };

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running?.worker.terminate();
  }

  #start(): Running {
    // Loaded here, because most servers never need it.
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    const worker = new Worker(workerFile('web/validation/validator'), {
      workerData: { nodeId: this.#nodeId, topic: this.#config.string('kafkastore.topic') } satisfies ValidatorStart,
      // The flags of a program that embeds the server may not suit a thread.
      execArgv: ['--disable-warning=ExperimentalWarning'],
      resourceLimits: { maxOldGenerationSizeMb: memoryPlan(this.#config).heapMegabytes },
    });
    const methods: ValidatorHost = { relay: (request) => relay(this.#requests, request) };
    const channel = new Channel<ValidatorMethods>((message) => worker.postMessage(message), methods);
    let reason = 'it did not answer in time, or the node is stopping';
    worker.on('message', (message) => channel.receive(message));
    worker.on('error', (error: Error) => {
      reason = error.message;
    });
    worker.once('exit', () => {
      this.#running = undefined;
      channel.fail(new Error(`the thread for schema validation has ended: ${reason}`));
    });
    worker.unref();
    return { worker, channel };
  }
}
