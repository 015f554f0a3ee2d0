import {
  assert,
  BufferPool,
  FlushQueue,
  type NetworkListener,
  newUuid,
  type SharedBuffer,
  type Timer,
} from '../base/index.ts';
import { type Message, MessageType, type NodeId } from '../raft/index.ts';
import { type Budgets, chargeOf } from './budget.ts';
import { TransportContext } from './context.ts';
import { FrameMemory } from './frame-memory.ts';
import { InboundRegistry } from './inbound-registry.ts';
import { defaultLimits, type TransportLimits } from './limits.ts';
import { rpcTypeOf, TransportMetrics } from './metrics.ts';
import { Peer } from './peer.ts';
import { PeerAddresses } from './peer-addresses.ts';
import type { NodeCondition } from './ping.ts';
import { RpcError } from './rpc-error.ts';
import type {
  CallHandler,
  GroupId,
  MessageHandler,
  PeerAddress,
  PeerEvent,
  PeerStatus,
  Transport,
  TransportOptions,
} from './types.ts';

/** Memory of received frames that is kept for reuse. */
const SMALL_POOL_BYTES_MAX = 8 * 1024 * 1024;
/** Room in a frame beyond the records of the largest request. */
const FRAME_ROOM_BYTES = 16 * 1024 * 1024;
/** Messages that are delivered between two looks at the clock. */
const DELIVERIES_PER_LOOK = 64;

const UNKNOWN: PeerStatus = { state: 'connecting', lastHeardMs: 0, identity: undefined, reason: 'not a peer' };

/** Creates a {@link Transport}, which is inactive until `start`. */
export function createTransport(options: TransportOptions): Transport {
  return new NodeTransport(options);
}

class NodeTransport implements Transport {
  readonly metrics = new TransportMetrics();
  readonly budgets: Budgets = {
    to: (peer) => this.#peers.get(peer)?.budget,
    onChange: (handler) => {
      this.#context.onBudget = handler;
    },
    grantFrom: (memory) => this.#context.grants.setMemory(memory),
    keep: (peer, entries) => this.#context.grants.keep(peer, chargeOf(entries)),
  };
  readonly #options: TransportOptions;
  readonly #limits: TransportLimits;
  readonly #context: TransportContext;
  readonly #inbounds: InboundRegistry;
  readonly #peers = new Map<NodeId, Peer>();
  readonly #listeners = new Set<(event: PeerEvent) => void>();
  #handler: MessageHandler | undefined;
  #muteHandler: ((peer: NodeId) => void) | undefined;
  #listener: NetworkListener | undefined;
  #timer: Timer | undefined;
  #lastTickMs = 0;
  #deliveries = 0;
  #pingedMs = 0;
  /** End of the last time in which this node itself was suspended. */
  #awakeSinceMs = 0;
  #isStopped = false;

