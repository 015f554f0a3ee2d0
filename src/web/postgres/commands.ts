// Tells queries, which go to the engine, from the statements that concern only the connection.
import { SqlError, stateError, type Token, tokensOf } from '../sql/index.ts';

export interface Query {
  readonly kind: 'query';
  readonly sql: string;
  /** Where it begins in the text that the client has sent. */
  readonly start: number;
  /** The highest number of a parameter. */
  readonly parameterCount: number;
}

export type Command =
  | Query
  | { readonly kind: 'empty' }
  /** It fails when its turn comes, after the statements before it. */
  | { readonly kind: 'refused'; readonly error: Error }
  | { readonly kind: 'begin' | 'commit' | 'rollback' | 'nothing' | 'reset all' | 'discard all'; readonly tag: string }
  | { readonly kind: 'savepoint' | 'release' | 'rollback to'; readonly tag: string; readonly name: string }
  /** Without a name: all of them. */
  | { readonly kind: 'deallocate' | 'close'; readonly tag: string; readonly name: string | undefined }
  /** Without a text: back to the initial value. */
  | {
      readonly kind: 'set';
      readonly tag: string;
      readonly name: string;
      readonly text: string | undefined;
      readonly isLocal: boolean;
    }
  | { readonly kind: 'show'; readonly name: string; readonly query: Query }
  | { readonly kind: 'declare'; readonly name: string; readonly isHeld: boolean; readonly query: Query }
  | { readonly kind: 'fetch'; readonly name: string; readonly count: number; readonly isMove: boolean };

