import { spawn } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { Check } from './check.ts';
import { secondsOf } from './durations.ts';

/** The exit code of `timeout` when the time has passed. */
const TIMED_OUT = 124;

export interface Result {
  readonly check: Check;
  readonly outcome: 'passed' | 'failed' | 'interrupted';
  readonly seconds: number;
  readonly lines: readonly string[];
  /** Has the whole output, unless the check has passed. */
  readonly logFile: string;
}

/** The time limit only ends a check that hangs; it is long enough for a busy machine, and for a first installation. */
function limitSeconds({ name, lane }: Check): number {
  return name === 'setup' ? 3600 : 600 + secondsOf(name) * (lane === 'background' ? 12 : 4);
}

/** Runs checks as process groups, and keeps the output of those that do not pass. */
export class CheckRunner {
  readonly #root: string;
  readonly #seed: number;
  readonly #folder: string;
  readonly #signal: AbortSignal;

  /** `signal` ends the checks that run. */
  constructor(root: string, seed: number, logFolder: string, signal: AbortSignal) {
    this.#root = root;
    this.#seed = seed;
    this.#folder = logFolder;
    this.#signal = signal;
  }

  get isStopped(): boolean {
    return this.#signal.aborted;
  }

  async run(check: Check): Promise<Result> {
    const startMs = performance.now();
    const time = new Date().toISOString().replaceAll(':', '');
    const logFile = join(this.#folder, `${time}-${check.name.replace('/', '-')}.log`);
    mkdirSync(this.#folder, { recursive: true });
    const log = openSync(logFile, 'w');
    const script = ['set -euo pipefail', ...check.commands].join('\n');
    const command = [...(check.lane === 'background' ? ['nice'] : []), 'bash', '-c', script];
    const PATH = join(this.#root, 'node_modules/.bin') + delimiter + process.env['PATH'];
    // `timeout` makes the process group, and passes signals on to it.
    const child = spawn('timeout', ['--kill-after=20', `${limitSeconds(check)}`, ...command], {
      stdio: ['ignore', log, log],
      cwd: this.#root,
      env: { ...process.env, PATH, SEED: `${this.#seed}`, AWS_EC2_METADATA_DISABLED: 'true' },
    });
    closeSync(log);
    using _ = addAbortListener(this.#signal, () => child.kill('SIGTERM'));
    const [code] = (await once(child, 'exit')) as [number | null];
    if (code === TIMED_OUT) appendFileSync(logFile, `${check.name} was ended after ${limitSeconds(check)} s\n`);
    const lines = readFileSync(logFile, 'utf8').trimEnd().split('\n');
    // A program may answer the signal with 0, although it has not finished.
    const outcome = this.isStopped ? 'interrupted' : code === 0 ? 'passed' : 'failed';
    if (outcome === 'passed') rmSync(logFile);
    return { check, outcome, seconds: (performance.now() - startMs) / 1000, lines, logFile };
  }
}
