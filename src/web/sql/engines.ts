import { availableParallelism } from 'node:os';
import { memoryPlan } from '../../config/index.ts';
import type { WebServices } from '../api/index.ts';
import { type EngineEvent, EngineProcess } from './engine-process.ts';
import { assertInstalled } from './installed.ts';
import type { EngineQuery } from './messages.ts';
import { SqlError } from './sql-error.ts';

/** An idle process exits after this time. */
const IDLE_MS = 60_000;
/** Maximum number of queued queries. */
const WAITING_MAX = 1_000;

/**
 * Pool of engine processes: one for each running query, up to a limit shared by all users. Further queries wait, and
 * start in the order of their arrival.
 */
export class Engines {
  readonly #processes = new Map<EngineProcess, NodeJS.Timeout | undefined>();
  readonly #waiting = new Set<() => void>();
  /** The queries that have their turn, including those whose process is starting or cancelling them. */
  #running = 0;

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
      await this.#turn(services.config.number('sql.queries.max'), signal);
      const engine = await this.#take(services).catch((error: unknown) => {
        this.#endTurn();
        throw error;
      });
      yield* engine.run(query, signal, () => {
        this.#free(engine);
        this.#endTurn();
      });
    } finally {
      clearTimeout(timer);
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((engine) => this.#end(engine)));
  }

  async #turn(runningMax: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.#running < runningMax) return void this.#running++;
    if (this.#waiting.size >= WAITING_MAX) throw busy();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#waiting.add(resolve);
    signal.addEventListener('abort', () => this.#waiting.delete(resolve) && reject(signal.reason), { once: true });
    await promise;
  }

  /** The first waiting query takes over the turn. */
  #endTurn(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#running--;
    else if (this.#waiting.delete(next)) next();
  }

  async #take(services: WebServices): Promise<EngineProcess> {
    const { config } = services;
    const idle = [...this.#processes.keys()].filter((engine) => !engine.isBusy);
    const free = idle.find((engine) => engine.services === services && !engine.hasEnded);
    if (free !== undefined) {
      free.isBusy = true;
      clearTimeout(this.#processes.get(free));
      return free;
    }
    // Replace an idle process rather than add one, so that memory grows with queries and not with users.
    if (idle[0] !== undefined) await this.#end(idle[0]);
    const engine = await EngineProcess.start(services, {
      memoryBytes: config.number('sql.memory.bytes'),
      threads: Math.max(1, Math.min(Math.floor(availableParallelism() / 2), memoryPlan(config).threadsMax)),
      niceness: config.number('sql.niceness'),
      spillBytes: config.number('sql.spill.bytes'),
    });
    engine.isBusy = true;
    this.#processes.set(engine, undefined);
    return engine;
  }

  #free(engine: EngineProcess): void {
    if (!this.#processes.has(engine)) return;
    if (engine.hasEnded || engine.isBloated) void this.#end(engine);
    else this.#processes.set(engine, setTimeout(() => void this.#end(engine), IDLE_MS).unref());
  }

  async #end(engine: EngineProcess): Promise<void> {
    clearTimeout(this.#processes.get(engine));
    this.#processes.delete(engine);
    await engine.close();
  }
}

/** For `WebHost.shared`: HTTP and PostgreSQL's protocol have the same processes and queue. */
export const createEngines = (): Engines => new Engines();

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
