import type { AddressInfo } from 'node:net';
import type { ClusterAdmin, ClusterRecovery } from '../cluster/index.ts';
import type { ServerConfig, ServerOptions } from '../config/index.ts';
import type { MetricsQuery } from '../http/index.ts';
import type { PartitionDirectory } from '../replication/index.ts';
import { joinCluster, leaveCluster } from './assembly/cluster.ts';
import { type NodeContext, nodeContext, type ServerDependencies } from './assembly/context.ts';
import { type NodeParts, serveMetrics, serveWeb } from './assembly/endpoints.ts';
import { serveKafka } from './assembly/kafka.ts';
import { startServices } from './assembly/services.ts';
import { openStorage } from './assembly/storage.ts';
import { createTopics } from './node/create-topics.ts';
import { loadAhead } from './node/load-ahead.ts';
import { checkPort } from './node/port-check.ts';
import type { ChronikTopic } from './options.ts';
import type { PortReview } from './review/port.ts';
import { reviewSecurity } from './review/review.ts';
import type { WebAnswers } from './web/process.ts';

/** A running server. */
export interface Server {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The address advertised to clients. */
  readonly advertised: { readonly host: string; readonly port: number };
  /** The address where the server listens for Kafka clients. */
  readonly kafka: AddressInfo;
  /** Port of /metrics and /health; undefined if they are switched off. */
  readonly httpPort: number | undefined;
  /** /metrics and /health need HTTPS. */
  readonly isHttpEncrypted: boolean;
  /** Port of the console, search, SQL and the schema registry; undefined if they are switched off. */
  readonly webPort: number | undefined;
  /** Port for SQL in PostgreSQL's protocol; undefined if it is off. */
  readonly postgresPort: number | undefined;
  /** Whether the web port requires HTTPS and authentication. */
  readonly isWebEncrypted: boolean;
  /** Who can use each port. Empty for a further event loop. */
  readonly ports: readonly PortReview[];
  /** The operations behind the admin commands. */
  readonly admin: ClusterAdmin;
  /** Handlers for the requests of the web process. */
  readonly answers: WebAnswers;
  /** @internal For the test mode and the seed. */
  readonly parts: NodeParts;
  /** @internal */
  readonly config: ServerConfig;
  /** The replicas on this node. */
  readonly partitions: PartitionDirectory;
  /** Restores clusters and topics; undefined without an object store. */
  readonly recovery: ClusterRecovery | undefined;
  /** The text of /metrics, in pieces, without the lag in partitions that have no replica on this node. */
  metrics(query: MetricsQuery): Iterable<string>;
  /** The complete text of /metrics; requests end offsets from the leader where there is no local replica. */
  scrape(query: MetricsQuery): Promise<Iterable<string>>;
  /** Creates topics that do not exist. Throws StartError. */
  createTopics(topics: readonly (string | ChronikTopic)[]): Promise<void>;
  /** Completes requests in flight, syncs the log and frees all resources. Further calls wait for the first. */
  stop(): Promise<void>;
}

/** Assembles a node from its components, from the log upwards, and starts it. Throws StartError. */
export async function startServer(options: ServerOptions, dependencies: ServerDependencies): Promise<Server> {
  const context = nodeContext(options, dependencies);
  try {
    return await assemble(context);
  } catch (error) {
    // Errors of the clean-up would hide the reason for the failed start.
    await context.disposers.disposeAsync().catch(() => {});
    throw error;
  }
}

async function assemble(context: NodeContext): Promise<Server> {
  const { options, dependencies, clock, loggerOf, disposers } = context;
  // Further event loops have the settings of their node.
  const review = options.owner === undefined ? reviewSecurity(options) : undefined;
  for (const warning of review?.warnings ?? []) loggerOf('security').warn({}, warning);

  // The listener for clients starts last, after the other nodes were found.
  if (dependencies.makeListener === undefined) for (const { address } of options.listeners) await checkPort(address);

  const storage = await openStorage(context);
  const cluster = await joinCluster(context, storage);
  const { metadata, controller, admin } = cluster.node;
  const services = await startServices(context, storage, cluster);
  const kafka = await serveKafka(context, storage, cluster, services);
  disposers.defer(() => leaveCluster(context, cluster));
  disposers.defer(() => services.recovery?.finishCopies());

  const parts = { ...storage, ...cluster, ...services, ...kafka };
  const { local: metrics, scrape } = serveMetrics(context, parts);
  if (dependencies.loadsAhead === true) {
    disposers.defer(loadAhead([() => services.coordinators.groups.loadPatterns()], clock, loggerOf('server')));
  }
  const web = await serveWeb(context, parts, review?.alerts ?? []);

  const { host, port } = kafka.listeners[0]!;
  let stopped: Promise<void> | undefined;
  return {
    clusterId: metadata.clusterId,
    nodeId: context.nodeId,
    advertised: { host, port },
    kafka: kafka.addresses[0]!,
    httpPort: cluster.httpPort,
    isHttpEncrypted: cluster.endpoint.isEncrypted,
    webPort: web.port,
    postgresPort: web.postgresPort,
    isWebEncrypted: web.isEncrypted,
    ports: review?.ports ?? [],
    admin,
    answers: web.answers,
    parts,
    config: context.config,
    partitions: cluster.replicas,
    recovery: services.recovery,
    metrics,
    scrape,
    createTopics: (topics) => createTopics(controller, topics),
    stop() {
      cluster.endpoint.stopping();
      stopped ??= disposers.disposeAsync();
      return stopped;
    },
  };
}
