/** One check of `.ci/run`. */
export interface Check {
  /** `SUITE/CHECK`. */
  readonly name: string;
  /** What it checks, for the table of `--help`. */
  readonly shows: string;
  /**
   * `quick`: in every run. `always`: in every run except --quick. `all`: only with --all, or by name. Without it, the
   * check takes turns with the others in the time that a default run has left.
   */
  readonly when?: 'quick' | 'always' | 'all';
  /** Bash commands, run until one fails. `$SEED` is the seed of the run. */
  readonly commands: readonly string[];
  /** Steps of compat/setup.sh. A `quick` check has none, so that it needs neither Java, Go nor root. */
  readonly needs?: readonly string[];
  /**
   * `first`: runs during the installation, beside no other check. `alone`: has time limits, so it runs before the background starts.
   * `background`: uses one core at low priority, beside checks that mostly wait.
   */
  readonly lane?: 'first' | 'alone' | 'background';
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

export function isRequired({ when }: Check): boolean {
  return when === 'quick' || when === 'always';
}
