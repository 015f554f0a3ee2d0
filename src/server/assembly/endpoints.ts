import { hungParts } from '../health/hung-parts.ts';
import { NodeSymptoms } from '../health/node-symptoms.ts';
import { restartGate } from '../health/restart-gate.ts';
import { joinedMetrics } from '../loops/joined-metrics.ts';
import { clientsPage } from '../metrics/client-pages.ts';
import { damageFamilies, diskFamilies } from '../metrics/disk-metrics.ts';
import { icebergFamilies } from '../metrics/iceberg-metrics.ts';
import { metricsText } from '../metrics/metrics.ts';
import { metricsLogin } from '../metrics/metrics-login.ts';
import { ProcessMetrics } from '../metrics/process-metrics.ts';
import { webAddress } from '../web/address.ts';
import { groupProgress } from '../web/group-progress.ts';
import type { WebService } from '../web/service.ts';
import { openWebService } from '../web/service.ts';
import type { ClusterPart } from './cluster.ts';
import type { NodeContext } from './context.ts';
import type { KafkaPart } from './kafka.ts';
import type { ServicesPart } from './services.ts';
import type { StoragePart } from './storage.ts';

export interface NodeParts extends StoragePart, ClusterPart, ServicesPart, KafkaPart {}

/** Serves /metrics, and lets the health checks report the node as ready. */
export function serveMetrics(
  { options, dependencies, nodeId, config, ports, clock, time, disposers }: NodeContext,
  {
    logs,
    tiering,
    link,
    replicas,
    node: { metadata, balancer, calls, settings },
    endpoint,
    coordinators,
    links,
    iceberg,
    runner,
    broker,
  }: NodeParts,
): ReturnType<typeof metricsText> {
  const { transport } = link;
  const storeFailure = () => tiering?.failure();
  const requests = broker.metrics;
  const sources = { nodeId, clock, time, metadata, calls, settings, transport, replicas, requests, storeFailure };
  // A simulated run reads no symptoms, and their timer would only slow it down.
  const measured = [
    new ProcessMetrics(clock),
    ...(dependencies.clock === undefined ? [new NodeSymptoms(sources)] : []),
  ];
  for (const source of measured) disposers.defer(() => source.close());
  const { local, scrape } = metricsText({
    node: link.node,
    broker: broker.metrics,
    traffic: broker.traffic,
    telemetry: broker.telemetry,
    logs,
    partitions: replicas,
    groups: coordinators.groups,
    metadata,
    balancer,
    transport,
    clock,
    config,
    measured,
    more: [
      ...coordinators.metricFamilies(),
      ...(tiering?.families ?? []),
      ...links.families,
      ...icebergFamilies(iceberg, clock),
      ...runner.families(),
      // The event loops of a node share its disk.
      ...(options.owner === undefined ? diskFamilies(logs) : []),
      ...damageFamilies(logs),
      ...(dependencies.metrics ?? []),
    ],
    ofPartitions: tiering?.partitionMetrics ?? [],
  });
  const { further } = dependencies;
  endpoint.ready(
    further === undefined ? scrape : async (query) => joinedMetrics(await scrape(query), await further.metrics(query)),
    (instanceId) => clientsPage(broker.telemetry, clock, instanceId),
    metricsLogin(broker, ports.metrics?.passwordsOf),
    restartGate(nodeId, metadata, config),
    () => hungParts(metadata, replicas, transport, clock),
  );
  return { local, scrape };
}

/** Opens the port of the console, search, SQL and the schema registry. `alerts` are security warnings. */
export async function serveWeb(
  { options, dependencies, config, ports, clock, loggerOf, disposers }: NodeContext,
  parts: NodeParts,
  alerts: readonly string[],
): Promise<WebService> {
  const { dataDir, logs, tiering, link, replicas, node, endpoint, httpPort, coordinators, nodeRequests } = parts;
  const { broker, addresses, listeners } = parts;
  const { metadata, admin } = node;
  const web = await openWebService(
    {
      options,
      plan: ports.web,
      config,
      metadata,
      controller: parts.controller,
      partitions: replicas,
      broker,
      groups: coordinators.groups,
      iceberg: parts.iceberg,
      runner: parts.runner,
      tiering,
      admin,
      logs,
      requests: nodeRequests,
      transport: link.transport,
      clock,
      logger: loggerOf('web'),
      audit: parts.audit,
      auditLogger: () => loggerOf('audit'),
      address: () => webAddress(options, ports.web!, config, addresses, listeners, broker.logins().addresses.key),
      advertisedHost: listeners[0]!.host,
      isPersistent: dataDir !== undefined,
      metricsPort: httpPort,
      notReady: () => endpoint.notReady,
      alerts,
    },
    dependencies.makeListener === undefined,
  );
  disposers.defer(() => web.close());
  if (options.searchPort === 0 && web.port !== undefined) config.setChosenPort('search.port', web.port);
  if (options.postgresPort === 0 && web.postgresPort !== undefined)
    config.setChosenPort('postgres.port', web.postgresPort);
  if (options.metricsPort === 0 && httpPort !== undefined) config.setChosenPort('metrics.port', httpPort);
  broker.readGroupProgressFrom((group) => groupProgress(web.answers, group));
  broker.readHealthFrom(async (includeLoads) => {
    const { clusterStatus, history, icebergTroubles, vectorTroubles, closedTopics } = web.answers;
    const [cluster, loads, tables, vectors, closed] = await Promise.all([
      clusterStatus(null),
      includeLoads ? history(null) : [],
      icebergTroubles(null),
      vectorTroubles(null),
      closedTopics(null),
    ]);
    return { cluster, loads, alerts, tables, vectors, closed };
  });
  return web;
}
