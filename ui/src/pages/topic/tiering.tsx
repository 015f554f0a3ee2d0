import type { TieringAnswer } from '../../../../src/web/console/responses.ts';
import { Age, Badge, type Column, ErrorNotice, GrantFor, Notice, Stats, Table } from '../../components/index.ts';
import { formatBytes, formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';

type Row = TieringAnswer['partitions'][number];

const MODES = { copying: 'copying', stopped: 'not copying', attached: 'attached' };

function useTiering(topic: string, everyMs: number) {
  return useLoad<TieringAnswer>(`_api/topics/${encodeURIComponent(topic)}/tiering`, { everyMs });
}

const columns: readonly Column<Row>[] = [
  { title: 'Partition', sort: 'partition', value: (row) => row.partition, cell: (row) => row.partition },
  {
    title: 'Copied up to',
    isNumber: true,
    isMinor: true,
    cell: ({ copiedOffset }) => (copiedOffset === null ? 'no copy yet' : formatCount(copiedOffset)),
  },
  {
    title: 'Not copied',
    isNumber: true,
    sort: 'pending',
    value: (row) => row.pendingRecords,
    cell: (row) => formatCount(row.pendingRecords),
  },
  {
    title: 'Copy lag',
    isNumber: true,
    isMinor: true,
    sort: 'lag',
    value: (row) => row.lagBytes,
    hint: 'Closed segments that are due and not copied yet.',
    cell: (row) => formatBytes(row.lagBytes),
  },
  {
    title: 'Recovery point',
    hint: 'The time of the oldest record that is only on the nodes.',
    cell: (row) => <RecoveryPoint pending={row.pendingRecords} ms={row.firstPendingMs} />,
  },
  {
    title: 'Last error',
    isMinor: true,
    cell: ({ error }) =>
      error === null ? '–' : error.isCurrent ? <Badge tone="bad">failing</Badge> : <Age ms={error.timeMs} />,
  },
];

function RecoveryPoint({ pending, ms }: { pending: number | null; ms: number | null }) {
  if (pending === 0) return <>up to date</>;
  return ms === null ? <>unknown</> : <Age ms={ms} />;
}

/** A topic's upload progress, and what a restore from the object store would lack. */
export function Tiering({ topic }: { topic: string }) {
  const { data, error, reload } = useTiering(topic, 4_000);
  if (data === undefined) return error === undefined ? null : <ErrorNotice error={error} onRetry={reload} />;
  const { mode, pendingRecords, lagBytes, recoveryPointMs, lastError, missing, partitions } = data;
  const state = lastError?.isCurrent === true ? <Badge tone="bad">failing</Badge> : mode === null ? '–' : MODES[mode];
  return (
    <>
      {missing.length > 0 && (
        <Notice tone="warn">
          {missing.length === 1 ? '1 partition has' : `${formatCount(missing.length)} partitions have`} no leader that
          answers and has an object store.
        </Notice>
      )}
      {lastError !== null && (
        <Notice tone={lastError.isCurrent ? 'bad' : 'plain'}>
          <span>
            Last error, <Age ms={lastError.timeMs} />: {lastError.message}
          </span>
          <GrantFor sentence={lastError.message} />
        </Notice>
      )}
      <Stats
        items={[
          ['State', state],
          ['Records not copied', formatCount(pendingRecords)],
          ['Copy lag', formatBytes(lagBytes)],
          ['Recovery point', <RecoveryPoint key="point" pending={pendingRecords} ms={recoveryPointMs} />],
          ['Last error', lastError === null ? 'none' : <Age key="error" ms={lastError.timeMs} />],
        ]}
      />
      <Table label="Copies of the partitions" columns={columns} rows={partitions} keyOf={(row) => row.partition} />
      <p class="hint tiering-note">
        If all nodes are lost, the records from the recovery point on are lost too. The open segment is copied once in
        each <code>remote.copy.interval.ms</code>.
      </p>
    </>
  );
}

/** Reports failing uploads on the other tabs. */
export function CopyFailure({ topic }: { topic: string }) {
  const { data } = useTiering(topic, 15_000);
  if (data?.lastError?.isCurrent !== true) return null;
  return (
    <Notice tone="warn">
      <span>Copying to the object store fails.</span>
      <a href={href(['topics', topic], { tab: 'tiering' })}>Show the error</a>
    </Notice>
  );
}
