/** One check of `.ci/run`. */
export interface Check {
  /** `SUITE/CHECK`. */
  readonly name: string;
  /** What it checks, for the table of `--help`. */
  readonly shows: string;
  /**
   * `quick`: every run needs a pass. `always`: every run except --quick. `all`: only with --all, or by name. A list of
   * paths: when it fits into a default run, and sooner if a file below one of the paths has changed since it passed.
   */
  readonly when: 'quick' | 'always' | 'all' | readonly string[];
  /** With a list of paths: after a change of these, the check comes before others, however often they were deferred. */
  readonly isUrgent?: true;
  /** Paths that it reads, beyond those in `when` and the inputs of every check; see `inputs.ts`. */
  readonly reads?: readonly string[];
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

/** The check with the README's test command. It runs first, and its passes are never reused. */
export const UNIT_TESTS = 'basics/test';

/** Makes a suite, and puts its name before those of its checks. All of them read `reads`. */
export function suite(name: string, shows: string, checks: readonly Check[], reads: readonly string[] = []): Suite {
  const own = (check: Check): Check => ({
    ...check,
    name: `${name}/${check.name}`,
    reads: [...reads, ...(check.reads ?? [])],
  });
  return { name, shows, checks: checks.map(own) };
}
