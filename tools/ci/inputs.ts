import { execFileSync, spawnSync } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import type { Check } from './check.ts';

/** Pages, test files and the folders that a server does not run: inputs only of the checks that name them. */
const READ_BY_FEW =
  /^([A-Z]+\.md|docs\/.*\.md|docs\/images\/.*|test\/.*\.(test|long)\.ts|tools\/ci\/durations\.json|(sim|bench|deploy|ui|examples|\.github)\/.*)$/;
/** Many checks take their random numbers from the simulator. */
const READ_BY_ALL = 'sim/world/random.ts';
/** Variables that change what the server or a check does. */
const VARIABLES =
  /^(CHRONIK_|KAFKA_|TEST_|COMPAT_|CONTRACT_|NODE_OPTIONS$|TZ$|CHROMIUM$|PARENT_CGROUP$)|(RELEASE|_SEEDS|_PROCEDURES)$/;

/** Hashes of what a check depends on. */
export interface Fingerprint {
  /** Of everything that can change the verdict, except the seed. */
  readonly inputs: string;
  /** Of the files below the paths in `when`. */
  readonly concerns: string;
}

let toolVersions: string | undefined;

/** The files of a checkout, committed or not, and the machine, at one moment. */
export class Inputs {
  readonly #files: readonly (readonly [path: string, hash: string])[];
  readonly #machine: string;

  constructor(root: string = '.') {
    this.#files = hashFiles(root);
    toolVersions ??= `${spawnSync('sh', ['-c', 'java --version; go version; python3 --version']).stdout}`;
    const variables = Object.entries(process.env).filter(([name]) => VARIABLES.test(name));
    this.#machine = JSON.stringify([process.version, process.arch, release(), toolVersions, variables.sort()]);
  }

  of({ when, reads = [], commands }: Check): Fingerprint {
    const isBelow = (paths: readonly string[], file: string): boolean => paths.some((path) => file.startsWith(path));
    const paths = typeof when === 'string' ? [] : when;
    const inputs = this.#files.filter(
      ([file]) => !READ_BY_FEW.test(file) || isBelow([READ_BY_ALL, ...reads, ...paths], file),
    );
    return {
      inputs: hash('sha256', JSON.stringify([this.#machine, commands, inputs])),
      concerns: hash('sha256', JSON.stringify(inputs.filter(([file]) => file === '' || isBelow(paths, file)))),
    };
  }
}

/** The seed of --all. It changes with the release only, so that an edit keeps the passes of other checks. */
export function seedOfRelease(root: string = '.'): number {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // 28 bits, so that a range of seeds stays within the 31 bits that the clients' generators take.
  return Number.parseInt(hash('sha256', version).slice(0, 7), 16);
}

/** What cannot be listed or read gets a random hash, and so counts as changed. */
function hashFiles(root: string): [string, string][] {
  let listed: string;
  try {
    const parameters = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
    listed = execFileSync('git', parameters, { cwd: root, encoding: 'utf8', stdio: 'pipe', maxBuffer: 1 << 28 });
  } catch {
    listed = '';
  }
  if (listed === '') return [['', randomUUID()]];
  return [...new Set(listed.split('\0').filter(Boolean))].sort().flatMap((file): [string, string][] => {
    try {
      const path = join(root, file);
      const mode = lstatSync(path, { throwIfNoEntry: false })?.mode;
      return mode === undefined ? [] : [[file, `${mode & 0o100} ${hash('sha256', readFileSync(path))}`]];
    } catch {
      return [[file, randomUUID()]];
    }
  });
}
