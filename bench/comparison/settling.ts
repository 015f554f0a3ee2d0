import { type Figures, median } from '../metrics.ts';

const WINDOW = 3;
/** Changes below this share of a figure count as none. */
const RESOLUTION = 0.03;
/** A wider spread comes from a step or a stall, and must not excuse an improvement of its size. */
const SPREAD_MAX = 0.15;
/** A JVM that compiles with more of its CPU than this is on a plateau at best. */
export const COMPILER_SHARE_MAX = 0.1;

/**
 * Whether a cost (lower is better) has stopped falling: the last three rounds improve on the three before them by no more than their
 * own spread. Three rounds that fall one after the other never count, because their spread is the improvement itself.
 */
export function hasStoppedFalling(costs: readonly number[]): boolean {
  const both = costs.slice(-2 * WINDOW);
  if (both.length < 2 * WINDOW || !both.every(Number.isFinite)) return false;
  const last = both.slice(WINDOW);
  const level = median(last);
  const spread = Math.max(...last) - Math.min(...last);
  const isFalling = last.every((cost, round) => round === 0 || cost < last[round - 1]!);
  if (isFalling && spread > RESOLUTION * level) return false;
  // The spread of a series that falls in steps is its trend. Noise also goes up.
  const setback = Math.max(...both.slice(1).map((cost, round) => cost - both[round]!));
  const gain = median(both.slice(0, WINDOW)) - level;
  return gain <= Math.max(RESOLUTION * level, Math.min(spread, setback, SPREAD_MAX * level));
}

/** The figures among `names` that may still improve. A round that lacks one, having fallen behind its rate, is not warm. */
export function unsettledFigures(rounds: readonly Figures[], names: readonly string[]): string[] {
  const isCompiling = median(rounds.slice(-WINDOW).map(({ compiler = 0 }) => compiler)) > COMPILER_SHARE_MAX;
  return names.filter((name) => {
    if (name === 'cpu' && isCompiling) return true;
    const values = rounds.map((figures) => figures[name] ?? Number.NaN);
    return !hasStoppedFalling(name === 'throughput' ? values.map((value) => 1 / value) : values);
  });
}
