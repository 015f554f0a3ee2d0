import { type Check, UNIT_TESTS } from './check.ts';
import { recordedSecondsOf, secondsOf } from './durations.ts';
import type { Inputs } from './inputs.ts';
import type { Pass, Records } from './records.ts';
import { CLIENTS } from './suites/shared.ts';

/** A default run starts no optional check that would end later than this. */
export const LIMIT_SECONDS = 20 * 60;
/** The time that it plans for. The rest is for checks that take longer than recorded. */
export const BUDGET_SECONDS = 18 * 60;
/** What the first installation of all clients, or of one other step of compat/setup.sh, adds to a run. */
const INSTALL_SECONDS = 180;
/** A change of a check's own paths counts as this many deferrals. */
const CONCERN_DEFERRALS = 10;

export interface Plan {
  /** Checks that run, however long they take. */
  readonly required: readonly Check[];
  /** Checks that run in the remaining time, the most urgent first. */
  readonly optional: readonly Check[];
  readonly deferred: readonly Check[];
  readonly reused: ReadonlyMap<Check, Pass>;
}

export interface Situation {
  readonly inputs: Pick<Inputs, 'of'>;
  readonly records: Records;
  /** Ignores all recorded passes. */
  readonly isFresh?: boolean;
  /** The seed that a pass must have had, if it matters. */
  readonly seed?: number | undefined;
}

export function lanesOf(checks: readonly Check[]): Record<'first' | 'alone' | 'foreground' | 'background', Check[]> {
  const inLane = (wanted: Check['lane']): Check[] =>
    checks.filter(({ name, lane }) => name !== UNIT_TESTS && lane === wanted);
  return {
    first: checks.filter(({ name }) => name === UNIT_TESTS),
    alone: inLane('alone'),
    foreground: inLane(undefined),
    background: inLane('background'),
  };
}

export function needsOf(checks: readonly Check[]): string[] {
  return [...new Set(checks.flatMap(({ needs }) => needs ?? []))];
}

/** Duration of a run of these checks, with the build and with what this machine has yet to install. */
export function durationOf(checks: readonly Check[], records: Records): number {
  const { first, alone, foreground, background } = lanesOf(checks);
  const missing = needsOf(checks).filter((step) => !records.isInstalled(step));
  const installations = new Set(missing.map((step) => (CLIENTS.includes(step) ? 'clients' : step))).size;
  const before = secondsOf('build') + installations * INSTALL_SECONDS + recordedSecondsOf([...first, ...alone]);
  return before + Math.max(recordedSecondsOf(foreground), recordedSecondsOf(background));
}

/** Plans to run each check that has no pass for its inputs. */
export function planAll(checks: readonly Check[], { inputs, records, isFresh, seed }: Situation): Plan {
  const reused = new Map<Check, Pass>();
  for (const check of isFresh ? [] : checks.filter(({ name }) => name !== UNIT_TESTS)) {
    const pass = records.passFor(check, inputs.of(check), seed);
    if (pass !== undefined) reused.set(check, pass);
  }
  return { required: checks.filter((check) => !reused.has(check)), optional: [], deferred: [], reused };
}

/**
 * Plans a default run: the required checks, and then each other one that still fits into `seconds`. One that has failed
 * comes first, then urgent ones whose paths have changed, then those that were deferred most often. Among equals, the
 * order of `checks` decides.
 */
export function planWithin(seconds: number, checks: readonly Check[], situation: Situation): Plan {
  const { inputs, records, isFresh } = situation;
  const { required: due, reused } = planAll(checks, situation);
  const isConcerned = (check: Check): boolean => {
    const { concerns } = inputs.of(check);
    return isFresh || !records.of(check.name).passes.some((pass) => pass.concerns === concerns);
  };
  const urgencyOf = (check: Check): number => {
    const { failure, deferrals } = records.of(check.name);
    if (failure !== undefined) return Number.MAX_VALUE;
    if (!isConcerned(check)) return deferrals;
    return check.isUrgent ? Number.MAX_SAFE_INTEGER : deferrals + CONCERN_DEFERRALS;
  };
  const required = due.filter(({ when }) => when === 'quick' || when === 'always');
  const others = due.filter((check) => !required.includes(check) && check.when !== 'all');
  const optional: Check[] = [];
  const urgencies = new Map(others.map((check) => [check, urgencyOf(check)]));
  for (const check of others.toSorted((a, b) => urgencies.get(b)! - urgencies.get(a)!))
    if (durationOf([...required, ...optional, check], records) <= seconds) optional.push(check);
  return { required, optional, deferred: due.filter((check) => ![...required, ...optional].includes(check)), reused };
}
