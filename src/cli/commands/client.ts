import type { Command } from 'commander';
import type { KafkaClient } from '../../client/index.ts';
import { type MetricsPort, readMetricsPage } from '../connection/metrics-page.ts';
import { httpPortOf } from '../connection/node-http.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError } from '../failure.ts';
import { note, printHeading, printJson, printRecords } from '../output/output.ts';
import { type WatchOptions, watch, watchable } from '../output/watch.ts';

interface ClientSummary {
  readonly instanceId: string;
  readonly clientId: string;
  readonly address: string;
  readonly software: string;
  readonly version: string;
  readonly intervalMs: number;
  readonly sentAgoMs: number;
  readonly metricCount: number;
}

interface ClientDetails extends ClientSummary {
  readonly attributes: Readonly<Record<string, string>>;
  readonly metrics: readonly {
    readonly name: string;
    readonly type: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly value: number | string;
  }[];
}

interface ClientList {
  readonly total: number;
  readonly clients: readonly ClientSummary[];
}

const HELP = `
Clients send metrics while there is a subscription for them (KIP-714), for example one for all metrics of all clients:
  chronik config set client-metrics:all metrics='*' interval.ms=60000
The nodes answer at their metrics port, which must be reachable from here.`;

/** `chronik client …` */
export function addClientCommands(program: Command): void {
  const client = program
    .command('client')
    .description('producers, consumers and other clients that send their metrics')
    .addHelpText('after', HELP);

  watchable(client.command('list'))
    .description('clients that send metrics')
    .action((_: unknown, command: Command) => listClients(command.optsWithGlobals()));

  watchable(client.command('describe <id>'))
    .description('the latest metrics of one client, by its client id or instance id')
    .action((id: string, _: unknown, command: Command) => describeClient(id, command.optsWithGlobals()));
}

function listClients(options: GlobalOptions & WatchOptions): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const { clients, left, silent } = await allClients(client, options);
      printRecords(options.output, clients.map(row), [
        'clientId',
        'instanceId',
        'node',
        'address',
        'software',
        'metrics',
        'sentSecondsAgo',
      ]);
      if (left > 0) note(`${left} more clients are not shown`);
      if (clients.length === 0 && options.output === 'table') {
        note('no client sends metrics; they do when there is a subscription: see chronik client --help');
      }
      if (silent.length > 0) throw new CommandError(`the clients of some nodes are missing: ${silent.join('; ')}`);
    }),
  );
}

function row({ clientId, instanceId, node, address, software, version, metricCount, sentAgoMs }: FoundClient) {
  return {
    clientId,
    instanceId,
    node: node.nodeId,
    address,
    software: `${software} ${version}`.trim(),
    metrics: metricCount,
    sentSecondsAgo: Math.round(sentAgoMs / 1_000),
  };
}

function describeClient(id: string, options: GlobalOptions & WatchOptions): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const { clients, silent } = await allClients(client, options);
      const found = clients.filter(({ clientId, instanceId }) => id === instanceId || id === clientId);
      if (found.length === 0) {
        const missing = silent.length === 0 ? '' : `; some nodes did not answer: ${silent.join('; ')}`;
        throw new CommandError(`no client ${id} sends metrics${missing}`);
      }
      if (found.length > 1) {
        const ids = found.map(({ instanceId }) => instanceId).join(', ');
        throw new CommandError(`${found.length} clients have the id ${id}: name one by its instance id, ${ids}`);
      }
      const { node, instanceId } = found[0]!;
      const details = (await readMetricsPage(
        node,
        `/clients?id=${encodeURIComponent(instanceId)}`,
        options.security,
      )) as ClientDetails;
      if (options.output === 'json') printJson({ node: node.nodeId, ...details });
      else printDetails(node, details);
    }),
  );
}

function printDetails(node: Node, details: ClientDetails): void {
  printRecords('table', [row({ ...details, node })], ['clientId', 'instanceId', 'node', 'address', 'software']);
  const attributes = Object.entries(details.attributes).map(([name, value]) => ({ name, value }));
  if (attributes.length > 0) {
    printHeading('About the client');
    printRecords('table', attributes, ['name', 'value']);
  }
  printHeading(`Metrics, sent ${Math.round(details.sentAgoMs / 1_000)} seconds ago`);
  const metrics = details.metrics
    .map(({ name, labels, value }) => ({
      name,
      labels: Object.entries(labels)
        .map(([label, text]) => `${label}=${text}`)
        .join(' '),
      value,
    }))
    .sort((a, b) => (a.name + a.labels < b.name + b.labels ? -1 : 1));
  printRecords('table', metrics, ['name', 'labels', 'value']);
}

interface Node extends MetricsPort {
  readonly nodeId: number;
}

interface FoundClient extends ClientSummary {
  readonly node: Node;
}

/** Lists the clients of all nodes. A client that has changed nodes is listed where it last sent metrics. */
async function allClients(
  client: KafkaClient,
  { security }: GlobalOptions,
): Promise<{ clients: readonly FoundClient[]; left: number; silent: readonly string[] }> {
  const { brokers } = await client.metadata([]);
  const found = new Map<string, FoundClient>();
  const silent: string[] = [];
  let left = 0;
  await Promise.all(
    brokers.map(async ({ nodeId, host, port }) => {
      try {
        const node = { nodeId, host, ...(await metricsPort(client, { nodeId, port }, security?.tls !== undefined)) };
        const { clients, total } = (await readMetricsPage(node, '/clients', security)) as ClientList;
        left += total - clients.length;
        for (const each of clients) {
          const known = found.get(each.instanceId);
          if (known === undefined || known.sentAgoMs > each.sentAgoMs) found.set(each.instanceId, { ...each, node });
        }
      } catch (error) {
        silent.push(`node ${nodeId}: ${(error as Error).message}`);
      }
    }),
  );
  const clients = [...found.values()].sort((a, b) => (a.clientId + a.instanceId < b.clientId + b.instanceId ? -1 : 1));
  return { clients, left, silent };
}

async function metricsPort(
  client: KafkaClient,
  broker: { readonly nodeId: number; readonly port: number },
  usesTls: boolean,
): Promise<Omit<MetricsPort, 'host'>> {
  const { port, protocols } = await httpPortOf(client, broker, 'metrics.port');
  if (port <= 0) throw new CommandError('it has no known metrics port; set metrics.port');
  return { port, isEncrypted: protocols === undefined ? usesTls : /\bMETRICS:\w*SSL\b/i.test(protocols) };
}
