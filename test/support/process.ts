import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { freePort } from './free-port.ts';
import { PATIENCE_MS, within } from './patience.ts';

const BIN = new URL('../../bin/', import.meta.url).pathname;

/** Runs `work` with a new folder, which is deleted afterwards. */
export async function withFolder<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-test-'));
  try {
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command of `bin/` until it ends. Rejects with its output if it does not end in time. */
export async function run(command: string, args: readonly string[], input = ''): Promise<Finished> {
  const child = spawn(join(BIN, command), args, { stdio: 'pipe', cwd: tmpdir() });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  child.stdin.end(input);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    child.kill('SIGKILL');
  }, PATIENCE_MS);
  const [code] = (await once(child, 'close')) as [number | null];
  clearTimeout(timer);
  if (isLate) throw new Error(`too late: the end of ${command} ${args.join(' ')}, which wrote: ${stdout}${stderr}`);
  return { code, stdout, stderr };
}

/** A process of `bin/chronik-server`. */
export interface ServerProcess {
  readonly child: ChildProcess;
  readonly log: () => string;
  /** Sends the signal and resolves with the exit code; null if the signal ended the process. */
  end(signal: NodeJS.Signals): Promise<number | null>;
}

/** Starts `bin/chronik-server`; resolves when it logs that it has started. The process ends with its owner. */
export async function startServerProcess(
  owner: { after(end: () => void): void },
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<ServerProcess> {
  const env = { ...process.env, ...environment };
  const child = spawn(join(BIN, 'chronik-server'), args, { stdio: ['ignore', 'ignore', 'pipe'], cwd: tmpdir(), env });
  owner.after(() => child.kill('SIGKILL'));
  const closed = once(child, 'close') as Promise<[number | null]>;
  let log = '';
  const started = new Promise<void>((resolve, reject) => {
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      log += text;
      if (log.includes('"msg":"started"')) resolve();
    });
    void closed.then(() => reject(new Error(`the server ended before it was started: ${log}`)));
  });
  await within(started, 'the server starts').catch((error: Error) => {
    throw new Error(`${error.message}: ${log}`);
  });
  return {
    child,
    log: () => log,
    async end(signal) {
      child.kill(signal);
      const [code] = await within(closed, `the server ends after ${signal}`);
      return code;
    },
  };
}

export interface RunningServer extends ServerProcess {
  readonly port: number;
  readonly httpPort: number;
}

/** Starts a standalone server on free ports. */
export async function startProcess(
  t: TestContext,
  folder: string,
  extra: readonly string[] = [],
  environment: Readonly<Record<string, string>> = {},
): Promise<RunningServer> {
  const [port, httpPort] = [await freePort(), await freePort()];
  const args = ['--kafka-port', String(port), '--metrics-port', String(httpPort), '--data-dir', folder];
  const server = await startServerProcess(
    t,
    [...args, '--advertised-addr', '127.0.0.1', ...extra, 'standalone'],
    environment,
  );
  return { ...server, port, httpPort };
}
