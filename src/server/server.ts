import type { AddressInfo } from 'node:net';
import {
  BufferPool,
  type Clock,
  formatAddress,
  type Logger,
  LogLevels,
  type MetricFamily,
  type Network,
  type Random,
  systemClock,
  systemRandom,
} from '../base/index.ts';
import {
  type Broker,
  createBroker,
  type MakeClientListener,
  SchemaValidation,
  TransportRequests,
} from '../broker/index.ts';
import { Cluster, type ClusterAdmin, type ClusterRecovery } from '../cluster/index.ts';
import { ConfigError, ServerConfig, type ServerOptions } from '../config/index.ts';
import { Coordinators, shareGroupSettings } from '../coordinator/index.ts';
import type { MetricsQuery } from '../http/index.ts';
import type { LinkServices } from '../links/index.ts';
import type { Disk } from '../log/index.ts';

import { BINARY_CHECKPOINTS_LEVEL, type Metadata, PLACED_ENTRIES_LEVEL } from '../metadata/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { type PartitionDirectory, ReplicaManager } from '../replication/index.ts';
import { joinedMetrics } from './loops/joined-metrics.ts';
import { clientsPage } from './metrics/client-pages.ts';
import { HttpEndpoint } from './metrics/http-endpoint.ts';
import { metricsText } from './metrics/metrics.ts';
import { metricsLogin } from './metrics/metrics-login.ts';
import { watchReplicas } from './metrics/replica-readiness.ts';
import { createTopics } from './node/create-topics.ts';
import { ServerLinks } from './node/links.ts';
import { loadAhead } from './node/load-ahead.ts';
import { watchWithoutStore } from './node/missing-store.ts';
import { NodeLink, replicationSettings } from './node/node-link.ts';
import { checkPort } from './node/port-check.ts';
import { type NodeRecovery, openRecovery } from './node/recovery.ts';
import { SchemaThread } from './node/schema-thread.ts';
import { openDisk, openLogs } from './node/storage.ts';
import { openTiering } from './node/tiering.ts';
import type { ChronikTopic } from './options.ts';
import { announceToAdministrator } from './process/secured-options.ts';
import { reviewSecurity } from './review/review.ts';
import { addressError, orStartError, StartError } from './start-error.ts';
import { webAddress } from './web/access.ts';
import { groupProgress } from './web/group-progress.ts';
import type { WebAnswers } from './web/process.ts';
import { openWebService } from './web/service.ts';

/** When the server stops, requests in flight have this long to complete, milliseconds. */
const DRAIN_TIMEOUT_MS = 1_500;

/** @deprecated Its parts cannot be created outside of this package: use ChronikOptions. */
export interface ServerDependencies {
  readonly logger: Logger;
  /** Stores data in memory instead of in `options.dataDir`. */
  readonly inMemory?: boolean;
  /** Replaces `options.dataDir`. The server does not close it. */
  readonly disk?: Disk;
  /** See LogManagerOptions. */
  readonly defer?: (callback: () => void) => void;
  /** Accepts connections of Kafka clients instead of the TCP listener. */
  readonly makeListener?: MakeClientListener;
  /** Connects to the other nodes. Default: TCP. */
  readonly network?: Network;
  /** Called right before the port for other nodes is bound, to give up a reservation of it. */
  readonly beforeRaftListens?: () => Promise<void>;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Buffers for data from clients and other nodes. */
  readonly buffers?: BufferPool;
  /** Additional metrics for /metrics. */
  readonly metrics?: readonly MetricFamily[];
  /** Replaces the object store of the settings. The server does not close it. */
  readonly objectStore?: ObjectStore;
  /** Opens the stores of other clusters, from which topics are attached or restored. */
  readonly openOtherStore?: (url: string) => Promise<ObjectStore>;
  /** Connects links to the brokers of their sources. Default: TCP. */
  readonly connectToSource?: LinkServices['connect'];
  /**
   * Loads libraries soon after the start instead of at their first use. For a server in its own process, which keeps
   * running when its package is replaced; in another program this would only use memory.
   */
  readonly loadsAhead?: boolean;
  /** Other event loops of the same node, whose metrics and readiness this one shows. */
  readonly further?: {
    readonly notReady: string | undefined;
    metrics(query: MetricsQuery): Promise<readonly string[]>;
  };
  /**
   * Called when the node fails (a failed sync, a broken invariant). It must then end without touching its files again.
   */
  readonly onFatal: (error: Error) => void;
}

/**
 * A running server.
 *
 * @deprecated Use Chronik.
 */
