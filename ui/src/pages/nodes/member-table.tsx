import { Badge, type Column, Table } from '../../components/index.ts';
import { formatBytes, formatCount, formatDuration } from '../../format.ts';
import { href } from '../../navigation.ts';
import { Disk, topicBytesOf } from './disk.tsx';
import type { Member } from './types.ts';

const columns: readonly Column<Member>[] = [
  {
    title: 'Node',
    sort: 'node',
    value: (row) => row.nodeId,
    cell: (row) => (
      <>
        <a href={href(['nodes', row.nodeId])}>Node {row.nodeId}</a>
        {row.isController && <Badge>controller</Badge>}
      </>
    ),
  },
  { title: 'State', cell: (row) => <State member={row} /> },
  {
    title: 'Leads',
    isNumber: true,
    sort: 'leads',
    value: (row) => row.partitionsLed,
    cell: (row) => formatCount(row.partitionsLed),
  },
  {
    title: 'Replicas',
    isNumber: true,
    isMinor: true,
    sort: 'replicas',
    value: (row) => row.partitions,
    cell: (row) => formatCount(row.partitions),
  },
  {
    title: 'Lag',
    isNumber: true,
    isMinor: true,
    hint: 'Of its replica that is furthest behind its leader.',
    cell: (row) => (row.lagEntriesMax ? `${formatCount(row.lagEntriesMax)}, ${formatDuration(row.lagMsMax)}` : '0'),
  },
  {
    title: 'Topics',
    hint: 'The logs and search indexes of its replicas. Disk also counts the write-ahead log and other files.',
    isNumber: true,
    isMinor: true,
    sort: 'data',
    value: topicBytesOf,
    cell: (row) => formatBytes(topicBytesOf(row)),
  },
  { title: 'Disk', cell: (row) => <Disk member={row} /> },
  { title: 'Rack', isMinor: true, cell: (row) => row.rack ?? '' },
  { title: 'Release', isMinor: true, cell: (row) => row.release },
  { title: 'Address', isMinor: true, cell: (row) => `${row.host}:${row.port}` },
];

const STATES = { up: ['good', 'up'], draining: ['warn', 'is being removed'], fenced: ['bad', 'away'] } as const;

export function State({ member }: { member: Member }) {
  const [tone, text] = STATES[member.state];
  return (
    <>
      <Badge tone={tone}>{text}</Badge>
      {member.hasLostMetadata && <Badge tone="bad">metadata lost</Badge>}
    </>
  );
}

export function MemberTable({ members }: { members: readonly Member[] }) {
  const hasRacks = members.some(({ rack }) => rack !== null);
  const shown = hasRacks ? columns : columns.filter(({ title }) => title !== 'Rack');
  return <Table label="Nodes" columns={shown} rows={members} keyOf={(row) => row.nodeId} />;
}
