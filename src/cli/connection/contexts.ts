import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { CommandError, UsageError } from '../failure.ts';
import { terminal } from '../output/terminal.ts';

/** A cluster's connection settings, saved under a name. */
export interface Context {
  /** Brokers as HOST:PORT. */
  readonly bootstrap: readonly string[];
  /** Raft addresses of members, for the commands that need them; found through the brokers if absent. */
  readonly nodes?: readonly string[];
  /** Kafka client settings for TLS and authentication, including passwords; only the user can read the file. */
  readonly settings?: Readonly<Record<string, string>>;
}

export interface Contexts {
  /** The default context. */
  readonly current?: string;
  readonly contexts: Readonly<Record<string, Context>>;
}

const NONE: Contexts = { contexts: {} };
/** Names that need no quotes in any shell. */
const NAME = /^[\p{L}\p{N}][\p{L}\p{N}._-]{0,99}$/u;

/** `contexts.json` in the user's configuration folder. */
export function contextsPath(): string {
  const { environment } = terminal();
  const home = environment['HOME'] || homeFolder();
  const folder =
    environment['XDG_CONFIG_HOME'] ||
    (process.platform === 'win32' ? environment['APPDATA'] : undefined) ||
    join(home, '.config');
  return join(folder, 'chronik', 'contexts.json');
}

/** Returns the home folder, or / if the system does not know the user, as may happen in a container. */
function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

/** Reads the user's contexts. Throws {@link CommandError} if the file is invalid. */
export async function readContexts(): Promise<Contexts> {
  const path = contextsPath();
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return NONE;
    throw new CommandError(`cannot read ${path}: ${(error as Error).message}`);
  }
  try {
    const contexts = JSON.parse(text) as Contexts;
    for (const [name, context] of Object.entries(contexts.contexts)) {
      const lists = [context.bootstrap, context.nodes ?? []];
      if (!lists.every((list) => Array.isArray(list) && list.every((each) => typeof each === 'string')))
        throw new Error(`bootstrap and nodes of "${name}" must be lists of addresses`);
    }
    return contexts;
  } catch (error) {
    throw new CommandError(`${path} is not a file of contexts: ${(error as Error).message}`);
  }
}

/** Replaces the file atomically, keeping fields written by other versions. Only the user can read it. */
export async function writeContexts(contexts: Contexts): Promise<void> {
  const path = contextsPath();
  const unfinished = `${path}.${process.pid}`;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(unfinished, `${JSON.stringify(contexts, null, 2)}\n`, { mode: 0o600 });
    await rename(unfinished, path);
  } catch (error) {
    throw new CommandError(`cannot write ${path}: ${(error as Error).message}`);
  }
}

export function checkName(name: string): void {
  if (!NAME.test(name)) throw new UsageError(`"${name}" cannot name a context: use letters, digits, dots and dashes`);
}

/** Looks up a context. Throws UsageError if there is none of this name. */
export function contextOf(contexts: Contexts, name: string): Context {
  const context = Object.hasOwn(contexts.contexts, name) ? contexts.contexts[name] : undefined;
  if (context !== undefined) return context;
  const names = Object.keys(contexts.contexts);
  const known = names.length === 0 ? 'there are none yet' : `there are ${names.join(', ')}`;
  throw new UsageError(
    `there is no context ${name}: ${known}; make one with: chronik context set NAME --bootstrap HOST:PORT`,
  );
}
