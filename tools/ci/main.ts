// The program behind .ci/run.
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Check } from './check.ts';
import { Checkout } from './checkout.ts';
import { Ci } from './ci.ts';
import { saveDurations } from './durations.ts';
import { BUDGET_SECONDS, durationOf, needsOf, type Plan, planEach, planWithin } from './plan.ts';
import { describePlan, describeSuites, namesOf } from './report.ts';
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

const BUILD: Check = { name: 'build', shows: 'the bundle', commands: ['npm run --silent build'] };
const SETUP: Check = { name: 'setup', shows: 'installs clients and tools', commands: [] };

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

function announce(plan: Plan, seed: number): void {
  console.log(
    `seed ${seed}; about ${Math.ceil(durationOf([...plan.required, ...plan.optional], ci.machine) / 60)} min`,
  );
  console.log(describePlan(SUITES, plan));
  if (options.without !== undefined) console.log(`EXCLUDED by --without: ${namesOf(options.without)}`);
}

async function run(): Promise<boolean> {
  const checks = CHECKS.filter(
    (check) => (named.length === 0 || named.includes(check)) && !options.without?.includes(check),
  );
  if (options.all) {
    announce(ci.planAll(checks, options.fresh === true).plan, checkout.releaseSeed);
    return options.plan ?? ci.runAll(checks, options.fresh);
  }
  const { seed = FIXED_SEED } = options;
  const plan =
    !options.quick && (named.length === 0 || options.fit)
      ? planWithin(BUDGET_SECONDS - elapsedSeconds(), checks, ci.machine)
      : planEach(checks.filter(({ when }) => !options.quick || when === 'quick'));
  announce(plan, seed);
  return (
    options.plan ??
    ci.run(plan, { seed, endSeconds: BUDGET_SECONDS, ...(named.includes(SETUP) && { needs: needsOf(CHECKS) }) })
  );
}

const RUN_OPTIONS = ['quick', 'all', 'fit', 'fresh', 'plan', 'seed', 'without'];
const command = new Command('.ci/run')
  .description(
    'Runs `npm test`, the checks that every change needs, and as many others as fit into 20 minutes on two cores. ' +
      'Installs what they need.',
  )
  .argument(
    '[names...]',
    'run only these: a whole SUITE, one SUITE/CHECK, or `setup`, which installs everything',
    addChecks,
  )
  .addOption(new Option('--quick', 'a verdict in 10 minutes, without Java, Go or root').conflicts('all'))
  .addOption(
    new Option(
      '--all',
      'run every check in a clone, with the seed of this release; the same command continues',
    ).conflicts(['seed', 'fit']),
  )
  .option('--fit', 'of the named checks, run only those that a default run would choose if it had no others')
  .option('--fresh', 'with --all: forget its verdicts, and begin again at HEAD')
  .option('--plan', 'print the checks that would run, and end')
  .option('--seed <number>', `first seed of simulators and faults (default: ${FIXED_SEED})`, parseSeed)
  .option('--without <name>', 'leave out a suite or check that cannot run on this machine; can be repeated', addChecks)
  .addOption(
    new Option('--release', 'run nothing, and fail unless --all has passed, and a default run at HEAD').conflicts(
      RUN_OPTIONS,
    ),
  )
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
if (options.fresh && !options.all) command.error('error: --fresh needs --all');

const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort());
const checkout = new Checkout(process.cwd());
const ci = new Ci({
  checkout,
  checks: CHECKS,
  build: BUILD,
  installation: 'npm ci --no-audit --no-fund',
  folder: resolve(
    process.env['CI_RECORDS'] ?? join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'chronik-ci'),
  ),
  signal: stop.signal,
  elapsedSeconds,
  print: console.log,
});

if (options.saveDurations) {
  const unmeasured = saveDurations(
    [BUILD, ...CHECKS].map(({ name }) => name),
    ci.machine.verdicts,
  );
  console.log(`wrote tools/ci/durations.json; unchanged for lack of a pass: ${unmeasured.join(' ') || 'none'}`);
} else if (!(options.release ? ci.verifyRelease() : await run())) process.exitCode = 1;