const QUERIES = /^(select|with|from|values|table|\(|describe|desc|summarize|explain|pivot|unpivot)$/;
const WRITES = /^(insert|update|delete|merge|truncate|create|alter|drop|grant|revoke|comment|vacuum|analyze|refresh)$/;
const TRANSACTION_MODES = /^( ?(isolation level read (un)?committed|read only|read write|(not )?deferrable|,))*$/;
const PARAMETERS_MAX = 65_535;

/** The statements of a text, without the empty ones. */
export function* commandsOf(sql: string): Generator<Command, void> {
  let tokens: Token[] = [];
  for (const token of tokensOf(sql)) {
    if (token.kind !== 'sign' || token.text !== ';') tokens.push(token);
    else if (tokens.length > 0) {
      yield commandOf(new Words(sql, tokens));
      tokens = [];
    }
  }
  if (tokens.length > 0) yield commandOf(new Words(sql, tokens));
}

function commandOf(words: Words): Command {
  try {
    if (QUERIES.test(words.next)) return words.query();
    const command = readCommand(words);
    if (words.next !== '') throw words.mistake();
    return command;
  } catch (error) {
    return { kind: 'refused', error: error as Error };
  }
}

function readCommand(words: Words): Command {
  const first = words.next;
  if (words.skip('begin') || words.skip('start transaction')) {
    words.skip('work', 'transaction');
    return withModes(words, { kind: 'begin', tag: first === 'begin' ? 'BEGIN' : 'START TRANSACTION' });
  }
  if (words.skip('commit', 'end', 'rollback', 'abort')) {
    words.skip('work', 'transaction');
    if (first === 'commit' || first === 'end') return { kind: 'commit', tag: 'COMMIT' };
    if (!words.skip('to savepoint', 'to')) return { kind: 'rollback', tag: 'ROLLBACK' };
    return { kind: 'rollback to', tag: 'ROLLBACK', name: words.name() };
  }
  if (words.skip('savepoint')) return { kind: 'savepoint', tag: 'SAVEPOINT', name: words.name() };
  if (words.skip('release savepoint', 'release')) return { kind: 'release', tag: 'RELEASE', name: words.name() };
  if (words.skip('set transaction', 'set session characteristics as transaction'))
    return withModes(words, { kind: 'nothing', tag: 'SET' });
  if (words.skip('set')) return readSet(words);
  if (words.skip('reset all')) return { kind: 'reset all', tag: 'RESET' };
  if (words.skip('reset'))
    return { kind: 'set', tag: 'RESET', name: readSetting(words), text: undefined, isLocal: false };
  if (first === 'show') {
    const query = words.query(false);
    words.skip('show');
    const name = readSetting(words);
    return words.next === '' ? { kind: 'show', name, query } : { ...words.query(), ...query };
  }
  if (words.skip('discard all')) return { kind: 'discard all', tag: 'DISCARD ALL' };
  if (words.skip('unlisten *')) return { kind: 'nothing', tag: 'UNLISTEN' };
  if (words.skip('deallocate prepare', 'deallocate', 'close')) {
    const name = words.skip('all') ? undefined : words.name();
    const tag = `${first === 'close' ? 'CLOSE CURSOR' : 'DEALLOCATE'}${name === undefined ? ' ALL' : ''}`;
    return { kind: first as 'close' | 'deallocate', tag, name };
  }
  if (words.skip('declare')) return readDeclare(words);
  if (words.skip('fetch', 'move')) {
    words.skip('forward', 'next');
    const count = words.skip('all') ? Number.POSITIVE_INFINITY : (words.number() ?? 1);
    words.skip('from', 'in');
    return { kind: 'fetch', name: words.name(), count, isMove: first === 'move' };
  }
  if (WRITES.test(first)) throw stateError('25006', 'only queries work here: nothing can be changed with SQL');
  if (first === 'copy')
    throw stateError('0A000', 'COPY is not supported', 'run the query, as in psql --csv -c "select …"');
  throw words.mistake();
}

function withModes(words: Words, command: Command): Command {
  const modes = words
    .rest()
    .map(({ text }) => text)
    .join(' ');
  if (TRANSACTION_MODES.test(modes)) return command;
  const hint = 'each query sees the records that were committed when it began, as with READ COMMITTED';
  throw stateError('0A000', `transactions cannot have the mode ${modes.toUpperCase()}`, hint);
}

function readSetting(words: Words): string {
  if (words.skip('time zone')) return 'timezone';
  if (words.skip('transaction isolation level')) return 'transaction_isolation';
  if (words.skip('names')) return 'client_encoding';
  if (words.skip('schema')) return 'search_path';
  const name = words.name();
  return words.skip('.') ? `${name}.${words.name()}` : name;
}

function readSet(words: Words): Command {
  const isLocal = words.skip('local');
  words.skip('session');
  const name = readSetting(words);
  words.skip('to', '=');
  if (words.next === '') throw words.mistake();
  const isInitial = words.skip('default') || (name === 'timezone' && words.skip('local'));
  const parts = words.rest().map(({ kind, text }) => (kind === 'sign' && text === ',' ? ', ' : text));
  return { kind: 'set', tag: 'SET', name, text: isInitial ? undefined : parts.join(''), isLocal };
}

function readDeclare(words: Words): Command {
  const name = words.name();
  words.skip('insensitive', 'asensitive');
  words.skip('no scroll');
  if (!words.skip('cursor')) throw stateError('0A000', 'cursors only move forward, and are not binary');
  const isHeld = words.skip('with hold');
  words.skip('without hold');
  if (!words.skip('for') || !QUERIES.test(words.next)) throw words.mistake();
  return { kind: 'declare', name, isHeld, query: words.query() };
}

/** The tokens of one statement, which are read from the left. */
class Words {
  readonly #sql: string;
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(sql: string, tokens: readonly Token[]) {
    this.#sql = sql;
    this.#tokens = tokens;
  }

  /** The next keyword or sign. Empty at the end. */
  get next(): string {
    return this.#keywordAt(this.#at);
  }

  /** Moves past the first of these phrases that follows. */
  skip(...phrases: readonly string[]): boolean {
    const follows = (phrase: readonly string[]): boolean =>
      phrase.every((word, at) => this.#keywordAt(this.#at + at) === word);
    const found = phrases.map((phrase) => phrase.split(' ')).find(follows);
    this.#at += found?.length ?? 0;
    return found !== undefined;
  }

  name(): string {
    const token = this.#tokens[this.#at];
    if (token?.kind !== 'word' && token?.kind !== 'name') throw this.mistake();
    this.#at++;
    return token.text;
  }

  number(): number | undefined {
    const token = this.#tokens[this.#at];
    return token?.kind === 'number' ? Number.parseInt(this.#tokens[this.#at++]!.text, 10) : undefined;
  }

  rest(): readonly Token[] {
    const rest = this.#tokens.slice(this.#at);
    this.#at = this.#tokens.length;
    return rest;
  }

  /** The rest, as a query. */
  query(moves = true): Query {
    const { start } = this.#tokens[this.#at]!;
    const numbers = this.#tokens.flatMap(({ kind, text }) => (kind === 'parameter' ? Number(text) : []));
    const invalid = numbers.find((number) => number < 1 || number > PARAMETERS_MAX);
    if (invalid !== undefined) throw stateError('42P02', `there is no parameter $${invalid}`);
    if (moves) this.rest();
    const parameterCount = numbers.reduce((highest, number) => Math.max(highest, number), 0);
    return { kind: 'query', sql: this.#sql.slice(start, this.#tokens.at(-1)!.end), start, parameterCount };
  }

  mistake(): Error {
    const token = this.#tokens[this.#at];
    const place = token === undefined ? 'the end of the statement' : `"${this.#sql.slice(token.start, token.end)}"`;
    const hint = this.#at === 0 ? 'begin with SELECT, FROM, WITH, DESCRIBE, SUMMARIZE or EXPLAIN' : undefined;
    const position = token?.start ?? this.#tokens.at(-1)!.end;
    return new SqlError({
      status: 400,
      type: 'QueryError',
      sqlState: '42601',
      message: `syntax error or unsupported statement at ${place}`,
      hint,
      position,
    });
  }

  #keywordAt(index: number): string {
    const token = this.#tokens[index];
    return token === undefined ? '' : token.kind === 'word' || token.kind === 'sign' ? token.text : '?';
  }
}
