import { nextEvent, type Timer } from '../../base/index.ts';
import type { Metadata, MetadataState } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { isOtherCluster, type PeerStatus, type Transport } from '../../transport/index.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { isTooOld } from '../data-folder/node-state.ts';
import { refusedError } from './bootstrap.ts';

/** How long a starting node waits until a peer accepts it, unless all peers are dead. */
const ACCEPTANCE_MS = 1_000;
/** How long a running node is refused by a single peer before it stops. A peer with the wrong folder gives up earlier. */
const PATIENCE_MS = 5_000;

/**
 * Keeps a node from serving that its configured peers refuse. Its data folder may belong to another cluster, and nobody
 * would notice: with the folder of a standalone server, it needs no peer to lead.
 */
export class Acceptance {
  readonly #options: ClusterOptions;
  readonly #transport: Transport;
  readonly #metadata: Metadata;
  readonly #stopListening: () => void;
  #timer: Timer | undefined;
  #isStarted = false;
  #isClosed = false;

  constructor(options: ClusterOptions, transport: Transport, metadata: Metadata) {
    this.#options = options;
    this.#transport = transport;
    this.#metadata = metadata;
    this.#stopListening = transport.onPeer(() => this.#check(false));
  }

  /** Waits for the first answers of the peers. Rejects with ClusterError if they refuse this node. */
  async start(): Promise<void> {
    const { node, clock } = this.#options;
    const untilMs = clock.monotonicMs() + ACCEPTANCE_MS;
    for (;;) {
      const peers = this.#otherNodes();
      const statuses = peers.map((peer) => this.#transport.peer(peer));
      const isOver = clock.monotonicMs() >= untilMs;
      if (this.#isClosed || statuses.some(isUp)) break;
      // One peer of another cluster must not keep the members of this one from starting one after the other.
      // Nor must one with too old a release.
      const refusal = statuses.find(
        (status, at) =>
          status.state === 'refused' &&
          !isOtherCluster(status.reason) &&
          !isTooOld(peers[at]!, status) &&
          !this.#isRemoved(peers[at]!),
      );
      const reason = (hasOneNode(this.#metadata.state) ? undefined : refusal?.reason) ?? this.#foreignReason(true);
      if (isOver && reason !== undefined) throw refusedError(node.record.nodeId, reason);
      if (isOver || statuses.every(({ state }) => state === 'dead')) break;
      await nextEvent(clock, untilMs - clock.monotonicMs(), (done) => this.#transport.onPeer(done));
    }
    this.#isStarted = true;
    this.#check(false);
  }

  close(): void {
    this.#isClosed = true;
    this.#stopListening();
    this.#timer?.cancel();
  }

  #check(hasWaited: boolean): void {
    const { node, clock, onFatal } = this.#options;
    if (!this.#isStarted || this.#isClosed) return;
    const reason = this.#foreignReason(hasWaited);
    if (reason !== undefined) {
      this.close();
      onFatal(refusedError(node.record.nodeId, reason));
    } else if (this.#foreignReason(true) === undefined) {
      this.#timer?.cancel();
      this.#timer = undefined;
    } else {
      this.#timer ??= clock.setTimer(PATIENCE_MS, () => {
        this.#timer = undefined;
        this.#check(true);
      });
    }
  }

  /**
   * A peer's reason for refusing this node, if this node is the one in the wrong cluster: no peer accepts it, and a
   * majority of the configured nodes is in another. A cluster of one node believes a single peer, after some time.
   */
  #foreignReason(hasWaited: boolean): string | undefined {
    const statuses = this.#otherNodes().map((peer) => this.#transport.peer(peer));
    const foreign = statuses.filter(({ state, reason }) => state === 'refused' && isOtherCluster(reason));
    if (foreign.length === 0 || statuses.some(isUp)) return undefined;
    const isAlone = hasOneNode(this.#metadata.state);
    return 2 * foreign.length > statuses.length + 1 || (isAlone && hasWaited) ? foreign[0]!.reason : undefined;
  }

  #otherNodes(): readonly NodeId[] {
    return [...this.#options.peers.keys()].filter((peer) => !this.#isOwn(peer));
  }

  /** Another node may answer at the address of a configured peer that was removed. */
  #isRemoved(peer: NodeId): boolean {
    return this.#metadata.clusterId !== '' && !this.#metadata.state.members.has(peer);
  }

  /** Whether the member is an event loop of this node. */
  #isOwn(member: NodeId): boolean {
    const { node, owner = node.record.nodeId } = this.#options;
    return member === node.record.nodeId || this.#metadata.state.ownerOf(member) === owner;
  }
}

/** Whether all members are event loops of the same node. */
export function hasOneNode(state: MetadataState): boolean {
  return new Set([...state.members.keys()].map((member) => state.ownerOf(member))).size === 1;
}

function isUp({ state }: PeerStatus): boolean {
  return state === 'up';
}
