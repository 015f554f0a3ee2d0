import { availableParallelism } from 'node:os';
import { type LiveConfig, memoryPlan } from '../../config/index.ts';
import type { WebHost, WebServices } from '../api/index.ts';
import { type EngineEvent, EngineProcess } from './engine-process.ts';
import { EngineTurns, type Turn } from './engine-turns.ts';
import { assertInstalled } from './installed.ts';
import type { EngineQuery } from './messages.ts';
import { SqlError } from './sql-error.ts';

/** An idle process exits after this time, which an alert of one minute does not reach. */
const IDLE_MS = 70_000;
/** The name under which schedules wait for an engine. */
const SCHEDULES = '\0schedules';

/** Pool of engine processes: one for each running query, up to a limit shared by all users. */
export class Engines {
  readonly #processes = new Map<EngineProcess, NodeJS.Timeout | undefined>();
  readonly #turns: EngineTurns;

  constructor({ config }: WebHost) {
    this.#turns = new EngineTurns(() => config.number('sql.queries.max'));
  }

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
      for (let isFirst = true; ; isFirst = false) {
        const user = query.saved?.isScheduled ? SCHEDULES : (services.user?.name ?? '');
        const turn = await this.#turns.take(user, isFirst, signal);
        if (yield* this.#runIn(turn, services, query, signal)) return;
      }
    } finally {
      clearTimeout(timer);
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((engine) => this.#end(engine)));
  }

  /** Returns false if the query was displaced before its client got a part of the result, and so can start again. */
  async *#runIn(
    turn: Turn,
    services: WebServices,
    query: EngineQuery,
    signal: AbortSignal,
  ): AsyncGenerator<EngineEvent, boolean> {
    const engine = await this.#take(services).catch((error: unknown) => {
      turn.end();
      throw error;
    });
    const free = (): void => {
      this.#free(engine);
      turn.end();
    };
    let mayRepeat = true;
    try {
      for await (const event of engine.run(query, AbortSignal.any([signal, turn.displaced]), free)) {
        // In PostgreSQL's format, further columns cancel the rows before them.
        mayRepeat &&= query.format === 'postgres' || event.kind === 'progress' || event.kind === 'topics';
        yield event;
      }
      return true;
    } catch (error) {
      if (mayRepeat && error === turn.displaced.reason) return false;
      throw error;
    }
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
export const createEngines = (host: WebHost): Engines => new Engines(host);

/** The longest time limit that a client may choose. */
export function timeoutMsMax(config: LiveConfig): number {
  return 1_000 * Math.max(config.number('query.timeout.max.secs'), config.number('query.timeout.secs'));
}

function timeout(ms: number): SqlError {
  const message = `the query took longer than ${Math.round(ms / 1_000)} s`;
  const hint =
    'raise timeout_secs, or read less: conditions on _timestamp, _offset and _partition limit what is read; on a busy node, lower sql.niceness';
  return new SqlError({ status: 504, type: 'Timeout', message, hint });
}
