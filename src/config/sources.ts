import { ConfigError, findSetting, flagName, hintFor, nearestName } from './names.ts';
import type { Setting } from './schema/index.ts';
import { invalidValue, normalValue, unquoted } from './values.ts';

/** A value that a source assigns to a setting. `label` is the key as the user wrote it, with its position in a file. */
export interface Assignment {
  readonly setting: Setting;
  readonly value: string;
  readonly label: string;
  /** The file that the value was read from. */
  readonly file?: string;
}

/** Words for a boolean. After a boolean flag, such a word is the value of the flag and not a command. */
const BOOLEAN_WORD = /^(true|false|yes|no|on|off|[01])$/i;

const COMMANDS = ['standalone', 'start', 'raft-cluster', 'help', 'version'] as const;
/** With those that have flags of their own, which main.ts starts. */
const ALL_COMMANDS = [...COMMANDS, 'demo', 'test'];
export type Command = (typeof COMMANDS)[number];

/** What --recover and --survivor ask for. */
export interface RecoverRequest {
  /** False: only show what would be lost. */
  readonly isAccepted: boolean;
  /** Data folders of further surviving nodes. */
  readonly survivors: readonly string[];
}

export interface CommandLine {
  readonly command: Command;
  /** The argument of the command `help`. */
  readonly topic: string | undefined;
  readonly assignments: readonly Assignment[];
  /** With --check: the format of the report. */
  readonly check?: 'text' | 'json' | undefined;
  readonly recover?: RecoverRequest;
}

/**
 * Finds the setting with this name and validates its value. `spell` formats names in hints as this source writes them.
 * Throws ConfigError.
 */
export function assign(name: string, value: string, label: string, spell: (name: string) => string): Assignment {
  const setting = findSetting(name);
  if (setting === undefined) throw new ConfigError(`Unknown setting ${label}. ${hintFor(name, spell)}`);
  const normal = normalValue(setting, value);
  const problem = invalidValue(setting, normal, label);
  if (problem !== undefined) throw new ConfigError(problem);
  return { setting, value: normal, label };
}

export const COMMENT_HINT =
  'a comment cannot follow a value here. Put the comment in a line of its own, or the value in quotes.';

/** Whether an unquoted value has a # after a blank, which starts a comment in other formats. */
export function endsInComment(text: string): boolean {
  return unquoted(text) === text.trim() && /\s#/.test(text);
}

/**
 * Removes the quotes around a value of a properties file, where they would be a part of the value. Throws ConfigError
 * when a comment seems to follow the value, because it would be a part of it too; passwords may contain such a #.
 */
export function plainValue(text: string, label: string): string {
  if (endsInComment(text) && !/passw|secret|jaas/i.test(label)) {
    throw new ConfigError(`Invalid value "${text.trim()}" for ${label}: ${COMMENT_HINT}`);
  }
  return unquoted(text);
}

/**
 * Parses the command line, without node and script: flags in any order before and after one command. Throws
 * ConfigError.
 */
