import { useRef, useState } from 'preact/hooks';
import { Timestamp, timeText } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import type { Bucket } from './use-search.ts';

interface TimeHistogramProps {
  readonly buckets: readonly Bucket[];
  readonly interval: string;
  readonly onZoom: (fromMs: number, toMs: number) => void;
}

const HEIGHT = 60;
/** With fewer buckets, the bars do not get wider. */
const SLOTS_MIN = 30;

/** Matches over time. Dragging over it chooses a part; so does a click on a bar. */
export function TimeHistogram({ buckets, interval, onZoom }: TimeHistogramProps) {
  const box = useRef<SVGSVGElement>(null);
  const [selected, setSelected] = useState<readonly [number, number]>();
  const starts = buckets.map(({ key }) => Number(key));
  const [startMs] = starts;
  // A single bar says no more than the number of matches.
  if (startMs === undefined || starts.length < 2) return null;
  const stepMs = Math.max(1_000, ...starts.slice(1).map((start, at) => start - starts[at]!));
  const count = buckets.length;
  const width = 0.84 * Math.min(1, count / SLOTS_MIN);
  const highest = Math.max(...buckets.map(({ doc_count }) => doc_count));
  const barAt = (event: PointerEvent): number => {
    const area = box.current!.getBoundingClientRect();
    return Math.min(count - 1, Math.max(0, Math.floor(((event.clientX - area.left) / area.width) * count)));
  };
  const [from, to] = selected === undefined ? [0, -1] : [Math.min(...selected), Math.max(...selected)];
  const finish = (): void => {
    if (selected === undefined) return;
    setSelected(undefined);
    // Months differ in length, and the last bar ends where the longest would.
    onZoom(starts[from]!, starts[to + 1] ?? starts[to]! + stepMs);
  };
  return (
    <figure class="time-histogram">
      <svg
        ref={box}
        role="img"
        aria-label={`Matches over time, each bar ${interval}, up to ${formatCount(highest)}`}
        viewBox={`0 0 ${count} ${HEIGHT}`}
        preserveAspectRatio="none"
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          const bar = barAt(event);
          setSelected([bar, bar]);
        }}
        onPointerMove={(event) => {
          if (selected !== undefined) setSelected([selected[0], barAt(event)]);
        }}
        onPointerUp={finish}
        onPointerCancel={() => setSelected(undefined)}
      >
        {buckets.map(({ key, doc_count }, index) => {
          const height = doc_count === 0 ? 0 : Math.max(2, (doc_count / highest) * HEIGHT);
          const isSelected = index >= from && index <= to;
          return (
            <g key={key} class={isSelected ? 'selected' : ''}>
              <rect class="space" x={index} y={0} width={1} height={HEIGHT} />
              <rect class="bar" x={index + (1 - width) / 2} y={HEIGHT - height} width={width} height={height} />
              <title>{`${timeText(Number(key))}: ${formatCount(doc_count)}`}</title>
            </g>
          );
        })}
      </svg>
      <figcaption>
        <Timestamp ms={startMs} />
        <span>each bar {interval} · drag to zoom</span>
        <Timestamp ms={starts.at(-1)! + stepMs} />
      </figcaption>
    </figure>
  );
}
