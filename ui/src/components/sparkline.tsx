import { useState } from 'preact/hooks';
import { timeZone } from '../preferences.ts';

interface SparklineProps {
  /** The chart's description, for screen readers. */
  readonly label: string;
  readonly times: readonly number[];
  readonly values: readonly number[];
  readonly format: (value: number) => string;
}

const WIDTH = 240;
const HEIGHT = 36;

/** Hours and minutes in the chosen zone. */
function clockTime(ms: number): string {
  const date = new Date(ms);
  return timeZone.value === 'utc' ? date.toISOString().slice(11, 16) : date.toTimeString().slice(0, 5);
}

/** A small chart of counts, without axes, with their sum. The bar under the mouse tells its time and value. */
export function Sparkline({ label, times, values, format }: SparklineProps) {
  const [chosen, setChosen] = useState<number>();
  const most = Math.max(...values, 0);
  const step = WIDTH / Math.max(1, values.length);
  const at = chosen === undefined ? undefined : Math.min(values.length - 1, chosen);
  const text =
    at === undefined
      ? format(values.reduce((sum, value) => sum + value, 0))
      : `${clockTime(times[at]!)}: ${format(values[at]!)}`;
  return (
    <figure class="sparkline">
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${label}: ${text}`}
        onMouseMove={({ offsetX, currentTarget }) =>
          setChosen(Math.max(0, Math.floor((offsetX / currentTarget.clientWidth) * values.length)))
        }
        onMouseLeave={() => setChosen(undefined)}
      >
        {values.map((value, index) => {
          const height = most === 0 || value === 0 ? 1 : Math.max(2, (value / most) * HEIGHT);
          return (
            <rect
              key={times[index]}
              x={index * step}
              y={HEIGHT - height}
              width={Math.max(1, step - 1)}
              height={height}
              class={index === at ? 'chosen' : ''}
            />
          );
        })}
      </svg>
      <figcaption>
        <span>{label}</span>
        <span>{text}</span>
      </figcaption>
    </figure>
  );
}
