import type { Clock } from '../../src/base/index.ts';
import type { Message } from '../../src/raft/index.ts';
import { identityProblem } from '../../src/transport/handshake.ts';
import {
  type CallHandler,
  type GroupId,
  type MessageHandler,
  type NodeIdentity,
  type PeerAddress,
  type PeerEvent,
  type PeerState,
  type PeerStatus,
  RpcError,
  type Transport,
} from '../../src/transport/index.ts';
import { TransportMetrics } from '../../src/transport/metrics.ts';

interface Identified {
  readonly identity: () => NodeIdentity;
  readonly admit: (peer: NodeIdentity, known: PeerStatus) => string | undefined;
}

/** How long a message takes, milliseconds. */
const TRANSIT_MS = 0.2;

/** Connects nodes in one process. Messages arrive in order after {@link TRANSIT_MS}, or never. */
export class FakeNetwork {
  readonly clock: Clock;
  readonly #nodes = new Map<number, FakeTransport>();
  readonly #cuts = new Set<string>();
  /** Calls of these methods are lost and time out. */
  readonly lostMethods = new Set<string>();
  /** No node knows these methods. */
  readonly refusedMethods = new Set<string>();
  /** Runs before a call is answered; may stop the calling or the answering node. */
  onCall: (from: number, to: number, method: string) => void = () => {};

  constructor(clock: Clock) {
    this.clock = clock;
  }

  connect(nodeId: number, identified: Identified): FakeTransport {
    const transport = new FakeTransport(this, nodeId, identified);
    this.#nodes.set(nodeId, transport);
    this.changed();
    return transport;
  }

  /** Removes a node as if its process had ended: its port refuses connections. */
  remove(nodeId: number): void {
    this.#nodes.get(nodeId)?.end();
    this.#nodes.delete(nodeId);
    this.changed();
  }

  cut(a: number, b: number): void {
    this.#cuts.add(link(a, b));
    this.changed();
  }

