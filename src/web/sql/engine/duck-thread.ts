import { type MessagePort, Worker } from 'node:worker_threads';
import { workerFile } from '../../../base/index.ts';
import { type DuckStart, type FromDuck, type ScanTable, Signal, type ToDuck } from '../duck/types.ts';
import { UTC_SQL, zoneSql } from '../duck/zone.ts';
import type { Parameter } from '../messages.ts';
import { unknownZone } from '../time-zone.ts';

/** An error with the engine's original message. */
export class DuckError extends Error {}

/** The thread with the SQL engine. */
export class DuckThread {
  readonly #worker: Worker;
  readonly #signal: Int32Array<SharedArrayBuffer>;
  readonly #answers = new Map<number, PromiseWithResolvers<readonly (readonly (string | null)[])[]>>();
  readonly #ready = Promise.withResolvers<void>();
  #lastId = 0;
  #timeZone: string | undefined;
  #isPostgres = false;
  /** Receives the messages of the running query. */
  onMessage: (message: FromDuck) => void = () => {};

  constructor(start: Omit<DuckStart, 'signal'>) {
    const signal = new SharedArrayBuffer(Signal.length * 4);
    this.#signal = new Int32Array(signal);
    this.#worker = new Worker(workerFile('web/sql/duck'), { workerData: { ...start, signal } satisfies DuckStart });
    this.#worker.on('message', (message: FromDuck) => {
      if (message.kind === 'ready') this.#ready.resolve();
      else if (message.kind !== 'answer') this.onMessage(message);
      else if (message.error === undefined)
        this.#answers.get(message.id)?.resolve(message.rows as readonly (readonly (string | null)[])[]);
      else this.#answers.get(message.id)?.reject(new DuckError(message.error));
    });
    let isReady = false;
    this.#ready.promise.then(
      () => {
        isReady = true;
      },
      () => {},
    );
    this.#worker.on('error', (error: Error) => {
      this.#ready.reject(new Error(`the SQL engine can't start: ${error.message}`, { cause: error }));
      // The process cannot continue without this thread.
      if (isReady) process.exit(1);
    });
  }

  get ready(): Promise<void> {
    return this.#ready.promise;
  }

  /** Runs a short internal statement and returns its rows as strings. Throws DuckError. */
  async ask(sql: string, values: readonly Parameter[] = []): Promise<readonly (readonly (string | null)[])[]> {
    const id = ++this.#lastId;
    const answer = Promise.withResolvers<readonly (readonly (string | null)[])[]>();
    this.#answers.set(id, answer);
    this.#send({ kind: 'ask', id, sql, values });
    try {
      return await answer.promise;
    } finally {
      this.#answers.delete(id);
    }
  }

  /** The type of the timestamp columns of topics. */
  get timeType(): 'timestamp' | 'timestamptz' {
    return this.#timeZone === undefined ? 'timestamp' : 'timestamptz';
  }

  /** Sets the zone of the next queries; undefined for UTC. Throws SqlError. */
  async setTimeZone(zone: string | undefined): Promise<void> {
    if (zone === this.#timeZone) return;
    await this.ask(zone === undefined ? UTC_SQL : zoneSql(zone)).catch((error: Error) => {
      throw error.message.includes('Unknown TimeZone') ? unknownZone(zone!) : error;
    });
    this.#timeZone = zone;
  }

  /** For PostgreSQL's clients, a division by zero is an error. */
  async setArithmetic(isPostgres: boolean): Promise<void> {
    if (isPostgres === this.#isPostgres) return;
    await this.ask(`set error_on_division_by_zero=${isPostgres}; set ieee_floating_point_ops=${!isPostgres}`);
    this.#isPostgres = isPostgres;
  }

  /** The tables of the next query. */
  setTables(tables: readonly ScanTable[]): void {
    Atomics.store(this.#signal, Signal.isCancelled, 0);
    this.#send({ kind: 'tables', tables });
  }

  run(message: ToDuck & { readonly kind: 'run' }): void {
    this.#send(message);
  }

  taken(): void {
    this.#send({ kind: 'taken' });
  }

  /** Ends the running query, also while it waits for records. */
  interrupt(): void {
    Atomics.store(this.#signal, Signal.isCancelled, 1);
    this.wake();
    this.#send({ kind: 'interrupt' });
  }

  /** Tells the thread that there is a message for one of its scans. */
  wake(): void {
    Atomics.add(this.#signal, Signal.messages, 1);
    Atomics.notify(this.#signal, Signal.messages);
  }

  #send(message: ToDuck, transfer: readonly MessagePort[] = []): void {
    this.#worker.postMessage(message, transfer);
  }
}
