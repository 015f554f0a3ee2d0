import { type ChildProcess, fork } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { workerFile } from '../../base/index.ts';
import type { WebServices } from '../api/index.ts';
import { scanSource } from '../scan/index.ts';
import type { EngineLimits, EngineQuery, EngineQuestions, FromEngine, SqlFailure, ToEngine } from './messages.ts';
import { SqlError } from './sql-error.ts';

/** Of the process's JavaScript heap. The engine's own memory is limited separately. */
const HEAP_MB_MAX = 512;
/** A cancelled query that does not end by itself takes its process with it. */
const CANCEL_MS_MAX = 1_000;

/** Everything that a query sends, except how it ends. */
export type EngineEvent = Exclude<FromEngine, { readonly kind: 'failed' | 'question' }>;

/** A process that runs one query at a time. */
export class EngineProcess {
  readonly #child: ChildProcess;
  readonly #folder: string;
  readonly #services: WebServices;
  #events: FromEngine[] = [];
  #onEvent = (): void => {};
  #hasEnded = false;

  private constructor(child: ChildProcess, folder: string, services: WebServices) {
    this.#child = child;
    this.#folder = folder;
    this.#services = services;
    child.on('message', (message: FromEngine) => this.#receive(message));
    child.once('error', () => this.#end());
    child.once('exit', () => this.#end());
  }

  static async start(services: WebServices, limits: EngineLimits): Promise<EngineProcess> {
    const folder = await mkdtemp(join(tmpdir(), 'chronik-sql-'));
    const child = fork(fileURLToPath(workerFile('web/sql/engine')), [], {
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      execArgv: ['--disable-warning=ExperimentalWarning', `--max-old-space-size=${HEAP_MB_MAX}`],
    });
    const engine = new EngineProcess(child, folder, services);
    engine.#send({ kind: 'start', start: { address: services.node.facts.kafka, limits, folder } });
    return engine;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Whether it has a query, or one that is being cancelled. */
  isBusy = false;

  /**
   * Runs a query. Its rows come no faster than they are taken. When the caller stops, or `signal` is aborted, the query ends. Throws
   * SqlError, or the reason of the signal.
   */
  async *run(query: EngineQuery, signal: AbortSignal): AsyncGenerator<EngineEvent, void> {
    this.isBusy = true;
    this.#events = [];
    const wake = (): void => this.#onEvent();
    signal.addEventListener('abort', wake, { once: true });
    let isOver = false;
    try {
      this.#send({ kind: 'query', query });
      for (;;) {
        signal.throwIfAborted();
        const event = this.#events.shift();
        if (event === undefined) {
          if (this.#hasEnded) throw new SqlError(CRASHED);
          const { promise, resolve } = Promise.withResolvers<void>();
          this.#onEvent = resolve;
          await promise;
          continue;
        }
        isOver = event.kind === 'end' || event.kind === 'failed';
        if (event.kind === 'failed') throw new SqlError(event.failure);
        if (event.kind !== 'question') yield event;
        if (event.kind === 'rows') this.#send({ kind: 'taken' });
        if (isOver) return;
      }
    } finally {
      signal.removeEventListener('abort', wake);
      if (isOver || this.#hasEnded) this.isBusy = false;
      else void this.#cancel();
    }
  }

  /** Ends the process, and removes its files. */
  async close(): Promise<void> {
    if (!this.#hasEnded) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#child.once('exit', () => resolve());
      this.#child.kill('SIGKILL');
      await promise;
    }
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #cancel(): Promise<void> {
    this.#send({ kind: 'cancel' });
    const late = setTimeout(() => this.#child.kill('SIGKILL'), CANCEL_MS_MAX);
    while (!this.#hasEnded) {
      const events = this.#events.splice(0);
      if (events.some(({ kind }) => kind === 'end' || kind === 'failed')) break;
      for (const { kind } of events) if (kind === 'rows') this.#send({ kind: 'taken' });
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#onEvent = resolve;
      await promise;
    }
    clearTimeout(late);
    this.isBusy = false;
    this.onFree();
  }

  /** Called when a cancelled query has ended. */
  onFree = (): void => {};

  #receive(message: FromEngine): void {
    if (message.kind === 'question') {
      const { id, name, parameter } = message;
      this.#answer(name as keyof EngineQuestions, parameter).then(
        (value) => this.#send({ kind: 'answer', id, value }),
        (error: Error) => this.#send({ kind: 'answer', id, error: error.message }),
      );
      return;
    }
    this.#events.push(message);
    this.#onEvent();
  }

  async #answer(name: keyof EngineQuestions, parameter: unknown): Promise<unknown> {
    if (name === 'source') return scanSource(this.#services, parameter as string);
    const { schemas } = this.#services;
    return typeof parameter === 'number' ? schemas.byId(parameter) : schemas.byGuid?.(parameter as string);
  }

  #send(message: ToEngine): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  #end(): void {
    this.#hasEnded = true;
    this.#onEvent();
    this.onFree();
  }
}

const CRASHED: SqlFailure = {
  status: 500,
  type: 'EngineCrashed',
  message: 'the SQL engine has ended unexpectedly, probably for lack of memory',
  hint: 'read less of the topic, or lower sql.memory.bytes so that the engine writes to disk earlier',
};
