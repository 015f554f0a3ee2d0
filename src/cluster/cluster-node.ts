import type { Controller, Metadata } from '../metadata/index.ts';
import { type ApiError, ClusterError } from '../metadata/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Partition } from '../replication/index.ts';
import type { ClusterAdmin } from './admin/admin-types.ts';
import { Administration } from './admin/administration.ts';
import type { Balancer } from './balance/balancer.ts';
import { Surveyor } from './balance/survey.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { ActiveController } from './controller/active-controller.ts';
import type { NewCluster } from './controller/cluster-creation.ts';
import { ControllerChannel } from './controller/controller-channel.ts';
import { ControllerClient } from './controller/controller-client.ts';
import { ControllerElection } from './controller/controller-election.ts';
import type { OpenMetadata } from './data-folder/metadata-opener.ts';
import { hasOtherFolder, refuseFolder, refuseReplacedMetadata } from './data-folder/old-copy.ts';
import { OutdatedMetadata } from './data-folder/outdated-metadata.ts';
import { MemberAddresses } from './members/member-addresses.ts';
import type { JoinRequest } from './members/member-requests.ts';
import { MembershipWatch } from './members/membership-watch.ts';
import { Registrar } from './members/registrar.ts';
import type { NodeCalls } from './node-calls.ts';
import { CurrentSettings } from './replicas/current-settings.ts';
import { DamageReporter } from './replicas/damage-reporter.ts';
import { LeaderElections } from './replicas/leader-elections.ts';
import { LeaderReporter } from './replicas/leader-reporter.ts';
import { ReplicaReconciler } from './replicas/replica-reconciler.ts';

const CALL_TIMEOUT_MS = 5_000;

/** The components that {@link Cluster.start} returns once the node has joined its cluster. */
export interface ClusterNode {
  readonly metadata: Metadata;
  readonly controller: Controller;
  readonly admin: ClusterAdmin;
  readonly balancer: Pick<Balancer, 'families' | 'onMove'>;
  readonly reconciler: ReplicaReconciler;
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly election: ControllerElection;
  readonly calls: NodeCalls;
  readonly settings: Pick<CurrentSettings, 'confirm' | 'confirmedMs' | 'compareClocks'>;
}

export interface ClusterComponents extends ClusterNode {
  readonly channel: ControllerChannel;
  readonly registrar: Registrar;
  readonly outdated: OutdatedMetadata;
  readonly watch: MembershipWatch;
  /** Undefined without a transport. */
  readonly addresses: MemberAddresses | undefined;
}

/**
 * Creates and connects the components that make a node with open metadata a member of its cluster. `disposers` ends
 * them.
 */
