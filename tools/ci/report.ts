import type { Check, Suite } from './check.ts';
import type { Result } from './check-runner.ts';
import { secondsOf } from './durations.ts';
import type { Plan } from './plan.ts';

const LINES_OF_PASSED = 15;
const LINES_OF_FAILED = 400;
const LINES_IN_SUMMARY = 60;

export interface Outcome extends Pick<Plan, 'deferred'> {
  readonly results: readonly Result[];
  /** Checks that should have run, but did not start, after an interruption or a failed build. */
  readonly skipped: readonly Check[];
}

export function namesOf(checks: readonly Check[]): string {
  return checks.map(({ name }) => name).join(' ');
}

/** The lines in which a check says that it was less strict than usual. */
export function notesOf(lines: readonly string[]): string[] {
  return lines.filter((line) => /^(WIDENED|REPEATED): /.test(line));
}

/** The checks that keep a run from passing. */
export function failuresOf({ results, skipped }: Outcome): Check[] {
  return [...results.filter(({ outcome }) => outcome !== 'passed').map(({ check }) => check), ...skipped];
}

/** The table of `--help`: every check, with when it runs and its recorded duration. */
export function describeSuites(suites: readonly Suite[]): string {
  const rowOf = ({ name, when, shows }: Check): string =>
    `  ${name.padEnd(29)}${(when ?? 'in turn').padEnd(9)}${`${secondsOf(name)}`.padStart(4)} s  ${shows}`;
  return [
    ...suites.flatMap(({ name, shows, checks }) => ['', `${name}: ${shows}`, ...checks.map(rowOf)]),
    '',
    'quick     in every run',
    'always    in every run except --quick',
    'in turn   if it fits into a default run; first those whose last pass is oldest',
    'all       only with --all, or by name',
  ].join('\n');
}

/** For each suite, the checks that run, and those that are deferred. */
export function describePlan(suites: readonly Suite[], { required, optional, deferred }: Plan): string {
  const groups = Object.entries({ runs: [...required, ...optional], deferred });
  const rowsOf = ({ name, checks }: Suite): string[] =>
    groups.flatMap(([label, group]) => {
      const names = namesOf(checks.filter((check) => group.includes(check))).replaceAll(`${name}/`, '');
      return names === '' ? [] : [`${name.padEnd(12)}${label.padEnd(10)}${names}`];
    });
  return suites.flatMap(rowsOf).join('\n');
}

export function describeResult({ check, outcome, seconds, lines, logFile }: Result): string {
  return [
    `=== ${check.name} (${seconds.toFixed(0)} s)`,
    ...lines.slice(outcome === 'failed' ? -LINES_OF_FAILED : -LINES_OF_PASSED),
    `--- ${check.name} ${outcome === 'passed' ? outcome : `${outcome.toUpperCase()}; its output is in ${logFile}`}`,
  ].join('\n');
}

/** The end of the output. It repeats the failures, because many readers see only the last lines. */
export function describeSummary(summary: Outcome, seed: number, seconds: number): string {
  const { results, deferred } = summary;
  const failed = results.filter(({ outcome }) => outcome === 'failed');
  const unfinished = failuresOf(summary).filter((check) => !failed.some((result) => result.check === check));
  const text = failed.flatMap(({ check, lines }) => [`=== ${check.name} FAILED`, ...lines.slice(-LINES_IN_SUMMARY)]);
  const list = (label: string, checks: readonly Check[]): void => {
    if (checks.length > 0) text.push(`${label} ${namesOf(checks)}`);
  };
  for (const { check, lines } of results) text.push(...notesOf(lines).map((note) => `${check.name}: ${note}`));
  text.push(`seconds: ${results.map((result) => `${result.check.name} ${result.seconds.toFixed(0)}`).join(', ')}`);
  list('DEFERRED for lack of time; run them now with: .ci/run', deferred);
  list('NOT FINISHED, and counted as failed:', unfinished);
  for (const { check, logFile } of failed)
    text.push(`FAILED, with its output in ${logFile}; repeat with: .ci/run --seed ${seed} ${check.name}`);
  text.push(`seed ${seed}, ${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s, ${deferred.length} deferred`);
  const passed = results.filter(({ outcome }) => outcome === 'passed');
  text.push(`${passed.length} passed, ${failed.length + unfinished.length} failed`);
  return text.join('\n');
}
