// The program behind .ci/run.
import { Command, InvalidArgumentError, Option } from 'commander';
import { commitSeed } from '../commit-seed.ts';
import { changesSince } from './changes.ts';
import type { Check } from './check.ts';
import { CheckRunner, type Result } from './check-runner.ts';
import { durationOf, lanesOf, type Plan, planFor } from './plan.ts';
import { describePlan, describeResult, describeSuites, describeSummary, namesOf } from './report.ts';
import { CHECKS, SUITES } from './suites/index.ts';

interface Options {
  readonly quick?: true;
  readonly all?: true;
  readonly changed?: true;
  readonly plan?: true;
  readonly base?: string;
  readonly seed?: number;
  readonly without?: readonly Check[];
}

/** First seed of every run without --all or --seed, so that a failure comes from the change. */
const FIXED_SEED = 1;

/** Runs before every other check, so that they test the current sources. */
const BUILD: Check = {
  name: 'build',
  shows: 'the bundle',
  when: 'quick',
  seconds: 20,
  commands: ['npm run --silent build'],
};
const SETUP: Check = { name: 'setup', shows: 'installs clients and tools', when: 'always', seconds: 400, commands: [] };

/** Adds the checks that a name stands for: a whole suite, or one check. */
function addChecks(name: string, earlier: readonly Check[] = []): readonly Check[] {
  const named = [BUILD, SETUP, ...CHECKS].filter((check) => check.name === name || check.name.startsWith(`${name}/`));
  if (named.length > 0) return [...earlier, ...named];
  const near = CHECKS.filter(
    (check) => check.name.endsWith(`/${name}`) || check.name.startsWith(`${name.split('/')[0]}/`),
  );
  throw new InvalidArgumentError(
    near.length > 0
      ? `Similar checks are: ${namesOf(near)}`
      : `The suites are: ${SUITES.map((suite) => suite.name).join(' ')}; --help lists their checks.`,
  );
}

function parseSeed(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('A seed is an integer of at most 9 digits.');
  return Number(text);
}

/** Seconds since .ci/run was started, including its `npm ci`. */
function elapsedSeconds(): number {
  return Number(process.env['CI_SECONDS_BEFORE'] ?? 0) + performance.now() / 1000;
}

function choose(named: readonly Check[], options: Options): Plan {
  const checks = CHECKS.filter(
    (check) => (named.length === 0 || named.includes(check)) && !options.without?.includes(check),
  );
  const only = (some: readonly Check[]): Plan => ({ checks: some, deferred: [] });
  if (options.all || (named.length > 0 && !options.changed)) return only(checks);
  if (options.quick) return only(checks.filter(({ when }) => when === 'quick'));
  const changes = changesSince(options.base);
  console.log(
    changes === undefined
      ? 'the history does not show what has changed, so every file counts as changed'
      : `${changes.files.length} files have changed since ${changes.base.slice(0, 8)}`,
  );
  return planFor(checks, changes?.files);
}

async function perform(plan: Plan, needs: ReadonlySet<string>, runner: CheckRunner): Promise<Result[]> {
  const results: Result[] = [];
  const lanes = lanesOf(plan.checks);

  const run = async (check: Check): Promise<boolean> => {
    const result = await runner.run(check);
    results.push(result);
    console.log(describeResult(result));
    return result.hasPassed;
  };
  const runEach = async (checks: readonly Check[]): Promise<void> => {
    for (const check of checks) await run(check);
  };

  if (await run(BUILD)) {
    // Clients are installed while the unit tests run, and at their priority.
    const setup = needs.size > 0 && run({ ...SETUP, commands: [`nice -n 19 compat/setup.sh ${[...needs].join(' ')}`] });
    await Promise.all([setup, runEach(lanes.first.filter(({ lane }) => lane !== 'alone'))]);
    await runEach(lanes.first.filter(({ lane }) => lane === 'alone'));
    await Promise.all([runEach(lanes.foreground), runEach(lanes.background)]);
  }
  return results;
}

const command = new Command('.ci/run')
  .description(
    'Runs `npm test`, the checks of the package, the manual, earlier releases and real clients, and then the wider ' +
      'checks that the change concerns, as many as fit into 35 minutes on two cores. The same change gets the ' +
      'same checks and seeds. Installs what they need.',
  )
  .argument(
    '[names...]',
    'run only these: a whole SUITE, one SUITE/CHECK, or `setup`, which installs everything',
    addChecks,
  )
  .addOption(new Option('--quick', 'a verdict in 10 minutes, without Java, Go or root').conflicts('all'))
  .option('--all', 'run every check, with new seeds')
  .option('--changed', 'of the named checks, run only those that a default run would choose if it had no others')
  .option('--plan', 'print the checks that would run, and end')
  .option('--base <commit>', 'compare with this commit (default: the upstream branch, else 12 hours before HEAD)')
  .option(
    '--seed <number>',
    `first seed of simulators and faults (default: ${FIXED_SEED}; with --all, from the hash of HEAD)`,
    parseSeed,
  )
  .option('--without <name>', 'leave out a suite or check that cannot run on this machine; can be repeated', addChecks)
  .addHelpText('after', describeSuites(SUITES))
  .parse();
const options = command.opts<Options>();
const named = (command.processedArgs[0] ?? []) as readonly Check[];
if (named.length > 0 && (options.all || options.quick)) command.error('error: give either names, --quick or --all');
const seed = options.seed ?? (options.all ? commitSeed() : FIXED_SEED);

let plan: Plan;
try {
  plan = choose(named, options);
} catch (error) {
  plan = command.error(`error: ${(error as Error).message}`);
}
const { checks, deferred } = plan;
console.log(`seed ${seed}; about ${Math.ceil(durationOf(checks) / 60)} min`);
console.log(describePlan(SUITES, plan));

if (!options.plan) {
  const runner = new CheckRunner(seed);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => runner.stop());
  const needs = new Set((named.includes(SETUP) ? CHECKS : checks).flatMap((check) => check.needs ?? []));
  const results = await perform(plan, needs, runner);
  const excluded = options.without ?? [];
  console.log(
    describeSummary({ results, deferred, excluded, seed, seconds: elapsedSeconds(), logFolder: runner.folder }),
  );
  if (results.every(({ hasPassed }) => hasPassed)) runner.removeLogs();
  else process.exitCode = 1;
}
