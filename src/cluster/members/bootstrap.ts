import { type Clock, type Logger, nextEvent } from '../../base/index.ts';
import { ApiError, ClusterError } from '../../metadata/index.ts';
import type { NodeId, ReplicaId } from '../../raft/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import { lostMetadataProblem } from '../data-folder/lost-metadata.ts';
import { type InitialMember, isTooOld, type NodeState } from '../data-folder/node-state.ts';
import type { NodeCalls } from '../node-calls.ts';
import { isFinalRefusal, type JoinRequest, type JoinResponse } from './member-requests.ts';

const RETRY_MS = 100;
const HELLO_TIMEOUT_MS = 1_000;
const JOIN_TIMEOUT_MS = 15_000;
const LOG_INTERVAL_MS = 5_000;
/** Interval for logging again a problem that only the operator can solve. */
const PROBLEM_LOG_INTERVAL_MS = 60_000;
/** How long peers must refuse this node, with no peer responding, before it gives up. */
const REFUSED_MS = 2_000;

/** A node's response to a node that is looking for its cluster. */
export interface Hello {
  readonly directoryId: string;
  /** The members in its configuration. */
  readonly members: readonly NodeId[];
  /** Whether the node has created or joined a cluster. */
  readonly settled: boolean;
  /** The initial members of its cluster, if it is one of them. */
  readonly founders: readonly InitialMember[];
  /** Whether its data folder contains the metadata log. */
  readonly hasMetadata: boolean;
}

type Hellos = ReadonlyMap<NodeId, Hello>;

export interface BootstrapOptions {
  readonly node: NodeState;
  /** Whether the data folder contains the metadata log. */
  readonly hasMetadata: boolean;
  readonly calls: NodeCalls;
  readonly transport: Transport;
  /** Whether this node may create a cluster of one node. */
  readonly mayCreateAlone: boolean;
  readonly raftAddress: { readonly host: string; readonly port: number };
  /** See ClusterOptions. */
  readonly owner: NodeId | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isClosed: () => boolean;
  /** Receives a sentence that describes what this node is waiting for. */
  readonly onWaiting: (reason: string) => void;
}

export type BootstrapResult =
  /** This node is one of the initial members of the cluster. */
  | { readonly kind: 'created'; readonly members: readonly InitialMember[] }
  /** An existing cluster has accepted this node, whose log of `__meta` gets this id. */
  | { readonly kind: 'joined'; readonly replicaId: ReplicaId };

/**
 * Creates or joins a cluster, for a node without metadata.
 *
 * Creating a cluster needs no election. The initial log is the same on all initial members, so each writes it by itself
 * as soon as it knows that all configured nodes are reachable, empty, and configured with the same nodes. It asks all
 * of them twice: every response of the second round is newer than every response of the first, so if a node loses its
 * data folder in between, another one notices before anything can be committed with the lost folder. A node that finds
 * an existing cluster, and is not one of its initial members, joins it instead.
 *
 * Nothing has to be undone after a crash: the initial members are saved before the log is created, and joining may be
 * repeated.
 */
export class Bootstrap {
  readonly #options: BootstrapOptions;
  /** Set as soon as the initial members are decided, before they are saved. */
  #initialMembers: readonly InitialMember[];
  #isSettled: boolean;
  #hasMetadata: boolean;
  #refusedSinceMs: number | undefined;
  #loggedMs = 0;
  #problemLoggedMs = Number.NEGATIVE_INFINITY;

