import { createHash } from 'node:crypto';
import type { Stage } from './stages.ts';

/** Time that a default run may plan for. The rest of its 35 minutes is for stages that take longer than usual. */
export const BUDGET_SECONDS = 32 * 60;
/** A background stage gets only the CPU time that the others leave, so it takes this many times its usual duration. */
const BACKGROUND_SLOWDOWN = 1.6;

export interface Plan {
  /** Stages that run however long they take. */
  readonly required: readonly Stage[];
  /** Stages that run unless time runs out, the most relevant first. */
  readonly optional: readonly Stage[];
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
 * Plans a default run: the required stages, then those that the change concerns, as many as fit. `changedLines` is
 * undefined if the change is unknown; then it concerns every stage.
 */
export function planFor(
  stages: readonly Stage[],
  changedLines: ReadonlyMap<string, number> | undefined,
  seed: number,
): Plan {
  const required = stages.filter(({ when }) => when === 'quick' || when === 'always');
  // The random factor gives every stage its turn, also when each change is large.
  const concerned = stages
    .map((stage) => ({ stage, weight: linesFor(stage, changedLines) * draw(seed, stage.name) }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight);
  const optional: Stage[] = [];
  const deferred: Stage[] = [];
  for (const { stage } of concerned)
    (durationOf([...required, ...optional, stage]) <= BUDGET_SECONDS ? optional : deferred).push(stage);
  return { required, optional, deferred };
}

/** An optional stage starts only if it and the unfinished required stages fit into the budget at the speed so far. */
export function shouldStart(
  stage: Stage,
  plan: Plan,
  finished: readonly { readonly stage: Stage; readonly seconds: number }[],
  elapsedSeconds: number,
): boolean {
  if (plan.required.includes(stage)) return true;
  const done = finished.map((result) => result.stage);
  // Only the foreground shows the machine's speed: the setup slows `test` down, and the background yields to the rest.
  const { foreground } = lanesOf([...plan.required, ...plan.optional].filter((each) => done.includes(each)));
  const measured = finished.filter((result) => foreground.includes(result.stage));
  const actual = measured.reduce((sum, { seconds }) => sum + seconds, 0);
  const slowness = Math.max(1, actual / Math.max(1, durationOf(foreground)));
  const unfinished = plan.required.filter((each) => !done.includes(each));
  return elapsedSeconds + durationOf([...unfinished, stage]) * slowness <= BUDGET_SECONDS;
}

function linesFor({ when }: Stage, changedLines: ReadonlyMap<string, number> | undefined): number {
  if (typeof when === 'string') return 0;
  if (changedLines === undefined) return 1;
  let lines = 0;
  for (const [file, count] of changedLines) if (when.some((path) => file.startsWith(path))) lines += count;
  return lines;
}

/** A number in (0, 1] that follows from the seed and the name. */
function draw(seed: number, name: string): number {
  return (createHash('sha256').update(`${seed} ${name}`).digest().readUInt16BE() + 1) / 2 ** 16;
}
