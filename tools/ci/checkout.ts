import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** The verdicts of `--all`. The file is committed, so that any machine can continue the run. */
export const RELEASE_RECORD = '.ci/release.json';

/** A Git checkout of the project. */
export class Checkout {
  readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  get head(): string {
    return this.#git('rev-parse', 'HEAD');
  }

  /** The commit that the files equal; undefined if some have changed, or if they are not from Git. */
  get cleanCommit(): string | undefined {
    const changes = this.#attempt('status', '--porcelain', '--', '.', `:!${RELEASE_RECORD}`);
    return changes.status === 0 && changes.stdout === '' ? this.head : undefined;
  }

  /** The seed of `--all`. It changes with the version, and so ends the passes of the previous release. */
  get releaseSeed(): number {
    const { version } = JSON.parse(readFileSync(join(this.root, 'package.json'), 'utf8'));
    // 28 bits, so that a range of seeds stays within the 31 bits that the clients' generators take.
    return Number.parseInt(hash('sha256', version).slice(0, 7), 16);
  }

  /** Whether the commit is HEAD or one of its ancestors. */
  contains(commit: string | undefined): boolean {
    return commit !== undefined && this.#attempt('merge-base', '--is-ancestor', commit, 'HEAD').status === 0;
  }

  /** One line for each commit of HEAD that one of `commits` lacks. */
  changesSince(commits: readonly string[]): string {
    return this.#git('log', '--oneline', `${this.#git('merge-base', '--octopus', ...commits)}..HEAD`);
  }

  /** Replaces `folder` with a clone at `commit`. */
  clone(folder: string, commit: string): Checkout {
    rmSync(folder, { recursive: true, force: true });
    this.#git('clone', '--quiet', '--no-checkout', '.', folder);
    const clone = new Checkout(folder);
    clone.#git('checkout', '--quiet', '--detach', commit);
    return clone;
  }

  #git(...words: readonly string[]): string {
    return execFileSync('git', words, { cwd: this.root, encoding: 'utf8' }).trim();
  }

  #attempt(...words: readonly string[]) {
    return spawnSync('git', words, { cwd: this.root, encoding: 'utf8' });
  }
}
