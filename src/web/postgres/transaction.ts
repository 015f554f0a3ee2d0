import { type Snapshot, stateError } from '../sql/index.ts';
import type { Changes, Settings } from './settings.ts';

const SAVEPOINTS_MAX = 1_000;

/** The state of a transaction. Nothing can be written, so a rollback restores only the settings. */
export class Transaction {
  /** As in the message ReadyForQuery: idle, in a transaction, or in one that has failed. */
  status: 'I' | 'T' | 'E' = 'I';
  /** What the topics had when the transaction first read them, with REPEATABLE READ. */
  snapshot: Snapshot = new Map();
  readonly #settings: Settings;
  /** The first one is the start of the transaction, also of the implicit one around statements outside of any. */
  #savepoints: { readonly name?: string; readonly changes: Changes }[];

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#savepoints = [{ changes: settings.changes }];
  }

  /** Notes that a statement has failed. */
  fail(): void {
    if (this.status === 'I') this.end(false);
    else this.status = 'E';
  }

  end(isCommitted: boolean): void {
    const { session } = isCommitted ? this.#settings.changes : this.#savepoints[0]!.changes;
    this.#settings.changes = { session, local: new Map() };
    this.#savepoints = [{ changes: this.#settings.changes }];
    this.status = 'I';
    this.snapshot = new Map();
  }

  /** Throws SqlError, as do the next two. */
  save(name: string): void {
    this.assertOpen('SAVEPOINT');
    if (this.#savepoints.length > SAVEPOINTS_MAX)
      throw stateError('54000', `the limit is ${SAVEPOINTS_MAX} savepoints`);
    this.#savepoints.push({ name: name.slice(0, 63), changes: this.#settings.changes });
  }

  release(name: string): void {
    this.#savepoints.length = this.#find(name);
  }

  rollBackTo(name: string): void {
    this.#savepoints.length = this.#find(name) + 1;
    this.#settings.changes = this.#savepoints.at(-1)!.changes;
    this.status = 'T';
  }

  assertOpen(statement: string): void {
    if (this.status === 'I') throw stateError('25P01', `${statement} works only in a transaction`, 'send BEGIN first');
  }

  #find(name: string): number {
    this.assertOpen('a savepoint');
    const index = this.#savepoints.findLastIndex((each) => each.name === name.slice(0, 63));
    if (index < 0) throw stateError('3B001', `there is no savepoint ${name}`);
    return index;
  }
}
