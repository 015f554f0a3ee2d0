import { useState } from 'preact/hooks';
import { Button, type Column, Dialog, ErrorNotice, Name, Page, SearchBox, Table } from '../components/index.ts';
import { formatCounted, formatDuration } from '../format.ts';
import { useFilter, useList } from '../list.ts';
import { useLoad } from '../load.ts';
import { href } from '../navigation.ts';

const EVERY_MS = 5_000;

interface Client {
  readonly clientId: string;
  readonly host: string;
  readonly software: string;
  readonly version: string;
  readonly connections: number;
  readonly nodes: readonly number[];
  readonly idleMs: number;
  readonly groups: readonly { readonly group: string; readonly members: number }[];
  readonly instances: readonly string[];
}

interface Answer {
  readonly total: number;
  readonly offset: number;
  readonly nodes: readonly number[];
  readonly connectionCount: number;
  readonly clients: readonly Client[];
}

/** Who is connected to the cluster. */
export default function Clients() {
  const filter = useFilter();
  const [shown, setShown] = useState<Client>();
  const { table, data, error, reload } = useList<Client, Answer>('_api/clients', 'clients', {}, EVERY_MS);
  return (
    <Page title="Clients">
      <div class="bar">
        <SearchBox label="Filter by id, host or group" {...filter} />
        {data !== undefined && (
          <output>
            {formatCounted(data.connectionCount, 'connection')} to {data.nodes.length === 1 ? 'node' : 'nodes'}{' '}
            {data.nodes.join(', ')}
          </output>
        )}
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <Table
          label="Clients"
          columns={columnsOf(setShown)}
          keyOf={(each) => [each.clientId, each.host, each.software, each.version].join('\n')}
          defaultSort="clientId"
          {...table}
          empty="No client is like that."
        />
      )}
      {shown !== undefined && <ClientMetrics client={shown} onClose={() => setShown(undefined)} />}
    </Page>
  );
}

function columnsOf(onShow: (client: Client) => void): readonly Column<Client>[] {
  return [
    { title: 'Client id', sort: 'clientId', isWide: true, cell: ({ clientId }) => <Name text={clientId || 'none'} /> },
    { title: 'Host', sort: 'host', cell: ({ host }) => host },
    {
      title: 'Software',
      sort: 'software',
      isMinor: true,
      cell: ({ software, version }) => (software === '' ? 'unknown' : `${software} ${version}`),
    },
    {
      title: 'Groups',
      sort: 'groups',
      isWide: true,
      cell: ({ groups }) =>
        groups.length === 0 ? (
          '–'
        ) : (
          <span>
            {groups.map(({ group, members }, index) => (
              <span key={group}>
                {index > 0 && ', '}
                <Name text={group} href={href(['groups', group], { tab: 'members' })} />
                {members > 1 && ` (${members} members)`}
              </span>
            ))}
          </span>
        ),
    },
    { title: 'Connections', sort: 'connections', isNumber: true, isMinor: true, cell: (each) => each.connections },
    { title: 'To nodes', isExtra: true, cell: ({ nodes }) => nodes.join(', ') },
    {
      title: 'Last request',
      sort: 'idleMs',
      isNumber: true,
      isMinor: true,
      cell: ({ idleMs }) => `${formatDuration(idleMs)} ago`,
    },
    {
      title: 'Metrics',
      isMinor: true,
      cell: (client) =>
        client.instances.length === 0 ? (
          'none'
        ) : (
          <Button kind="quiet" label={`Show the metrics of ${client.clientId}`} onClick={() => onShow(client)}>
            Show
          </Button>
        ),
    },
  ];
}

interface Metric {
  readonly name: string;
  readonly type: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number | string;
}

/** What a client measures itself (KIP-714), such as the latency of its requests. */
function ClientMetrics({ client, onClose }: { client: Client; onClose: () => void }) {
  const address = `_api/clients/metrics/${encodeURIComponent(client.instances.at(-1)!)}`;
  const { data, error } = useLoad<{ readonly metrics: readonly Metric[] }>(address, { everyMs: EVERY_MS });
  return (
    <Dialog title={`Metrics of ${client.clientId}`} onClose={onClose} isWide>
      {error !== undefined && <ErrorNotice error={error} />}
      {data !== undefined && (
        <Table
          label="Metrics"
          rows={data.metrics}
          keyOf={({ name, labels }) => name + JSON.stringify(labels)}
          columns={[
            { title: 'Metric', cell: ({ name }) => <code>{name}</code> },
            {
              title: 'Labels',
              isMinor: true,
              cell: ({ labels }) =>
                Object.entries(labels)
                  .map((label) => label.join('='))
                  .join(', '),
            },
            { title: 'Value', isNumber: true, cell: ({ value }) => String(value) },
          ]}
        />
      )}
    </Dialog>
  );
}
