import { useMemo } from 'preact/hooks';
import { Chart } from '../../components/chart.tsx';
import { formatCounted } from '../../format.ts';
import { axisText, barText } from './numbers.ts';
import type { Run } from './run.ts';
import { categories, type Series, timeCharts } from './series.ts';

/** Lines for a result over time, bars for one by category, and nothing for others. */
export function ResultCharts({ run }: { run: Run }) {
  const [lines, bars] = useMemo(() => [timeCharts(run), categories(run)] as const, [run.rows]);
  if (lines === undefined && bars === undefined) return null;
  return (
    <div class="sql-charts">
      {lines?.charts.map((series) => {
        const label = `${lines.measure ?? series.map(({ name }) => name).join(', ')} over time`;
        return <Chart key={label} label={label} times={lines.times} series={series} format={axisText} spanMs={0} />;
      })}
      {bars?.series.map((series) => (
        <Bars key={series.name} by={bars.by} labels={bars.labels} series={series} total={run.rows.length} />
      ))}
    </div>
  );
}

function Bars(props: { by: string; labels: readonly string[]; series: Series; total: number }) {
  const { by, labels, total } = props;
  const { name, values } = props.series;
  const known = values.map((value) => value ?? 0);
  const [low, high] = [Math.min(0, ...known), Math.max(0, ...known)];
  const percent = (value: number): string => `${(100 * value) / (high - low || 1)}%`;
  return (
    <figure class="chart">
      <figcaption>
        {name} by {by}
        {total > labels.length && `, the first ${labels.length} of ${formatCounted(total, 'row')}`}
      </figcaption>
      <ul class="bars">
        {values.map((value, index) => (
          <li key={labels[index]}>
            <span title={labels[index]}>{labels[index]}</span>
            <div>
              <i style={{ marginLeft: percent(Math.min(0, value ?? 0) - low), width: percent(Math.abs(value ?? 0)) }} />
            </div>
            <b>{value === null ? 'NULL' : barText(value)}</b>
          </li>
        ))}
      </ul>
    </figure>
  );
}
