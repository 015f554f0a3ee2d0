import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { isSystemDark, theme, timeZone } from '../preferences.ts';
import { Name } from './name.tsx';

export interface Series {
  readonly name: string;
  /** One value for each time; null where there is none. */
  readonly values: readonly (number | null)[];
}

interface ChartProps {
  readonly label: string;
  /** Milliseconds since 1970, ascending. */
  readonly times: readonly number[];
  readonly series: readonly Series[];
  readonly format: (value: number) => string;
  readonly height?: number;
  /** Minimum time span in milliseconds, so that a chart with few values has room for more. */
  readonly spanMs?: number;
}

const COLOURS = ['--series-1', '--series-2', '--series-3', '--series-4', '--series-5', '--series-6'];
const AXIS_WIDTH = 58;
const SPAN_MS = 600_000;
const DAY_SECONDS = 86_400;

/** A line chart over time, starting at zero. The legend shows the latest values, or those under the mouse. */
export function Chart({ label, times, series, format, height = 160, spanMs = SPAN_MS }: ChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const [at, setAt] = useState<number>();
  const names = series.map(({ name }) => name).join('\n');
  const [colours, zone] = [`${theme.value} ${isSystemDark.value}`, timeZone.value];

  useEffect(() => {
    const element = box.current!;
    const colour = colourReader(element);
    const axis = { stroke: colour('--muted'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false } };
    const chart = new uPlot(
      {
        width: Math.max(200, element.clientWidth),
        height,
        legend: { show: false },
        cursor: { points: { size: 5 }, y: false },
        hooks: { setCursor: [({ cursor }) => setAt(cursor.idx ?? undefined)] },
        scales: {
          x: {
            range: ({ data: [known] }, min, max) => {
              // For a single sample the library would show a whole day.
              const end = known.length === 1 ? known[0]! : max;
              return [Math.min(min, end - spanMs / 1_000), Math.max(end, min + 1)];
            },
          },
          y: { range: (_, min, max) => [Math.min(0, min * 1.05), max > 0 ? max * 1.05 : min < 0 ? 0 : 4] },
        },
        axes: [
          {
            ...axis,
            size: 24,
            space: 80,
            // Before the first sample there are no times.
            values: (plot, values, _, __, step) =>
              values.map((each) => (plot.data[0].length === 0 ? '' : tick(each * 1_000, zone, step, plot))),
          },
          {
            ...axis,
            size: AXIS_WIDTH,
            values: (_, values) => values.map(format),
          },
        ],
        series: [
          {},
          ...series.map((_, index) => ({
            stroke: colour(COLOURS[index % COLOURS.length]!),
            width: 1.5,
            points: {
              fill: colour(COLOURS[index % COLOURS.length]!),
              show: () => false,
              filter: (plot: uPlot, at: number) => lonely(plot.data[at]!),
            },
          })),
        ],
      },
      [[], ...series.map(() => [])],
      element,
    );
    plot.current = chart;
    const resized = new ResizeObserver(() => chart.setSize({ width: Math.max(200, element.clientWidth), height }));
    resized.observe(element);
    return () => {
      resized.disconnect();
      chart.destroy();
    };
  }, [names, height, spanMs, colours, zone]);

  useEffect(() => {
    plot.current?.setData([times.map((ms) => ms / 1_000), ...series.map(({ values }) => [...values])]);
  }, [times, series, spanMs, colours, zone]);

  const textOf = (values: Series['values']): string => {
    const value = at === undefined ? values.findLast((each) => each !== null) : values[at];
    return value === null || value === undefined ? '–' : format(value);
  };
  return (
    <figure class="chart">
      <figcaption>
        {label}
        <span class="at">{at === undefined || times[at] === undefined ? '' : moment(times[at], zone)}</span>
      </figcaption>
      <div ref={box} aria-hidden="true" />
      <ul class="legend" aria-label={label}>
        <li class="muted">{at === undefined ? 'Latest:' : 'Then:'}</li>
        {series.map(({ name, values }, index) => (
          <li key={name}>
            <i style={{ background: `var(${COLOURS[index % COLOURS.length]})` }} />
            <Name text={name} /> <b>{textOf(values)}</b>
          </li>
        ))}
      </ul>
    </figure>
  );
}

/** Indexes of the values that a line would not show, because they are isolated or too few. */
function lonely(values: ArrayLike<number | null | undefined>): number[] {
  const known = Array.from(values).flatMap((value, index) => (value == null ? [] : [index]));
  return known.length < 3 ? known : known.filter((index) => values[index - 1] == null && values[index + 1] == null);
}

/** A canvas does not support CSS functions such as light-dark(), so the browser has to compute the colours. */
function colourReader(element: HTMLElement): (name: string) => string {
  return (name) => {
    element.style.color = `var(${name})`;
    const { color } = getComputedStyle(element);
    element.style.color = '';
    return color;
  };
}

/** Formats an axis tick just precisely enough to tell it from its neighbours, which are `step` seconds away. */
function tick(ms: number, zone: 'local' | 'utc', step: number, { scales }: uPlot): string {
  const text = moment(ms, zone);
  if (step >= 28 * DAY_SECONDS) return text.slice(0, 7);
  if (step >= DAY_SECONDS) return text.slice(5, 10);
  const hasDays = scales['x']!.max! - scales['x']!.min! > DAY_SECONDS;
  return text.slice(hasDays ? 5 : 11, step < 60 ? 19 : 16);
}

function moment(ms: number, zone: 'local' | 'utc'): string {
  const date = new Date(zone === 'utc' ? ms : ms - new Date(ms).getTimezoneOffset() * 60_000);
  return date.toISOString().slice(0, 19).replace('T', ' ');
}
