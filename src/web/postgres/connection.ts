import { setImmediate } from 'node:timers/promises';
import { counted, int32, message, protocolError, SqlError, stateError } from '../sql/index.ts';
import { ChangedTypes, type Column, description, errorResponse, notice } from './backend.ts';
import { type Command, commandsOf } from './commands.ts';
import { CopyWriter } from './copy.ts';
import { MESSAGE_BYTES_MAX, type Message, parseMessage } from './frontend.ts';
import type { Peer } from './peer.ts';
import { changeOf, type Result } from './result.ts';
import { Portal, type Session, type Statement, UNBOUND } from './session.ts';
import { durationText } from './settings.ts';

/** Other connections get their turn after this many messages or statements that needed no waiting. */
const STEPS_AT_ONCE = 64;

/** A connection after its login. Handles the messages of the simple and the extended query protocol, one at a time. */
export class Connection {
  readonly peer: Peer;
  readonly #session: Session;
  /** What a cancel request stops. */
  #running: Result | undefined;
  /** What the position of an error refers to. */
  #statement: Statement | undefined;
  #steps = 0;

  constructor(peer: Peer, session: Session) {
    this.peer = peer;
    this.#session = session;
  }

  get userName(): string {
    return this.#session.settings.user;
  }

  cancel(reason: unknown = stateError('57014', 'canceling statement due to user request')): void {
    this.#running?.stop(reason);
  }

  /** Resolves when the client says goodbye. Rejects if it leaves or breaks the protocol. */
  async serve(cancelKey: Buffer): Promise<void> {
    const { peer } = this;
    const { ended } = this.#session.user;
    const end = (): void =>
      peer.fail(
        stateError(
          '28000',
          'the login has ended: the password has changed, or the session has expired',
          'connect again',
        ),
      );
    ended.addEventListener('abort', end);
    peer.closed.addEventListener('abort', () => this.cancel(peer.closed.reason));
    try {
      peer.write(message('R', int32(0)));
      peer.write(message('K', cancelKey));
      await this.#ready();
      // After an error, the messages of the extended protocol are ignored until Sync.
      for (let hasFailed = false; ; await this.#step()) {
        const next = parseMessage(await peer.read(true, MESSAGE_BYTES_MAX));
        if (next.kind === 'terminate') return void peer.socket.destroySoon();
        if (hasFailed && next.kind !== 'sync') continue;
        hasFailed = !(await this.#attempt(next));
        if (next.kind !== 'sync' && next.kind !== 'query') continue;
        hasFailed = false;
        await this.#ready();
      }
    } finally {
      ended.removeEventListener('abort', end);
      await this.#session.portals.removeAll();
    }
  }

  async #step(): Promise<void> {
    await this.peer.flushIfFull();
    if (++this.#steps % STEPS_AT_ONCE === 0) await setImmediate();
  }

  async #ready(): Promise<void> {
    const { transaction, settings } = this.#session;
    if (transaction.status === 'I') await this.#session.endTransaction(true);
    for (const report of settings.takeReports()) this.peer.write(message('S', ...report));
    this.peer.write(message('Z', Buffer.from(transaction.status)));
    await this.peer.flush();
  }

