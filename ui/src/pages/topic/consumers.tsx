import { bootstrapOption } from '../../bootstrap.ts';
import { Badge, Caveats, type Column, Empty, ErrorNotice, Section, Table } from '../../components/index.ts';
import { formatCount, formatCounted } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { lagText } from '../group/words.tsx';

interface ReadPartition {
  readonly partition: number;
  /** Null before the first commit. */
  readonly offset: number | null;
  readonly lag: number | null;
  /** Client id of the member that reads the partition. */
  readonly member: string | null;
}

interface Consumer {
  readonly group: string;
  readonly type: string;
  readonly state: string;
  readonly lag: number | null;
  readonly members: number;
  readonly partitions: readonly ReadPartition[];
}

const columnsFor = (topic: string): readonly Column<ReadPartition>[] => [
  {
    title: 'Partition',
    sort: 'partition',
    value: (row) => row.partition,
    cell: (row) => row.partition,
  },
  {
    title: 'Committed',
    isNumber: true,
    cell: ({ partition, offset }) =>
      offset === null ? (
        'none yet'
      ) : (
        <a href={href(['topics', topic], { partition, offset })} title="The record that is read next">
          {formatCount(offset)}
        </a>
      ),
  },
  { title: 'Lag', isNumber: true, sort: 'lag', value: (row) => row.lag, cell: (row) => lagText(row.lag) },
  { title: 'Read by', isWide: true, cell: (row) => row.member ?? 'nobody' },
];

/** With more groups, a table lists them without their partitions. */
const DETAILED_MAX = 5;

const groupColumns: readonly Column<Consumer>[] = [
  {
    title: 'Group',
    sort: 'group',
    value: (row) => row.group,
    cell: ({ group }) => (
      <a href={href(['groups', group])} title={group}>
        {group}
      </a>
    ),
  },
  { title: 'State', cell: (row) => <State state={row.state} /> },
  { title: 'Type', isMinor: true, cell: (row) => row.type },
  { title: 'Members', isNumber: true, isMinor: true, cell: (row) => formatCount(row.members) },
  { title: 'Lag', isNumber: true, sort: 'lag', value: (row) => row.lag, cell: (row) => lagText(row.lag) },
];

function State({ state }: { state: string }) {
  return <Badge tone={state === 'STABLE' ? 'good' : 'plain'}>{state.toLowerCase().replaceAll('_', ' ')}</Badge>;
}

/** The groups that read a topic. */
export function Consumers({ topic }: { topic: string }) {
  const path = `_api/topics/${encodeURIComponent(topic)}/consumers`;
  const { data, error, reload } = useLoad<{ groups: readonly Consumer[]; warnings: readonly string[] }>(path, {
    everyMs: 4_000,
  });
  // Errors after the first load are shown above the tabs.
  if (data === undefined) return error === undefined ? null : <ErrorNotice error={error} onRetry={reload} />;
  const isEmpty = data.groups.length === 0;
  return (
    <>
      <Caveats of={data} />
      {!(isEmpty && data.warnings.length > 0) && <Readers topic={topic} groups={data.groups} />}
    </>
  );
}

function Readers({ topic, groups }: { topic: string; groups: readonly Consumer[] }) {
  if (groups.length === 0) {
    return (
      <Empty>
        <p>No group reads this topic.</p>
        <p>
          Read it with a group:{' '}
          <code>
            chronik consume {topic} --group my-group{bootstrapOption(location)}
          </code>
        </p>
      </Empty>
    );
  }
  if (groups.length > DETAILED_MAX)
    return <Table label="Groups" columns={groupColumns} rows={groups} keyOf={(row) => row.group} />;
  return (
    <>
      {groups.map((group) => (
        <Section
          key={group.group}
          title={<a href={href(['groups', group.group])}>{group.group}</a>}
          actions={
            <>
              <Badge>{group.type}</Badge>
              <State state={group.state} />
              <span>
                {formatCounted(group.members, 'member')}, lag {lagText(group.lag)}
              </span>
            </>
          }
        >
          <Table
            label={`Partitions of group ${group.group}`}
            columns={columnsFor(topic)}
            rows={group.partitions}
            keyOf={(row) => row.partition}
          />
        </Section>
      ))}
    </>
  );
}
