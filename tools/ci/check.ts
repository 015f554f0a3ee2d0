/** One check of `.ci/run`. */
export interface Check {
  /** `SUITE/CHECK`. */
  readonly name: string;
  /** What it checks, for the table of `--help`. */
  readonly shows: string;
  /**
   * `quick`: in every run. `always`: in every run except --quick. `all`: only with --all, or by name. A list of paths:
   * when a file below one of them has changed and the check fits into the run.
   */
  readonly when: 'quick' | 'always' | 'all' | readonly string[];
  /** With a list of paths: the check is never deferred. All such checks together must fit into a run. */
  readonly isRequired?: true;
  /** Usual duration on two cores. The runner prints the actual one. */
  readonly seconds: number;
  /** Bash commands, run until one fails. `$SEED` is the seed of the run. */
  readonly commands: readonly string[];
  /** Steps of compat/setup.sh. A `quick` check has none, so that it needs neither Java, Go nor root. */
  readonly needs?: readonly string[];
  /**
   * `background`: uses one core at low priority, beside checks that mostly wait. `alone`: has time limits, so it runs
   * before the background starts.
   */
  readonly lane?: 'background' | 'alone';
}

export interface Suite {
  readonly name: string;
  readonly shows: string;
  readonly checks: readonly Check[];
}

/** Makes a suite, and puts its name before those of its checks. */
export function suite(name: string, shows: string, checks: readonly Check[]): Suite {
  return { name, shows, checks: checks.map((check) => ({ ...check, name: `${name}/${check.name}` })) };
}
