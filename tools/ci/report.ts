import type { Check, Suite } from './check.ts';
import type { Result } from './check-runner.ts';
import type { Plan } from './plan.ts';

const LINES_OF_PASSED = 15;
const LINES_OF_FAILED = 400;
const LINES_IN_SUMMARY = 60;

export function namesOf(checks: readonly Check[]): string {
  return checks.map(({ name }) => name).join(' ');
}

/** The table of `--help`: every check, with when it runs and its usual duration. */
export function describeSuites(suites: readonly Suite[]): string {
  const rowOf = ({ name, when, isRequired, seconds, shows }: Check): string => {
    const runs = typeof when === 'string' ? when : isRequired ? 'required' : 'changed';
    return `  ${name.padEnd(29)}${runs.padEnd(9)}${`${seconds}`.padStart(4)} s  ${shows}`;
  };
  return [
    ...suites.flatMap(({ name, shows, checks }) => ['', `${name}: ${shows}`, ...checks.map(rowOf)]),
    '',
    'quick     in every run',
    'always    in every run except --quick',
    'required  if the change concerns it',
    'changed   if the change concerns it and it fits into the run; those further up come first',
    'all       only with --all, or by name',
  ].join('\n');
}

/** The table of `--plan`: for each suite, the checks that run and those that are deferred. */
export function describePlan(suites: readonly Suite[], plan: Plan): string {
  const rows = suites.map(({ name, checks }) => {
    const among = (some: readonly Check[]): string =>
      namesOf(checks.filter((check) => some.includes(check))).replaceAll(`${name}/`, '') || '-';
    return [name, among(plan.checks), among(plan.deferred)] as const;
  });
  const table = [['SUITE', 'RUNS', 'DEFERRED'] as const, ...rows];
  const width = Math.max(...table.map(([, runs]) => runs.length));
  return table.map(([name, runs, deferred]) => `${name.padEnd(12)}${runs.padEnd(width)}  ${deferred}`).join('\n');
}

export function describeResult({ check, hasPassed, seconds, lines }: Result): string {
  return [
    `=== ${check.name} (${seconds.toFixed(0)} s)`,
    ...lines.slice(hasPassed ? -LINES_OF_PASSED : -LINES_OF_FAILED),
    `--- ${check.name} ${hasPassed ? 'passed' : 'FAILED'}`,
  ].join('\n');
}

export interface Summary {
  readonly results: readonly Result[];
  readonly deferred: readonly Check[];
  /** Checks that --without names. */
  readonly excluded: readonly Check[];
  readonly seed: number;
  readonly seconds: number;
  readonly logFolder: string;
}

/** The end of the output. It repeats the failures, because many readers see only the last lines. */
export function describeSummary({ results, deferred, excluded, seed, seconds, logFolder }: Summary): string {
  const failed = results.filter(({ hasPassed }) => !hasPassed);
  const text = failed.flatMap(({ check, lines }) => [`=== ${check.name} FAILED`, ...lines.slice(-LINES_IN_SUMMARY)]);
  for (const { check, lines } of results)
    text.push(...lines.filter((line) => /^(WIDENED|REPEATED): /.test(line)).map((line) => `${check.name}: ${line}`));
  text.push(`seconds: ${results.map((result) => `${result.check.name} ${result.seconds.toFixed(0)}`).join(', ')}`);
  if (excluded.length > 0) text.push(`EXCLUDED by --without: ${namesOf(excluded)}`);
  if (deferred.length > 0) text.push(`DEFERRED for lack of time; run them with: .ci/run ${namesOf(deferred)}`);
  if (failed.length > 0) {
    const names = namesOf(failed.map(({ check }) => check));
    text.push(`FAILED, with logs in ${logFolder}; repeat with: .ci/run --seed ${seed} ${names}`);
  }
  text.push(`seed ${seed}, ${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`);
  text.push(`${results.length - failed.length} passed, ${failed.length} failed`);
  return text.join('\n');
}
