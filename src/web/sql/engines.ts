import { availableParallelism } from 'node:os';
import { memoryPlan } from '../../config/index.ts';
import type { WebServices } from '../api/index.ts';
import { isBloated } from '../duckdb/index.ts';
import { type EngineEvent, EngineProcess } from './engine-process.ts';
import { assertInstalled } from './installed.ts';
import type { EngineQuery } from './messages.ts';
import { SqlError } from './sql-error.ts';

/** An idle process exits after this time. */
const IDLE_MS = 60_000;
/** Maximum number of queued queries. */
const WAITING_MAX = 50;

/** Pool of engine processes: one for each running query, up to a limit shared by all users. Further queries wait. */
export class Engines {
  readonly #processes = new Map<EngineProcess, NodeJS.Timeout | undefined>();
  readonly #waiting: (() => void)[] = [];
  #starting = 0;

  get processIds(): number[] {
    return [...this.#processes.keys()].flatMap(({ pid }) => pid ?? []);
  }

  /** See EngineProcess.run. `timeoutMs` includes the time in the queue. */
  async *run(
    services: WebServices,
    query: EngineQuery,
    timeoutMs: number,
    client: AbortSignal,
  ): AsyncGenerator<EngineEvent, void> {
    assertInstalled();
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(timeout(timeoutMs)), timeoutMs);
    const signal = AbortSignal.any([client, late.signal]);
    try {
      const engine = await this.#take(services, signal);
      yield* engine.run(query, signal);
    } finally {
      clearTimeout(timer);
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((engine) => this.#end(engine)));
  }

  async #take(services: WebServices, signal: AbortSignal): Promise<EngineProcess> {
    const { config } = services;
    for (;;) {
      signal.throwIfAborted();
      const idle = [...this.#processes.keys()].filter((engine) => !engine.isBusy && !engine.hasEnded);
      const free = idle.find((engine) => engine.services === services);
      if (free !== undefined) {
        free.isBusy = true;
        clearTimeout(this.#processes.get(free));
        return free;
      }
      // Replace an idle process rather than add one, so that memory grows with queries and not with users.
      if (idle.length > 0) return this.#start(services, idle[0]);
      if (this.#processes.size + this.#starting < config.number('sql.queries.max')) return this.#start(services);
      if (this.#waiting.length >= WAITING_MAX) throw busy();
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#waiting.push(resolve);
      signal.addEventListener('abort', () => resolve(), { once: true });
      await promise;
      const index = this.#waiting.indexOf(resolve);
      if (index >= 0) this.#waiting.splice(index, 1);
    }
  }

  /** `replaced` is an idle engine of another user, which ends first. */
  async #start(services: WebServices, replaced?: EngineProcess): Promise<EngineProcess> {
    const { config } = services;
    this.#starting++;
    try {
      if (replaced !== undefined) await this.#end(replaced);
      const engine = await EngineProcess.start(services, {
        memoryBytes: config.number('sql.memory.bytes'),
        threads: Math.max(1, Math.min(Math.floor(availableParallelism() / 2), memoryPlan(config).threadsMax)),
        niceness: config.number('sql.niceness'),
        spillBytes: config.number('sql.spill.bytes'),
      });
      engine.isBusy = true;
      engine.onFree = () => this.#free(engine);
      this.#processes.set(engine, undefined);
      return engine;
    } finally {
      this.#starting--;
    }
  }

  #free(engine: EngineProcess): void {
    if (!this.#processes.has(engine)) return;
    clearTimeout(this.#processes.get(engine));
    if (engine.hasEnded || isBloated(engine.pid)) void this.#end(engine);
    else this.#processes.set(engine, setTimeout(() => void this.#end(engine), IDLE_MS).unref());
    this.#waiting.shift()?.();
  }

  async #end(engine: EngineProcess): Promise<void> {
    clearTimeout(this.#processes.get(engine));
    this.#processes.delete(engine);
    await engine.close();
  }
}

function timeout(ms: number): SqlError {
  const message = `the query took longer than ${Math.round(ms / 1_000)} s`;
  const hint =
    'raise timeout_secs, or read less: conditions on _timestamp, _offset and _partition limit what is read; on a busy node, lower sql.niceness';
  return new SqlError({ status: 504, type: 'Timeout', message, hint });
}

function busy(): SqlError {
  const message = `too many queries are waiting: the limit is ${WAITING_MAX}`;
  return new SqlError({
    status: 429,
    type: 'ServiceUnavailable',
    message,
    hint: 'try again later, or raise sql.queries.max',
  });
}
