import { readFileSync, writeFileSync } from 'node:fs';
import type { Check } from './check.ts';
import type { Verdict } from './records.ts';

const FILE = new URL('durations.json', import.meta.url);
/** For a check that was never measured. */
const UNKNOWN_SECONDS = 300;

const DURATIONS: Readonly<Record<string, number>> = JSON.parse(readFileSync(FILE, 'utf8'));

/**
 * The duration of a check on two idle cores. Plans do not use this machine's last duration: after one run on a busy
 * machine, the check might never fit again.
 */
export function secondsOf(name: string): number {
  return DURATIONS[name] ?? UNKNOWN_SECONDS;
}

export function recordedSecondsOf(checks: readonly Check[]): number {
  return checks.reduce((total, { name }) => total + secondsOf(name), 0);
}

/** Writes the duration of the last pass of each check to durations.json. Returns the names that have no pass. */
export function saveDurations(
  names: readonly string[],
  verdicts: Readonly<Partial<Record<string, Verdict>>>,
): string[] {
  const measured = (name: string): number | undefined =>
    verdicts[name]?.isPassed ? verdicts[name].seconds : undefined;
  const entries = names.map((name) => [name, measured(name) ?? secondsOf(name)]);
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
  return names.filter((name) => measured(name) === undefined);
}
