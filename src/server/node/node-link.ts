import { type AdminServer, type ClusterOperations, createAdminServer } from '../../admin/index.ts';
import type { CommandAudit } from '../../audit/index.ts';
import {
  type BufferPool,
  type Clock,
  type Limits,
  type Logger,
  type Network,
  type Random,
  version,
} from '../../base/index.ts';
import { diskNodeStateStore, NodeState } from '../../cluster/index.ts';
import type { ServerConfig, ServerOptions } from '../../config/index.ts';
import type { Disk } from '../../log/index.ts';
import { SCALE_LEVEL } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { DEFAULT_REPLICATION_SETTINGS, type ReplicationSettings } from '../../replication/index.ts';
import { loopEncryption, nodeEncryption } from '../../security/index.ts';
import {
  createEncryptedNetwork,
  createNodeNetwork,
  createTransport,
  defaultLimits,
  type Transport,
} from '../../transport/index.ts';
import { addressError } from '../start-error.ts';

/**
 * Feature levels at which this release serves; an older cluster rises to `min` when the first node registers. `max` grows
 * when a message between nodes, an event in `__meta` or a file in the data folder changes so that an older release would fail.
 */
const FEATURE_LEVEL = { min: SCALE_LEVEL, max: SCALE_LEVEL } as const;

interface NodeLinkEffects {
  readonly config: ServerConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly network?: Network;
  readonly hooks?: { readonly wrapNetwork?: (network: Network) => Network };
  readonly buffers: BufferPool;
  readonly limits: Limits;
}

/**
 * The identity of this node and its connections to the others: the stored node state and, in a cluster, the transport,
 * whose port also accepts admin commands.
 */
export class NodeLink {
  readonly node: NodeState;
  /** Undefined for a standalone node. */
  readonly transport: Transport | undefined;
  /** All nodes that the configuration names, including this one. */
  readonly peers: ReadonlyMap<NodeId, { readonly host: string; readonly port: number }>;
  readonly #options: ServerOptions;
  readonly #logger: Logger;
  #audit: CommandAudit | undefined;
  #adminServer: AdminServer | undefined;
  #operations: (() => ClusterOperations) | undefined;

  private constructor(options: ServerOptions, node: NodeState, effects: NodeLinkEffects) {
    const { clock, random, logger, buffers, config } = effects;
    this.#options = options;
    this.#logger = logger;
    this.node = node;
    this.peers = new Map(options.peers.map(({ nodeId, host, raftPort }) => [nodeId, { host, port: raftPort }]));
    if (options.raft === null) return;
    const { host, port } = options.raft;
    const network = effects.network ?? nodeNetwork(options, config, logger);
    // Followers of a silent leader hold elections at once.
    const silentAfterMs = Math.max(defaultLimits.silentAfterMs, config.number('raft.election.timeout.ms'));
    const transport: Transport = createTransport({
      nodeId: options.nodeId,
      network: effects.hooks?.wrapNetwork?.(network) ?? network,
      clock,
      random,
      logger,
      buffers,
      requestBytesMax: config.number('socket.request.max.bytes'),
      limits: { silentAfterMs, callsMax: effects.limits.peerCallsMax },
      listen: { host, port },
      address: this.peers.get(options.nodeId),
      identity: () => node.identity,
      admit: (peer) => refusalOfRelease(peer.release) ?? node.admit(peer, transport.peer(peer.nodeId)),
      onHttp2: (socket) => this.#accept(socket),
    });
    this.transport = transport;
  }

  /**
   * Reads the node state, or creates it. Rejects with ClusterError if the folder belongs to another node, and with
   * DiskError.
   */
  static async open(options: ServerOptions, disk: Disk, effects: NodeLinkEffects): Promise<NodeLink> {
    const { nodeId, peers } = options;
    const node = await NodeState.open({
      store: diskNodeStateStore(disk),
      nodeId,
      members: peers.length === 0 ? [nodeId] : peers.map((peer) => peer.nodeId),
      release: version(),
      featureLevel: FEATURE_LEVEL,
      random: effects.random,
    });
    return new NodeLink(options, node, effects);
  }

  /** Listens for the other nodes. Throws StartError. */
  async start(): Promise<void> {
    const { raft } = this.#options;
    if (raft === null) return;
    try {
      await this.transport?.start();
    } catch (error) {
      throw addressError(error, 'Raft listener', raft.host, raft.port, '--raft-addr or cluster.peers');
    }
  }

  /** Starts to serve admin commands; until then their connections are closed. A later call replaces `cluster`. */
  serveAdmin(cluster: () => ClusterOperations): void {
    this.#operations = cluster;
    if (this.transport === undefined) return;
    this.#adminServer ??= createAdminServer({
      cluster: () => this.#operations!(),
      audit: () => this.#audit,
      logger: this.#logger,
    });
  }

  /** Records the commands from now on. */
  auditWith(audit: CommandAudit): void {
    this.#audit = audit;
  }

  async stop(): Promise<void> {
    this.#adminServer?.close();
    await this.transport?.stop();
  }

  #accept(socket: object): void {
    if (this.#adminServer !== undefined) this.#adminServer.accept(socket);
    else (socket as { destroy?(): void }).destroy?.();
  }
}

/** A node runs beside the previous release only. */
function refusalOfRelease(release: string): string | undefined {
  if (!/^0\.[0-6]\./.test(release)) return undefined;
  return (
    `release ${release} cannot run beside release ${version()}. Either upgrade node by node to 0.7.0 first, ` +
    'and finalize that, or stop all nodes and upgrade them together'
  );
}

/** Creates the network between nodes, with TLS if configured. Throws ConfigError. */
function nodeNetwork({ loopKey }: ServerOptions, config: ServerConfig, logger: Logger): Network {
  const encryption = loopKey === undefined ? nodeEncryption(config) : loopEncryption(loopKey);
  return encryption === undefined ? createNodeNetwork() : createEncryptedNetwork(encryption, logger);
}

/** The current settings for Raft groups. */
export function replicationSettings(config: ServerConfig, limits: Limits): ReplicationSettings {
  const moveShare = config.number('replica.move.max.bytes.per.second') / config.number('cores');
  return {
    ...DEFAULT_REPLICATION_SETTINGS,
    heartbeatIntervalMs: config.number('raft.heartbeat.interval.ms'),
    electionTimeoutMs: config.number('raft.election.timeout.ms'),
    replicaLagMsMax: config.number('replica.lag.time.max.ms'),
    autoLeaderRebalance: config.boolean('auto.leader.rebalance.enable'),
    scrubIntervalMs: config.number('log.scrub.interval.ms'),
    // At a lower rate, leaders would give up on followers that wait between the pieces of a snapshot.
    moveBytesPerSecondMax: Math.max(limits.moveShareBytesMin, moveShare),
    syncsLog: config.boolean('wal.sync.enable'),
  };
}
