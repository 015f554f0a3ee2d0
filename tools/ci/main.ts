// The program behind .ci/run.
import { join } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Check } from './check.ts';
import { CheckRunner } from './check-runner.ts';
import { saveDurations } from './durations.ts';
import { Inputs, seedOfRelease } from './inputs.ts';
import { perform } from './perform.ts';
import { BUDGET_SECONDS, durationOf, LIMIT_SECONDS, needsOf, type Plan, planAll, planWithin } from './plan.ts';
import { Records } from './records.ts';
import { describePlan, describeSuites, describeSummary, failuresOf, namesOf } from './report.ts';
import { CHECKS, SUITES } from './suites/index.ts';

interface Options {
  readonly quick?: true;
  readonly all?: true;
  readonly fit?: true;
  readonly fresh?: true;
  readonly plan?: true;
  readonly release?: true;
  readonly saveDurations?: true;
  readonly seed?: number;
  readonly without?: readonly Check[];
}

/** First seed of every run without --all or --seed, so that a failure comes from the change. */
const FIXED_SEED = 1;

const BUILD: Check = { name: 'build', shows: 'the bundle', when: 'quick', commands: ['npm run --silent build'] };
const SETUP: Check = { name: 'setup', shows: 'installs clients and tools', when: 'always', commands: [] };

/** Clients are installed while the unit tests run, and at their priority. */
function setup(steps: readonly string[]): Check {
  return { ...SETUP, commands: [`nice -n 19 compat/setup.sh ${steps.join(' ')}`] };
}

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

function choose(): Plan {
  const checks = CHECKS.filter(
    (check) => (named.length === 0 || named.includes(check)) && !options.without?.includes(check),
  );
  const situation = { inputs, records, isFresh: options.fresh === true, seed: wantedSeed };
  if (options.quick) {
    const quick = checks.filter(({ when }) => when === 'quick');
    return planAll(quick, situation);
  }
  if (!options.all && (named.length === 0 || options.fit))
    return planWithin(BUDGET_SECONDS - Number(process.env['CI_SECONDS_BEFORE'] ?? 0), checks, situation);
  return planAll(checks, situation);
}

async function run(): Promise<void> {
  const seed = wantedSeed ?? FIXED_SEED;
  const plan = choose();
  console.log(`seed ${seed}; about ${Math.ceil(durationOf([...plan.required, ...plan.optional], records) / 60)} min`);
  console.log(describePlan(SUITES, plan));
  if (options.plan) return;
  const runner = new CheckRunner(seed, join(records.folder, 'logs'));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => runner.stop());
  const outcome = await perform(plan, {
    runner,
    records,
    inputs,
    currentInputs: () => new Inputs(),
    build: BUILD,
    needs: needsOf(named.includes(SETUP) ? CHECKS : [...plan.required, ...plan.optional]),
    setup,
    secondsLeft: () => LIMIT_SECONDS - elapsedSeconds(),
    print: console.log,
  });
  console.log(describeSummary({ ...outcome, excluded: options.without ?? [], seed, seconds: elapsedSeconds() }));
  if (failuresOf(outcome).length > 0) process.exitCode = 1;
}

function verifyRelease(): void {
  const lacking = CHECKS.filter((check) => records.passFor(check, inputs.of(check)) === undefined);
  for (const { name } of lacking) {
    const { failure } = records.of(name);
    console.log(`${name} has no pass for these files${failure === undefined ? '' : `; it last failed: ${failure}`}`);
  }
  if (lacking.length > 0) console.log('not ready for a release; run the missing checks with: .ci/run --all');
  console.log(`${CHECKS.length - lacking.length} passed, ${lacking.length} failed`);
  if (lacking.length > 0) process.exitCode = 1;
}

const RUN_OPTIONS = ['quick', 'all', 'fit', 'fresh', 'plan', 'seed', 'without'];
const command = new Command('.ci/run')
  .description(
    'Runs `npm test`, the checks that every change needs, and as many others as fit into 20 minutes on two cores. ' +
      'Installs what they need. Except for `npm test`, a check that has passed with the same inputs does not run again.',
  )
  .argument(
    '[names...]',
    'run only these: a whole SUITE, one SUITE/CHECK, or `setup`, which installs everything',
    addChecks,
  )
  .addOption(new Option('--quick', 'a verdict in 10 minutes, without Java, Go or root').conflicts('all'))
  .option('--all', 'run every check, with the seeds of this release; the same command continues an interrupted run')
  .option('--fit', 'of the named checks, run only those that a default run would choose if it had no others')
  .option('--fresh', 'ignore all recorded passes')
  .option('--plan', 'print the checks that would run, and end')
  .option(
    '--seed <number>',
    `first seed of simulators and faults (default: ${FIXED_SEED}; with --all, from the version)`,
    parseSeed,
  )
  .option('--without <name>', 'leave out a suite or check that cannot run on this machine; can be repeated', addChecks)
  .addOption(new Option('--release', 'run nothing, and fail if any check lacks a pass').conflicts(RUN_OPTIONS))
  .addOption(
    new Option('--save-durations', 'run nothing, and write the durations of the last passes to tools/ci/').conflicts([
      ...RUN_OPTIONS,
      'release',
    ]),
  )
  .addHelpText('after', describeSuites(SUITES))
  .parse();
const options = command.opts<Options>();
const named = (command.processedArgs[0] ?? []) as readonly Check[];
if (named.length > 0 && (options.all || options.quick || options.release || options.saveDurations))
  command.error('error: names cannot be combined with --quick, --all, --release or --save-durations');
const records = new Records();
const inputs = new Inputs();
const wantedSeed = options.seed ?? (options.all ? seedOfRelease() : undefined);

if (options.release) verifyRelease();
else if (options.saveDurations) {
  const names = [BUILD, ...CHECKS].map(({ name }) => name);
  const unmeasured = saveDurations(names, records);
  console.log(`wrote tools/ci/durations.json; unchanged for lack of a pass: ${unmeasured.join(' ') || 'none'}`);
} else await run();