  constructor(options: TransportOptions) {
    this.#options = options;
    const { requestBytesMax = 0, limits } = options;
    const frameBytesMax = Math.max(defaultLimits.frameBytesMax, requestBytesMax + FRAME_ROOM_BYTES);
    this.#limits = { ...defaultLimits, frameBytesMax, ...limits };
    this.#context = new TransportContext({
      options,
      limits: this.#limits,
      metrics: this.metrics,
      pool: new FrameMemory(options.buffers ?? new BufferPool(), SMALL_POOL_BYTES_MAX),
      flushQueue: new FlushQueue(options.clock, options.network.afterTurn),
      life: newUuid(options.random),
      deliver: (group, message, memory) => this.#deliver(group, message, memory),
    });
    this.#context.onCondition = (id, condition) => {
      const peer = this.#peers.get(id);
      if (peer !== undefined) peer.condition = condition;
    };
    this.#inbounds = new InboundRegistry(this.#context, (peer, isNew) => this.#onHeard(peer, isNew));
  }

  async start(): Promise<{ readonly port: number }> {
    assert(this.#listener === undefined && !this.#isStopped, 'a transport is started once');
    const listener = await this.#options.network.listen(this.#options.listen, (connection) =>
      this.#inbounds.accept(connection),
    );
    this.#listener = listener;
    if (this.#isStopped) listener.close();
    else {
      this.#lastTickMs = this.#context.nowMs();
      for (const peer of this.#peers.values()) peer.connect();
      this.#scheduleTick();
    }
    return { port: listener.port };
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#listener?.close();
    for (const peer of this.#peers.values()) peer.stop();
    this.#inbounds.stop();
    this.#listeners.clear();
  }

  setPeers(peers: ReadonlyMap<NodeId, PeerAddress>): void {
    if (this.#isStopped) return;
    for (const [id, peer] of [...this.#peers]) {
      if (peers.has(id)) continue;
      this.#peers.delete(id);
      peer.stop();
      this.#inbounds.disconnect(id);
    }
    for (const [id, address] of peers) {
      if (id === this.#options.nodeId) continue;
      let peer = this.#peers.get(id);
      if (peer === undefined) {
        const addresses = new PeerAddresses(this.#options.address, () => this.#inbounds.helloOf(id));
        peer = new Peer(this.#context, id, addresses, (changed) => this.#notify(changed));
        this.#peers.set(id, peer);
      }
      peer.setAddress(address);
      if (this.#listener !== undefined) peer.connect();
    }
  }

  send(group: GroupId, message: Message, done?: () => void): boolean {
    const peer = this.#peers.get(message.to);
    if (peer !== undefined && !this.#isStopped) return peer.send(group, message, done);
    this.metrics.outcome(rpcTypeOf[message.type]!, 'dropped');
    done?.();
    return false;
  }

  onMessage(handler: MessageHandler): void {
    this.#handler = handler;
  }

  call(peer: NodeId, method: string, payload: Buffer, { timeoutMs }: { readonly timeoutMs: number }): Promise<Buffer> {
    const found = this.#peers.get(peer);
    if (found !== undefined && !this.#isStopped) return found.call(method, payload, timeoutMs);
    this.metrics.outcome('call', 'error');
    return Promise.reject(new RpcError('unreachable', `node ${peer} is not a peer`));
  }

  serve(method: string, handler: CallHandler): void {
    assert(!this.#context.handlers.has(method), `${method} is served once`);
    this.#context.handlers.set(method, handler);
  }

  peer(id: NodeId): PeerStatus {
    return this.#peers.get(id)?.status ?? UNKNOWN;
  }

  announce(condition: () => NodeCondition): void {
    this.#context.condition = condition;
  }

  onPeer(listener: (event: PeerEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onMute(handler: (peer: NodeId) => void): void {
    this.#muteHandler = handler;
  }

  #deliver(group: GroupId, message: Message, memory: SharedBuffer | undefined): void {
    this.metrics.counters(rpcTypeOf[message.type]!).received++;
    this.#peers.get(message.from)?.roundTrips.received(group, message);
    const bytes = message.type === MessageType.Append ? chargeOf(message.entries) : 0;
    if (!this.#isStopped) this.#handler?.(group, message, memory);
    if (bytes > 0) this.#context.grants.received(message.from, bytes);
    if (++this.#deliveries % DELIVERIES_PER_LOOK === 0) this.#pingIfOverdue();
  }

  /**
   * The messages of thousands of groups can fill a turn of the event loop for longer than peers wait. They would take
   * this node for silent, and their elections would keep the next node just as busy.
   */
  #pingIfOverdue(): void {
    const nowMs = this.#context.nowMs();
    if (nowMs - this.#pingedMs < this.#limits.pingIntervalMs) return;
    this.#pingedMs = nowMs;
    for (const peer of this.#peers.values()) peer.pingNow(nowMs);
  }

  #onHeard(id: NodeId, isNew: boolean): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    peer.heardOnItsConnection();
    // The peer has just started or is reachable again, so connect without waiting for the backoff.
    if (isNew) peer.peerConnected();
  }

  #notify(peer: Peer): void {
    const { state, reason, lastHeardMs } = peer.status;
    const { logger, nodeId } = this.#options;
    const fields = { nodeId, peer: peer.id };
    if (state === 'up') logger.info(fields, `Node ${peer.id} is connected.`);
    else if (lastHeardMs === 0 && state === 'dead') logger.info(fields, `Waiting for node ${peer.id}: ${reason}.`);
    else if (state === 'dead' || state === 'silent') logger.warn(fields, `Node ${peer.id} is ${state}: ${reason}.`);
    for (const listener of [...this.#listeners]) listener({ peer: peer.id, state, reason });
  }

  #notifyMute(peer: NodeId): void {
    const { logger, nodeId } = this.#options;
    logger.warn(
      { nodeId, peer },
      `Node ${peer} answers, but cannot connect to this node. Check the firewalls between them.`,
    );
    this.#muteHandler?.(peer);
  }

  /**
   * Ticks early if a peer would become silent before the next tick, so that all its followers notice at about the same
   * time.
   */
  #scheduleTick(): void {
    const silentAtMs = Math.min(...[...this.#peers.values()].map((peer) => peer.silentAtMs(this.#awakeSinceMs)));
    const delayMs = Math.min(this.#limits.pingIntervalMs, Math.max(1, silentAtMs - this.#context.nowMs()));
    this.#timer = this.#options.clock.setTimer(delayMs, () => {
      this.#tick();
      this.#scheduleTick();
    });
  }

  #tick(): void {
    const nowMs = this.#context.nowMs();
    if (nowMs - this.#lastTickMs > this.#limits.silentAfterMs) this.#awakeSinceMs = nowMs;
    this.#lastTickMs = nowMs;
    let queueBytes = 0;
    for (const peer of this.#peers.values()) {
      peer.tick(nowMs, this.#awakeSinceMs);
      if (peer.becomesMute(nowMs, this.#awakeSinceMs)) this.#notifyMute(peer.id);
      peer.roundTrips.tick(nowMs);
      queueBytes += peer.queueBytes;
    }
    this.metrics.queueBytes = queueBytes;
    this.#inbounds.tick(nowMs, this.#awakeSinceMs);
    this.#context.grants.tick();
  }
}