export interface Server {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The address that clients are told. */
  readonly advertised: { readonly host: string; readonly port: number };
  /** The address where the server listens for Kafka clients. */
  readonly kafka: AddressInfo;
  /** Port of /metrics and /health; undefined if they are switched off. */
  readonly httpPort: number | undefined;
  /** /metrics and /health need HTTPS. */
  readonly isHttpEncrypted: boolean;
  /** Port of the console, search, SQL and the schema registry; undefined if they are switched off. */
  readonly webPort: number | undefined;
  /** Visitors of that port log in and need HTTPS. */
  readonly isWebEncrypted: boolean;
  /** The operations behind the admin commands. */
  readonly admin: ClusterAdmin;
  /** Answers the questions of the web process. */
  readonly answers: WebAnswers;
  /** The replicas on this node. */
  readonly partitions: PartitionDirectory;
  /** Restores clusters and topics; undefined without an object store. */
  readonly recovery: ClusterRecovery | undefined;
  /** The text of /metrics, in pieces, without the lag in partitions that have no replica on this node. */
  metrics(query: MetricsQuery): Iterable<string>;
  /** The whole text of /metrics; asks the leaders of those partitions first. */
  scrape(query: MetricsQuery): Promise<Iterable<string>>;
  /** Creates topics that do not exist. Throws StartError. */
  createTopics(topics: readonly (string | ChronikTopic)[]): Promise<void>;
  /** Completes requests in flight, syncs the log and frees all resources. Further calls wait for the first. */
  stop(): Promise<void>;
}

/**
 * Assembles a node from its components, from the log upwards, and starts it. Throws StartError.
 *
 * @deprecated Use Chronik.start, whose options are Kafka's settings.
 */
export async function startServer(options: ServerOptions, dependencies: ServerDependencies): Promise<Server> {
  const disposers = new AsyncDisposableStack();
  try {
    return await assemble(options, dependencies, disposers);
  } catch (error) {
    // The reason for the failed start counts, and not what else fails because of it.
    await disposers.disposeAsync().catch(() => {});
    throw error;
  }
}

