import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Check } from './check.ts';
import type { Fingerprint } from './inputs.ts';

/** Enough for several checkouts, and for a change that is taken back. */
const PASSES_KEPT = 30;
/** Packages from registries are inputs that no hash covers, so a pass expires. */
const PASS_MS_MAX = 7 * 24 * 3600 * 1000;

export interface Pass extends Fingerprint {
  readonly seed: number;
  readonly seconds: number;
  readonly atMs: number;
  /** Its lines with `WIDENED` or `REPEATED`. */
  readonly notes: readonly string[];
}

export interface History {
  /** Newest first. */
  readonly passes: readonly Pass[];
  /** How many runs have deferred the check since it last ran. */
  readonly deferrals: number;
  /** The file with the output of its last run, if that has failed. */
  readonly failure?: string;
}

/** What the checks have done on this machine. It is kept outside the checkout, so that every clone finds it. */
export class Records {
  readonly folder: string;

  constructor(folder: string = defaultFolder()) {
    this.folder = folder;
  }

  of(name: string): History {
    try {
      const history = JSON.parse(readFileSync(this.#fileOf(name), 'utf8')) as History;
      return { ...history, passes: history.passes.filter(({ atMs }) => Date.now() - atMs < PASS_MS_MAX) };
    } catch {
      // Whatever the reason, the check only runs again.
      return { passes: [], deferrals: 0 };
    }
  }

  /** Returns a pass for these inputs. If `seed` is given, a check that uses the seed must have passed with it. */
  passFor({ name, commands }: Check, { inputs }: Fingerprint, seed?: number): Pass | undefined {
    const isAnySeed = seed === undefined || !/\bSEED\b/.test(commands.join());
    return this.of(name).passes.find((pass) => pass.inputs === inputs && (isAnySeed || pass.seed === seed));
  }

  addPass(name: string, pass: Pass): void {
    this.#write(name, { passes: [pass, ...this.of(name).passes].slice(0, PASSES_KEPT), deferrals: 0 });
  }

  /** A failure cancels earlier passes for the same inputs. */
  addFailure(name: string, { inputs }: Fingerprint, logFile: string): void {
    const passes = this.of(name).passes.filter((pass) => pass.inputs !== inputs);
    this.#write(name, { passes, deferrals: 0, failure: logFile });
  }

  addDeferral(name: string): void {
    const history = this.of(name);
    this.#write(name, { ...history, deferrals: history.deferrals + 1 });
  }

  /** Whether a run on this machine has done this step of compat/setup.sh before. */
  isInstalled(step: string): boolean {
    return existsSync(this.#fileOf(`setup/${step}`));
  }

  addInstallation(step: string): void {
    this.#write(`setup/${step}`, { passes: [], deferrals: 0 });
  }

  #fileOf(name: string): string {
    return join(this.folder, `${name.replace('/', '-')}.json`);
  }

  #write(name: string, history: History): void {
    const file = this.#fileOf(name);
    mkdirSync(this.folder, { recursive: true });
    writeFileSync(`${file}.${process.pid}`, JSON.stringify(history));
    renameSync(`${file}.${process.pid}`, file);
  }
}

function defaultFolder(): string {
  return process.env['CI_RECORDS'] ?? join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'chronik-ci');
}
