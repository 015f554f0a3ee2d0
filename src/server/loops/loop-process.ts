import type { ChildProcess } from 'node:child_process';
import { forkProgram, onChildEnd, sendToChild } from '../../base/index.ts';
import type { ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import { ExitCode } from '../process/exit-code.ts';
import { StartError } from '../start-error.ts';
import type { FromLoop, ToLoop } from './messages.ts';

/** Timeout for a loop's metrics; after it, the scrape omits them. */
const METRICS_MS_MAX = 2_000;

/** An additional event loop of a node: a child process that is a cluster member of its own. */
export class LoopProcess {
  /** Number of the event loop; 1 is the node's main process. */
  readonly loop: number;
  /** Called when the process ends without having been asked to. */
  onDeath: (error: Error) => void = () => {};
  readonly #child: ChildProcess;
  readonly #loaded = Promise.withResolvers<number>();
  readonly #started = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<void>();
  readonly #pages = new Map<number, (text: string) => void>();
  #pageCount = 0;
  #isStopping = false;

  /** Forks the child process, which begins to load its code. */
  constructor(loop: number) {
    this.loop = loop;
    const child = forkProgram(['main', 'loop'], { serialization: 'advanced' });
    this.#child = child;
    this.#started.promise.catch(() => {});
    this.#loaded.promise.catch(() => {});
    child.on('message', (message: FromLoop) => this.#receive(message));
    onChildEnd(child, (reason, code) => this.#noteEnd(reason, code));
  }

  /** Resolves when the loop serves clients. `optionsWith` receives its reserved port. Throws StartError. */
  async start(optionsWith: (port: number) => ServerOptions): Promise<void> {
    const options = optionsWith(await this.#loaded.promise);
    this.#send({ kind: 'start', loop: this.loop, options });
    await this.#started.promise;
  }

  /** Returns the loop's metrics page; empty after a timeout. */
  async metrics(query: MetricsQuery): Promise<string> {
    const id = ++this.#pageCount;
    let page = '';
    const complete = new Promise<string>((resolve) => {
      const late = setTimeout(resolve, METRICS_MS_MAX, '');
      this.#pages.set(id, (text) => {
        page += text;
        if (text !== '') return;
        clearTimeout(late);
        resolve(page);
      });
    });
    this.#send({ kind: 'metrics', id, query });
    const text = await complete;
    this.#pages.delete(id);
    return text;
  }

  /** Shuts the process down gracefully, and resolves when it has exited. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#send({ kind: 'stop' });
    await this.#ended.promise;
  }

  #receive(message: FromLoop): void {
    if (message.kind === 'loaded') this.#loaded.resolve(message.port);
    else if (message.kind === 'started') this.#started.resolve();
    else this.#pages.get(message.id)?.(message.text);
  }

  #send(message: ToLoop): void {
    sendToChild(this.#child, message);
  }

  #noteEnd(reason: string, code: number | null): void {
    // The exit code tells supervisors whether a restart helps.
    const cause = code === ExitCode.StartAgain ? { code: 'EAGAIN' } : undefined;
    const message = `Event loop ${this.loop} of this node has ended: ${reason}. Its log lines say why.`;
    const error = Object.assign(new StartError(message), cause);
    this.#loaded.reject(error);
    this.#started.reject(error);
    this.#ended.resolve();
    if (!this.#isStopping) this.onDeath(error);
  }
}
