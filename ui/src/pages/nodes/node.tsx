import { useState } from 'preact/hooks';
import {
  Button,
  ChangeDialog,
  type Column,
  ErrorNotice,
  LinkButton,
  Name,
  Page,
  SearchBox,
  Section,
  Stats,
  Table,
} from '../../components/index.ts';
import { formatBytes, formatCount, formatRate } from '../../format.ts';
import { useFilter, useList } from '../../list.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { Disk } from './disk.tsx';
import { State } from './member-table.tsx';
import type { Cluster, Member } from './types.ts';

interface PartitionRow {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly sizeBytes: number | null;
  readonly messagesPerSecond: number | null;
}

const columnsFor = (nodeId: number): readonly Column<PartitionRow>[] => [
  {
    title: 'Partition',
    sort: 'name',
    isWide: true,
    cell: ({ topic, partition }) => (
      <Name text={`${topic}-${partition}`} href={href(['topics', topic], { tab: 'partitions' })} />
    ),
  },
  {
    title: 'Role',
    cell: ({ leader, isr }) => (leader === nodeId ? 'leader' : isr.includes(nodeId) ? 'follower' : 'not in sync'),
  },
  { title: 'Replicas', isMinor: true, cell: ({ replicas }) => replicas.join(', ') },
  {
    title: 'Records/s',
    isNumber: true,
    sort: 'messagesPerSecond',
    cell: ({ messagesPerSecond }) => formatRate(messagesPerSecond),
  },
  { title: 'On disk', isNumber: true, sort: 'sizeBytes', cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
];

/** One node and what it holds. */
export function Node({ nodeId }: { nodeId: number }) {
  const { data, error, reload } = useLoad<Cluster>('_api/cluster', { everyMs: 5_000 });
  const { table } = useList<PartitionRow>('_api/partitions', 'partitions', { node: nodeId }, 5_000);
  const filter = useFilter();
  const member = data?.members.find((each) => each.nodeId === nodeId);
  return (
    <Page
      title={`Node ${nodeId}`}
      above={[['Nodes', ['nodes']]]}
      more={member !== undefined && <State member={member} />}
      actions={
        <>
          <LinkButton to={href(['settings'], { type: 'broker', name: nodeId })}>Settings</LinkButton>
          {member !== undefined && data?.isAlone === false && <Removal member={member} onDone={reload} />}
        </>
      }
    >
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && member === undefined && <p class="empty">There is no node {nodeId}.</p>}
      {member !== undefined && (
        <>
          <Stats
            items={[
              ['Address', `${member.host}:${member.port}`],
              ['Release', member.release],
              ['Leads', formatCount(member.partitionsLed)],
              ['Replicas', formatCount(member.partitions)],
              ['Logs', formatBytes(member.logBytes)],
              ['Search indexes', formatBytes(member.indexBytes)],
              ['Disk', <Disk key="disk" member={member} />],
              ...(member.rack === null ? [] : [['Rack', member.rack] as const]),
            ]}
          />
          <Section title="Partitions on this node" actions={<SearchBox label="Filter by name" {...filter} />}>
            <Table
              label="Partitions on this node"
              columns={columnsFor(nodeId)}
              keyOf={({ topic, partition }) => `${topic}-${partition}`}
              {...table}
            />
          </Section>
        </>
      )}
    </Page>
  );
}

function Removal({ member: { nodeId, state }, onDone }: { member: Member; onDone: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const isLeaving = state === 'draining';
  const shared = { method: 'DELETE', onDone, onClose: () => setOpen(false) } as const;
  return (
    <>
      <Button needs="Alter cluster" onClick={() => setOpen(true)}>
        {isLeaving ? 'Let it stay…' : 'Remove…'}
      </Button>
      {isOpen &&
        (isLeaving ? (
          <ChangeDialog
            title={`Let node ${nodeId} stay`}
            path={`_api/nodes/${nodeId}/removal`}
            action="Cancel the removal"
            done={`Node ${nodeId} stays`}
            {...shared}
          />
        ) : (
          <ChangeDialog
            title={`Remove node ${nodeId}`}
            path={`_api/nodes/${nodeId}`}
            action="Remove the node"
            isDangerous
            done={`Node ${nodeId} is being emptied`}
            {...shared}
          />
        ))}
    </>
  );
}
