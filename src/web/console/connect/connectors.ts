import { HttpError } from '../../../base/index.ts';
import { KafkaError } from '../../../client/index.ts';
import { readGroup } from '../../../diagnosis/index.ts';
import { ErrorCode, totalLagOf } from '../../../protocol/index.ts';
import { statusOf, type WebServices } from '../../api/index.ts';
import { summaryOf } from '../groups/summaries.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { type ConnectCluster, segment } from './cluster.ts';
import type { ConnectorInfo, ConnectorStateInfo, InstanceState, ServerInfo } from './rest-types.ts';
import { hiddenNames, scrub, secretsOf, shownConfig } from './secrets.ts';

const TRACE_LENGTH_MAX = 20_000;
const CAUSE_LENGTH_MAX = 500;
/** A connector has no status until a worker has started it. */
const NOT_STARTED: ConnectorStateInfo = { connector: { state: 'UNASSIGNED', worker_id: null }, tasks: [] };
const OTHER_CLUSTER = 'No lag is shown, because the records are read from another Kafka cluster.';

export function connectorPath(name: string): string {
  return `/connectors/${segment(name)}`;
}

/** All connectors of a cluster, without their settings. */
export async function listConnectors(services: WebServices, cluster: ConnectCluster) {
  const server = await cluster.read<ServerInfo>('/');
  const isOurs = server.kafka_cluster_id === services.node.facts.clusterId;
  // Use two requests, because a worker omits a connector if one of the expansions is missing.
  const [infos, statuses, lags] = await Promise.all([
    cluster.read<Record<string, { readonly info: ConnectorInfo | null }>>('/connectors?expand=info'),
    cluster.read<Record<string, { readonly status: ConnectorStateInfo }>>('/connectors?expand=status'),
    isOurs ? groupLags(services) : OTHER_CLUSTER,
  ]);
  const connectors = [];
  for (const [name, { info }] of Object.entries(infos).sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (info === null) continue;
    const { connector, tasks } = statuses[name]?.status ?? NOT_STARTED;
    const trace = [connector, ...tasks].find((each) => each.trace)?.trace;
    const group = groupOf(name, info);
    connectors.push({
      name,
      type: info.type,
      plugin: info.config['connector.class'] ?? '',
      state: connector.state,
      tasks: tasks.length,
      runningTasks: tasks.filter(({ state }) => state === 'RUNNING').length,
      failedTasks: tasks.filter(({ state }) => state === 'FAILED').length,
      lag: typeof lags === 'string' || group === undefined ? null : lags(group, topicsOf(info)),
      error: trace ? causeOf(scrub(trace, secretsOf(info.config, await hiddenNames(cluster, info.config)))) : null,
    });
  }
  return { version: server.version, lagNote: typeof lags === 'string' ? lags : null, connectors };
}

/** A connector with its settings, and its tasks with their errors and lag. */
export async function describeConnector(services: WebServices, cluster: ConnectCluster, name: string) {
  const info = await cluster.read<ConnectorInfo>(connectorPath(name));
  const [{ connector, tasks }, hidden, server] = await Promise.all([
    readStatus(cluster, name),
    hiddenNames(cluster, info.config),
    cluster.read<ServerInfo>('/'),
  ]);
  const { lagOfTask, ...lag } = await sinkLag(services, name, info, server);
  const secrets = secretsOf(info.config, hidden);
  const present = ({ state, worker_id: worker, trace }: InstanceState) => {
    const clean = trace ? scrub(trace, secrets) : null;
    return { state, worker, error: clean && causeOf(clean), trace: clean && cut(clean, TRACE_LENGTH_MAX) };
  };
  return {
    name,
    type: info.type,
    ...present(connector),
    ...lag,
    tasks: tasks.map((task) => ({ id: task.id, ...present(task), lag: lagOfTask(task.id) })),
    config: shownConfig(info.config, hidden),
  };
}

