import type { Check } from './check.ts';
import type { CheckRunner, Result } from './check-runner.ts';
import { recordedSecondsOf } from './durations.ts';
import { lanesOf, type Plan } from './plan.ts';
import type { Outcome } from './report.ts';

export interface Surroundings {
  readonly runner: CheckRunner;
  /** Runs before every other check, so that they test the current sources. */
  readonly build: Check;
  /** Installs what the checks need, if there is something. */
  readonly setup: Check | undefined;
  /** The time until the run should end. */
  readonly secondsLeft: () => number;
  readonly onResult: (result: Result) => void;
}

/** How many times as long as recorded the checks have taken so far; at least 1. Installations have no recorded time. */
export function slowdownOf(results: readonly Pick<Result, 'check' | 'seconds'>[]): number {
  const checks = results.filter(({ check }) => check.name !== 'setup');
  const seconds = checks.reduce((total, result) => total + result.seconds, 0);
  return Math.max(1, seconds / recordedSecondsOf(checks.map(({ check }) => check)));
}

/** Runs the lanes of a plan. An optional check that no longer fits is deferred. */
export async function perform(
  plan: Plan,
  { runner, build, setup, secondsLeft, onResult }: Surroundings,
): Promise<Outcome> {
  const checks = [...plan.required, ...plan.optional];
  const lanes = lanesOf(checks);
  const required = lanesOf(plan.required);
  const results: Result[] = [];
  const deferred = [...plan.deferred];

  const run = async (check: Check): Promise<boolean> => {
    if (runner.isStopped) return false;
    const result = await runner.run(check);
    results.push(result);
    onResult(result);
    return result.outcome === 'passed';
  };
  /** `laterSeconds` are those of the required checks that wait for this lane. */
  const runEach = async (lane: readonly Check[], laterSeconds = 0): Promise<void> => {
    for (const check of lane) {
      const seconds = (recordedSecondsOf([check]) + laterSeconds) * slowdownOf(results);
      if (plan.optional.includes(check) && seconds > secondsLeft()) deferred.push(check);
      else await run(check);
    }
  };

  if (await run(build)) {
    await Promise.all([setup && run(setup), runEach(lanes.first)]);
    await runEach(
      lanes.alone,
      Math.max(recordedSecondsOf(required.foreground), recordedSecondsOf(required.background)),
    );
    await Promise.all([runEach(lanes.foreground), runEach(lanes.background)]);
  }
  const skipped = checks.filter((check) => !deferred.includes(check) && !results.some((each) => each.check === check));
  return { results, skipped, deferred };
}
