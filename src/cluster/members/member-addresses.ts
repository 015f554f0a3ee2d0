import type { Clock, Timer } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiError } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { type PeerAddress, RpcError, type Transport } from '../../transport/index.ts';
import type { ControllerElection } from '../controller/controller-election.ts';
import type { NodeCalls } from '../node-calls.ts';
import { hasOneNode } from './acceptance.ts';

const ASK_TIMEOUT_MS = 1_000;
const ASK_AGAIN_MS = 500;

export interface MemberAddressesOptions {
  readonly nodeId: NodeId;
  /** Configured addresses, which are tried before the registered ones. */
  readonly peers: ReadonlyMap<NodeId, PeerAddress>;
  readonly metadata: Metadata;
  readonly election: ControllerElection;
  readonly transport: Transport;
  readonly calls: NodeCalls;
  readonly clock: Clock;
}

/**
 * Sets the peers that this node connects to: all members in its metadata, including those that joined later, but not
 * those that were removed. The controller may have joined or moved while this node was down, and cannot find this one if
 * that has moved too. Newer metadata comes only from the controller, so until that is connected, this node asks the
 * others where the members are.
 */
export class MemberAddresses {
  readonly #options: MemberAddressesOptions;
  readonly #listening: readonly (() => void)[];
  /** Where other members have last known those that this node could not reach. */
  readonly #told = new Map<NodeId, PeerAddress>();
  #askedCount = 0;
  #timer: Timer | undefined;
  #asking = false;
  #isUpToDate = false;
  #closed = false;

  constructor(options: MemberAddressesOptions) {
    const { metadata, election, calls } = options;
    this.#options = options;
    calls.serve('cluster.addresses', () => [...this.#members()]);
    this.#listening = [
      metadata.onChange((change) => {
        if (change.kind === 'brokers-changed' || change.kind === 'replaced') this.#connect();
      }),
      election.onChange(() => void this.#findController()),
    ];
    this.#connect();
    // The controller may have been known before the listener was added.
    void this.#findController();
  }

  /**
   * Called when the metadata has caught up with the controller. Until then, this node keeps the configured peers,
   * because all members in its outdated metadata may have been replaced.
   */
  upToDate(): void {
    this.#isUpToDate = true;
    if (!this.#closed) this.#connect();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    for (const stop of this.#listening) stop();
  }

  #connect(): void {
    const known = this.#known();
    for (const [member, told] of this.#told) {
      const own = known.get(member);
      known.set(member, own === undefined ? told : { ...own, other: told.other ?? told });
    }
    this.#options.transport.setPeers(known);
  }

  #known(): Map<NodeId, PeerAddress> {
    const members = this.#members();
    const { peers, metadata } = this.#options;
    // Only the configured peers can tell a cluster of one node that it is in the wrong place; see Acceptance.
    return !this.#isUpToDate || hasOneNode(metadata.state) ? new Map([...peers, ...members]) : members;
  }

  #members(): Map<NodeId, PeerAddress> {
    const { peers, metadata } = this.#options;
    const addresses = new Map<NodeId, PeerAddress>();
    if (metadata.clusterId === '') return addresses;
    for (const { nodeId, raftHost, raftPort, directoryId } of metadata.state.members.values()) {
      const registered = raftPort === 0 ? undefined : { host: raftHost, port: raftPort };
      const address = peers.get(nodeId) ?? registered;
      if (address !== undefined) addresses.set(nodeId, { ...address, other: registered, directoryId });
    }
    return addresses;
  }

  async #findController(): Promise<void> {
    if (this.#asking || this.#closed) return;
    const { nodeId, election, clock } = this.#options;
    const { leaderId } = election;
    this.#timer?.cancel();
    if (leaderId === nodeId || (this.#isUp(leaderId) && this.#known().has(leaderId))) {
      if (this.#told.size === 0) return;
      this.#told.clear();
      this.#connect();
      return;
    }
    this.#asking = true;
    const members = this.#isUp(leaderId) ? [] : await this.#askNext();
    this.#asking = false;
    if (this.#closed) return;
    const missing = members.filter(([member]) => member !== nodeId && !this.#isUp(member));
    for (const [member, address] of missing) this.#told.set(member, address);
    if (missing.length > 0) this.#connect();
    this.#timer = clock.setTimer(ASK_AGAIN_MS, () => void this.#findController());
  }

  #isUp(member: NodeId): boolean {
    return this.#options.transport.peer(member).state === 'up';
  }

  /** Asks the connected members in turn, since the metadata of some may be old too. */
  async #askNext(): Promise<readonly (readonly [NodeId, PeerAddress])[]> {
    const { nodeId, calls } = this.#options;
    const up = [...this.#known().keys()].filter((peer) => peer !== nodeId && this.#isUp(peer));
    if (up.length === 0) return [];
    try {
      return await calls.call(up[this.#askedCount++ % up.length]!, 'cluster.addresses', null, ASK_TIMEOUT_MS);
    } catch (error) {
      if (error instanceof RpcError || error instanceof ApiError) return [];
      throw error;
    }
  }
}
