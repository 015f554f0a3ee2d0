/** Formats results for the terminal, with targets. */
import type { BrokerKind } from '../../test/support/system/broker.ts';
import { median } from '../metrics.ts';
import type { Results, ScenarioResult } from './results.ts';
import type { Series } from './rounds.ts';
import { type Metric, type Scenario, scenarios, type Target } from './scenarios.ts';

export const KINDS: readonly BrokerKind[] = ['chronik', 'kafka'];
export const BROKER_NAMES: Readonly<Record<BrokerKind, string>> = { chronik: 'Chronik', kafka: 'Kafka' };
const FIGURE_NAMES: Readonly<Record<string, string>> = { cpu: 'CPU', p999: 'p99.9' };

function show(value: number, digits: number): string {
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

export function roundsBehind(series: Series | undefined): number {
  return series?.measured.filter((figures) => 'behind' in figures).length ?? 0;
}

export function showFigure(series: Series | undefined, figure: string, { digits }: Metric): string {
  const behind = roundsBehind(series);
  if (behind > 0) return `fell behind in ${behind} of ${series!.measured.length} rounds`;
  return showValues(valuesOf(series, figure), digits);
}

/** A sentence for each broker whose warm-up a cap has ended. */
export function unsettledNotes(title: string, { brokers }: ScenarioResult): string[] {
  return KINDS.flatMap((kind) => {
    const series = brokers[kind];
    if (series?.unsettled === undefined) return [];
    if (series.warmUp.length === 0) return [`${title}: ${BROKER_NAMES[kind]} was not warmed up.`];
    const figures = series.unsettled.figures.map((name) => FIGURE_NAMES[name] ?? name).join(' and ');
    const cap = series.unsettled.cap === 'time' ? 'time limit' : 'limit of rounds';
    const compiler = median(valuesOf(series, 'compiler'));
    const compiling = Number.isNaN(compiler) ? '' : ` Compiling took ${show(100 * compiler, 0)} % of its CPU.`;
    return `${title}: ${BROKER_NAMES[kind]}'s ${figures} had not settled when the warm-up reached its ${cap}, after ${series.warmUp.length} rounds.${compiling}`;
  });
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

export function textReport(
  results: Results,
  shown: readonly Pick<Scenario, 'name' | 'metrics' | 'settles'>[] = scenarios,
): string {
  const rows = [['scenario', 'figure', 'Chronik', 'Kafka', 'ratio', 'target', '']];
  const notes: string[] = [];
  for (const { name, metrics, settles } of shown) {
    const result = results[name];
    if (result === undefined) continue;
    if (result.error !== undefined) {
      notes.push(`${name} FAILED: ${result.error}`);
      continue;
    }
    const { brokers } = result;
    for (const [figure, metric] of Object.entries(metrics)) {
      const [chronik, kafka] = KINDS.map((kind) => median(valuesOf(brokers[kind], figure))) as [number, number];
      const [target, verdict] = judge(metric.target, chronik, chronik / kafka);
      rows.push([
        name,
        `${FIGURE_NAMES[figure] ?? figure}, ${metric.unit}`,
        ...KINDS.map((kind) => showFigure(brokers[kind], figure, metric)),
        show(chronik / kafka, 2),
        target,
        target !== '' && roundsBehind(brokers.chronik) > 0 ? 'missed' : verdict,
      ]);
    }
    if (settles.length > 0)
      rows.push([name, 'warm-up rounds', ...KINDS.map((kind) => `${brokers[kind]?.warmUp.length ?? '-'}`), '', '', '']);
    notes.push(...unsettledNotes(name, result));
  }
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const lines = rows.map((row) =>
    row.map((cell, column) => cell[column >= 2 && column < 6 ? 'padStart' : 'padEnd'](widths[column]!)).join('  '),
  );
  return [...lines, '', ...notes].map((line) => line.trimEnd()).join('\n');
}