/** Reads the status of a connector that is known to exist; a 404 means that it has not started. */
export function readStatus(cluster: ConnectCluster, name: string): Promise<ConnectorStateInfo> {
  return cluster.read<ConnectorStateInfo>(`${connectorPath(name)}/status`).catch((error: unknown) => {
    if (error instanceof HttpError && error.statusCode === 404) return NOT_STARTED;
    throw error;
  });
}

/** The consumer group of a sink, unless the sink reads from brokers of its own. */
function groupOf(name: string, { type, config }: ConnectorInfo): string | undefined {
  if (type !== 'sink' || config['consumer.override.bootstrap.servers'] !== undefined) return undefined;
  return config['consumer.override.group.id'] ?? `connect-${name}`;
}

function topicsOf({ config }: ConnectorInfo): string[] {
  return (config['topics'] ?? '').split(',').flatMap((topic) => topic.trim() || []);
}

/**
 * Returns a lookup of a group's lag, which is null if the user cannot see all of its topics. Returns an explanation
 * instead if no lag is available.
 */
async function groupLags(
  services: WebServices,
): Promise<((group: string, topics: string[]) => number | null) | string> {
  try {
    const { groups, topics: visible } = await snapshotsOf(services).latest();
    return (group, topics) =>
      groups.has(group) && topics.every((topic) => visible.has(topic)) ? summaryOf(groups.get(group)!).lag : null;
  } catch (error) {
    return `The lag is unknown: ${(error as Error).message}`;
  }
}

interface SinkLag {
  readonly group: string | null;
  readonly lag: number | null;
  /** Why there is no lag. */
  readonly lagNote: string | null;
  readonly lagOfTask: (id: number) => number | null;
}

async function sinkLag(services: WebServices, name: string, info: ConnectorInfo, server: ServerInfo): Promise<SinkLag> {
  const unknown = (lagNote: string): SinkLag => ({ group: null, lag: null, lagNote, lagOfTask: () => null });
  if (info.type !== 'sink') return unknown('Connect reports no lag for source connectors.');
  const group = groupOf(name, info);
  if (group === undefined) return unknown('No lag is shown, because the connector names brokers of its own.');
  if (server.kafka_cluster_id !== services.node.facts.clusterId) return unknown(OTHER_CLUSTER);
  try {
    const { description, partitions } = await readGroup(services.kafka, group);
    // Brokers silently omit the offsets of topics that the user may not describe.
    const { topics } = await services.kafka.metadata(topicsOf(info));
    const refused = topics.find(({ errorCode }) => errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    if (refused !== undefined) return unknown(`The lag needs Describe on the topic ${refused.name}.`);
    const sum = (some: typeof partitions): number | null => (some.length === 0 ? null : totalLagOf(some));
    // The client id that a worker gives the consumer of a task.
    const memberOf = (id: number) =>
      description.members.find(({ client }) => client === `connector-consumer-${name}-${id}`);
    const lagOfTask = (id: number) => sum(partitions.filter(({ member }) => member === memberOf(id)?.member));
    return { group, lag: sum(partitions), lagNote: null, lagOfTask };
  } catch (error) {
    const status = error instanceof KafkaError ? statusOf(error) : undefined;
    if (status === 403) return unknown(`The lag needs Describe on the group ${group} and on its topics.`);
    return unknown(`The lag is unknown: ${(error as Error).message}.`);
  }
}

/** The innermost exception of a Java trace: the outer ones only say that the task has ended. */
function causeOf(trace: string): string {
  const lines = trace.split('\n');
  const line = lines.findLast((each) => each.startsWith('Caused by: '))?.slice('Caused by: '.length) ?? lines[0]!;
  return cut(line.trim().replace(/^([a-z]\w*\.)+(?=[A-Z])/, ''), CAUSE_LENGTH_MAX);
}

export function cut(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax)}… (${text.length - lengthMax} more characters)`;
}
