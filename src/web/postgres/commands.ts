// Tells queries, which go to the engine, from the statements that concern only the connection.
import { stateError, type Token, tokensOf } from '../sql/index.ts';
import { type CopyFormat, copyFormat } from './copy.ts';
import { type Query, Words } from './words.ts';

export type Command =
  | Query
  | { readonly kind: 'empty' }
  /** It fails when its turn comes, after the statements before it. */
  | { readonly kind: 'refused'; readonly error: Error }
  /** Without a level: the connection's default. */
  | { readonly kind: 'begin'; readonly tag: string; readonly isolation: string | undefined }
  | { readonly kind: 'copy'; readonly query: Query; readonly format: CopyFormat }
  | { readonly kind: 'commit' | 'rollback' | 'nothing' | 'reset all' | 'discard all'; readonly tag: string }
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
const TRANSACTION_MODES =
  /^( ?(isolation level (read (?:un)?committed|repeatable read)|read only|read write|(not )?deferrable|,))*$/;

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
    return { kind: 'begin', tag: first === 'begin' ? 'BEGIN' : 'START TRANSACTION', isolation: readModes(words) };
  }
  if (words.skip('commit', 'end', 'rollback', 'abort')) {
    words.skip('work', 'transaction');
    if (first === 'commit' || first === 'end') return { kind: 'commit', tag: 'COMMIT' };
    if (!words.skip('to savepoint', 'to')) return { kind: 'rollback', tag: 'ROLLBACK' };
    return { kind: 'rollback to', tag: 'ROLLBACK', name: words.name() };
  }
  if (words.skip('savepoint')) return { kind: 'savepoint', tag: 'SAVEPOINT', name: words.name() };
  if (words.skip('release savepoint', 'release')) return { kind: 'release', tag: 'RELEASE', name: words.name() };
  if (words.skip('set transaction')) return settingOfModes(words, 'transaction_isolation');
  if (words.skip('set session characteristics as transaction'))
    return settingOfModes(words, 'default_transaction_isolation');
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
  if (words.skip('copy')) return readCopy(words);
  if (WRITES.test(first)) throw readOnly();
  throw words.mistake();
}

function readOnly(): Error {
  return stateError('25006', 'only queries work here: nothing can be changed with SQL');
}

function settingOfModes(words: Words, name: string): Command {
  const text = readModes(words);
  return text === undefined ? { kind: 'nothing', tag: 'SET' } : { kind: 'set', tag: 'SET', name, text, isLocal: false };
}

/** Returns the isolation level, if the modes have one. */
function readModes(words: Words): string | undefined {
  const modes = words
    .rest()
    .map(({ text }) => text)
    .join(' ');
  if (TRANSACTION_MODES.test(modes)) return /level (\w+ \w+)/.exec(modes)?.[1];
  const hint = 'the highest isolation level is REPEATABLE READ';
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

function readCopy(words: Words): Command {
  const inner = words.next === '(' ? words.enclosed() : undefined;
  if (inner !== undefined && !QUERIES.test(inner.next)) throw WRITES.test(inner.next) ? readOnly() : inner.mistake();
  const query = inner?.query() ?? readTable(words);
  if (words.next === 'from') throw readOnly();
  if (!words.skip('to stdout')) throw stateError('0A000', 'COPY can write only to STDOUT', 'psql has \\copy for files');
  words.skip('with');
  const options = new Map<string, string>();
  if (words.next === '(') {
    const list = words.enclosed();
    do options.set(list.name(), list.next === ',' || list.next === '' ? '' : list.any());
    while (list.skip(','));
    if (list.next !== '') throw list.mistake();
  }
  // The older syntax, which psql's users write.
  while (words.next !== '') {
    const name = words.skip('force quote') ? 'force_quote' : words.name();
    if (name === 'csv' || name === 'binary') options.set('format', name);
    else if (name === 'header') options.set(name, '');
    else {
      words.skip('as');
      options.set(name, words.any());
    }
  }
  return { kind: 'copy', query, format: copyFormat(options) };
}

/** The query for the table and the columns of a COPY. */
function readTable(words: Words): Query {
  const names = (from: Words, separator: string): string => {
    const all: string[] = [];
    do all.push(`"${from.name().replaceAll('"', '""')}"`);
    while (from.skip(separator));
    return all.join(separator);
  };
  const table = names(words, '.');
  const columns = words.next === '(' ? names(words.enclosed(), ',') : '*';
  return { kind: 'query', sql: `select ${columns} from ${table}`, start: 0, parameterCount: 0 };
}