/** `disposers` end the components in reverse order. */
async function assemble(
  options: ServerOptions,
  dependencies: ServerDependencies,
  disposers: AsyncDisposableStack,
): Promise<Server> {
  const { clock = systemClock, random = systemRandom, onFatal, makeListener, defer } = dependencies;
  const { nodeId } = options;
  const config = new ServerConfig(options.settings);
  const logLevels = new LogLevels(dependencies.logger, config.string('log.level'));
  const loggerOf = (module: string): Logger => logLevels.logger(`chronik.${module}`);
  // Further event loops have the settings of their node.
  const review = options.owner === undefined ? reviewSecurity(options) : undefined;
  for (const warning of review?.warnings ?? []) loggerOf('security').warn({}, warning);

  // The listener for clients starts last, after the other nodes were found.
  if (makeListener === undefined) await checkPort(options.kafka);
  // All components share one pool: a batch arrives from a client or a leader, is held by the log and is sent to
  // followers, so memory that one component frees serves the others.
  const { buffers = new BufferPool() } = dependencies;
  const disk =
    dependencies.disk ?? (await openDisk(options.dataDir, dependencies.inMemory === true, dependencies.logger));
  const tiering = await openTiering({
    ...dependencies,
    config,
    clock,
    random,
    logger: loggerOf('tiering'),
    dataDir: dependencies.disk === undefined && disk.persistent ? options.dataDir : undefined,
  });
  if (tiering !== undefined) disposers.defer(() => tiering.close());
  let featureLevel = (): number => 0;
  const logs = await openLogs(disk, config, {
    logger: loggerOf('log'),
    clock,
    random,
    buffers,
    onFatal,
    openRemote: tiering?.openRemote,
    directSegmentWrites: () => featureLevel() >= PLACED_ENTRIES_LEVEL,
    // A node alone is upgraded at once. In a cluster it can go back to the previous release until all nodes are new.
    raiseFormat: () => options.raft === null || featureLevel() >= BINARY_CHECKPOINTS_LEVEL,
    ...(defer === undefined ? {} : { defer }),
  });
  disposers.defer(() => logs.close());

  const link = await orStartError(
    NodeLink.open(options, disk, { ...dependencies, logger: loggerOf('transport'), config, random, clock, buffers }),
  );
  const { transport } = link;
  const replicas = new ReplicaManager({
    logs,
    nodeId,
    clock,
    random,
    logger: loggerOf('replication'),
    buffers,
    settings: () => replicationSettings(config),
    ...(transport === undefined ? {} : { transport }),
    ...(defer === undefined ? {} : { defer }),
  });
  disposers.defer(() => replicas.close());
  if (dependencies.beforeRaftListens !== undefined) await dependencies.beforeRaftListens();
  await link.start();
  disposers.defer(() => link.stop());

  const cluster = new Cluster({
    node: link.node,
    transport,
    peers: link.peers,
    mayCreateAlone: options.mode === 'standalone' || options.bootstrap,
    replicas,
    logsOnDisk: logs.found,
    config,
    rack: config.string('broker.rack') || null,
    owner: options.owner,
    clock,
    random,
    logger: loggerOf('cluster'),
    onFatal,
  });
  disposers.defer(() => cluster.close());
  // Commands, health checks and scrapes are answered from here on, so that they can say what the start waits for.
  let recovery: NodeRecovery | undefined;
  link.serveAdmin(() => ({ ...cluster.operations, recovery }));
  const endpoint = new HttpEndpoint(
    () => cluster.waitingFor,
    () => dependencies.further?.notReady,
  );
  const httpPort = await endpoint.start(options, config, loggerOf('http'), clock);
  disposers.defer(() => endpoint.close());
  const node = await orStartError(cluster.start());
  const { metadata, controller, admin } = node;
  featureLevel = () => metadata.featureLevel;
  if (tiering !== undefined) {
    const isReplaced = (): boolean => recovery?.isReplaced === true;
    disposers.defer(tiering.copy({ nodeId, partitions: replicas, metadata, isReplaced }));
  } else {
    disposers.defer(watchWithoutStore(metadata, replicas, config, loggerOf('tiering')));
  }

  const nodeRequests = new TransportRequests(nodeId, transport);
  const coordinators = new Coordinators({
    nodeId,
    partitions: replicas,
    metadata,
    controller,
    config,
    clock,
    defer: defer ?? ((callback) => void setImmediate(callback)),
    random,
    logger: loggerOf('coordinator'),
    nodeRequests,
  });
  coordinators.start();
  disposers.defer(() => coordinators.stop());
  if (tiering !== undefined) {
    const logger = loggerOf('recovery');
    const { groups } = coordinators;
    const opened = await openRecovery({
      tiering,
      cluster: node,
      partitions: replicas,
      groups,
      config,
      clock,
      random,
      logger,
    });
    recovery = opened;
    disposers.defer(() => opened.close());
  }

  const links = new ServerLinks({
    nodeId,
    metadata,
    controller,
    calls: node.calls,
    partitions: replicas,
    groups: coordinators.groups,
    nodeRequests,
    config,
    clock,
    random,
    logger: loggerOf('links'),
    connect: dependencies.connectToSource,
  });
  disposers.defer(() => links.close());
  await links.start();

  const schemaThread = new SchemaThread(nodeId, config, nodeRequests);
  disposers.defer(() => schemaThread.close());
  let answers: WebAnswers | undefined;
  const broker = createBroker(
    {
      nodeId,
      config,
      metadata,
      controller,
      attachTopic: recovery?.attachTopic,
      links: () => links.admin(),
      schemas: new SchemaValidation(schemaThread.check, clock, loggerOf('broker')),
      groupProgress: (group) => answers && groupProgress(answers, group),
      partitions: replicas,
      transactionParticipant: coordinators.transactionParticipant,
      transport,
      otherLoops: () => otherLoops(metadata, nodeId),
      directoryIdOf: (id) => metadata.state.members.get(id)?.directoryId,
      buffers,
      clock,
      random,
      logger: loggerOf('broker'),
      logLevels,
    },
    {
      address: options.kafka,
      listeners: options.listeners,
      ...(makeListener === undefined ? {} : { makeListener }),
      handlers: coordinators.handlers,
      share: {
        states: coordinators.shareStates,
        requests: nodeRequests,
        settingsOf: (groupId) => shareGroupSettings(config, metadata, groupId),
      },
      nodeRequests,
      dataDir: disk.persistent ? options.dataDir : '',
      followerReads: config.boolean('allow.follower.reads'),
      onFatal,
    },
  );
  const { advertised, listeners } = advertisedAddresses(options);
  let addresses: readonly AddressInfo[] = [];
  const kafka = await listen(broker, options, async (bound) => {
    addresses = bound;
    for (const [index, { port }] of bound.entries()) listeners[index]!.port ||= port;
    advertised.port = listeners[0]!.port;
    if (options.settings.has('secure')) await announceToAdministrator(options, advertised.port, loggerOf('security'));
    await orStartError(cluster.serve({ ...advertised, listeners: listeners.map(listenerText).join(',') }));
  });
  disposers.defer(() => {
    // Group members that wait for a rebalance would keep their connections open.
    coordinators.drain();
    return broker.drain(DRAIN_TIMEOUT_MS);
  });
  disposers.defer(() => leaveCluster(cluster, replicas, config));
  disposers.defer(() => recovery?.finishCopies());

  const { local: metrics, scrape } = metricsText({
    node: link.node,
    broker: broker.metrics,
    telemetry: broker.telemetry,
    logs,
    partitions: replicas,
    groups: coordinators.groups,
    metadata,
    transport,
    clock,
    more: [
      ...coordinators.metricFamilies(),
      ...(tiering?.families ?? []),
      ...links.families,
      ...(dependencies.metrics ?? []),
    ],
    ofPartitions: tiering?.partitionMetrics ?? [],
  });
  const { further } = dependencies;
  endpoint.ready(
    further === undefined ? scrape : async (query) => joinedMetrics(await scrape(query), await further.metrics(query)),
    (instanceId) => clientsPage(broker.telemetry, clock, instanceId),
    metricsLogin(broker, config),
    watchReplicas(metadata, (id) => metadata.state.ownerOf(id) === nodeId),
  );
  if (dependencies.loadsAhead === true) {
    disposers.defer(loadAhead([() => coordinators.groups.loadPatterns()], clock, loggerOf('server')));
  }

  const web = await openWebService(
    {
      options,
      config,
      metadata,
      partitions: replicas,
      broker,
      groups: coordinators.groups,
      tiering,
      admin,
      logs,
      requests: nodeRequests,
      transport,
      clock,
      logger: loggerOf('web'),
      auditLogger: () => loggerOf('audit'),
      address: () => webAddress(options, config, addresses, listeners),
      advertisedHost: advertised.host,
      isPersistent: disk.persistent,
      metricsPort: httpPort,
      notReady: () => endpoint.notReady,
      alerts: review?.alerts ?? [],
    },
    makeListener === undefined,
  );
  disposers.defer(() => web.close());
  answers = web.answers;

  let stopped: Promise<void> | undefined;
  return {
    clusterId: metadata.clusterId,
    nodeId,
    advertised,
    kafka,
    httpPort,
    isHttpEncrypted: endpoint.isEncrypted,
    webPort: web.port,
    isWebEncrypted: web.isEncrypted,
    admin,
    answers: web.answers,
    partitions: replicas,
    recovery,
    metrics,
    scrape,
    createTopics: (topics) => createTopics(controller, topics),
    stop() {
      endpoint.stopping();
      stopped ??= disposers.disposeAsync();
      return stopped;
    },
  };
}

