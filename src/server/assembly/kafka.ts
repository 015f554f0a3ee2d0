import type { AddressInfo } from 'node:net';
import { formatAddress } from '../../base/index.ts';
import { type Broker, createBroker, SchemaValidation } from '../../broker/index.ts';
import { ConfigError, type ServerOptions } from '../../config/index.ts';
import { shareGroupSettings } from '../../coordinator/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { SchemaThread } from '../node/schema-thread.ts';
import { announceToAdministrator } from '../process/secured-options.ts';
import { addressError, orStartError, StartError } from '../start-error.ts';
import { IndexSizes } from '../web/index-sizes.ts';
import type { ClusterPart } from './cluster.ts';
import type { NodeContext } from './context.ts';
import type { ServicesPart } from './services.ts';
import type { StoragePart } from './storage.ts';

/** When the server stops, requests in flight have this long to complete, milliseconds. */
const DRAIN_TIMEOUT_MS = 1_500;

interface Address {
  readonly host: string;
  readonly port: number;
}

export interface KafkaPart {
  readonly broker: Broker;
  /** The bound address of each listener. */
  readonly addresses: readonly AddressInfo[];
  /** The advertised address of each listener. */
  readonly listeners: readonly (Address & { readonly name: string })[];
}

/** Starts to serve Kafka clients, and registers the listeners with the cluster. */
export async function serveKafka(
  context: NodeContext,
  storage: StoragePart,
  clusterPart: ClusterPart,
  services: ServicesPart,
): Promise<KafkaPart> {
  const { options, loggerOf, disposers } = context;
  const broker = brokerOf(context, storage, clusterPart, services);
  const listeners = options.listeners.map(({ name, address, advertised: { host, port } }) => {
    return { name, host, port: port ?? address.port };
  });
  const addresses: AddressInfo[] = [];
  await listen(broker, options, async (bound) => {
    addresses.push(...bound);
    // A configured port of 0 is known only once it is bound.
    for (const [index, { port }] of bound.entries()) listeners[index]!.port ||= port;
    const { host, port } = listeners[0]!;
    if (options.settings.has('secure')) await announceToAdministrator(options, port, loggerOf('security'));
    await orStartError(clusterPart.cluster.serve({ host, port, listeners: listeners.map(listenerText).join(',') }));
  });
  disposers.defer(() => {
    // Group members that wait for a rebalance would keep their connections open.
    services.coordinators.drain();
    return broker.drain(DRAIN_TIMEOUT_MS);
  });
  return { broker, addresses, listeners };
}

function brokerOf(
  {
    options,
    dependencies,
    nodeId,
    config,
    clock,
    random,
    buffers,
    codecs,
    logLevels,
    loggerOf,
    disposers,
  }: NodeContext,
  { dataDir }: StoragePart,
  { link: { transport }, cluster, replicas, node: { metadata }, controller, audit }: ClusterPart,
  { nodeRequests, coordinators, recovery, links }: ServicesPart,
): Broker {
  const { makeListener, onFatal } = dependencies;
  const { wrapHandler, wrapController, expiryClock } = dependencies.hooks ?? {};
  const schemaThread = new SchemaThread(nodeId, config, nodeRequests);
  disposers.defer(() => schemaThread.close());
  return createBroker(
    {
      nodeId,
      config,
      metadata,
      controller: wrapController?.(controller) ?? controller,
      audit,
      attachTopic: recovery?.attachTopic,
      links: () => links.admin(),
      indexSizes: dataDir === undefined ? undefined : new IndexSizes(options.nodeDataDir ?? dataDir, clock),
      schemas: new SchemaValidation(schemaThread.check, clock, loggerOf('broker')),
      partitions: replicas,
      transactionParticipant: coordinators.transactionParticipant,
      transport,
      owner: options.owner,
      otherLoops: () => otherLoops(metadata, nodeId),
      directoryIdOf: (id) => metadata.state.members.get(id)?.directoryId,
      buffers,
      codecs,
      clock,
      random,
      logger: loggerOf('broker'),
      logLevels,
    },
    {
      address: options.kafka,
      listeners: options.listeners,
      ...(makeListener === undefined ? {} : { makeListener }),
      ...(wrapHandler === undefined ? {} : { replaceHandlers: (handlers) => handlers.map(wrapHandler) }),
      handlers: coordinators.handlers,
      share: {
        states: coordinators.shareStates,
        requests: nodeRequests,
        lockClock: expiryClock,
        settingsOf: (groupId) => shareGroupSettings(config, metadata, groupId),
      },
      nodeRequests,
      outOfService: () => cluster.outOfService,
      isCutOff: () => cluster.isCutOff,
      dataDir: dataDir ?? '',
      followerReads: config.boolean('allow.follower.reads'),
      onFatal,
    },
  );
}

function otherLoops({ brokers, state }: Metadata, nodeId: number): readonly number[] {
  const owner = state.ownerOf(nodeId);
  return [...brokers.keys()].filter((id) => id !== nodeId && state.ownerOf(id) === owner);
}

function listenerText({ name, host, port }: KafkaPart['listeners'][number]): string {
  return `${name}://${formatAddress(host, port)}`;
}

async function listen(
  broker: Broker,
  options: ServerOptions,
  announce: (addresses: readonly AddressInfo[]) => Promise<void>,
): Promise<void> {
  try {
    await broker.listen(announce);
  } catch (error) {
    if (error instanceof StartError || error instanceof ConfigError) throw error;
    // The system names the address of the listener that failed.
    const { address = options.kafka.host, port = options.kafka.port } = error as { address?: string; port?: number };
    throw addressError(error, 'Kafka listener', address, port, '--kafka-port, --bind-addr or listeners');
  }
}