  constructor(options: BootstrapOptions) {
    this.#options = options;
    this.#initialMembers = options.node.record.founders;
    this.#hasMetadata = options.hasMetadata;
    const { clusterId } = options.node.record;
    this.#isSettled = options.hasMetadata || clusterId !== '' || this.#initialMembers.length > 0;
    options.calls.serve('cluster.hello', (): Hello => this.#hello());
  }

  /** Waits for missing peers without a time limit. Rejects with ClusterError if this node can never be in a cluster. */
  async run(): Promise<BootstrapResult> {
    const { node, transport, clock, isClosed, mayCreateAlone } = this.#options;
    this.#loggedMs = clock.monotonicMs();
    if (node.members.length === 1 && this.#initialMembers.length === 0 && !mayCreateAlone) {
      throw new ClusterError(
        `Node ${node.record.nodeId} has an empty data folder and no peers in its configuration: name its peers, or create a new cluster with --bootstrap.`,
      );
    }
    while (!isClosed()) {
      const members = this.#ifInitialMember(this.#initialMembers);
      if (members !== undefined) {
        this.#hasMetadata = true;
        return { kind: 'created', members };
      }
      const hellos = await this.#askAll();
      this.#checkConfiguration(hellos);
      const settled = new Map([...hellos].filter(([, hello]) => hello.settled));
      const reported = [...settled.values()].map(({ founders }) => this.#ifInitialMember(founders));
      const initialMembers = reported.find((each) => each !== undefined);
      if (initialMembers !== undefined) {
        await this.#create(initialMembers);
        continue;
      }
      this.#report(hellos, settled.size > 0);
      if (settled.size > 0) {
        const replicaId = await this.#join(settled, 'cluster.join');
        if (replicaId !== undefined) return { kind: 'joined', replicaId };
      } else if (hellos.size === node.members.length) {
        const again = await this.#askAll();
        const isSame = sameFolders(hellos, again);
        if (isSame) await this.#create([...hellos].map(([nodeId, { directoryId }]) => ({ nodeId, directoryId })));
        // Another initial member may already have created the cluster; the next round finds that out.
        if (isSame || [...again.values()].some((hello) => hello.settled)) continue;
      }
      await nextEvent(clock, RETRY_MS, (done) => transport.onPeer(done));
    }
    throw new ClusterError('The server was stopped before it found its cluster.');
  }

  /**
   * Asks the group of `__meta` to remove this node, whose log of it is damaged or missing, and to add it again as a new
   * member. Resolves with the id of its new log when the group has removed the old one. Waits for missing peers without
   * a time limit. Rejects with ClusterError if this can never succeed.
   */
  async rejoin(): Promise<ReplicaId> {
    const { transport, clock, isClosed } = this.#options;
    this.#loggedMs = clock.monotonicMs();
    this.#hasMetadata = false;
    while (!isClosed()) {
      const hellos = await this.#askAll();
      this.#report(hellos, true);
      const replicaId = await this.#join(hellos, 'cluster.rejoin');
      if (replicaId !== undefined) return replicaId;
      await nextEvent(clock, RETRY_MS, (done) => transport.onPeer(done));
    }
    throw new ClusterError('The server was stopped before it received the metadata.');
  }

  /** Reports what this node is waiting for, and logs it from time to time. */
  #report(hellos: Hellos, isInCluster: boolean): void {
    const { node, clock, logger, onWaiting } = this.#options;
    // If no member has the metadata any more, none can accept this node, and waiting does not help.
    const problem = isInCluster ? lostMetadataProblem(node.members, hellos) : undefined;
    const reason = problem ?? this.#waitingFor(hellos);
    onWaiting(reason);
    const nowMs = clock.monotonicMs();
    if (problem !== undefined) {
      if (nowMs - this.#problemLoggedMs < PROBLEM_LOG_INTERVAL_MS) return;
      this.#problemLoggedMs = nowMs;
      logger.error({ nodeId: node.record.nodeId }, problem);
    } else if (nowMs - this.#loggedMs >= LOG_INTERVAL_MS) {
      this.#loggedMs = nowMs;
      logger.info({}, reason);
    }
  }

  async #create(members: readonly InitialMember[]): Promise<void> {
    const sorted = [...members].sort((a, b) => a.nodeId - b.nodeId);
    this.#initialMembers = sorted;
    this.#isSettled = true;
    // The metadata log is created next. Other nodes must not regard it as lost until then.
    this.#hasMetadata = true;
    await this.#options.node.update({ founders: sorted });
  }

  #hello(): Hello {
    const { node } = this.#options;
    const { directoryId } = node.record;
    return {
      directoryId,
      members: node.members,
      settled: this.#isSettled,
      founders: this.#initialMembers,
      hasMetadata: this.#hasMetadata,
    };
  }

