import { execFileSync } from 'node:child_process';

/** A fresh clone does not know what was pushed before, so the commits of this period count as the change. */
const RECENT_HOURS = 12;

export interface Changes {
  /** The commit that the work tree is compared with. */
  readonly base: string;
  /** Files that were added, changed or deleted. A moved file has both of its paths here. */
  readonly files: readonly string[];
}

/** Returns the output of a Git command; empty if it fails. */
function git(...parameters: string[]): string {
  try {
    return execFileSync('git', parameters, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  } catch {
    return '';
  }
}

function defaultBase(): string {
  const pushed = git('merge-base', 'HEAD', '@{upstream}');
  const isAllPushed = pushed === git('rev-parse', 'HEAD') && git('status', '--porcelain') === '';
  if (pushed !== '' && !isAllPushed) return pushed;
  const since = Number(git('log', '-1', '--format=%ct')) - RECENT_HOURS * 3600;
  return git('rev-list', '-1', `--before=${since}`, 'HEAD');
}

/** Compares the work tree with `base`. Returns undefined if no base is given and the history does not show one. */
export function changesSince(base: string | undefined): Changes | undefined {
  const commit = base === undefined ? defaultBase() : git('merge-base', 'HEAD', base);
  if (commit === '' && base !== undefined) throw new Error(`--base: ${base} is no commit in this checkout's history`);
  if (commit === '') return undefined;
  return { base: commit, files: git('diff', '--name-only', '--no-renames', commit).split('\n').filter(Boolean) };
}