export function readArguments(args: readonly string[]): CommandLine {
  const assignments: Assignment[] = [];
  const words: string[] = [];
  let asked: Command | undefined;
  let check: CommandLine['check'];
  let isAccepted: boolean | undefined;
  const survivors: string[] = [];
  for (let position = 0; position < args.length; position++) {
    const argument = args[position]!;
    if (!argument.startsWith('-')) {
      words.push(argument);
      continue;
    }
    if (argument === '-h' || argument === '--help') {
      asked ??= 'help';
      continue;
    }
    if (argument === '-v' || argument === '-V' || argument === '--version') {
      asked ??= 'version';
      continue;
    }
    const [flag, inline] = splitOnce(argument, '=');
    if (flag === '--check') {
      if (inline !== undefined && inline !== 'json')
        throw new ConfigError(`Invalid value "${inline}" for --check: it must be json, or none.`);
      check = inline ?? 'text';
      continue;
    }
    const value = (): string => {
      const next = inline ?? args[++position];
      // The shell makes this of `--data-dir $FOLDER --kafka-port 9092` when the variable is not set.
      if (next === undefined || (inline === undefined && isFlag(next)))
        throw new ConfigError(`${flag} needs a value, as in ${flag}=VALUE.`);
      return next;
    };
    if (flag === '--recover') {
      if (inline !== undefined && inline !== 'accept-data-loss')
        throw new ConfigError(`Invalid value "${inline}" for --recover: it must be accept-data-loss, or none.`);
      isAccepted = inline !== undefined;
      continue;
    }
    if (flag === '--survivor') {
      survivors.push(value());
      continue;
    }
    if (flag === '--set' || flag === '--override') {
      assignments.push(readPair(flag, value()));
      continue;
    }
    const name = flag === '-c' ? 'config' : flag.slice(2);
    const setting = findSetting(name);
    if (setting?.type === 'boolean') {
      const separate = inline === undefined && BOOLEAN_WORD.test(args[position + 1] ?? '');
      assignments.push(assign(name, separate ? value() : (inline ?? 'true'), flag, flagName));
    } else if (setting === undefined && name.startsWith('no-') && findSetting(name.slice(3))?.type === 'boolean') {
      assignments.push(assign(name.slice(3), 'false', flag, flagName));
    } else {
      assignments.push(assign(name, setting === undefined ? '' : value(), flag, flagName));
    }
  }
  const [word = 'standalone', topic, ...rest] = words;
  if (asked !== undefined) return { command: asked, topic: undefined, assignments };
  const command = COMMANDS.find((known) => known === word);
  if (command === undefined) throw new ConfigError(unknownCommand(word));
  const excess = command === 'help' ? rest[0] : topic;
  if (excess !== undefined) throw new ConfigError(unexpected(excess, command));
  if (isAccepted === undefined) {
    if (survivors.length > 0) throw new ConfigError('--survivor needs --recover.');
    return { command, topic, assignments, check };
  }
  if (check !== undefined) throw new ConfigError('Conflict: --check and --recover. Give only one of them.');
  return { command, topic, assignments, recover: { isAccepted, survivors } };
}

function unexpected(argument: string, command: Command): string {
  const hint = /\.(toml|properties|conf)$/i.test(argument)
    ? ` Name a file with --config ${argument}.`
    : /[@:,]/.test(argument)
      ? ' Put a list in quotes, so that the shell does not divide it.'
      : '';
  return `Unexpected argument "${argument}" after the command ${command}.${hint}`;
}

function isFlag(word: string): boolean {
  const name = /^--([\w.-]+)/.exec(word)?.[1];
  const own = ['set', 'override', 'check', 'recover', 'survivor'];
  return name !== undefined && (own.includes(name) || findSetting(name) !== undefined);
}

function unknownCommand(word: string): string {
  if (/^[\u2010-\u2015\u2212]/.test(word)) return `Unknown command "${word}". A flag begins with two hyphens: --`;
  if (/\.(toml|properties|conf)$/i.test(word)) return `Unknown command "${word}". Name a file with --config ${word}.`;
  if (/\s/.test(word))
    return `Unknown command "${word}". Give each word as an argument of its own, without quotes around all.`;
  if (findSetting(splitOnce(word, '=')[0]) !== undefined)
    return `Unknown command "${word}". Settings begin with --set ${word}`;
  if (word === 'test') return 'The command test comes before its flags, as in chronik-server test --nodes 3.';
  if (word === 'demo') return 'The command demo comes before its flags, as in chronik-server demo --port 0.';
  if (word === 'cluster')
    return 'Unknown command "cluster". Manage a running cluster with the program chronik, as in chronik cluster status. Start a member with raft-cluster.';
  const nearest = nearestName(word, ALL_COMMANDS);
  const hint = nearest === undefined ? '' : ` Did you mean ${nearest}?`;
  return `Unknown command "${word}".${hint} Commands are ${ALL_COMMANDS.join(', ')}. Use the program chronik for a running server, as in chronik cluster status.`;
}

function readPair(flag: string, pair: string): Assignment {
  const [name, value] = splitOnce(pair, '=');
  if (value === undefined) throw new ConfigError(`Invalid value "${pair}" for ${flag}: it must be name=value.`);
  return assign(name, value, `${flag} ${name}`, (spelled) => spelled);
}

function splitOnce(text: string, separator: string): [string, string | undefined] {
  const position = text.indexOf(separator);
  return position < 0 ? [text, undefined] : [text.slice(0, position), text.slice(position + 1)];
}
