import { may } from '../../access.ts';
import { Badge, type Column, ErrorNotice, Hint, PageLink, Table } from '../../components/index.ts';
import { formatBytes, formatCount, formatCounted, formatRate } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { PlacePartition } from './place-partition.tsx';

interface Replica {
  readonly nodeId: number;
  readonly role: 'leader' | 'follower' | 'away';
  readonly isInSync: boolean;
  readonly behind: number | null;
  readonly sizeBytes: number | null;
}

interface Partition {
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly startOffset: number | null;
  readonly endOffset: number | null;
  readonly sizeBytes: number | null;
  readonly remoteSizeBytes: number | null;
  readonly localStartOffset: number | null;
  readonly messagesPerSecond: number | null;
  readonly replicas: readonly Replica[];
}

interface Answer {
  /** Ids of the nodes that are up. */
  readonly nodes: readonly number[];
  readonly partitions: readonly Partition[];
}

/** `isTiered`: the columns of the object store need room. */
const columnsFor = (topic: string, isTiered: boolean): readonly Column<Partition>[] => [
  {
    title: 'Partition',
    sort: 'partition',
    value: (row) => row.partition,
    cell: (row) => row.partition,
  },
  {
    title: 'Leader',
    sort: 'leader',
    value: (row) => row.leader,
    cell: (row) =>
      row.leader < 0 ? (
        <Badge tone="bad">none</Badge>
      ) : (
        <PageLink to={href(['nodes', row.leader])}>node {row.leader}</PageLink>
      ),
  },
  { title: 'Replicas', cell: (row) => <Replicas replicas={row.replicas} /> },
  {
    title: 'Records/s',
    isNumber: true,
    isMinor: true,
    sort: 'rate',
    value: (row) => row.messagesPerSecond,
    cell: (row) => formatRate(row.messagesPerSecond),
  },
  {
    title: 'First offset',
    isNumber: true,
    isMinor: true,
    cell: (row) => <Offset topic={topic} partition={row.partition} offset={row.startOffset} />,
  },
  { title: 'End offset', isNumber: true, isMinor: true, cell: (row) => formatCount(row.endOffset) },
  {
    title: 'Records',
    isNumber: true,
    isMinor: true,
    isExtra: isTiered,
    sort: 'records',
    value: recordsOf,
    hint: 'The distance from the first offset to the end. A compacted topic has fewer.',
    cell: (row) => formatCount(recordsOf(row)),
  },
  {
    title: 'On disk',
    isNumber: true,
    sort: 'size',
    value: (row) => row.sizeBytes,
    cell: (row) => formatBytes(row.sizeBytes),
  },
  {
    title: 'Term',
    isNumber: true,
    isMinor: true,
    isExtra: isTiered,
    hint: 'Counts the elections of its Raft group. Kafka calls it leader epoch.',
    cell: (row) => row.leaderEpoch,
  },
];

/** Extra columns for a topic with records in the object store. */
const remoteColumnsFor = (topic: string): readonly Column<Partition>[] => [
  {
    title: 'In store',
    isNumber: true,
    sort: 'remoteSize',
    value: (row) => row.remoteSizeBytes,
    hint: 'What the object store has of the partition. Records may be there and on the disks.',
    cell: (row) => formatBytes(row.remoteSizeBytes),
  },
  {
    title: 'On disk from',
    isNumber: true,
    isMinor: true,
    hint: 'Older records are read from the object store.',
    cell: (row) => <Offset topic={topic} partition={row.partition} offset={row.localStartOffset} />,
  },
];

function recordsOf({ startOffset, endOffset }: Partition): number | null {
  return startOffset === null || endOffset === null ? null : endOffset - startOffset;
}

function Offset({ topic, partition, offset }: { topic: string; partition: number; offset: number | null }) {
  if (offset === null) return <>–</>;
  if (!may('Read topic')) return <>{formatCount(offset)}</>;
  return <a href={href(['topics', topic], { partition, offset })}>{formatCount(offset)}</a>;
}

/** All replicas share one tooltip, because each tooltip is a tab stop. */
function Replicas({ replicas }: { replicas: readonly Replica[] }) {
  return (
    <Hint text={replicas.map(describe).join('\n')}>
      <span class="replicas">
        {replicas.map(({ nodeId, role, isInSync }) => (
          <Badge key={nodeId} tone={role === 'away' ? 'bad' : isInSync ? 'plain' : 'warn'}>
            {role === 'leader' ? <strong>{nodeId}</strong> : nodeId}
          </Badge>
        ))}
      </span>
    </Hint>
  );
}

function describe({ nodeId, role, isInSync, behind, sizeBytes }: Replica): string {
  if (role === 'away') return `Node ${nodeId} does not respond.`;
  const place = role === 'leader' ? 'leads' : behind ? `follows, ${formatCounted(behind, 'record')} behind` : 'follows';
  return `Node ${nodeId} ${place}, ${isInSync ? 'in sync' : 'not in sync'}, ${formatBytes(sizeBytes)}.`;
}

/** A topic's partitions, with their replicas and offsets. */
export function Partitions({ topic }: { topic: string }) {
  const path = `_api/topics/${encodeURIComponent(topic)}/partitions`;
  const { data, error, reload } = useLoad<Answer>(path, { everyMs: 4_000 });
  // Errors after the first load are shown above the tabs.
  if (data === undefined) return error === undefined ? null : <ErrorNotice error={error} onRetry={reload} />;
  const { nodes, partitions } = data;
  const place: Column<Partition> = {
    title: 'Change',
    needs: 'Alter cluster',
    cell: ({ partition, leader, replicas }) => (
      <PlacePartition
        topic={topic}
        partition={partition}
        leader={leader}
        replicas={replicas.map(({ nodeId }) => nodeId)}
        nodes={nodes}
        onDone={reload}
      />
    ),
  };
  const isTiered = partitions.some(({ remoteSizeBytes }) => remoteSizeBytes !== null);
  const columns = [
    ...columnsFor(topic, isTiered),
    ...(isTiered ? remoteColumnsFor(topic) : []),
    ...(nodes.length > 1 ? [place] : []),
  ];
  return <Table label="Partitions" columns={columns} rows={partitions} keyOf={(row) => row.partition} />;
}
