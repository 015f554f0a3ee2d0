import { type Check, isRequired } from './check.ts';
import { recordedSecondsOf, secondsOf } from './durations.ts';
import type { Verdict } from './records.ts';
import { CLIENTS } from './suites/shared.ts';

/** A default run starts no optional check that would end later. Three of its 20 minutes are left for those that are late. */
export const BUDGET_SECONDS = 17 * 60;
/** What the first installation of all clients, or of one other step of compat/setup.sh, adds to a run. */
const INSTALL_SECONDS = 180;
/** These steps compile a large Go program. */
const COMPILING_STEPS = ['s3', 'shippers'];
const COMPILE_SECONDS = 360;

export interface Plan {
  /** Checks that run, however long they take. */
  readonly required: readonly Check[];
  /** Checks that run in the remaining time. */
  readonly optional: readonly Check[];
  readonly deferred: readonly Check[];
}

/** What a plan depends on. */
export interface Machine {
  readonly verdicts: Readonly<Partial<Record<string, Verdict>>>;
  /** Whether a step of compat/setup.sh was done before. */
  readonly isInstalled: (step: string) => boolean;
}

export function lanesOf(checks: readonly Check[]): Record<'first' | 'alone' | 'foreground' | 'background', Check[]> {
  return {
    first: [],
    alone: [],
    foreground: [],
    background: [],
    ...Object.groupBy(checks, ({ lane }) => lane ?? 'foreground'),
  };
}

export function needsOf(checks: readonly Check[]): string[] {
  return [...new Set(checks.flatMap(({ needs }) => needs ?? []))];
}

/** Duration of a run of these checks, with the build and with what the machine has yet to install. */
export function durationOf(checks: readonly Check[], { isInstalled }: Machine): number {
  const { first, alone, foreground, background } = lanesOf(checks);
  const missing = new Set(
    needsOf(checks).flatMap((step) => (isInstalled(step) ? [] : CLIENTS.includes(step) ? 'clients' : step)),
  );
  const installing = missing
    .values()
    .reduce((sum, step) => sum + (COMPILING_STEPS.includes(step) ? COMPILE_SECONDS : INSTALL_SECONDS), 0);
  const before = secondsOf('build') + installing + recordedSecondsOf([...first, ...alone]);
  return before + Math.max(recordedSecondsOf(foreground), recordedSecondsOf(background));
}

export function planEach(checks: readonly Check[]): Plan {
  return { required: checks, optional: [], deferred: [] };
}

/** The required checks, and then each other one that still fits into `seconds`: first a failed one, then the oldest pass. */
export function planWithin(seconds: number, checks: readonly Check[], machine: Machine): Plan {
  const passedMs = ({ name }: Check): number => {
    const verdict = machine.verdicts[name];
    return verdict?.isPassed === false ? -1 : (verdict?.atMs ?? 0);
  };
  const required = checks.filter(isRequired);
  const optional: Check[] = [];
  for (const check of checks.filter(({ when }) => when === undefined).sort((a, b) => passedMs(a) - passedMs(b)))
    if (durationOf([...required, ...optional, check], machine) <= seconds) optional.push(check);
  return { required, optional, deferred: checks.filter((check) => !isRequired(check) && !optional.includes(check)) };
}
