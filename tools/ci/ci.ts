import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Check, isRequired } from './check.ts';
import { CheckRunner, type Result } from './check-runner.ts';
import { type Checkout, RELEASE_RECORD } from './checkout.ts';
import { perform } from './perform.ts';
import { type Machine, needsOf, type Plan, planEach } from './plan.ts';
import { Records, type Verdict } from './records.ts';
import { describeResult, describeSummary, failuresOf, notesOf } from './report.ts';

export interface CiOptions {
  readonly checkout: Checkout;
  readonly checks: readonly Check[];
  readonly build: Check;
  /** What a new clone needs before the build. */
  readonly installation: string;
  /** For what this machine remembers, the output of failures, and the clone of `--all`. */
  readonly folder: string;
  /** Ends the checks that run. */
  readonly signal: AbortSignal;
  readonly elapsedSeconds: () => number;
  readonly print: (text: string) => void;
}

interface Run {
  readonly seed: number;
  /** Steps of compat/setup.sh. Default: those of the plan. */
  readonly needs?: readonly string[];
  /** The elapsed time at which optional checks should have ended. */
  readonly endSeconds?: number;
}

/** The runs of `.ci/run`, and the rule for a release. Each method returns whether it has passed. */
export class Ci {
  readonly #options: CiOptions;
  readonly #local: Records;
  readonly #release: Records;

  constructor(options: CiOptions) {
    this.#options = options;
    this.#local = new Records(join(options.folder, 'verdicts.json'));
    this.#release = new Records(join(options.checkout.root, RELEASE_RECORD));
  }

