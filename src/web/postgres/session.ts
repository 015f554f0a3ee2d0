import type { PortUser } from '../api/index.ts';
import {
  counted,
  type EngineQuery,
  message,
  type QueryEvent,
  runQuery,
  sessionZone,
  sized,
  stateError,
} from '../sql/index.ts';
import type { Column } from './backend.ts';
import type { Command } from './commands.ts';
import type { Binding } from './frontend.ts';
import { Named, PORTALS, STATEMENTS } from './named.ts';
import { Result, type Source } from './result.ts';
import type { Settings } from './settings.ts';
import type { SpoolSpace } from './spool.ts';
import { Transaction } from './transaction.ts';
import type { Query } from './words.ts';

export const UNBOUND: Binding = { values: [], valueFormats: [], resultFormats: [] };

export interface Statement {
  readonly command: Command;
  /** The whole text that the client has sent, for the positions of errors. */
  readonly text: string;
  readonly size: number;
  /** The OID of each parameter's type. A description replaces those that are open. */
  types: readonly number[];
  /** What the client has been told. It need not ask again. */
  columns?: readonly Column[] | undefined;
  /** The client has asked about the statement itself, and not about one of its portals. */
  isDescribed?: boolean;
}

/** A statement with its parameters. A cursor is one too. */
export class Portal {
  readonly statement: Statement;
  readonly binding: Binding;
  /** Set when the query begins. */
  result: Result | undefined;
  /** The portal outlasts its transaction, if that commits. */
  isHeld = false;
  isCommitted = false;

  constructor(statement: Statement, binding: Binding) {
    this.statement = statement;
    this.binding = binding;
  }

  get size(): number {
    return this.binding.values.reduce((sum, value) => sum + 8 + (value?.length ?? 0), this.statement.size);
  }

  async close(): Promise<void> {
    await this.result?.close();
  }
}

/** The state of a connection: its user, settings, transaction, prepared statements and portals. */
export class Session {
  readonly user: PortUser;
  readonly settings: Settings;
  readonly transaction: Transaction;
  readonly statements = new Named<Statement>(STATEMENTS);
  readonly portals = new Named<Portal>(PORTALS);
  readonly #space: SpoolSpace;

  constructor(user: PortUser, settings: Settings, space: SpoolSpace) {
    this.user = user;
    this.settings = settings;
    this.transaction = new Transaction(settings);
    this.#space = space;
  }

  /** Throws SqlError if the transaction has failed, unless the command ends it. */
  assertUsable({ kind }: Command): void {
    if (this.transaction.status === 'E' && !['commit', 'rollback', 'rollback to', 'empty'].includes(kind))
      throw stateError('25P02', 'current transaction is aborted, commands ignored until end of transaction block');
  }

  /** The rows of a statement, or without a binding its description. Undefined if it is no query. */
  resultOf({ command, types }: Statement, binding: Binding | undefined): Result | undefined {
    if (command.kind !== 'query' && command.kind !== 'show') return undefined;
    const setting = command.kind === 'show' ? this.settings.find(command.name) : undefined;
    const query = command.kind === 'show' ? command.query : command;
    const source = setting === undefined ? this.#query(query, types, binding) : () => oneValue(setting);
    return new Result(source, this.#space);
  }

  /** Runs a statement that has no rows, and returns its tag. Throws SqlError. */
  async run({ statement, binding }: Portal): Promise<string> {
    const { command } = statement;
    const { transaction, settings } = this;
    switch (command.kind) {
      case 'refused':
        throw command.error;
      case 'begin':
        transaction.status = 'T';
        if (command.isolation !== undefined) settings.set('transaction_isolation', command.isolation, true);
        break;
      case 'commit':
      case 'rollback': {
        const isCommitted = command.kind === 'commit' && transaction.status !== 'E';
        await this.endTransaction(isCommitted);
        return isCommitted ? 'COMMIT' : 'ROLLBACK';
      }
      case 'savepoint':
        transaction.save(command.name);
        break;
      case 'release':
        transaction.release(command.name);
        break;
      case 'rollback to':
        transaction.rollBackTo(command.name);
        break;
      case 'set':
        settings.set(command.name, command.text, command.isLocal);
        break;
      case 'reset all':
      case 'discard all':
        settings.changes = { session: new Map(), local: new Map() };
        if (command.kind === 'discard all') await Promise.all([this.statements.removeAll(), this.portals.removeAll()]);
        break;
      case 'deallocate':
      case 'close': {
        const all = command.kind === 'close' ? this.portals : this.statements;
        if (command.name !== undefined) all.get(command.name);
        await (command.name === undefined ? all.removeAll() : all.remove(command.name));
        break;
      }
      case 'declare': {
        if (!command.isHeld) transaction.assertOpen('DECLARE CURSOR');
        const cursor = new Portal({ ...statement, command: command.query }, { ...binding, resultFormats: [] });
        cursor.isHeld = command.isHeld;
        await this.portals.add(command.name, cursor);
        return 'DECLARE CURSOR';
      }
    }
    return 'tag' in command ? command.tag : '';
  }

  async endTransaction(isCommitted: boolean): Promise<void> {
    this.transaction.end(isCommitted);
    await this.portals.removeAll((portal) => {
      portal.isCommitted ||= isCommitted;
      return portal.isHeld && portal.isCommitted;
    });
  }

  #query({ sql }: Query, types: readonly number[], binding: Binding | undefined): Source {
    const { settings } = this;
    const { values, valueFormats, resultFormats } = binding ?? UNBOUND;
    const session = { user: settings.user, database: settings.database, settings: settings.shared };
    const isRepeatable = this.transaction.status !== 'I' && settings.get('transaction_isolation') === 'repeatable read';
    const snapshot = isRepeatable ? this.transaction.snapshot : undefined;
    const query: EngineQuery = {
      sql,
      parameters: [],
      format: 'postgres',
      rowsMax: null,
      bytesMax: Number.POSITIVE_INFINITY,
      allowsPartial: settings.get('chronik.allow_partial') === 'on',
      timeZone: sessionZone(settings.get('TimeZone')),
      postgres: { isDescription: binding === undefined, types, values, valueFormats, resultFormats, session, snapshot },
    };
    // The connection has a shorter time limit for each fetch.
    const { services } = this.user;
    return async function* (signal) {
      for await (const event of runQuery(services, query, settings.timeoutMsMax, signal))
        if (event.kind === 'pinned') snapshot!.set(event.topic, event.pinned);
        else yield event;
    };
  }
}

async function* oneValue({
  name,
  value,
}: {
  readonly name: string;
  readonly value: string;
}): AsyncGenerator<QueryEvent, void> {
  yield { kind: 'columns', columns: [{ name, type: 'VARCHAR' }] };
  yield { kind: 'rows', bytes: message('D', counted([sized(Buffer.from(value))])), rowCount: 1 };
}
