import { version } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { POSTGRES_VERSION, posixOffset, stateError, timeoutMsMax } from '../sql/index.ts';

const UNITS: Readonly<Record<string, number>> = { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000, ms: 1 };
const TEXT_LENGTH_MAX = 63;
/** Parameters of the first message that are no settings. */
const OF_CONNECTION = /^(user|database|options|_pq_\..*)$/;

interface Definition {
  /** As the server spells it. */
  readonly name: string;
  readonly initial: string;
  /** The value as SHOW returns it; undefined if it cannot be applied. */
  readonly read: (text: string) => string | undefined;
  /** The values that can be applied, for errors. */
  readonly takes: string;
  /** The client is told of each change. */
  readonly isReported?: boolean;
  /** Queries of the catalogue get it. */
  readonly isShared?: boolean;
}

const ON = /^(on|true|yes|1)$/i;
const OFF = /^(off|false|no|0)$/i;
const SWITCH = /^(on|true|yes|1|off|false|no|0)$/i;

/** A setting with one behaviour, which all texts of the pattern ask for. */
function fixed(name: string, value: string, pattern: RegExp, isReported = false): Definition {
  return { name, initial: value, read: (text) => (pattern.test(text) ? value : undefined), takes: value, isReported };
}

function choice(name: string, initial: string, pattern: RegExp, takes: string): Definition {
  return { name, initial, read: (text) => (pattern.test(text) ? text : undefined), takes };
}

function isolation(name: string, initial: string): Definition {
  const read = (text: string): string | undefined =>
    /^(read (un)?committed|repeatable read)$/i.test(text)
      ? text.toLowerCase().replace('uncommitted', 'committed')
      : undefined;
  return { name, initial, read, takes: 'read committed or repeatable read' };
}

const NEVER = /(?!)/;
const DEFINITIONS: readonly Definition[] = [
  {
    name: 'TimeZone',
    initial: 'UTC',
    read: readZone,
    takes: 'a name such as Europe/Berlin',
    isReported: true,
    isShared: true,
  },
  {
    name: 'statement_timeout',
    initial: '',
    read: readDuration,
    takes: "a time such as '5min', or 0 for the longest",
    isShared: true,
  },
  {
    name: 'application_name',
    initial: '',
    read: (text) => text.slice(0, TEXT_LENGTH_MAX),
    takes: 'any text',
    isReported: true,
    isShared: true,
  },
  {
    ...choice('search_path', '"$user", public', /^(?=.{0,200}$)(?!.*\bchronik\b)/i, 'a list without chronik'),
    isShared: true,
  },
  choice('client_min_messages', 'notice', /^(debug[1-5]?|log|notice|warning|error)$/i, 'notice, warning or error'),
  choice('extra_float_digits', '1', /^[123]$/, '1, 2 or 3'),
  {
    ...choice('chronik.allow_partial', 'off', SWITCH, 'on or off'),
    read: (text) => (ON.test(text) ? 'on' : OFF.test(text) ? 'off' : undefined),
  },
  // SQL_ASCII asks for the server's own bytes.
  fixed('client_encoding', 'UTF8', /^'?(utf[-_]?8|unicode|sql_ascii)'?$/i, true),
  fixed('DateStyle', 'ISO, MDY', /^iso(\s*,\s*(mdy|dmy|ymd))?$/i, true),
  fixed('IntervalStyle', 'postgres', /^postgres$/i, true),
  fixed('standard_conforming_strings', 'on', ON, true),
  fixed('bytea_output', 'hex', /^hex$/i),
  fixed('role', 'none', /^none$/i),
  // PostgreSQL treats `read uncommitted` like `read committed` too. Without a value, a transaction has the default.
  isolation('transaction_isolation', ''),
  isolation('default_transaction_isolation', 'read committed'),
  // Drivers ask for the right to write without needing it. The statement that would write is refused.
  fixed('transaction_read_only', 'on', SWITCH),
  fixed('default_transaction_read_only', 'on', SWITCH, true),
  // There are no locks to wait for, and no compiler.
  choice('lock_timeout', '0', /^\d{1,10} ?[a-z]{0,3}$/, 'a time'),
  fixed('jit', 'off', SWITCH),
  fixed('idle_in_transaction_session_timeout', '0', /^0$/),
  fixed('server_version', `${POSTGRES_VERSION} (Chronik ${version()})`, NEVER, true),
  fixed('server_encoding', 'UTF8', NEVER, true),
  fixed('integer_datetimes', 'on', NEVER, true),
  fixed('is_superuser', 'off', NEVER, true),
  fixed('in_hot_standby', 'off', NEVER, true),
];
const BY_NAME = new Map(DEFINITIONS.map((each) => [each.name.toLowerCase(), each]));

/** The values that SET has given, by the names of their settings. */
export interface Changes {
  readonly session: ReadonlyMap<string, string>;
  /** Those that end with the transaction. */
  readonly local: ReadonlyMap<string, string>;
}

/** The settings of a connection. A value has its effect, or is refused. */
export class Settings {
  readonly user: string;
  readonly database: string;
  readonly timeoutMsMax: number;
  /** Immutable, so that a transaction can keep them for its rollback. */
  changes: Changes = { session: new Map(), local: new Map() };
  readonly #initial = new Map(DEFINITIONS.map(({ name, initial }) => [name, initial]));
  readonly #reported = new Map<string, string>();

