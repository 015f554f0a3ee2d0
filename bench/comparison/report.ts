/** Formats results for the terminal, with targets. */
import { median } from '../metrics.ts';
import type { Results } from './results.ts';
import type { Series } from './rounds.ts';
import type { Metric, Scenario, Target } from './scenarios.ts';
import { COMPILER_SHARE_MAX } from './settling.ts';
import { SIDE_NAMES } from './sides.ts';

const FIGURE_NAMES: Readonly<Record<string, string>> = { cpu: 'CPU', p999: 'p99.9' };

export function show(value: number, digits: number): string {
  if (!Number.isFinite(value)) return '-';
  return value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

/** The median, and after several rounds the lowest and the highest figure. */
export function showValues(values: readonly number[], digits: number): string {
  const middle = show(median(values), digits);
  if (values.length < 2 || middle === '-') return middle;
  return `${middle} (${show(Math.min(...values), digits)}–${show(Math.max(...values), digits)})`;
}

/** Empty unless every measured round has the figure: a median of the good rounds alone would flatter. */
export function valuesOf(series: Series | undefined, figure: string): number[] {
  const values = series?.measured.map((figures) => figures[figure] ?? Number.NaN) ?? [];
  return values.every(Number.isFinite) ? values : [];
}

function roundsBehind(series: Series | undefined): number {
  return series?.measured.filter((figures) => 'behind' in figures).length ?? 0;
}

export function showFigure(series: Series | undefined, figure: string, { digits }: Metric): string {
  const behind = roundsBehind(series);
  if (behind > 0) return `fell behind in ${behind} of ${series!.measured.length} rounds`;
  return showValues(valuesOf(series, figure), digits);
}

/** Undefined unless a cap has ended the warm-up, or the JVM was still compiling in the measured rounds. */
export function whyUnsettled(series: Series | undefined): string | undefined {
  if (series === undefined) return undefined;
  const { unsettled, warmUp } = series;
  const compiler = median(valuesOf(series, 'compiler'));
  const reasons: string[] = [];
  if (unsettled !== undefined) {
    const figures = unsettled.figures.map((name) => FIGURE_NAMES[name] ?? name).join(' and ');
    const cap = unsettled.cap === 'time' ? 'time limit' : 'limit of rounds';
    reasons.push(`${figures} had not settled at the warm-up's ${cap}, after ${warmUp.length} rounds`);
  }
  if (compiler > COMPILER_SHARE_MAX && warmUp.length > 0)
    reasons.push(`compiling took ${show(100 * compiler, 0)} % of its CPU`);
  return reasons.length === 0 ? undefined : reasons.join('; ');
}

function judge(target: Target | undefined, chronik: number, ratio: number): [target: string, verdict: string] {
  if (target === undefined) return ['', ''];
  const verdict = (value: number, isReached: boolean): string => {
    if (Number.isNaN(value)) return '';
    return isReached ? 'reached' : 'missed';
  };
  if ('figureAtMost' in target)
    return [`Chronik ≤ ${target.figureAtMost}`, verdict(chronik, chronik <= target.figureAtMost)];
  if ('atLeast' in target) return [`≥ ${target.atLeast}`, verdict(ratio, ratio >= target.atLeast)];
  return [`≤ ${target.atMost}`, verdict(ratio, ratio <= target.atMost)];
}

/** The ratio is Chronik's figure divided by Kafka's. */
export function textReport(results: Results, shown: readonly Pick<Scenario, 'name' | 'metrics'>[]): string {
  const present = SIDE_NAMES.filter((side) => Object.values(results).some(({ sides }) => side in sides));
  const rows = [['scenario', 'figure', ...present, 'ratio', 'target', '']];
  const notes: string[] = [];
  for (const { name, metrics } of shown) {
    const result = results[name];
    if (result === undefined) continue;
    if (result.error !== undefined) {
      notes.push(`${name} FAILED: ${result.error}`);
      continue;
    }
    const { sides } = result;
    for (const [figure, metric] of Object.entries(metrics)) {
      const chronik = median(valuesOf(sides.chronik, figure));
      const ratio = chronik / median(valuesOf(sides.kafka, figure));
      const [target, verdict] = judge(metric.target, chronik, ratio);
      rows.push([
        name,
        `${FIGURE_NAMES[figure] ?? figure}, ${metric.unit}`,
        ...present.map((side) => showFigure(sides[side], figure, metric)),
        show(ratio, 2),
        target,
        target !== '' && roundsBehind(sides.chronik) > 0 ? 'missed' : verdict,
      ]);
    }
    for (const side of present) {
      const why = whyUnsettled(sides[side]);
      if (why !== undefined) notes.push(`${name}, ${side}: ${why}`);
    }
  }
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const lines = rows.map((row) =>
    row
      .map((cell, column) => cell[column >= 2 && column < row.length - 1 ? 'padStart' : 'padEnd'](widths[column]!))
      .join('  '),
  );
  return [...lines, '', ...notes].map((line) => line.trimEnd()).join('\n');
}
