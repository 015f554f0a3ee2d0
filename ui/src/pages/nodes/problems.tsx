import { useState } from 'preact/hooks';
import { Button, ChangeDialog, type Column, Section, Table } from '../../components/index.ts';
import { formatCount, formatCounted } from '../../format.ts';
import { href } from '../../navigation.ts';
import type { Cluster, ImpairedPartition, Reassignment } from './types.ts';

const partitionColumn = {
  title: 'Partition',
  cell: ({ topic, partition }: { topic: string; partition: number }) => (
    <a href={href(['topics', topic], { tab: 'partitions' })}>
      {topic}-{partition}
    </a>
  ),
};

const impairedColumns: readonly Column<ImpairedPartition>[] = [
  partitionColumn,
  { title: 'Leader', cell: ({ leaderId }) => (leaderId < 0 ? 'none' : `node ${leaderId}`) },
  { title: 'Replicas', cell: ({ replicas }) => replicas.join(', ') },
  {
    title: 'Not in sync',
    cell: ({ replicas, isr }) => replicas.filter((nodeId) => !isr.includes(nodeId)).join(', '),
  },
];

const HIDDEN = 'Only topics that you may not see are affected.';

const keyOf = ({ topic, partition }: { topic: string; partition: number }): string => `${topic}-${partition}`;

/** The cluster's problems and ongoing reassignments; empty if there are none. */
export function Problems({ cluster, onChange }: { cluster: Cluster; onChange: () => void }) {
  const { leaderless, underReplicated, reassignments } = cluster;
  const [canceled, setCanceled] = useState<Reassignment>();
  const movingColumns: readonly Column<Reassignment>[] = [
    partitionColumn,
    { title: 'To node', cell: ({ addingReplicas }) => addingReplicas.join(', ') || '–' },
    { title: 'From node', cell: ({ removingReplicas }) => removingReplicas.join(', ') || '–' },
    {
      title: 'Left to copy',
      isNumber: true,
      cell: ({ lag }) => lag.map(({ entries }) => (entries === null ? '?' : formatCount(entries))).join(', ') || '–',
    },
    {
      title: 'Change',
      needs: 'Alter cluster',
      cell: (row) => <Button onClick={() => setCanceled(row)}>Cancel…</Button>,
    },
  ];
  return (
    <>
      {leaderless.total > 0 && (
        <Section title={`${formatCounted(leaderless.total, 'partition')} without leader`}>
          <p class="hint">
            Nobody can read or write them until a majority of their replicas is up. Start the nodes that are away.
          </p>
          <Table
            label="Partitions without leader"
            columns={impairedColumns}
            rows={leaderless.items}
            keyOf={keyOf}
            empty={HIDDEN}
          />
        </Section>
      )}
      {underReplicated.total > 0 && (
        <Section title={formatCounted(underReplicated.total, 'under-replicated partition')}>
          <p class="hint">
            They work, with fewer copies than they should have. Replicas that come back catch up by themselves.
          </p>
          <Table
            label="Under-replicated partitions"
            columns={impairedColumns}
            rows={underReplicated.items}
            empty={HIDDEN}
            keyOf={keyOf}
          />
        </Section>
      )}
      {reassignments.total > 0 && (
        <Section title={`${formatCounted(reassignments.total, 'partition')} on the move`}>
          <Table
            label="Partitions on the move"
            columns={movingColumns}
            rows={reassignments.items}
            keyOf={keyOf}
            empty={HIDDEN}
          />
        </Section>
      )}
      {canceled !== undefined && (
        <ChangeDialog
          title={`Cancel the move of ${keyOf(canceled)}`}
          method="POST"
          path="_api/cluster/reassignments"
          body={{ moves: [{ topic: canceled.topic, partition: canceled.partition, replicas: null }] }}
          action="Cancel the move"
          done="Canceled the move"
          onDone={onChange}
          onClose={() => setCanceled(undefined)}
        />
      )}
    </>
  );
}