  /** Returns the initial members if this node is one of them, with its current data folder. */
  #ifInitialMember(members: readonly InitialMember[]): readonly InitialMember[] | undefined {
    const { nodeId, directoryId } = this.#options.node.record;
    return members.some((each) => each.nodeId === nodeId && each.directoryId === directoryId) ? members : undefined;
  }

  async #askAll(): Promise<Hellos> {
    const { node, calls } = this.#options;
    const hellos = new Map<NodeId, Hello>();
    await Promise.all(
      node.members.map(async (member) => {
        try {
          hellos.set(member, await calls.call<null, Hello>(member, 'cluster.hello', null, HELLO_TIMEOUT_MS));
        } catch (error) {
          if (!(error instanceof RpcError || error instanceof ApiError)) throw error;
        }
      }),
    );
    this.#checkRefusals(hellos);
    return hellos;
  }

  /**
   * Throws ClusterError if no peer responds and some have refused this node for `REFUSED_MS`: waiting does not help.
   */
  #checkRefusals(hellos: Hellos): void {
    const { node, transport, clock } = this.#options;
    const { nodeId } = node.record;
    const others = node.members.filter((member) => member !== nodeId && !isTooOld(member, transport.peer(member)));
    const refusals = others.map((member) => transport.peer(member)).filter(({ state }) => state === 'refused');
    const isAlone = [...hellos.keys()].every((member) => member === nodeId);
    if (!isAlone || refusals.length === 0) {
      this.#refusedSinceMs = undefined;
      return;
    }
    this.#refusedSinceMs ??= clock.monotonicMs();
    if (clock.monotonicMs() - this.#refusedSinceMs >= REFUSED_MS) throw refusedError(nodeId, refusals[0]!.reason);
  }

  /** Throws ClusterError if the nodes of a new cluster are not configured with the same nodes. */
  #checkConfiguration(hellos: Hellos): void {
    const { node } = this.#options;
    if ([...hellos.values()].some((hello) => hello.settled)) return;
    for (const [member, hello] of hellos) {
      if (sameNodes(hello.members, node.members)) continue;
      throw new ClusterError(
        `The nodes of the new cluster are not configured alike: node ${node.record.nodeId} with the nodes ${node.members.join(', ')}, node ${member} with ${hello.members.join(', ')}. Give all of them the same peers.`,
      );
    }
  }

  /** Asks the controller to accept this node. Returns its replica id; undefined if the caller should try again later. */
  async #join(hellos: Hellos, method: 'cluster.join' | 'cluster.rejoin'): Promise<ReplicaId | undefined> {
    const { node, calls, raftAddress, owner, logger } = this.#options;
    const { nodeId, directoryId } = node.record;
    const { host: raftHost, port: raftPort } = raftAddress;
    const { min: featureLevelMin, max: featureLevelMax } = node.identity.featureLevel;
    const address = { raftHost, raftPort, ...(owner === undefined ? {} : { owner }) };
    const request: JoinRequest = { nodeId, directoryId, ...address, featureLevelMin, featureLevelMax };
    // Each peer forwards the request to the controller.
    for (const peer of hellos.keys()) {
      if (peer === nodeId) continue;
      try {
        const response = await calls.call<JoinRequest, JoinResponse>(peer, method, request, JOIN_TIMEOUT_MS);
        this.#isSettled = true;
        this.#hasMetadata = true;
        return response.replicaId;
      } catch (error) {
        if (error instanceof ApiError && isFinalRefusal(error)) throw new ClusterError(error.message);
        if (!(error instanceof RpcError || error instanceof ApiError)) throw error;
        logger.debug({ peer, err: error }, 'the controller has not accepted this node yet');
      }
    }
    return undefined;
  }

  #waitingFor(hellos: Hellos): string {
    const { node, transport } = this.#options;
    const missing = node.members.filter((member) => !hellos.has(member));
    if (missing.length === 0) return 'waiting for the cluster to accept this node';
    const each = missing.map((member) => {
      const { state, reason } = transport.peer(member);
      return `node ${member} (${state}${reason === undefined ? '' : `: ${reason}`})`;
    });
    if (this.#isSettled) return `waiting for ${each.join(', ')}`;
    return `waiting for ${each.join(', ')}: a new cluster is created when all its nodes are running`;
  }
}

export function refusedError(nodeId: NodeId, reason = 'they give no reason'): ClusterError {
  return new ClusterError(`The other nodes refuse node ${nodeId}: ${reason}.`);
}

function sameFolders(first: Hellos, second: Hellos): boolean {
  return (
    second.size === first.size &&
    [...second].every(([node, hello]) => !hello.settled && hello.directoryId === first.get(node)?.directoryId)
  );
}

function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && [...a].sort().join() === [...b].sort().join();
}
