import type { Check } from './check.ts';

/** Time that a default run may plan for. The rest of its 35 minutes is for checks that take longer than usual. */
export const BUDGET_SECONDS = 32 * 60;
/** A background check gets only the CPU time that the others leave, so it takes this many times its usual duration. */
const BACKGROUND_SLOWDOWN = 1.6;

export interface Plan {
  /** Checks that run, however long they take. */
  readonly checks: readonly Check[];
  /** Checks that the change concerns, but that do not fit. */
  readonly deferred: readonly Check[];
}

function expectedSeconds(check: Check): number {
  return check.lane === 'background' ? check.seconds * BACKGROUND_SLOWDOWN : check.seconds;
}

/** Duration of a run of these checks. The background starts after `basics/test` and the checks that run alone. */
export function durationOf(checks: readonly Check[]): number {
  const sum = (some: readonly Check[]): number => some.reduce((total, check) => total + expectedSeconds(check), 0);
  const { first, foreground, background } = lanesOf(checks);
  return sum(first) + Math.max(sum(foreground), sum(background));
}

export function lanesOf(checks: readonly Check[]): Record<'first' | 'foreground' | 'background', Check[]> {
  const isFirst = ({ name, lane }: Check): boolean => name === 'basics/test' || lane === 'alone';
  return {
    first: checks.filter(isFirst),
    foreground: checks.filter((check) => !isFirst(check) && check.lane === undefined),
    background: checks.filter(({ lane }) => lane === 'background'),
  };
}

/**
 * Plans a default run: the checks of every run, the required ones that the change concerns, and then each other
 * concerned one that still fits, in the order of `checks`. The plan depends only on which files have changed, so neither
 * chance nor the machine's speed decides what is checked. `changedFiles` is undefined if the change is unknown; then
 * it concerns every check.
 */
export function planFor(checks: readonly Check[], changedFiles: readonly string[] | undefined): Plan {
  const concerned = checks.filter((check) => isConcerned(check, changedFiles));
  const chosen = [
    ...checks.filter(({ when }) => when === 'quick' || when === 'always'),
    ...concerned.filter(({ isRequired }) => isRequired),
  ];
  const deferred: Check[] = [];
  for (const check of concerned.filter(({ isRequired }) => !isRequired))
    (durationOf([...chosen, check]) <= BUDGET_SECONDS ? chosen : deferred).push(check);
  return { checks: checks.filter((check) => chosen.includes(check)), deferred };
}

function isConcerned({ when }: Check, changedFiles: readonly string[] | undefined): boolean {
  if (typeof when === 'string') return false;
  return changedFiles?.some((file) => when.some((path) => file.startsWith(path))) ?? true;
}
