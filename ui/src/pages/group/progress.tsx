import { Chart } from '../../components/chart.tsx';
import { Stats } from '../../components/index.ts';
import { formatCount, formatDuration, formatRate } from '../../format.ts';
import { useLoad } from '../../load.ts';
import type { GroupDetails } from './types.ts';
import { agoText, lagText, trendText } from './words.tsx';

const EVERY_MS = 10_000;

interface LagAnswer {
  readonly times: readonly number[];
  readonly lag: readonly number[];
  readonly read: readonly (number | null)[];
  readonly written: readonly (number | null)[];
  readonly partitions: readonly { readonly partition: string; readonly lag: readonly (number | null)[] }[];
}

/** How far behind the group is, and whether that gets better. */
export function LagStats({ group }: { group: GroupDetails }) {
  const { totalLag, oldestMs, takenMs, lagPerSecond, readPerSecond, writtenPerSecond, catchUpMs } = group;
  const letters = group.share?.deadLetters;
  return (
    <Stats
      items={[
        ['Lag', lagText(totalLag, group.unknownLagCount)],
        ['Oldest unread record', totalLag === 0 ? '–' : agoText(oldestMs, takenMs)],
        ['Trend', totalLag === null ? '–' : trendText(lagPerSecond) || 'measuring…'],
        ['Caught up in', totalLag === null ? '–' : catchUpText(catchUpMs)],
        ['Read/s', formatRate(readPerSecond)],
        ['Written/s', formatRate(writtenPerSecond)],
        ...(letters
          ? [['Dead letters', `${formatCount(letters.count)}${letters.isComplete ? '' : '+'}`] as const]
          : []),
      ]}
    />
  );
}

function catchUpText(ms: number | null): string {
  if (ms === null) return 'measuring…';
  if (ms === 0) return 'no lag';
  return ms < 0 ? 'not at this rate' : formatDuration(ms);
}

/** Charts of the group's last hour. */
export function LagCharts({ group }: { group: string }) {
  const { data } = useLoad<LagAnswer>(`_api/groups/${encodeURIComponent(group)}/lag`, { everyMs: EVERY_MS });
  const { times = [], lag = [], read = [], written = [], partitions = [] } = data ?? {};
  const lines = partitions.length > 1 ? partitions : [];
  if (![...lag, ...read, ...written].some(Boolean))
    return data === undefined ? null : (
      <p class="hint no-charts">No lag or traffic has been recorded in the last hour.</p>
    );
  return (
    <>
      <div class="charts lag-charts">
        <Chart
          label="Lag"
          times={times}
          series={[{ name: 'all', values: lag }, ...lines.map((each) => ({ name: each.partition, values: each.lag }))]}
          format={(value) => formatCount(Math.round(value))}
        />
        <Chart
          label="Records per second"
          times={times}
          series={[
            { name: 'read', values: read },
            { name: 'written', values: written },
          ]}
          format={formatRate}
        />
      </div>
      {lines.length > 0 && <p class="hint">Single partitions are sampled from the first look at this page on.</p>}
    </>
  );
}
