import type { Stage } from './stages.ts';

/** Time that a default run may plan for. The rest of its 35 minutes is for stages that take longer than usual. */
export const BUDGET_SECONDS = 32 * 60;
/** A background stage gets only the CPU time that the others leave, so it takes this many times its usual duration. */
const BACKGROUND_SLOWDOWN = 1.6;

export interface Plan {
  /** Stages that run, however long they take. */
  readonly stages: readonly Stage[];
  /** Stages that the change concerns, but that do not fit. */
  readonly deferred: readonly Stage[];
}

function expectedSeconds(stage: Stage): number {
  return stage.lane === 'background' ? stage.seconds * BACKGROUND_SLOWDOWN : stage.seconds;
}

/** Duration of a run of these stages. The background starts after `test` and the stages that run alone. */
export function durationOf(stages: readonly Stage[]): number {
  const sum = (some: readonly Stage[]): number => some.reduce((total, stage) => total + expectedSeconds(stage), 0);
  const { first, foreground, background } = lanesOf(stages);
  return sum(first) + Math.max(sum(foreground), sum(background));
}

export function lanesOf(stages: readonly Stage[]): Record<'first' | 'foreground' | 'background', Stage[]> {
  const isFirst = ({ name, lane }: Stage): boolean => name === 'test' || lane === 'alone';
  return {
    first: stages.filter(isFirst),
    foreground: stages.filter((stage) => !isFirst(stage) && stage.lane === undefined),
    background: stages.filter(({ lane }) => lane === 'background'),
  };
}

/**
 * Plans a default run: the stages of every run, the required ones that the change concerns, and then as many other
 * concerned ones as fit, those with the most changed lines first. The plan depends on nothing but the change, so neither
 * chance nor the machine's speed decides what is checked. `changedLines` is undefined if the change is unknown; then
 * it concerns every stage.
 */
export function planFor(stages: readonly Stage[], changedLines: ReadonlyMap<string, number> | undefined): Plan {
  const lines = (stage: Stage): number => linesFor(stage, changedLines);
  const concerned = stages.filter((stage) => lines(stage) > 0).sort((a, b) => lines(b) - lines(a));
  const chosen = [
    ...stages.filter(({ when }) => when === 'quick' || when === 'always'),
    ...concerned.filter(({ isRequired }) => isRequired),
  ];
  const deferred: Stage[] = [];
  for (const stage of concerned.filter(({ isRequired }) => !isRequired))
    (durationOf([...chosen, stage]) <= BUDGET_SECONDS ? chosen : deferred).push(stage);
  return { stages: stages.filter((stage) => chosen.includes(stage)), deferred };
}

function linesFor({ when }: Stage, changedLines: ReadonlyMap<string, number> | undefined): number {
  if (typeof when === 'string') return 0;
  if (changedLines === undefined) return 1;
  let lines = 0;
  for (const [file, count] of changedLines) if (when.some((path) => file.startsWith(path))) lines += count;
  return lines;
}