/**
 * Transfers leadership first, so that clients find the new leaders before this node stops. Only then is the node left
 * out of the metadata for clients: they regard a leader that is missing there as no leader.
 */
async function leaveCluster(cluster: Cluster, replicas: ReplicaManager, config: ServerConfig): Promise<void> {
  if (config.boolean('controlled.shutdown.enable')) {
    await replicas.transferAllLeaderships(config.number('controlled.shutdown.timeout.ms'));
  }
  await cluster.prepareToStop((peer) => replicas.isStopping(peer));
}

function otherLoops({ brokers, state }: Metadata, nodeId: number): readonly number[] {
  const owner = state.ownerOf(nodeId);
  return [...brokers.keys()].filter((id) => id !== nodeId && state.ownerOf(id) === owner);
}

/** What clients of each listener are told; a port that is 0 is known once it is bound. `advertised` is the first one. */
function advertisedAddresses(options: ServerOptions) {
  const listeners = options.listeners.map(({ name, address, advertised: { host, port } }) => {
    return { name, host, port: port ?? address.port };
  });
  const { host, port } = listeners[0]!;
  return { advertised: { host, port }, listeners };
}

function listenerText({ name, host, port }: { readonly name: string; readonly host: string; readonly port: number }) {
  return `${name}://${formatAddress(host, port)}`;
}

async function listen(
  broker: Broker,
  options: ServerOptions,
  announce: (addresses: readonly AddressInfo[]) => Promise<void>,
): Promise<AddressInfo> {
  try {
    return await broker.listen(announce);
  } catch (error) {
    if (error instanceof StartError || error instanceof ConfigError) throw error;
    // The system names the address of the listener that failed.
    const { address = options.kafka.host, port = options.kafka.port } = error as { address?: string; port?: number };
    throw addressError(error, 'Kafka listener', address, port, '--kafka-port, --bind-addr or listeners');
  }
}
