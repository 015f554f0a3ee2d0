import { TransportRequests } from '../../broker/index.ts';
import { Coordinators } from '../../coordinator/index.ts';
import { IcebergTables } from '../node/iceberg-tables.ts';
import { ServerLinks } from '../node/links.ts';
import { watchWithoutStore } from '../node/missing-store.ts';
import { type NodeRestores, openRestores } from '../node/restores.ts';
import { QueryStore } from '../queries/query-store.ts';
import { RunnerChoice } from '../queries/runner-choice.ts';
import type { ClusterPart } from './cluster.ts';
import type { NodeContext } from './context.ts';
import type { StoragePart } from './storage.ts';

export interface ServicesPart {
  readonly nodeRequests: TransportRequests;
  readonly coordinators: Coordinators;
  /** Undefined without an object store. */
  readonly recovery: NodeRestores | undefined;
  readonly links: ServerLinks;
  readonly iceberg: IcebergTables;
  readonly runner: RunnerChoice;
}

/** Starts the services that use partitions: coordinators, uploads to the object store, and links. */
export async function startServices(
  context: NodeContext,
  storage: StoragePart,
  clusterPart: ClusterPart,
): Promise<ServicesPart> {
  const { dependencies, nodeId, config, clock, random, loggerOf, disposers, limits } = context;
  const { defer } = dependencies;
  const { link, replicas, node, controller } = clusterPart;
  const { metadata } = node;
  const nodeRequests = new TransportRequests(nodeId, link.transport);
  const coordinators = new Coordinators({
    nodeId,
    partitions: replicas,
    metadata,
    controller,
    config,
    clock: context.time.forStamps,
    skippedMs: () => dependencies.hooks?.expiryClock?.skippedMs ?? 0,
    confirmedMs: () => dependencies.hooks?.expiryClock?.wallMs() ?? node.settings.confirmedMs(),
    defer: defer ?? ((callback) => void setImmediate(callback)),
    random,
    logger: loggerOf('coordinator'),
    nodeRequests,
    limits,
  });
  coordinators.start();
  disposers.defer(() => coordinators.stop());

  const recovery = await startUploads(context, storage, clusterPart, coordinators);

  // Not the audited controller: commits are no administrative changes, and would displace those.
  const iceberg = new IcebergTables({
    store: recovery?.ownedStore,
    nodeId,
    metadata,
    controller: node.controller,
    config,
    clock,
    logger: loggerOf('web'),
  });
  const store = new QueryStore({ metadata, controller: node.controller, clock });
  const runner = new RunnerChoice({ nodeId, store, metadata, clock, logger: loggerOf('web') });
  const links = new ServerLinks({
    nodeId,
    metadata,
    controller,
    aroundDeletion: (id, remove) => iceberg.aroundDeletion(id, Number.POSITIVE_INFINITY, remove),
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
  return { nodeRequests, coordinators, recovery, links, iceberg, runner };
}

/** Starts the uploads of segments, metadata and offsets, if there is an object store. */
async function startUploads(
  { nodeId, config, clock, random, loggerOf, disposers }: NodeContext,
  { tiering, logs: { background } }: StoragePart,
  { link, cluster, replicas, node }: ClusterPart,
  { groups, shareStarts }: Coordinators,
): Promise<NodeRestores | undefined> {
  const { metadata } = node;
  if (tiering === undefined) {
    disposers.defer(watchWithoutStore(metadata, replicas, config, loggerOf('tiering')));
    return undefined;
  }
  const logger = loggerOf('recovery');
  const recovery = await openRestores({
    tiering,
    cluster: node,
    isNewFolder: link.node.record.restarts === 0,
    partitions: replicas,
    groups,
    shareStarts,
    config,
    clock,
    random,
    logger,
  });
  disposers.defer(() => recovery.close());
  const confirmSettings = async (): Promise<boolean> => (await node.settings.confirm()) !== undefined;
  const confirmedMs = (): number => node.settings.confirmedMs();
  const { ownedStore } = recovery;
  disposers.defer(
    tiering.copy({
      nodeId,
      partitions: replicas,
      background,
      metadata,
      ownedStore,
      points: recovery.points,
      confirmSettings,
      confirmedMs,
    }),
  );
  link.serveAdmin(() => ({ ...cluster.operations, recovery }));
  return recovery;
}
