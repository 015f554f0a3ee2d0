import type { Result } from './stage-runner.ts';
import type { Stage } from './stages.ts';

const LINES_OF_PASSED = 15;
const LINES_OF_FAILED = 400;
const LINES_IN_SUMMARY = 60;

export function namesOf(stages: readonly Stage[]): string {
  return stages.map(({ name }) => name).join(' ');
}

export function describeResult({ stage, hasPassed, seconds, lines }: Result): string {
  return [
    `=== ${stage.name} (${seconds.toFixed(0)} s)`,
    ...lines.slice(hasPassed ? -LINES_OF_PASSED : -LINES_OF_FAILED),
    `--- ${stage.name} ${hasPassed ? 'passed' : 'FAILED'}`,
  ].join('\n');
}

export interface Summary {
  readonly results: readonly Result[];
  readonly deferred: readonly Stage[];
  /** Stages that --without names. */
  readonly excluded: readonly Stage[];
  readonly seed: number;
  readonly seconds: number;
  readonly logFolder: string;
}

/** The end of the output. It repeats the failures, because many readers see only the last lines. */
export function describeSummary({ results, deferred, excluded, seed, seconds, logFolder }: Summary): string {
  const failed = results.filter(({ hasPassed }) => !hasPassed);
  const text = failed.flatMap(({ stage, lines }) => [`=== ${stage.name} FAILED`, ...lines.slice(-LINES_IN_SUMMARY)]);
  for (const { stage, lines } of results)
    text.push(...lines.filter((line) => /^(WIDENED|REPEATED): /.test(line)).map((line) => `${stage.name}: ${line}`));
  text.push(`seconds: ${results.map((result) => `${result.stage.name} ${result.seconds.toFixed(0)}`).join(', ')}`);
  if (excluded.length > 0) text.push(`EXCLUDED by --without: ${namesOf(excluded)}`);
  if (deferred.length > 0) text.push(`DEFERRED for lack of time; run them with: .ci/run ${namesOf(deferred)}`);
  if (failed.length > 0) {
    const names = namesOf(failed.map(({ stage }) => stage));
    text.push(`FAILED, with logs in ${logFolder}; repeat with: .ci/run --seed ${seed} ${names}`);
  }
  text.push(`seed ${seed}, ${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`);
  text.push(`${results.length - failed.length} passed, ${failed.length} failed`);
  return text.join('\n');
}
