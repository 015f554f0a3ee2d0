import { useState } from 'preact/hooks';
import { Badge, type Column, ErrorNotice, Page, Section, Stats, Table } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { place } from '../../navigation.ts';
import { ClusterActions } from './cluster-actions.tsx';
import { MemberTable } from './member-table.tsx';
import { Node } from './node.tsx';
import { Operations } from './operations.tsx';
import { Problems } from './problems.tsx';
import type { Cluster } from './types.ts';

const EVERY_MS = 4_000;

/** The cluster, or the node in the URL. */
export default function Nodes() {
  const id = place.value.path[1];
  return id === undefined ? <Overview /> : <Node key={id} nodeId={Number(id)} />;
}

function Overview() {
  const { data, error, reload } = useLoad<Cluster>('_api/cluster', { everyMs: EVERY_MS });
  const [round, setRound] = useState(0);
  const changed = (): void => {
    reload();
    setRound((each) => each + 1);
  };
  const hasCluster = data !== undefined && !data.isAlone;
  return (
    <Page title="Nodes" actions={hasCluster && <ClusterActions members={data.members} onDone={changed} />}>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <>
          <Figures cluster={data} />
          <Section title={data.isAlone ? 'This server' : 'Members'}>
            <MemberTable members={data.members} />
          </Section>
          {hasCluster && <Balancer cluster={data} />}
          {hasCluster && <Operations key={round} />}
          <Problems cluster={data} onChange={changed} />
          {hasCluster && <Metadata cluster={data} />}
        </>
      )}
    </Page>
  );
}

function Figures({ cluster }: { cluster: Cluster }) {
  const { members, controllerId, leaderless, underReplicated, isAlone } = cluster;
  const up = members.filter(({ state }) => state === 'up').length;
  const problems = leaderless.total + underReplicated.total;
  return (
    <Stats
      items={[
        ...(isAlone
          ? []
          : ([
              ['Nodes up', `${up} of ${members.length}`],
              ['Controller', controllerId < 0 ? <Badge tone="bad">none</Badge> : `node ${controllerId}`],
            ] as const)),
        ['Topics', <WithInternal key="topics" count={cluster.topics} />],
        ['Partitions', <WithInternal key="partitions" count={cluster.partitions} />],
        ['Partitions with problems', problems === 0 ? 'none' : <Badge tone="bad">{formatCount(problems)}</Badge>],
        ['Cluster id', <code key="id">{cluster.clusterId}</code>],
      ]}
    />
  );
}

/** A count labelled as including internal topics, which the overview leaves out. */
function WithInternal({ count }: { count: number }) {
  return (
    <>
      {formatCount(count)} <small>including internal</small>
    </>
  );
}

function Balancer({ cluster: { balancer } }: { cluster: Cluster }) {
  if (balancer === null) return null;
  const { state, text, advice } = balancer;
  return (
    <Section title="Balancer">
      <p>
        <Badge tone={state === 'blocked' ? 'warn' : 'plain'}>{state}</Badge> {text}. {advice}
      </p>
    </Section>
  );
}

type Replica = NonNullable<Cluster['metadata']>['replicas'][number];

const replicaColumns: readonly Column<Replica>[] = [
  { title: 'Node', cell: ({ nodeId }) => `Node ${nodeId}` },
  { title: 'Role', cell: ({ role }) => role },
  { title: 'Behind', isNumber: true, cell: ({ behind }) => formatCount(behind) },
];

/** The Raft group in which the cluster keeps its topics, members and settings. */
function Metadata({ cluster: { metadata } }: { cluster: Cluster }) {
  if (metadata === null) return null;
  return (
    <Section
      title="Metadata"
      actions={
        <span>
          term {metadata.term}, {formatCount(metadata.highWatermark)} entries
        </span>
      }
    >
      <Table
        label="Replicas of the metadata"
        columns={replicaColumns}
        rows={metadata.replicas}
        keyOf={(row) => row.nodeId}
      />
    </Section>
  );
}
