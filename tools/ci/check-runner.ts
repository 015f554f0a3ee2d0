import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Check } from './check.ts';

/** The exit code of `timeout` when the time has passed. */
const TIMED_OUT = 124;

export interface Result {
  readonly check: Check;
  readonly hasPassed: boolean;
  readonly seconds: number;
  readonly lines: readonly string[];
}

/** The time limit only ends a check that hangs; it is long enough for a busy machine. */
function limitSeconds({ seconds, lane }: Check): number {
  return 300 + seconds * (lane === 'background' ? 12 : 4);
}

/** Runs checks as process groups, and keeps their output in files. */
export class CheckRunner {
  readonly folder = mkdtempSync(join(tmpdir(), 'chronik-ci-'));
  readonly #seed: number;
  readonly #running = new Set<ChildProcess>();
  #isStopped = false;

  constructor(seed: number) {
    this.#seed = seed;
  }

  async run(check: Check): Promise<Result> {
    if (this.#isStopped) return { check, hasPassed: false, seconds: 0, lines: ['the run was interrupted'] };
    const startMs = performance.now();
    const file = join(this.folder, `${check.name.replace('/', '-')}.log`);
    const log = openSync(file, 'w');
    const script = ['set -euo pipefail', ...check.commands].join('\n');
    const command = [...(check.lane === 'background' ? ['nice'] : []), 'bash', '-c', script];
    // `timeout` makes the process group, and passes signals on to it.
    const child = spawn('timeout', ['--kill-after=20', `${limitSeconds(check)}`, ...command], {
      stdio: ['ignore', log, log],
      env: { ...process.env, SEED: `${this.#seed}`, AWS_EC2_METADATA_DISABLED: 'true' },
    });
    closeSync(log);
    this.#running.add(child);
    const [code] = (await once(child, 'exit')) as [number | null];
    this.#running.delete(child);
    const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
    if (code === TIMED_OUT) lines.push(`${check.name} was ended after ${limitSeconds(check)} s`);
    return { check, hasPassed: code === 0, seconds: (performance.now() - startMs) / 1000, lines };
  }

  /** Ends the checks that run. Those that follow fail without starting. */
  stop(): void {
    this.#isStopped = true;
    for (const child of this.#running) child.kill('SIGTERM');
  }

  removeLogs(): void {
    rmSync(this.folder, { recursive: true });
  }
}
