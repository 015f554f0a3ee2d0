import type { Worker, WorkerOptions } from 'node:worker_threads';
import { Channel, type ChannelMethods } from './channel.ts';

export interface ThreadOptions<Message> {
  /** The program and its options. Called for each start. */
  readonly program: () => { readonly file: URL } & WorkerOptions;
  /** The functions that the thread may call. */
  readonly methods?: object;
  /** Gets the messages that are neither calls nor replies. */
  readonly onMessage?: (message: Message) => void;
  /** Called whenever the thread has ended, with its uncaught error if it had one. Returns the error for the calls that wait. */
  readonly onEnd: (cause: Error | undefined) => Error;
}

interface Running<Remote extends ChannelMethods<Remote>> {
  readonly worker: Worker;
  readonly channel: Channel<Remote>;
  waiting: number;
}

/**
 * A worker thread that answers calls through a {@link Channel}. It starts with its first use, and again with the first
 * use after it has ended. It keeps the process alive only while a call waits.
 */
export class Thread<Remote extends ChannelMethods<Remote>, Message extends { readonly kind: string } = never> {
  readonly #options: ThreadOptions<Message>;
  #running: Running<Remote> | undefined;
  #closeReason: Error | undefined;

  constructor(options: ThreadOptions<Message>) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Throws the reason of `close`. */
  start(): void {
    this.#started();
  }

  /** `signal` ends the wait, but not the work. The buffers in `transfer` are empty afterwards. */
  async call<Name extends keyof Remote & string>(
    name: Name,
    parameter: Parameters<Remote[Name]>[0],
    signal?: AbortSignal,
    transfer?: readonly ArrayBuffer[],
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    const running = this.#started();
    if (running.waiting++ === 0) running.worker.ref();
    try {
      return await running.channel.call(name, parameter, signal, transfer);
    } finally {
      if (--running.waiting === 0) running.worker.unref();
    }
  }

  /** Sends a message that has no reply. Does nothing after `close`. */
  tell(message: object): void {
    if (this.#closeReason === undefined) this.#started().worker.postMessage(message);
  }

  /** Ends the thread until its next use. */
  async stop(): Promise<void> {
    await this.#running?.worker.terminate();
  }

  /** Ends the thread for good. The calls that wait, and all later ones, fail with `reason`. */
  close(reason: Error = new Error('the thread was closed')): Promise<void> {
    this.#closeReason ??= reason;
    this.#running?.channel.fail(reason);
    return this.stop();
  }

  #started(): Running<Remote> {
    if (this.#closeReason !== undefined) throw this.#closeReason;
    if (this.#running !== undefined) return this.#running;
    const { program, methods, onMessage, onEnd } = this.#options;
    const { file, ...options } = program();
    // Loaded here, because most servers and commands never need it.
    const worker = new (process.getBuiltinModule('node:worker_threads').Worker)(file, options);
    const channel = new Channel<Remote>((message, transfer) => worker.postMessage(message, transfer), methods);
    let cause: Error | undefined;
    worker.on('message', (message: Message) => channel.receive(message) || onMessage?.(message));
    worker.on('error', (error: Error) => {
      cause = error;
    });
    worker.once('exit', () => {
      this.#running = undefined;
      channel.fail(onEnd(cause));
    });
    worker.unref();
    this.#running = { worker, channel, waiting: 0 };
    return this.#running;
  }
}
