import type { Check } from './check.ts';
import type { CheckRunner, Result } from './check-runner.ts';
import { recordedSecondsOf } from './durations.ts';
import type { Inputs } from './inputs.ts';
import { lanesOf, type Plan } from './plan.ts';
import type { Records } from './records.ts';
import { describeResult, notesOf, type Outcome } from './report.ts';

export interface Surroundings {
  readonly runner: CheckRunner;
  readonly records: Records;
  /** The inputs that the plan was made for, and a function that reads them again. */
  readonly inputs: Pick<Inputs, 'of'>;
  readonly currentInputs: () => Pick<Inputs, 'of'>;
  /** Runs before every other check, so that they test the current sources. */
  readonly build: Check;
  /** The steps of compat/setup.sh to do, and a function that makes a check of them. */
  readonly needs: readonly string[];
  readonly setup: (steps: readonly string[]) => Check;
  /** The time until the run should end. */
  readonly secondsLeft: () => number;
  readonly print: (text: string) => void;
}

/** How many times as long as recorded the checks have taken so far; at least 1. Installations have no recorded time. */
export function slowdownOf(results: readonly Pick<Result, 'check' | 'seconds'>[]): number {
  const checks = results.filter(({ check }) => check.name !== 'setup');
  const seconds = checks.reduce((total, result) => total + result.seconds, 0);
  return Math.max(1, seconds / recordedSecondsOf(checks.map(({ check }) => check)));
}

/** Runs a plan. Each verdict is recorded at once, so that the next run continues an interrupted one. */
export async function perform(plan: Plan, surroundings: Surroundings): Promise<Outcome> {
  const { runner, records, inputs, currentInputs, build, needs, setup, secondsLeft, print } = surroundings;
  const checks = [...plan.required, ...plan.optional];
  const lanes = lanesOf(checks);
  const results: Result[] = [];
  const deferred = [...plan.deferred];

  const run = async (check: Check): Promise<boolean> => {
    if (runner.isStopped) return false;
    const result = await runner.run(check);
    results.push(result);
    print(describeResult(result));
    const fingerprint = inputs.of(check);
    const { outcome, seconds, lines, logFile } = result;
    if (outcome === 'failed') records.addFailure(check.name, fingerprint, logFile);
    if (outcome !== 'passed') return false;
    const pass = { ...fingerprint, seed: runner.seed, seconds, atMs: Date.now(), notes: notesOf(lines) };
    if (currentInputs().of(check).inputs === fingerprint.inputs) records.addPass(check.name, pass);
    else print(`the pass of ${check.name} is not recorded, because its inputs may have changed during the run`);
    return true;
  };
  const runEach = async (lane: readonly Check[]): Promise<void> => {
    for (const check of lane) {
      // A check that runs alone also delays the required ones.
      const delayed = check.lane === 'alone' ? lanesOf(plan.required).foreground : [];
      const seconds = recordedSecondsOf([check, ...delayed]) * slowdownOf(results);
      if (plan.optional.includes(check) && seconds > secondsLeft()) deferred.push(check);
      else await run(check);
    }
  };
  const install = async (steps: readonly string[]): Promise<void> => {
    if (steps.length > 0 && (await run(setup(steps)))) for (const step of steps) records.addInstallation(step);
  };

  if (await run(build)) {
    await Promise.all([install(needs), runEach(lanes.first)]);
    await runEach(lanes.alone);
    await Promise.all([runEach(lanes.foreground), runEach(lanes.background)]);
  }
  for (const { name } of deferred) records.addDeferral(name);
  const skipped = checks.filter((check) => !deferred.includes(check) && !results.some((each) => each.check === check));
  return { results, skipped, deferred, reused: plan.reused };
}