  isolate(nodeId: number): void {
    for (const other of this.#nodes.keys()) if (other !== nodeId) this.cut(nodeId, other);
  }

  heal(): void {
    this.#cuts.clear();
    this.changed();
  }

  /** Returns the state of a connection, and the other node if it can be reached and accepts this one. */
  between(
    from: number,
    to: number,
  ): { readonly state: PeerState; readonly reason?: string; readonly node?: FakeTransport } {
    const [source, node] = [this.#nodes.get(from), this.#nodes.get(to)];
    if (this.#cuts.has(link(from, to))) return { state: 'silent' };
    if (source === undefined || node === undefined) return { state: 'dead' };
    const [mine, theirs] = [source.identified, node.identified];
    const unknown: PeerStatus = { state: 'connecting', lastHeardMs: 0, identity: undefined, reason: undefined };
    const reason =
      identityProblem(mine.identity(), theirs.identity()) ??
      mine.admit(theirs.identity(), unknown) ??
      theirs.admit(mine.identity(), unknown);
    return reason === undefined ? { state: 'up', node } : { state: 'refused', reason };
  }

  changed(): void {
    for (const node of this.#nodes.values()) node.look();
  }
}

function link(a: number, b: number): string {
  return `${Math.min(a, b)}-${Math.max(a, b)}`;
}

/** The transport of one node in a {@link FakeNetwork}. */
export class FakeTransport implements Transport {
  readonly metrics = new TransportMetrics();
  readonly budgets: Transport['budgets'] = {
    to: () => ({ sizeBytes: 2 ** 40, freeBytes: 2 ** 40 }),
    onChange() {},
    grantFrom() {},
    keep: () => () => {},
  };
  readonly nodeId: number;
  readonly identified: Identified;
  readonly #network: FakeNetwork;
  readonly #handlers = new Map<string, CallHandler>();
  readonly #listeners = new Set<(event: PeerEvent) => void>();
  readonly #states = new Map<number, PeerState>();
  readonly #heardMs = new Map<number, number>();
  /** The addresses that were last set. */
  addresses: ReadonlyMap<number, PeerAddress> = new Map();
  #peers: readonly number[] = [];
  #handler: MessageHandler = () => {};
  #ended = false;

  constructor(network: FakeNetwork, nodeId: number, identified: Identified) {
    this.#network = network;
    this.nodeId = nodeId;
    this.identified = identified;
  }

  get peers(): readonly number[] {
    return this.#peers;
  }

  async start(): Promise<{ readonly port: number }> {
    return { port: this.nodeId };
  }

  async stop(): Promise<void> {
    this.#network.remove(this.nodeId);
  }

  end(): void {
    this.#ended = true;
  }

  setPeers(peers: ReadonlyMap<number, PeerAddress>): void {
    this.addresses = peers;
    this.#peers = [...peers.keys()].filter((id) => id !== this.nodeId);
    this.look();
  }

  send(group: GroupId, message: Message, done?: () => void): boolean {
    const { node } = this.#network.between(this.nodeId, message.to);
    if (this.#ended || node === undefined || !this.#peers.includes(message.to)) {
      done?.();
      return false;
    }
    // The receiver gets its own memory, as over a real connection.
    const copied =
      'entries' in message
        ? {
            ...message,
            entries: message.entries.map(({ index, term, kind, data }) => ({
              index,
              term,
              kind,
              data: Buffer.from(data),
            })),
          }
        : message;
    done?.();
    this.#network.clock.setTimer(TRANSIT_MS, () => {
      if (this.#network.between(this.nodeId, message.to).node === node) node.#receive(group, copied as Message);
    });
    return true;
  }

  onMessage(handler: MessageHandler): void {
    this.#handler = handler;
  }

  async call(peer: number, method: string, payload: Buffer, options: { readonly timeoutMs: number }): Promise<Buffer> {
    const deadlineMs = this.#network.clock.monotonicMs() + options.timeoutMs;
    const { node, state } = this.#network.between(this.nodeId, peer);
    if (node === undefined || this.#ended) throw new RpcError('unreachable', `node ${peer} is ${state}`);
    await this.#transit();
    if (this.#network.lostMethods.has(method)) return this.#never(deadlineMs);
    this.#network.onCall(this.nodeId, peer, method);
    if (this.#network.between(this.nodeId, peer).node !== node)
      throw new RpcError('unreachable', `node ${peer} is gone`);
    const handler = node.#handlers.get(method);
    if (handler === undefined || this.#network.refusedMethods.has(method))
      throw new RpcError('refused', `no method ${method}`);
    const answering = (async () => handler(this.nodeId, Buffer.from(payload)))().catch((error: unknown) => {
      throw new RpcError('failed', error instanceof Error ? error.message : String(error));
    });
    const answer = await Promise.race([answering, this.#never(deadlineMs)]);
    await this.#transit();
    if (this.#network.between(this.nodeId, peer).node !== node)
      throw new RpcError('unreachable', `node ${peer} is gone`);
    return answer;
  }

  serve(method: string, handler: CallHandler): void {
    if (this.#handlers.has(method)) throw new Error(`${method} is served twice`);
    this.#handlers.set(method, handler);
  }

  /** Makes this node behave like a release that does not know the method. */
  stopServing(method: string): void {
    this.#handlers.delete(method);
  }

  peer(id: number): PeerStatus {
    if (!this.addresses.has(id)) return { state: 'connecting', lastHeardMs: 0, identity: undefined, reason: '' };
    const { state, reason, node } = this.#network.between(this.nodeId, id);
    if (state === 'up') this.#heardMs.set(id, this.#network.clock.monotonicMs());
    return { state, lastHeardMs: this.#heardMs.get(id) ?? 0, identity: node?.identified.identity(), reason };
  }

  announce(): void {}

  onMute(): void {}

  onPeer(listener: (event: PeerEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  look(): void {
    for (const peer of this.#peers) {
      const { state, reason } = this.peer(peer);
      if (this.#states.get(peer) === state || this.#ended) continue;
      this.#states.set(peer, state);
      for (const listener of [...this.#listeners]) listener({ peer, state, reason });
    }
  }

  #receive(group: GroupId, message: Message): void {
    if (!this.#ended) this.#handler(group, message, undefined);
  }

  /** Rejects at the deadline, like a call whose message was lost. */
  #never(deadlineMs: number): Promise<Buffer> {
    return new Promise((_, reject) => {
      const { clock } = this.#network;
      const timeout = (): void => reject(new RpcError('timeout', 'no answer in time'));
      clock.setTimer(deadlineMs - clock.monotonicMs(), timeout);
    });
  }

  #transit(): Promise<void> {
    return new Promise((resolve) => this.#network.clock.setTimer(TRANSIT_MS, resolve));
  }
}
