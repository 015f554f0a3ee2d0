import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { packageFolder } from '../../base/index.ts';
import type { ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import { ExitCode } from '../process/exit-code.ts';
import { StartError } from '../start-error.ts';
import type { FromLoop, ToLoop } from './messages.ts';

/** Metrics that do not come in time are left out of a page. */
const METRICS_MS_MAX = 2_000;

/** A further event loop of a node: a process that is a member of the cluster by itself. */
export class LoopProcess {
  /** Counts from 1, which is the node's own process. */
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

  /** Begins to load the program. */
  constructor(loop: number) {
    this.loop = loop;
    const { fork } = process.getBuiltinModule('node:child_process');
    const child = fork(fileURLToPath(new URL('bin/launch.mjs', packageFolder)), ['main', 'loop'], {
      serialization: 'advanced',
    });
    this.#child = child;
    this.#started.promise.catch(() => {});
    this.#loaded.promise.catch(() => {});
    child.on('message', (message: FromLoop) => this.#receive(message));
    child.once('error', (error) => this.#noteEnd(error.message));
    child.once('exit', (code, signal) =>
      this.#noteEnd(signal === null ? `exit code ${code}` : `signal ${signal}`, code),
    );
  }

  /** Resolves when it serves clients. `optionsWith` receives its reserved port. Throws StartError. */
  async start(optionsWith: (port: number) => ServerOptions): Promise<void> {
    const options = optionsWith(await this.#loaded.promise);
    this.#send({ kind: 'start', loop: this.loop, options });
    await this.#started.promise;
  }

  /** The page of its metrics; empty if it does not answer. */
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

  /** Resolves when it has stopped in order. */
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
    // A failure means that the process has ended, which its events tell.
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  #noteEnd(reason: string, code?: number | null): void {
    // The code tells supervisors whether a restart helps.
    const cause = code === ExitCode.StartAgain ? { code: 'EAGAIN' } : undefined;
    const message = `Event loop ${this.loop} of this node has ended: ${reason}. Its log lines say why.`;
    const error = Object.assign(new StartError(message), cause);
    this.#loaded.reject(error);
    this.#started.reject(error);
    this.#ended.resolve();
    if (!this.#isStopping) this.onDeath(error);
  }
}
