import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export interface ImageConfig {
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  readonly Cmd: readonly string[];
  readonly WorkingDir: string;
  readonly ExposedPorts: Readonly<Record<string, unknown>>;
}

export interface RunOptions {
  readonly name: string;
  /** uid:gid. */
  readonly user: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** Names of volumes, by the paths in the container. */
  readonly volumes: Readonly<Record<string, string>>;
  /** A network namespace; by default that of this process. */
  readonly network?: string;
}

const TOOL: RunOptions = { name: 'tool', user: '4711:4711', volumes: {} };

/** Mounts a read-only root with its volumes, then becomes the program as process 1. Arguments: root, name, user, mounts, --, command. */
const ENTER = `set -e
root=$1 user=$3; hostname "$2"; shift 3
mount --bind "$root" "$root"; mount -o remount,bind,ro "$root"
mount -t proc proc "$root/proc"; mount --rbind /dev "$root/dev"
while [ "$1" != -- ]; do mount --bind "$1" "$root$2"; shift 2; done; shift
exec chroot --userspec="$user" "$root" "$@"`;

/** The built image in `work`, run as a container engine does it. */
export class Container {
  readonly lines: Record<string, unknown>[] = [];
  readonly #child: ChildProcess;
  readonly #exit: Promise<unknown[]>;
  readonly #started = Promise.withResolvers<void>();

  static config(work: string): ImageConfig {
    return JSON.parse(readFileSync(join(work, 'image.json'), 'utf8')).Docker.config;
  }

  constructor(work: string, options: RunOptions, args = Container.config(work).Cmd) {
    const { Entrypoint } = Container.config(work);
    this.#child = spawn('unshare', argumentsOf(work, options, [...Entrypoint, ...args]), {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#exit = once(this.#child, 'close');
    createInterface({ input: this.#child.stderr! }).on('line', (line) => {
      const entry = line.startsWith('{') ? JSON.parse(line) : { msg: line };
      this.lines.push(entry);
      if (entry.msg === 'started') this.#started.resolve();
    });
    void this.#exit.then(() => this.#started.reject(new Error(`${options.name} has ended:\n${this.log}`)));
  }

  /** Runs a command in a container of its own, and returns its output. */
  static run(work: string, command: readonly string[], input = '', options = TOOL): string {
    return execFileSync('unshare', argumentsOf(work, options, command), { input, encoding: 'utf8', timeout: 60_000 });
  }

  get started(): Promise<void> {
    return this.#started.promise;
  }

  get log(): string {
    return this.lines.map(({ msg }) => msg).join('\n');
  }

  /** Sends SIGTERM to process 1, and returns the exit code. */
  async stop(): Promise<unknown> {
    this.#signal('SIGTERM');
    return (await this.#exit)[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#signal('SIGKILL');
    await this.#exit;
  }

  #signal(signal: NodeJS.Signals): void {
    const { pid, exitCode, signalCode } = this.#child;
    if (exitCode !== null || signalCode !== null) return;
    const first = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    process.kill(first > 0 ? first : pid!, signal);
  }
}

function argumentsOf(
  work: string,
  { name, user, environment = {}, volumes, network }: RunOptions,
  command: readonly string[],
): string[] {
  const root = realpathSync(join(work, 'root'));
  const { Env, WorkingDir } = Container.config(work);
  const mounts = Object.entries(volumes).flatMap(([path, volume]) => {
    const folder = join(work, 'volumes', volume);
    // A new volume has the rights of its folder in the image.
    if (mkdirSync(folder, { recursive: true }) !== undefined)
      execFileSync('chmod', [(statSync(root + path).mode & 0o7777).toString(8), folder]);
    mkdirSync(root + path, { recursive: true });
    return [folder, path];
  });
  const variables = [...Env, ...Object.entries(environment).map(([variable, value]) => `${variable}=${value}`)];
  const namespaces = ['--mount', '--uts', '--pid', '--fork', '--kill-child'];
  const program = ['/usr/bin/env', '-i', '-C', WorkingDir, ...variables, ...command];
  return [
    ...namespaces,
    ...(network === undefined ? [] : ['nsenter', `--net=/run/netns/${network}`]),
    'sh',
    '-c',
    ENTER,
    'enter',
    root,
    name,
    user,
    join(work, 'hosts'),
    '/etc/hosts',
    ...mounts,
    '--',
    ...program,
  ];
}