export function createComponents(
  options: ClusterOptions,
  calls: NodeCalls,
  { partition, metadata }: OpenMetadata,
  disposers: DisposableStack,
): ClusterComponents {
  const { node, transport, peers, replicas, logs, config, clock, random, logger, onFatal } = options;
  const { nodeId, directoryId } = node.record;
  const election = new ControllerElection(partition, metadata);
  const channel = new ControllerChannel({ nodeId, calls, election, metadata, clock });
  const onRefused = (error: ApiError): void => onFatal(new ClusterError(error.message, { cause: error }));
  const onCurrent = (): void => registrar.again();
  const outdated = new OutdatedMetadata({ node, metadata, calls, space: logs.space, logger, onCurrent });
  const isOutdated = (): boolean => outdated.problem !== undefined;
  const registrar = new Registrar({ nodeId, channel, metadata, clock, logger, onRefused, isPaused: isOutdated });
  const led = (): Iterable<Partition> => reconciler.led();
  const leaderReporter = new LeaderReporter({ nodeId, channel, metadata, clock, logger, led });
  const damageReporter = new DamageReporter({ nodeId, channel, metadata, clock, logger });
  const reconciler = new ReplicaReconciler({
    metadata,
    config,
    opener: replicas,
    nodeId,
    limits: options.limits,
    defer: options.defer,
    clock,
    logger,
    ...(transport === undefined
      ? {}
      : {
          confirm: () => channel.call('controller.confirm', null, { timeoutMs: CALL_TIMEOUT_MS, idempotent: true }),
          onLed: (replica) => leaderReporter.changed(replica),
          onDamaged: (replica, isOpen) => damageReporter.report(replica, isOpen),
        }),
  });
  const settings = new CurrentSettings({ metadata, partition, config, calls, clock, time: options.time, logger });
  logs.setCurrentSettings(
    () => settings.confirm(),
    () => settings.confirmedMs(),
  );
  const partitionsReady = reconciler.ready.bind(reconciler);
  const replicaOf = reconciler.get.bind(reconciler);
  const surveyor = new Surveyor({ metadata, calls, replicaOf, space: logs.space, damage: logs.damage, clock });
  const { balancer } = new ActiveController({
    nodeId,
    metadata,
    partition,
    election,
    channel,
    calls,
    replicas,
    surveyor,
    partitionsReady,
    transport,
    newCluster: () => newCluster(options),
    config,
    clock,
    random,
    logger,
  });
  calls.serve('cluster.balancer', () => balancer.status);
  const elections = new LeaderElections({ metadata, calls, replicaOf, clock });
  const controller = new ControllerClient({ channel, elections, metadata, partitionsReady, config, clock, random });
  forwardJoins(calls, channel);
  const watch = new MembershipWatch({
    nodeId,
    directoryId,
    peers: [...peers.keys()],
    hasCluster: () => node.record.clusterId !== '',
    config,
    calls,
    election,
    metadata,
    partition,
    transport,
    clock,
    checkReplica: (known) => refuseReplacedMetadata(options, known),
    refuseFolder: (isAwaited) => refuseFolder(options, isAwaited),
    onFatal,
  });
  let addresses: MemberAddresses | undefined;
  if (transport !== undefined) {
    election.onChange(() => {
      leaderReporter.reportAll();
      registrar.again();
    });
    addresses = new MemberAddresses({ nodeId, peers, metadata, election, transport, calls, clock });
    watch.start();
    replicas.ignore((peer) => hasOtherFolder(peer, metadata, transport));
    disposers.defer(() => addresses?.close());
    disposers.defer(stopWhenDamaged(partition, options));
    disposers.defer(whenUnfenced(metadata, nodeId, () => leaderReporter.reportAll()));
    disposers.defer(() => watch.close());
  }
  election.start();
  for (const component of [election, channel, reconciler, leaderReporter, damageReporter, registrar, settings]) {
    disposers.defer(() => component.close());
  }
  const admin = new Administration({
    nodeId,
    metadata,
    controller,
    channel,
    calls,
    reconciler,
    partition,
    watch,
    surveyor,
    logs,
    isOutdated,
    config,
    clock,
  });
  return {
    metadata,
    controller,
    admin,
    balancer,
    reconciler,
    partition,
    election,
    calls,
    channel,
    registrar,
    outdated,
    watch,
    addresses,
    settings,
  };
}

/** Any member forwards these requests to the controller, since a joining node may know only some of the members. */
function forwardJoins(calls: NodeCalls, channel: ControllerChannel): void {
  const options = { timeoutMs: CALL_TIMEOUT_MS, idempotent: true };
  calls.serve('cluster.join', (request: JoinRequest) => channel.call('controller.join', request, options));
  calls.serve('cluster.rejoin', (request: JoinRequest) => channel.call('controller.rejoin', request, options));
}

function newCluster({ node, peers }: ClusterOptions): NewCluster {
  const members = node.record.founders.map(({ nodeId, directoryId }) => {
    const { host, port } = peers.get(nodeId) ?? { host: '', port: 0 };
    return { nodeId, directoryId, raftHost: host, raftPort: port };
  });
  return { members, featureLevel: node.identity.featureLevel.max };
}

/**
 * Stops the node when its metadata log is offline, since its metadata would become outdated. The next start rebuilds
 * a damaged log.
 */
function stopWhenDamaged(partition: Partition, { logs, onFatal }: ClusterOptions): () => void {
  const check = (): void => {
    const { failure } = partition.status;
    if (failure?.reason !== 'damaged' && failure?.reason !== 'diverged') return;
    stop();
    if (failure.reason === 'diverged') {
      const remedy =
        'If the other nodes were restored from copies, stop all nodes and use --recover with this folder. Otherwise keep a copy of it, and start this node with an empty one';
      onFatal(new ClusterError(`The metadata of this node contradicts that of its controller. ${remedy}.`));
      return;
    }
    const message = `${failure.message}. The next start rebuilds it from the other nodes.`;
    const end = (): void => onFatal(new ClusterError(message, { needsOperator: false }));
    // The next start cannot see by itself that a log lacks acknowledged entries.
    logs.checkpoint().then(end, end);
  };
  const stop = partition.onStateChange(check);
  check();
  return stop;
}

/**
 * Calls `act` when this node is unfenced. Fencing removed it as leader from the metadata, so it must report its
 * leaderships again.
 */
function whenUnfenced(metadata: Metadata, nodeId: NodeId, act: () => void): () => void {
  let wasFenced = metadata.fencedBrokers.has(nodeId);
  return metadata.onChange((change) => {
    if (change.kind !== 'brokers-changed' && change.kind !== 'replaced') return;
    const isFenced = metadata.fencedBrokers.has(nodeId);
    if (wasFenced && !isFenced) act();
    wasFenced = isFenced;
  });
}