  /** Resolves with false after it has sent an error. */
  async #attempt(next: Message): Promise<boolean> {
    try {
      await this.#handle(next);
      return true;
    } catch (error) {
      const { text = '', command } = this.#statement ?? {};
      const start =
        command?.kind === 'query'
          ? command.start
          : command !== undefined && 'query' in command
            ? command.query.start
            : 0;
      this.#session.transaction.fail();
      this.peer.write(errorResponse(error, 'ERROR', (position) => text.slice(0, start + position)));
      await this.peer.flush();
      return false;
    }
  }

  async #handle(next: Message): Promise<void> {
    const { statements, portals } = this.#session;
    switch (next.kind) {
      case 'query':
        return this.#query(next.sql);
      case 'parse': {
        const [command = { kind: 'empty' }, second] = commandsOf(next.sql);
        if (second !== undefined) throw stateError('42601', 'a prepared statement cannot have several commands');
        await statements.add(next.name, this.#prepare(next.sql, command, next.types));
        return this.peer.write(message('1'));
      }
      case 'bind':
        await portals.add(next.name, bound(statements.get(next.statement), next));
        return this.peer.write(message('2'));
      case 'describe':
        return next.isPortal ? this.#describePortal(portals.get(next.name)) : this.#describe(statements.get(next.name));
      case 'execute':
        return this.#execute(portals.get(next.name), next.rowsMax);
      case 'close':
        await (next.isPortal ? portals : statements).remove(next.name);
        return this.peer.write(message('3'));
      case 'flush':
        return this.peer.flush();
    }
  }

  async #query(sql: string): Promise<void> {
    let isEmpty = true;
    for (const command of commandsOf(sql)) {
      isEmpty = false;
      const portal = bound(this.#prepare(sql, command, []), UNBOUND);
      await this.#session.portals.add('', portal);
      const columns = await this.#open(portal);
      if (columns !== undefined) this.peer.write(description(columns, []));
      await this.#execute(portal, Number.POSITIVE_INFINITY);
      await this.#session.portals.remove('');
      await this.#step();
    }
    if (isEmpty) this.peer.write(message('I'));
  }

  #prepare(text: string, command: Command, given: readonly number[]): Statement {
    const query = command.kind === 'query' ? command : 'query' in command ? command.query : undefined;
    const types = Array.from({ length: Math.max(given.length, query?.parameterCount ?? 0) }, (_, at) => given[at] ?? 0);
    this.#statement = { command, text, size: text.length + 8 * types.length, types };
    if (command.kind === 'refused') throw command.error;
    return this.#statement;
  }

  async #describe(statement: Statement): Promise<void> {
    const { command } = statement;
    this.#statement = statement;
    this.#session.assertUsable(command);
    const query = command.kind === 'declare' ? { ...statement, command: command.query } : statement;
    const result = this.#session.resultOf(query, undefined);
    if (result !== undefined) await this.#use(result, () => result.open()).finally(() => result.close());
    if (result !== undefined) statement.types = result.parameters;
    if (command.kind === 'fetch') statement.columns = await this.#open(this.#session.portals.get(command.name));
    else if (command.kind !== 'declare') statement.columns = result?.columns;
    statement.isDescribed = true;
    this.peer.write(message('t', counted(statement.types.map(int32))));
    this.peer.write(description(statement.columns, []));
  }

  async #describePortal(portal: Portal): Promise<void> {
    const columns = await this.#open(portal);
    if (portal.statement.isDescribed !== true) portal.statement.columns = columns;
    assertAnnounced(portal, columns);
    this.peer.write(description(columns, portal.binding.resultFormats));
  }

  /** Starts the query of a portal, if it has one, and resolves with its columns. */
  async #open(portal: Portal): Promise<readonly Column[] | undefined> {
    const { statement, binding } = portal;
    const { command } = statement;
    this.#statement = statement;
    this.#session.assertUsable(command);
    if (command.kind === 'fetch') {
      if (binding.resultFormats.includes(1)) throw stateError('0A000', 'FETCH returns only the text format');
      const columns = await this.#open(this.#session.portals.get(command.name));
      return command.isMove ? undefined : columns;
    }
    if (portal.result !== undefined) return portal.result.open().then(() => portal.result!.columns);
    const result = this.#session.resultOf(statement, binding);
    portal.result = result;
    if (result !== undefined) await this.#use(result, () => result.open());
    return result?.columns;
  }

  async #execute(portal: Portal, rowsMax: number): Promise<void> {
    const { command } = portal.statement;
    assertAnnounced(portal, await this.#open(portal));
    if (command.kind === 'empty') return this.peer.write(message('I'));
    if (command.kind === 'copy') return this.#copy(portal, command);
    if (command.kind === 'fetch') {
      const { result } = this.#session.portals.get(command.name);
      const count =
        result === undefined
          ? 0
          : await this.#send(result, command.count, (bytes) => command.isMove || this.peer.write(bytes));
      return this.peer.write(message('C', `${command.isMove ? 'MOVE' : 'FETCH'} ${count}`));
    }
    if (portal.result === undefined) return this.peer.write(message('C', await this.#session.run(portal)));
    const count = await this.#send(portal.result, rowsMax, (bytes) => this.peer.write(bytes));
    this.peer.write(
      count === rowsMax ? message('s') : message('C', command.kind === 'show' ? 'SHOW' : `SELECT ${count}`),
    );
  }

  async #copy(portal: Portal, { query, format }: Command & { readonly kind: 'copy' }): Promise<void> {
    const binding = { ...portal.binding, resultFormats: [Number(format.format === 'binary')] };
    const result = this.#session.resultOf({ ...portal.statement, command: query }, binding)!;
    try {
      await this.#use(result, () => result.open());
      const writer = new CopyWriter(format, result.columns);
      this.peer.write(writer.begin());
      const count = await this.#send(result, Number.POSITIVE_INFINITY, (rows) => this.peer.write(writer.rows(rows)));
      this.peer.write(writer.end());
      this.peer.write(message('C', `COPY ${count}`));
    } finally {
      await result.close();
    }
  }

  /** Resolves with the number of rows. */
  #send(result: Result, rowsMax: number, write: (rows: Uint8Array) => unknown): Promise<number> {
    return this.#use(result, async () => {
      let count = 0;
      while (count < rowsMax) {
        const rows = await result.next(rowsMax - count);
        if (rows === undefined) break;
        count += rows.rowCount;
        write(rows.bytes);
        await this.#step();
      }
      return count;
    });
  }

  /** Does work that can be cancelled, within the time limit, and sends its notices. */
  async #use<Done>(result: Result, work: () => Promise<Done>): Promise<Done> {
    const { settings, user } = this.#session;
    const [limit, level] = [durationText(settings.timeoutMs), settings.get('client_min_messages').toLowerCase()];
    this.#running = result;
    result.limit(settings.timeoutMs, () => timeout(limit));
    try {
      await user.check();
      this.peer.closed.throwIfAborted();
      return await work();
    } finally {
      this.#running = undefined;
      // Between two fetches, a large result keeps an engine that others are waiting for.
      result.limit(settings.timeoutMs, () =>
        stateError('57014', `the portal was not read for ${limit} (statement_timeout)`),
      );
      for (const each of result.notices.splice(0))
        if (level !== 'error' && (level !== 'warning' || each.severity === 'WARNING')) this.peer.write(notice(each));
    }
  }
}

function bound(statement: Statement, binding: Portal['binding']): Portal {
  const [given, needed] = [binding.values.length, statement.types.length];
  if (given !== needed) throw protocolError(`the statement has ${needed} parameters, but gets ${given} values`);
  return new Portal(statement, binding);
}

function assertAnnounced({ statement, binding }: Portal, columns: readonly Column[] | undefined): void {
  if (columns === undefined) return;
  const change = statement.columns && changeOf(statement.columns, columns);
  if (change !== undefined) throw new ChangedTypes(change);
  const formats = binding.resultFormats.length;
  if (formats > 1 && formats !== columns.length)
    throw new ChangedTypes(`there are ${columns.length} columns for ${formats} formats`);
}

function timeout(limit: string): SqlError {
  const message = `canceling statement due to statement timeout of ${limit}`;
  const hint =
    "raise it, as in SET statement_timeout = '5min', or read less: conditions on _timestamp, _offset and _partition limit what is read";
  return new SqlError({ status: 504, type: 'Timeout', message, hint });
}
