import { Caveats, type Column, Empty, ErrorNotice, Notice, Table, Timestamp } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';

interface Producer {
  readonly partition: number;
  readonly producerId: string;
  readonly epoch: number;
  readonly lastSequence: number;
  readonly lastTimestampMs: number;
  readonly transactionStartOffset: number | null;
}

const columnsFor = (topic: string): readonly Column<Producer>[] => [
  {
    title: 'Producer id',
    isNumber: true,
    sort: 'producer',
    value: (row) => Number(row.producerId),
    cell: (row) => row.producerId,
  },
  {
    title: 'Partition',
    isNumber: true,
    sort: 'partition',
    value: (row) => row.partition,
    cell: (row) => row.partition,
  },
  {
    title: 'Last timestamp',
    sort: 'last',
    value: (row) => row.lastTimestampMs,
    cell: (row) => <Timestamp ms={row.lastTimestampMs} />,
  },
  { title: 'Epoch', isNumber: true, isMinor: true, cell: (row) => row.epoch },
  {
    title: 'Sequence',
    isNumber: true,
    isMinor: true,
    hint: 'Number of its last record in this partition. The broker refuses a record that it already has.',
    cell: (row) => formatCount(row.lastSequence),
  },
  {
    title: 'Open transaction since offset',
    isNumber: true,
    cell: ({ partition, transactionStartOffset: offset }) =>
      offset !== null && <a href={href(['topics', topic], { partition, offset })}>{formatCount(offset)}</a>,
  },
];

/** The idempotent producers of a topic that the broker remembers. Most clients are idempotent by default. */
export function Producers({ topic }: { topic: string }) {
  const path = `_api/topics/${encodeURIComponent(topic)}/producers`;
  const { data, error, reload } = useLoad<{
    total: number;
    producers: readonly Producer[];
    warnings: readonly string[];
  }>(path, { everyMs: 5_000 });
  // Errors after the first load are shown above the tabs.
  if (data === undefined) return error === undefined ? null : <ErrorNotice error={error} onRetry={reload} />;
  if (data.total === 0 && data.warnings.length > 0) return <Caveats of={data} />;
  if (data.total === 0)
    return <Empty>No idempotent producer has written here lately. Others leave no trace in the broker.</Empty>;
  return (
    <>
      <Caveats of={data} />
      {data.total > data.producers.length && (
        <Notice>
          The latest {formatCount(data.producers.length)} of {formatCount(data.total)}.
        </Notice>
      )}
      <Table
        label="Producers"
        columns={columnsFor(topic)}
        rows={data.producers}
        keyOf={(row) => `${row.producerId}-${row.partition}`}
      />
    </>
  );
}
