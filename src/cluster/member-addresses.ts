import type { Clock, Timer } from '../base/index.ts';
import type { Metadata } from '../metadata/index.ts';
import { ApiError } from '../metadata/index.ts';
import type { NodeId } from '../raft/index.ts';
import { type PeerAddress, RpcError, type Transport } from '../transport/index.ts';
import { hasOneNode } from './acceptance.ts';
import type { ControllerElection } from './controller-election.ts';
import type { NodeCalls } from './node-calls.ts';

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
 * those that were removed. The controller may be a node that is neither in the configuration nor in the metadata of
 * this node, which receives newer metadata only when it can respond to that node. So it asks the known members for the
 * address of the controller.
 */
export class MemberAddresses {
  readonly #options: MemberAddressesOptions;
  readonly #listening: readonly (() => void)[];
  /** Address of the controller as reported by other members, if this node does not know it otherwise. */
  #controller: { readonly nodeId: NodeId; readonly address: PeerAddress } | undefined;
  #timer: Timer | undefined;
  #asking = false;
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

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    for (const stop of this.#listening) stop();
  }

  #connect(): void {
    const known = this.#known();
    if (this.#controller !== undefined) known.set(this.#controller.nodeId, this.#controller.address);
    this.#options.transport.setPeers(known);
  }

  #known(): Map<NodeId, PeerAddress> {
    const members = this.#members();
    const { peers, metadata } = this.#options;
    // Only the configured peers can tell a cluster of one node that it is in the wrong place; see Acceptance.
    return members.size === 0 || hasOneNode(metadata.state) ? new Map([...peers, ...members]) : members;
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
    const isKnown = leaderId === -1 || leaderId === nodeId || this.#known().has(leaderId);
    if (isKnown) {
      this.#controller = undefined;
      return;
    }
    if (this.#controller?.nodeId === leaderId) return;
    this.#asking = true;
    const address = await this.#ask(leaderId);
    this.#asking = false;
    if (this.#closed) return;
    if (address !== undefined) {
      this.#controller = { nodeId: leaderId, address };
      this.#connect();
    }
    this.#timer = clock.setTimer(ASK_AGAIN_MS, () => void this.#findController());
  }

  /** Asks the known members for the address of the controller. Returns undefined if none of them knows it now. */
  async #ask(controller: NodeId): Promise<PeerAddress | undefined> {
    const { transport, calls } = this.#options;
    for (const peer of this.#known().keys()) {
      if (transport.peer(peer).state !== 'up') continue;
      try {
        const members = await calls.call<null, [NodeId, PeerAddress][]>(
          peer,
          'cluster.addresses',
          null,
          ASK_TIMEOUT_MS,
        );
        const found = members.find(([nodeId]) => nodeId === controller);
        if (found !== undefined) return found[1];
      } catch (error) {
        if (!(error instanceof RpcError || error instanceof ApiError)) throw error;
      }
    }
    return undefined;
  }
}
