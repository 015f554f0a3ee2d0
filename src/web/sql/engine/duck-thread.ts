import { Thread, workerFile } from '../../../base/index.ts';
import { type DuckMethods, type DuckStart, type FromDuck, type ScanTable, Signal, type ToDuck } from '../duck/types.ts';
import { UTC_SQL, zoneSql } from '../duck/zone.ts';
import type { Parameter } from '../messages.ts';
import { unknownZone } from '../time-zone.ts';

/** An error with the engine's original message. */
export class DuckError extends Error {}

function throwDuckError({ message }: Error): never {
  throw new DuckError(message);
}

/** The thread with the SQL engine. */
export class DuckThread {
  /** Rejects if the engine cannot start. */
  readonly ready: Promise<void>;
  readonly #thread: Thread<DuckMethods, FromDuck>;
  readonly #signal: Int32Array<SharedArrayBuffer>;
  #timeZone: string | undefined;
  #isPostgres = false;
  /** Receives the messages of the running query. */
  onMessage: (message: FromDuck) => void = () => {};

  constructor(start: Omit<DuckStart, 'signal'>) {
    const signal = new SharedArrayBuffer(Signal.length * 4);
    this.#signal = new Int32Array(signal);
    let isReady = false;
    this.#thread = new Thread({
      program: () => ({ file: workerFile('web/sql/duck'), workerData: { ...start, signal } satisfies DuckStart }),
      onMessage: (message) => this.onMessage(message),
      // A new thread would lack the views and settings of this one.
      onEnd: (cause) =>
        isReady ? process.exit(1) : new Error(`the SQL engine can't start: ${cause?.message}`, { cause }),
    });
    this.ready = this.#thread.call('ask', { sql: 'select 1', values: [] }).then(() => {
      isReady = true;
    });
  }

  /** Runs a short internal statement and returns its rows as strings. Throws DuckError. */
  ask(sql: string, values: readonly Parameter[] = []): ReturnType<DuckMethods['ask']> {
    return this.#thread.call('ask', { sql, values }).catch(throwDuckError);
  }

  /** Runs a statement before all later ones. If it fails, the process ends, since the next query must not depend on it. */
  cleanUp(sql: string): void {
    this.ask(sql).catch(() => process.exit(1));
  }

  /** The syntax tree of a text as JSON, or the error in it. Throws DuckError. */
  parse(sql: string): Promise<string> {
    return this.#thread.call('convert', { kind: 'parse', text: sql }).catch(throwDuckError);
  }

  /** The text of such a tree. Throws DuckError. */
  print(tree: string): Promise<string> {
    return this.#thread.call('convert', { kind: 'print', text: tree }).catch(throwDuckError);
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

  #send(message: ToDuck): void {
    this.#thread.tell(message);
  }
}
