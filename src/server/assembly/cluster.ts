import { AuditLog, auditBalancerMove, auditCommands, auditedController, auditMembers } from '../../audit/index.ts';
import type { ClusterNode } from '../../cluster/index.ts';
import { Cluster } from '../../cluster/index.ts';
import { type Controller, coordinatorTopics, METADATA_TOPIC } from '../../metadata/index.ts';
import { ReplicaManager } from '../../replication/index.ts';
import { HttpEndpoint } from '../metrics/http-endpoint.ts';
import { NodeLink, replicationSettings } from '../node/node-link.ts';
import { orStartError } from '../start-error.ts';
import type { NodeContext } from './context.ts';
import type { StoragePart } from './storage.ts';

export interface ClusterPart {
  readonly link: NodeLink;
  readonly replicas: ReplicaManager;
  readonly cluster: Cluster;
  readonly node: ClusterNode;
  readonly audit: AuditLog;
  /** The controller of `node`, with each change recorded in the audit. */
  readonly controller: Controller;
  /** Serves /metrics and the health checks. */
  readonly endpoint: HttpEndpoint;
  readonly httpPort: number | undefined;
}

/** Connects to the other nodes and starts the replicas. Resolves when this node has the cluster's current metadata. */
export async function joinCluster(
  context: NodeContext,
  { disk, logs, useFeaturesOf }: StoragePart,
): Promise<ClusterPart> {
  const { options, dependencies, nodeId, config, clock, random, buffers, loggerOf, disposers, limits } = context;
  const { onFatal, defer } = dependencies;
  const effects = { ...dependencies, logger: loggerOf('transport'), config, random, clock, buffers, limits };
  const link = await orStartError(NodeLink.open(options, disk, effects));
  // The data folder must not be unlocked while `node.json` is being replaced.
  disposers.defer(() => link.node.settled());
  const { transport } = link;
  const replicas = new ReplicaManager({
    logs,
    nodeId,
    clock: context.time.forStamps,
    random,
    logger: loggerOf('replication'),
    isInternal: (topic) => topic === METADATA_TOPIC || coordinatorTopics.has(topic),
    metadataTopic: METADATA_TOPIC,
    settings: () => replicationSettings(config, limits),
    limits,
    ...(transport === undefined ? {} : { transport }),
    ...(defer === undefined ? {} : { defer }),
  });
  disposers.defer(() => replicas.close());
  dependencies.hooks?.onReplicas?.(replicas);
  if (dependencies.beforeRaftListens !== undefined) await dependencies.beforeRaftListens();
  await link.start();
  disposers.defer(() => link.stop());

  const cluster = new Cluster({
    node: link.node,
    transport,
    peers: link.peers,
    mayCreateAlone: options.mode === 'standalone' || options.bootstrap,
    replicas,
    logs,
    config,
    rack: config.string('broker.rack') || null,
    owner: options.owner,
    clock,
    time: context.time,
    defer,
    limits,
    random,
    logger: loggerOf('cluster'),
    onMetadata: useFeaturesOf,
    onFatal,
  });
  disposers.defer(() => cluster.close());
  // Serve admin commands, health checks and scrapes early, so that they can report what the start waits for.
  link.serveAdmin(() => ({ ...cluster.operations, recovery: undefined }));
  const endpoint = new HttpEndpoint(
    () => cluster.waitingFor,
    () => cluster.outOfService ?? dependencies.further?.notReady,
  );
  const httpPort = await endpoint.start(options, context.ports.metrics, config, loggerOf('http'), clock);
  disposers.defer(() => endpoint.close());
  dependencies.hooks?.onJoin?.(() => cluster.close());
  const node = await orStartError(cluster.start());
  const { metadata, controller } = node;
  const audit = new AuditLog({
    nodeId,
    metadata,
    controller,
    clock: context.time.forStamps,
    logger: loggerOf('audit'),
  });
  disposers.defer(() => audit.close());
  disposers.defer(auditMembers(audit, metadata, nodeId));
  node.balancer.onMove((move) => auditBalancerMove(audit, move));
  link.auditWith(auditCommands(audit, metadata));
  const audited = auditedController(controller, metadata, audit);
  return { link, replicas, cluster, node, audit, controller: audited, endpoint, httpPort };
}

/**
 * Transfers leadership first, so that clients find the new leaders before this node stops. Only then is the node left
 * out of the metadata for clients: they regard a leader that is missing there as no leader.
 */
export async function leaveCluster(
  { config, dependencies }: NodeContext,
  { cluster, replicas }: ClusterPart,
): Promise<void> {
  if (dependencies.hooks?.isKilled?.() === true) return;
  if (config.boolean('controlled.shutdown.enable')) {
    await replicas.transferAllLeaderships(config.number('controlled.shutdown.timeout.ms'));
  }
  await cluster.prepareToStop((peer) => replicas.isStopping(peer));
}
