import type { Figures } from '../metrics.ts';
import { unsettledFigures } from './settling.ts';

/** The rounds of one broker under one load. */
export interface Series {
  readonly warmUp: Figures[];
  readonly measured: Figures[];
  /** Present if a cap ended the warm-up. */
  unsettled?: { readonly figures: readonly string[]; readonly cap: 'rounds' | 'time' };
}

/** A load of one broker that is repeated until it has settled. */
export interface Exercise {
  /** The figures that must stop improving. */
  readonly settles: readonly string[];
  readonly roundsMax: number;
  readonly round: (label: string) => Promise<Figures>;
}

/** Rounds that the rule needs to say anything. The time limit does not cut them. */
const WARM_UP_ROUNDS_MIN = 6;

/** Runs the exercises in turn, each until it has settled or a cap is reached. Returns a series for each. */
export async function warmUp(exercises: readonly Exercise[], isLate: () => boolean): Promise<Series[]> {
  const all = exercises.map((exercise) => ({ ...exercise, series: { warmUp: [], measured: [] } as Series }));
  const cold = new Set(all);
  while (cold.size > 0) {
    for (const exercise of cold) {
      const { settles, roundsMax, round, series } = exercise;
      const figures = unsettledFigures(series.warmUp, settles);
      const done = series.warmUp.length;
      if (figures.length > 0 && done >= roundsMax) series.unsettled = { figures, cap: 'rounds' };
      else if (figures.length > 0 && done >= WARM_UP_ROUNDS_MIN && isLate())
        series.unsettled = { figures, cap: 'time' };
      if (figures.length === 0 || series.unsettled !== undefined) cold.delete(exercise);
      else series.warmUp.push(await round(`warm-up ${done + 1}`));
    }
  }
  return all.map(({ series }) => series);
}

/** Returns the rounds of each side. No side always finds the machine as the same other one has left it. */
export async function takeTurns<Side>(
  sides: readonly Side[],
  rounds: number,
  round: (side: Side, label: string) => Promise<Figures>,
): Promise<Figures[][]> {
  const all = sides.map((side) => ({ side, measured: [] as Figures[] }));
  for (let number = 1; number <= rounds; number++) {
    for (const { side, measured } of number % 2 === 1 ? all : all.toReversed())
      measured.push(await round(side, `round ${number} of ${rounds}`));
  }
  return all.map(({ measured }) => measured);
}
