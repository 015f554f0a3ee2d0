import { Badge, type Column } from '../../components/index.ts';
import { formatCount, formatDuration } from '../../format.ts';
import type { Figures } from './types.ts';

/** The link's state, with the number of stopped and waiting partitions. */
export function State({ of: { state, stopped, waiting } }: { of: Figures }) {
  const isWell = stopped + waiting === 0 && (state === 'copying' || state === 'promoted');
  return (
    <span class="link-state">
      <Badge tone={isWell ? 'good' : state === 'paused' ? 'warn' : 'plain'}>{state}</Badge>
      {stopped > 0 && <Badge tone="bad">{formatCount(stopped)} stopped</Badge>}
      {waiting > 0 && <Badge tone="warn">{formatCount(waiting)} waiting</Badge>}
    </span>
  );
}

export function Progress({ of: { progress } }: { of: Figures }) {
  if (progress === null) return <>–</>;
  const percent = Math.floor(progress * 100);
  return (
    <span class="disk">
      <span class="meter" aria-hidden="true">
        <span style={{ width: `${percent}%` }} />
      </span>
      {percent} %
    </span>
  );
}

export function lagTime({ state, lagMs }: Figures): string {
  return state === 'promoted' || state === 'failed over' ? '–' : formatDuration(lagMs);
}

/** `isSorted`: whether the server sorts the rows. */
export function figureColumns(isSorted: boolean): Column<Figures>[] {
  const by = (sort: string) => (isSorted ? { sort } : {});
  return [
    { title: 'Copied', ...by('progress'), isMinor: true, cell: (row) => <Progress of={row} /> },
    {
      title: 'Lag',
      ...by('lagRecords'),
      isNumber: true,
      hint: 'Records that the source had when it was last read, and the copy lacks.',
      cell: ({ lagRecords }) => formatCount(lagRecords),
    },
    {
      title: 'Lag in time',
      ...by('lagMs'),
      isNumber: true,
      isMinor: true,
      hint: 'Time since the copy was last known to have everything.',
      cell: lagTime,
    },
  ];
}
