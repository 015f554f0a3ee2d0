// The program behind .ci/run.
import { Command, InvalidArgumentError, Option } from 'commander';
import { commitSeed } from '../commit-seed.ts';
import { changesSince } from './changes.ts';
import { durationOf, lanesOf, type Plan, planFor } from './plan.ts';
import { describeResult, describeSummary, namesOf } from './report.ts';
import { type Result, StageRunner } from './stage-runner.ts';
import { STAGES, type Stage } from './stages.ts';

interface Options {
  readonly quick?: true;
  readonly all?: true;
  readonly plan?: true;
  readonly base?: string;
  readonly seed?: number;
  readonly without?: readonly Stage[];
}

/** First seed of every run without --all or --seed, so that a failure comes from the change. */
const FIXED_SEED = 1;

/** Runs before every other stage, so that they test the current sources. */
const BUILD: Stage = { name: 'build', when: 'quick', seconds: 20, commands: ['npm run --silent build'] };
const SETUP: Stage = { name: 'setup', when: 'always', seconds: 400, commands: [] };

function addStage(name: string, earlier: readonly Stage[] = []): readonly Stage[] {
  const known = [BUILD, SETUP, ...STAGES];
  const stage = known.find((each) => each.name === name);
  if (stage === undefined) throw new InvalidArgumentError(`The stages are: ${namesOf(known)}`);
  return [...earlier, stage];
}

function parseSeed(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('A seed is an integer of at most 9 digits.');
  return Number(text);
}

/** Seconds since .ci/run was started, including its `npm ci`. */
function elapsedSeconds(): number {
  return Number(process.env['CI_SECONDS_BEFORE'] ?? 0) + performance.now() / 1000;
}

function choose(named: readonly Stage[], options: Options): Plan {
  const stages = STAGES.filter((stage) => !options.without?.includes(stage));
  const only = (some: readonly Stage[]): Plan => ({ stages: some, deferred: [] });
  if (named.length > 0) return only(stages.filter((stage) => named.includes(stage)));
  if (options.all) return only(stages);
  if (options.quick) return only(stages.filter(({ when }) => when === 'quick'));
  const changes = changesSince(options.base);
  console.log(
    changes === undefined
      ? 'the history does not show what has changed, so every file counts as changed'
      : `${changes.lines.size} files have changed since ${changes.base.slice(0, 8)}`,
  );
  return planFor(stages, changes?.lines);
}

async function perform(plan: Plan, needs: ReadonlySet<string>, runner: StageRunner): Promise<Result[]> {
  const results: Result[] = [];
  const lanes = lanesOf(plan.stages);

  const run = async (stage: Stage): Promise<boolean> => {
    const result = await runner.run(stage);
    results.push(result);
    console.log(describeResult(result));
    return result.hasPassed;
  };
  const runEach = async (stages: readonly Stage[]): Promise<void> => {
    for (const stage of stages) await run(stage);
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
      'same stages and seeds. Installs what they need.',
  )
  .argument('[stages...]', `run only these: ${namesOf(STAGES)}`, addStage)
  .addOption(new Option('--quick', 'a verdict in 10 minutes, without Java, Go or root').conflicts('all'))
  .option('--all', 'run every stage, with new seeds')
  .option('--plan', 'print the stages that would run, and end')
  .option('--base <commit>', 'compare with this commit (default: the upstream branch, else 12 hours before HEAD)')
  .option(
    '--seed <number>',
    `first seed of simulators and faults (default: ${FIXED_SEED}; with --all, from the hash of HEAD)`,
    parseSeed,
  )
  .option('--without <stage>', 'leave out a stage that cannot run on this machine; can be repeated', addStage)
  .parse();
const options = command.opts<Options>();
const named = (command.processedArgs[0] ?? []) as readonly Stage[];
if (named.length > 0 && (options.all || options.quick)) command.error('error: give either stages, --quick or --all');
const seed = options.seed ?? (options.all ? commitSeed() : FIXED_SEED);

let plan: Plan;
try {
  plan = choose(named, options);
} catch (error) {
  plan = command.error(`error: ${(error as Error).message}`);
}
const { stages, deferred } = plan;
console.log(`seed ${seed}; about ${Math.ceil(durationOf(stages) / 60)} min for: ${namesOf(stages)}`);
if (deferred.length > 0) console.log(`deferred: ${namesOf(deferred)}`);

if (!options.plan) {
  const runner = new StageRunner(seed);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => runner.stop());
  const needs = new Set((named.includes(SETUP) ? STAGES : stages).flatMap((stage) => stage.needs ?? []));
  const results = await perform(plan, needs, runner);
  const excluded = options.without ?? [];
  console.log(
    describeSummary({ results, deferred, excluded, seed, seconds: elapsedSeconds(), logFolder: runner.folder }),
  );
  if (results.every(({ hasPassed }) => hasPassed)) runner.removeLogs();
  else process.exitCode = 1;
}