  /** `parameters` are those of the client's first message. Throws SqlError. */
  constructor(parameters: ReadonlyMap<string, string>, config: LiveConfig) {
    this.user = parameters.get('user')!;
    this.database = parameters.get('database') || this.user;
    this.timeoutMsMax = timeoutMsMax(config);
    this.#initial.set('statement_timeout', durationText(1_000 * config.number('query.timeout.secs')));
    const given = [...parameters].filter(([name]) => !OF_CONNECTION.test(name));
    for (const [name, text] of [...readOptions(parameters.get('options') ?? ''), ...given])
      this.#initial.set(definitionOf(name).name, this.#checked(name, text));
  }

  /** The setting's name as the server spells it, and its value. Undefined if it is none of the connection. */
  find(wanted: string): { readonly name: string; readonly value: string } | undefined {
    const name = BY_NAME.get(wanted.toLowerCase())?.name;
    return name === undefined ? undefined : { name, value: this.get(name) };
  }

  get(name: string): string {
    const value = this.changes.local.get(name) ?? this.changes.session.get(name) ?? this.#initial.get(name)!;
    return name === 'transaction_isolation' ? value || this.get(`default_${name}`) : value;
  }

  get timeoutMs(): number {
    return durationMs(this.get('statement_timeout'))! || this.timeoutMsMax;
  }

  get shared(): Record<string, string> {
    return Object.fromEntries(DEFINITIONS.flatMap(({ name, isShared }) => (isShared ? [[name, this.get(name)]] : [])));
  }

  /** Without a text, the setting gets the value that it had when the connection began. Throws SqlError. */
  set(given: string, text: string | undefined, isLocal: boolean): void {
    const { name } = definitionOf(given);
    const value = text === undefined ? this.#initial.get(name)! : this.#checked(name, text);
    const [session, local] = [new Map(this.changes.session), new Map(this.changes.local)];
    local.delete(name);
    (isLocal || name === 'transaction_isolation' ? local : session).set(name, value);
    this.changes = { session, local };
  }

  /** The reported settings that have changed since the last call. */
  takeReports(): [name: string, value: string][] {
    const names = DEFINITIONS.flatMap(({ name, isReported }) =>
      isReported && this.#reported.get(name) !== this.get(name) ? name : [],
    );
    for (const name of names) this.#reported.set(name, this.get(name));
    return names.map((name) => [name, this.get(name)]);
  }

  #checked(given: string, text: string): string {
    const { name, read, takes } = definitionOf(given);
    const value = read(text);
    const refusal = (hint: string): Error => stateError('22023', `${name} cannot be "${text}" here`, hint);
    if (value === undefined) throw refusal(`it takes ${takes}`);
    if (name === 'statement_timeout' && durationMs(value)! > this.timeoutMsMax)
      throw refusal(`the longest is ${durationText(this.timeoutMsMax)} (query.timeout.max.secs)`);
    return value;
  }
}

function definitionOf(name: string): Definition {
  const definition = BY_NAME.get(name.toLowerCase());
  if (definition === undefined) throw stateError('42704', `the setting ${name} is not supported`);
  return definition;
}

/** Reads PGOPTIONS: `-c name=value` or `--name=value`, with a backslash before each space of a value. */
function readOptions(options: string): [string, string][] {
  const words = options.match(/(?:\\.|[^\s\\])+/gs)?.filter((word) => word !== '-c') ?? [];
  return words.map((word) => {
    const [, name, text] = /^(?:-c|--)?([\w.-]+)=(.*)$/s.exec(word.replaceAll(/\\(.)/gs, '$1')) ?? [];
    if (name === undefined) throw stateError('42601', `the option ${word} is not supported`, 'write -c name=value');
    return [name.replaceAll('-', '_'), text!];
  });
}

function readZone(text: string): string | undefined {
  // A number alone counts eastwards. With a name or a colon it counts westwards, as in POSIX.
  const hours = /^[+-]?\d\d?$/.test(text) ? Number(text) : undefined;
  if (hours === undefined && posixOffset(text) !== undefined)
    return Math.abs(posixOffset(text)!) < 24 * 60 ? text.toUpperCase() : undefined;
  try {
    const name = hours === undefined ? text : `Etc/GMT${hours > 0 ? '' : '+'}${-hours}`;
    return /^[a-z]/i.test(name) ? new Temporal.ZonedDateTime(0n, name).timeZoneId : undefined;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function durationMs(text: string): number | undefined {
  const [, number, unit = 'ms'] = /^\s*(\d+(?:\.\d+)?)\s*(d|h|min|s|ms)?\s*$/.exec(text) ?? [];
  return number === undefined ? undefined : Math.ceil(Number(number) * UNITS[unit]!);
}

function readDuration(text: string): string | undefined {
  const ms = durationMs(text);
  return Number.isSafeInteger(ms) ? durationText(ms!) : undefined;
}

/** In the largest unit that needs no fraction. */
export function durationText(ms: number): string {
  const [unit, size] = Object.entries(UNITS).find(([, each]) => ms % each === 0)!;
  return ms === 0 ? '0' : `${ms / size}${unit}`;
}
