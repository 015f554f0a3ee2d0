import { assert, nextEvent } from '../base/index.ts';
import {
  ApiError,
  ClusterError,
  followDynamicConfigs,
  METADATA_TOPIC,
  type Metadata,
  metadataTopicSettings,
  SAFETY_LEVEL,
  SCALE_LEVEL,
} from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { NodeId } from '../raft/index.ts';
import { type ClusterComponents, type ClusterNode, createComponents } from './cluster-node.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { saveClusterId } from './data-folder/cluster-id.ts';
import { FolderCheck } from './data-folder/folder-check.ts';
import { METADATA_ID, openMetadata } from './data-folder/metadata-opener.ts';
import { distrustOldReplicas, refuseFormerFolder, rejoinIfAwaited, replacedMetadata } from './data-folder/old-copy.ts';
import { saveRevokedFolders, stopWhenRevoked } from './majority-loss/revoked-folders.ts';
import { Acceptance } from './members/acceptance.ts';
import { Bootstrap } from './members/bootstrap.ts';
import { isCutOff } from './members/cut-off.ts';
import type { Registration, RegistrationRequest } from './members/member-requests.ts';
import { askMembership, isKnownAsOther, type Membership } from './members/membership-watch.ts';
import { NodeCalls } from './node-calls.ts';
import { serveEmptiness } from './replicas/empty-replicas.ts';
import { replicationThrottles } from './replicas/replication-throttles.ts';

const STARTING = 'the node is starting';
/** Time limit of a request for the position of the controller, and interval of the log lines about it. */
const POSITION_TIMEOUT_MS = 5_000;
const REMOVED = `The other nodes do not know this one as a member. If it was removed, start it with an empty data folder.`;
const STOPPING_TIMEOUT_MS = 2_000;
/** How often a stopping node checks whether its peers are stopping too. */
const CHECK_PEERS_MS = 50;

/**
 * The membership of this node in its cluster. A standalone node runs the same code.
 *
 *     const cluster = new Cluster({ node, transport, replicas, ... });
 *     const { metadata, controller } = await cluster.start();
 *     ... listen for clients ...
 *     await cluster.serve({ host, port });     // clients are sent here from now on
 *     ...
 *     await replicas.transferAllLeaderships(timeoutMs);
 *     await cluster.prepareToStop();           // clients are not sent here any more
 *     ... close what uses it ...
 *     cluster.close();
 */
export class Cluster {
  readonly #options: ClusterOptions;
  readonly #calls: NodeCalls;
  /** Undefined on a standalone node. */
  readonly #bootstrap: Bootstrap | undefined;
  readonly #folderCheck: FolderCheck | undefined;
  readonly #hasMetadata: boolean;
  readonly #disposers = new DisposableStack();
  #components: ClusterComponents | undefined;
  #waitingFor = STARTING;
  #isStarted = false;
  #isServing = false;
  /** Rejects when the metadata contains something that this release does not know. */
  readonly #unreadable = Promise.withResolvers<never>();