  get machine(): Machine {
    const verdicts = { ...this.#release.read() };
    for (const [name, verdict] of Object.entries(this.#local.read()))
      if (verdict!.atMs > (verdicts[name]?.atMs ?? 0)) verdicts[name] = verdict;
    return { verdicts, isInstalled: (step) => existsSync(join(this.#options.folder, 'installed', step)) };
  }

  /** Tests the files of the checkout as they are. */
  run(plan: Plan, run: Run): Promise<boolean> {
    return this.#perform(plan, run, this.#options.checkout, this.#options.build, this.#local);
  }

  /** What `--all` does next. It stays with its commit until a check has failed, since the fix is in a later one. */
  planAll(checks: readonly Check[], isFresh: boolean): { readonly plan: Plan; readonly commit: string } {
    const { checkout, build } = this.#options;
    const verdicts = isFresh ? new Map<string, Verdict>() : this.#releaseVerdicts();
    const hasFailed = [build, ...checks].some(({ name }) => verdicts.get(name)?.isPassed === false);
    const commit = (hasFailed ? undefined : verdicts.get(build.name)?.commit) ?? checkout.head;
    return { plan: planEach(checks.filter(({ name }) => verdicts.get(name)?.isPassed !== true)), commit };
  }

  /** Runs the checks that lack a pass for this release, in a clone, so that work in the checkout can go on. */
  async runAll(checks: readonly Check[], isFresh = false): Promise<boolean> {
    const { checkout, build, installation, folder, print } = this.#options;
    const { plan, commit } = this.planAll(checks, isFresh);
    if (isFresh) this.#release.clear();
    print(
      `testing the commit ${commit}. Commit ${RELEASE_RECORD} afterwards, so that other machines have the verdicts.`,
    );
    const clone = checkout.clone(join(folder, 'clone'), commit);
    const install = { ...build, commands: [installation, ...build.commands] };
    const isPassed = await this.#perform(plan, { seed: checkout.releaseSeed }, clone, install, this.#release);
    rmSync(clone.root, { recursive: true });
    return isPassed;
  }

  /** Every check has passed in `--all`, and at HEAD the required ones have passed and none has failed. */
  verifyRelease(): boolean {
    const { checkout, checks, print } = this.#options;
    const [ofAll, local, head] = [this.#releaseVerdicts(), this.#local.read(), checkout.cleanCommit];
    const lackOf = (check: Check): string | undefined => {
      const verdict = ofAll.get(check.name);
      if (verdict?.isPassed !== true)
        return `${verdict === undefined ? 'has not run in' : 'has failed in'} .ci/run --all`;
      const atHead = head !== undefined && local[check.name]?.commit === head ? local[check.name] : undefined;
      if (atHead?.isPassed === false)
        return `has failed at HEAD; repeat it with .ci/run --seed ${atHead.seed} ${check.name}`;
      return isRequired(check) && atHead === undefined
        ? 'has not run at HEAD: commit all changes, and run .ci/run'
        : undefined;
    };
    const lacks = checks.flatMap((check) => {
      const lack = lackOf(check);
      return lack === undefined ? [] : `${check.name} ${lack}`;
    });
    const passes = checks.flatMap(({ name }) => (ofAll.get(name)?.isPassed ? { name, ...ofAll.get(name)! } : []));
    for (const { name, notes } of passes) if (notes !== '') print(notes.replace(/^/gm, `${name}: `));
    const later = passes.length === 0 ? '' : checkout.changesSince(passes.map(({ commit }) => commit!));
    if (later !== '') print(`These commits came after some of the passes of --all:\n${later}`);
    print([...lacks, `${checks.length - lacks.length} passed, ${lacks.length} failed`].join('\n'));
    return lacks.length === 0;
  }

  /** Those with the seed of this release, for commits that HEAD contains. */
  #releaseVerdicts(): Map<string, Verdict> {
    const { checkout } = this.#options;
    const seed = checkout.releaseSeed;
    const isContained = new Map<string | undefined, boolean>();
    const counts = (verdict: Verdict): boolean =>
      verdict.seed === seed && isContained.getOrInsertComputed(verdict.commit, (commit) => checkout.contains(commit));
    return new Map(
      (Object.entries(this.#release.read()) as [string, Verdict][]).filter(([, verdict]) => counts(verdict)),
    );
  }

  async #perform(plan: Plan, run: Run, tested: Checkout, build: Check, records: Records): Promise<boolean> {
    const { seed, needs = needsOf([...plan.required, ...plan.optional]), endSeconds = Number.POSITIVE_INFINITY } = run;
    const { folder, signal, elapsedSeconds, print } = this.#options;
    const started = tested.cleanCommit;
    // Clients are installed while the unit tests run, and at their priority.
    const setup: Check = { name: 'setup', shows: '', commands: [`nice -n 19 compat/setup.sh ${needs.join(' ')}`] };
    const onResult = (result: Result): void => {
      const { check, outcome, seconds, lines } = result;
      if (check === setup && outcome === 'passed') this.#noteInstalled(needs);
      // The checkout, unlike the clone, may be edited during the run.
      const commit = records === this.#release || tested.cleanCommit === started ? started : undefined;
      const verdict = { commit, seed, atMs: Date.now(), seconds: Math.ceil(seconds), notes: notesOf(lines).join('\n') };
      if (check !== setup && outcome !== 'interrupted')
        records.add(check.name, { isPassed: outcome === 'passed', ...verdict });
      print(describeResult(result));
    };
    const runner = new CheckRunner(tested.root, seed, join(folder, 'logs'), signal);
    const secondsLeft = (): number => endSeconds - elapsedSeconds();
    const outcome = await perform(plan, {
      runner,
      build,
      setup: needs.length > 0 ? setup : undefined,
      secondsLeft,
      onResult,
    });
    print(describeSummary(outcome, seed, elapsedSeconds()));
    return failuresOf(outcome).length === 0;
  }

  #noteInstalled(steps: readonly string[]): void {
    const folder = join(this.#options.folder, 'installed');
    mkdirSync(folder, { recursive: true });
    for (const step of steps) writeFileSync(join(folder, step), '');
  }
}
