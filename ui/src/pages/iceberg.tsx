import type { TableStatus } from '../../../src/web/iceberg/table-status.ts';
import {
  Age,
  Badge,
  type Column,
  Command,
  ErrorNotice,
  Name,
  Notice,
  Page,
  Section,
  Table,
} from '../components/index.ts';
import { formatBytes, formatCount, formatCounted, formatDuration } from '../format.ts';
import { useLoad } from '../load.ts';
import { href } from '../navigation.ts';

const EVERY_MS = 4_000;

interface Answer {
  readonly namespace: string;
  readonly tables: readonly TableStatus[];
}

const columns: readonly Column<TableStatus>[] = [
  {
    title: 'Table',
    isWide: true,
    sort: 'name',
    value: (row) => row.name,
    cell: ({ name, topic, state }) =>
      state === 'topic deleted' ? <Name text={name} /> : <Name text={name} href={href(['topics', topic])} />,
  },
  { title: 'State', cell: ({ state }) => (state === 'failing' ? <Badge tone="bad">failing</Badge> : state) },
  { title: 'Rows', isNumber: true, sort: 'rows', value: (row) => row.rows, cell: (row) => formatCount(row.rows) },
  { title: 'Size', isNumber: true, isMinor: true, cell: (row) => formatBytes(row.sizeBytes) },
  { title: 'Files', isNumber: true, isExtra: true, cell: (row) => formatCount(row.files) },
  {
    title: 'Lag',
    isNumber: true,
    hint: 'Committed offsets that the table lacks, and the time since it had all.',
    cell: ({ lagRecords, lagMs }) =>
      lagRecords === 0 || lagMs === null
        ? formatCount(lagRecords)
        : `${formatCount(lagRecords)} (${formatDuration(lagMs)})`,
  },
  {
    title: 'Misfits',
    isNumber: true,
    isMinor: true,
    hint: 'Rows that keep their bytes in _value, with the reason in _error.',
    cell: (row) => formatCount(row.misfitRecords),
  },
  {
    title: 'Last commit',
    isMinor: true,
    cell: ({ committedMs }) => (committedMs === null ? '–' : <Age ms={committedMs} />),
  },
];

/** The Iceberg tables of topics, and how to read them. */
export default function Iceberg() {
  const { data, error, reload } = useLoad<Answer>('_api/iceberg', { everyMs: EVERY_MS });
  return (
    <Page title="Iceberg">
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data?.tables.map((table) => (
        <Problems key={table.name} table={table} />
      ))}
      {data !== undefined && (
        <>
          <Table
            label="Iceberg tables"
            columns={columns}
            rows={data.tables}
            keyOf={(row) => row.name}
            empty="No topic has a table. Set iceberg.enable to true in the settings of a topic."
          />
          <Connect table={`${data.namespace}.${data.tables[0]?.name ?? 'TOPIC'}`} />
        </>
      )}
    </Page>
  );
}

function Problems({ table: { name, error, warning, missedRecords } }: { table: TableStatus }) {
  const missed = `${formatCounted(missedRecords, 'offset')} of the topic had been deleted before the table got them`;
  return (
    <>
      {error !== null && <Notice tone="bad">{`${name}: ${error}`}</Notice>}
      {warning !== null && <Notice tone="warn">{`${name}: ${warning}`}</Notice>}
      {missedRecords > 0 && <Notice tone="warn">{`${name}: ${missed}`}</Notice>}
    </>
  );
}

function Connect({ table }: { table: string }) {
  const url = new URL('iceberg', document.baseURI).href;
  const load = `load_catalog("chronik", uri="${url}").load_table("${table}")`;
  return (
    <Section title="Connect">
      <p>Spark, Trino and other engines need this REST catalog, and access to the object store.</p>
      <Command text={url} />
      <p>With PyIceberg:</p>
      <Command text={`from pyiceberg.catalog import load_catalog; print(${load}.scan(limit=10).to_arrow())`} />
    </Section>
  );
}