  constructor(options: ClusterOptions) {
    this.#options = options;
    const { node, transport, logs, mayCreateAlone, clock, logger } = options;
    const calls = new NodeCalls(node.record.nodeId, transport);
    const hasMetadata = logs.found.some(({ topic }) => topic === METADATA_TOPIC);
    this.#calls = calls;
    this.#hasMetadata = hasMetadata;
    if (transport === undefined) return;
    options.replicas.leadWhile(() => this.#isServing && this.outOfService === undefined);
    // Peers connect before the metadata is read.
    node.clusterLevel = () =>
      Math.max(
        logs.excludesRelease5 ? SCALE_LEVEL : 0,
        logs.excludesRelease4 ? SAFETY_LEVEL : 0,
        this.#components?.metadata.featureLevel ?? 0,
      );
    this.#folderCheck = new FolderCheck({ node, logs, calls, transport, clock, onFatal: options.onFatal });
    this.#disposers.defer(() => this.#folderCheck?.close());
    this.#bootstrap = new Bootstrap({
      node,
      hasMetadata,
      calls,
      transport,
      mayCreateAlone,
      raftAddress: this.#raftAddress(),
      owner: options.owner,
      clock,
      logger,
      isClosed: () => this.#disposers.disposed,
      onWaiting: (reason) => {
        this.#waitingFor = reason;
      },
    });
  }

  /** Why `start` has not resolved yet, in a sentence. */
  get waitingFor(): string {
    return this.#waitingFor;
  }

  /** Why a node that has started must not serve clients now, in a sentence; undefined if it may. */
  get outOfService(): string | undefined {
    return this.#components?.outdated.problem;
  }

  /** Whether the other nodes may be going on without this one. */
  get isCutOff(): boolean {
    const { node, transport, replicas } = this.#options;
    const meta = this.#components?.partition;
    return (
      transport !== undefined &&
      meta !== undefined &&
      isCutOff(node.record.nodeId, meta, transport, replicas.isDiskHung)
    );
  }

  /** The operations behind commands. Throws ApiError until `start` has resolved. */
  get operations(): Pick<ClusterNode, 'admin' | 'controller'> {
    if (this.#isStarted && this.#components !== undefined) return this.#components;
    const { nodeId } = this.#options.node.record;
    throw new ApiError(
      ErrorCode.BROKER_NOT_AVAILABLE,
      `Node ${nodeId} is not part of its cluster yet: ${this.#waitingFor}.`,
    );
  }

  /**
   * Joins or creates the cluster. Resolves when this node has applied everything that the controller has, however long
   * that takes. Rejects with ClusterError if this can never succeed, or after `close`.
   */
  async start(): Promise<ClusterNode> {
    const node = await Promise.race([this.#start(), this.#unreadable.promise]);
    this.#unreadable.promise.catch(this.#options.onFatal);
    this.#waitingFor = STARTING;
    this.#isStarted = true;
    return node;
  }

  async #start(): Promise<ClusterNode> {
    const { node, transport, peers, config, logs, onFatal, owner } = this.#options;
    const disposers = this.#disposers;
    if (transport !== undefined) disposers.defer(stopWhenRevoked(transport, node, onFatal));
    transport?.setPeers(peers);
    const folderCheck = this.#folderCheck;
    const isOldCopy = folderCheck !== undefined && (await folderCheck.isOldCopy());
    const hasMetadata = this.#hasMetadata && (await this.#isMetadataUsed());
    const known = hasMetadata ? await this.#askMembership() : undefined;
    if (disposers.disposed) throw stoppedError();
    const opened = await openMetadata({
      ...this.#options,
      bootstrap: this.#bootstrap,
      hasMetadata,
      replaced: replacedMetadata(this.#options, known),
      onOldCopyAccepted: isOldCopy ? () => folderCheck.noteOldCopy() : undefined,
      onUnreadable: this.#unreadable.reject,
    });
    const { metadata } = opened;
    if (disposers.disposed) {
      metadata.close();
      throw stoppedError();
    }
    disposers.defer(() => metadata.close());
    disposers.defer(followDynamicConfigs(metadata, config, owner ?? node.record.nodeId));
    this.#options.replicas.throttle(replicationThrottles(this.#options, metadata));
    this.#options.replicas.inheritIsr((id) => metadata.state.topicById(id.topicId)?.partitions[id.partition]?.isr);
    const components = createComponents(this.#options, this.#calls, opened, disposers);
    this.#components = components;
    disposers.defer(saveClusterId(metadata, node, onFatal));
    disposers.defer(saveRevokedFolders(metadata, node, onFatal));
    const { reconciler } = components;
    serveEmptiness(reconciler, this.#calls);
    // The folder may be an earlier one of this node. Only current metadata says which of its replicas count as lost.
    const isDoubted = opened.isRebuilt !== true && isKnownAsOther(known, opened.partition);
    if (opened.isRebuilt === true || isDoubted) await this.#catchUp(components);
    if (isDoubted) await refuseFormerFolder(this.#options, metadata);
    if (isOldCopy) await distrustOldReplicas(this.#options, metadata, this.#calls);
    folderCheck?.start();
    if (!disposers.disposed) this.#options.onMetadata(metadata);
    const replicasOpen = reconciler.start(logs.found);
    if (transport !== undefined) {
      const acceptance = new Acceptance(this.#options, transport, metadata);
      if (disposers.disposed) acceptance.close();
      else disposers.defer(() => acceptance.close());
      await acceptance.start();
      await this.#catchUp(components);
      await components.settings.compareClocks();
    }
    await replicasOpen;
    this.#checkLevel(metadata);
    if (node.record.wasCalledOld === true) await node.update({ wasCalledOld: false });
    await rejoinIfAwaited(this.#options, metadata);
    await reconciler.upToDate();
    return components;
  }

  /**
   * Registers the address at which this node serves clients. Resolves when the registration is in the metadata. Rejects
   * with ClusterError if the cluster refuses this node for good.
   */
  async serve(address: Pick<Registration, 'host' | 'port' | 'listeners'>): Promise<void> {
    assert(this.#components !== undefined, 'the cluster was started');
    const { node, rack, transport, owner } = this.#options;
    const { nodeId, directoryId } = node.record;
    const { release, featureLevel } = node.identity;
    const raft = transport === undefined ? { host: '', port: 0 } : this.#raftAddress();
    const heldLevel = this.#heldLevel(this.#components.metadata);
    const registration: RegistrationRequest = {
      nodeId,
      ...address,
      rack,
      ...(owner === undefined ? {} : { owner }),
      raftHost: raft.host,
      raftPort: raft.port,
      directoryId,
      incarnation: node.incarnation,
      release,
      featureLevelMin: featureLevel.min,
      featureLevelMax: heldLevel ?? featureLevel.max,
      ...(heldLevel === undefined ? {} : { supportedLevelMax: featureLevel.max }),
    };
    try {
      await this.#components.registrar.register(registration);
      this.#isServing = true;
    } catch (error) {
      if (error instanceof ApiError) throw new ClusterError(error.message, { cause: error });
      throw error;
    }
  }

  /**
   * Asks the controller to fence this node, so that clients are not sent here any more. Called when the node is about
   * to stop and has transferred its leaderships. Never rejects: if no controller can be reached, the cluster detects
   * the stop by itself. `isStopping` tells which peers are stopping too; without a majority of running voters there may
   * be no controller, and this does not wait for one.
   */
  async prepareToStop(isStopping: (peer: NodeId) => boolean = () => false): Promise<void> {
    const { registrar, channel, partition } = this.#components ?? {};
    const { node, transport, clock, logger } = this.#options;
    registrar?.close();
    if (transport === undefined || channel === undefined || partition === undefined) return;
    const { nodeId } = node.record;
    const { voters } = partition.status.membership;
    const isRunning = (peer: NodeId): boolean => transport.peer(peer).state === 'up' && !isStopping(peer);
    const isMajorityRunning = (): boolean =>
      voters.filter((peer) => peer === nodeId || isRunning(peer)).length > voters.length / 2;
    void this.#folderCheck?.reportProgress();
    let isAnswered = false;
    const options = { timeoutMs: STOPPING_TIMEOUT_MS, idempotent: true };
    const answered = channel
      .call('controller.stopping', { nodeId }, options)
      .catch((error: unknown) => {
        logger.debug({ err: error }, 'cannot tell the controller that this node is stopping');
      })
      .finally(() => {
        isAnswered = true;
      });
    while (!isAnswered && isMajorityRunning())
      await Promise.race([answered, nextEvent(clock, CHECK_PEERS_MS, (done) => transport.onPeer(done))]);
  }

  close(): void {
    this.#disposers.dispose();
  }

  /**
   * Opens the log of `__meta`. One that has never had an entry counts as none, so that this node joins again: the
   * cluster may have removed it meanwhile, and would never send anything.
   */
  async #isMetadataUsed(): Promise<boolean> {
    const { node, logs, config } = this.#options;
    const log = await logs.open(METADATA_ID, metadataTopicSettings(config));
    return node.record.clusterId !== '' || log.lastIndex > 0 || log.failure !== undefined;
  }

  async #askMembership(): Promise<Membership | undefined> {
    const { node, transport, peers } = this.#options;
    if (transport === undefined) return undefined;
    return askMembership({ ...node.record, calls: this.#calls, transport }, peers.keys());
  }

  /** Waits until this node has applied everything that the controller has applied. */
  async #catchUp({ channel, watch, addresses }: ClusterComponents): Promise<void> {
    const { logger } = this.#options;
    for (let isRemoved = false; ;) {
      if (this.#disposers.disposed) throw stoppedError();
      try {
        await channel.call('controller.position', null, { timeoutMs: POSITION_TIMEOUT_MS, idempotent: true });
        addresses?.upToDate();
        return;
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        this.#waitingFor = `waiting for the controller of the cluster: ${isRemoved ? REMOVED : error.message}`;
        logger.info({}, this.#waitingFor);
        // Rejects if no controller will ever send to this log.
        isRemoved = await watch.isRemoved();
      }
    }
  }

  /** The first registration raises an older level for good. Throws ClusterError if the user wants to keep that level. */
  #checkLevel({ featureLevel, featureLevelsKnown: { min }, state }: Metadata): void {
    const { config, transport, node } = this.#options;
    const isOlder = (id: NodeId): boolean =>
      id !== node.record.nodeId && (transport?.peer(id).identity?.featureLevel.min ?? min) < min;
    const isHeld = !config.boolean('auto.finalize.enable') || state.members.keys().some(isOlder);
    if (featureLevel >= min || !isHeld) return;
    throw new ClusterError(
      `The cluster has feature level ${featureLevel}, and this release needs ${min}. Either finalize the upgrade with release 0.7.0, or stop all nodes and start this release without auto.finalize.enable=false, which leaves no way back.`,
    );
  }

  /** The feature level at which this node holds its cluster until the upgrade is finalized; undefined: none. */
  #heldLevel({ featureLevel, featureLevelsKnown }: Metadata): number | undefined {
    const { config, logger } = this.#options;
    if (featureLevel >= featureLevelsKnown.max || config.boolean('auto.finalize.enable')) return undefined;
    logger.info(
      { featureLevel },
      `the cluster stays at feature level ${featureLevel} until you run: chronik cluster finalize`,
    );
    return featureLevel;
  }

  #raftAddress(): { readonly host: string; readonly port: number } {
    const { node, peers } = this.#options;
    const own = peers.get(node.record.nodeId);
    assert(own !== undefined, 'a node with peers knows its own address');
    return own;
  }
}

function stoppedError(): ClusterError {
  return new ClusterError('The server was stopped before it was part of its cluster.');
}
