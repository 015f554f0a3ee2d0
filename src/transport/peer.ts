import { formatAddress } from '../base/index.ts';
import { type Message, MessageType, type NodeId } from '../raft/index.ts';
import { chargeOf, decodeGrant, type SendBudget } from './budget.ts';
import { OutgoingCalls } from './calls.ts';
import type { TransportContext } from './context.ts';
import { GrantedBudget } from './granted-budget.ts';
import type { Hello } from './handshake.ts';
import { Link, type LinkOwner } from './link.ts';
import { rpcTypeOf } from './metrics.ts';
import type { PeerAddresses } from './peer-addresses.ts';
import { Health, type NodeCondition } from './ping.ts';
import { RoundTrips } from './round-trips.ts';
import { RpcError } from './rpc-error.ts';
import type { GroupId, NodeIdentity, PeerAddress, PeerState, PeerStatus } from './types.ts';
import { FrameType, frameType, WireError } from './wire.ts';

/** Data and call connections are pinged only in every n-th tick, which is enough to notice that they broke. */
const SLOW_PING_TICKS = 5;
const SILENT_HEARTBEATS = 2;
/** Time for the two breaks of `isDataBlocked`, in multiples of `abandonAfterMs`; a third follows within it. */
const BLOCKED_WINDOW = 3;
const NO_BREAKS = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY] as const;

/** Another node: the three connections to it, and its state. */
export class Peer implements LinkOwner {
  readonly id: NodeId;
  readonly roundTrips: RoundTrips;
  condition: NodeCondition | undefined;
  readonly #context: TransportContext;
  readonly #addresses: PeerAddresses;
  readonly #onState: (peer: Peer) => void;
  readonly #control: Link;
  readonly #data: Link;
  readonly #callsLink: Link;
  readonly #calls: OutgoingCalls;
  /** Of the latest data connection. */
  #budget: GrantedBudget | undefined;
  #state: PeerState = 'connecting';
  #reason: string | undefined;
  #identity: NodeIdentity | undefined;
  #lastHeardMs = 0;
  #lastUpMs = 0;
  /** When the peer last sent on one of its own connections. Undefined before that, and once it has become mute. */
  #sentMs: number | undefined;
  #isDataBlocked = false;
  /** When the last two data connections broke, the earlier one first. */
  #dataLostMs: readonly [number, number] = NO_BREAKS;
  #ticks = 0;
  #isStopped = false;

  constructor(context: TransportContext, id: NodeId, addresses: PeerAddresses, onState: (peer: Peer) => void) {
    const { limits } = context;
    this.id = id;
    this.#context = context;
    this.#addresses = addresses;
    this.#onState = onState;
    context.metrics.addPeer(id);
    this.roundTrips = new RoundTrips(context);
    this.#control = new Link(context, id, 'control', limits.controlQueueBytesMax, this);
    this.#data = new Link(context, id, 'data', limits.dataQueueBytesMax, this);
    this.#data.outbox.onRoom = () => context.onBudget(id);
    this.#callsLink = new Link(context, id, 'calls', limits.callQueueBytesMax, this);
    this.#calls = new OutgoingCalls(id, context.options.clock, limits, context.metrics, this.#callsLink.outbox);
  }

  get status(): PeerStatus {
    return {
      state: this.#state,
      lastHeardMs: this.#lastHeardMs,
      lastUpMs: this.#lastUpMs,
      identity: this.#identity,
      reason: this.#reason,
      condition: this.condition,
      isDataBlocked: this.#isDataBlocked,
    };
  }

  get budget(): SendBudget | undefined {
    return this.#data.isOpen ? this.#budget : undefined;
  }

  /** Bytes queued for this peer. */
  get queueBytes(): number {
    return this.#links().reduce((total, link) => total + link.outbox.bytes, 0);
  }

  setAddress(address: PeerAddress): void {
    this.#addresses.set(address);
    this.#applyAddress();
  }

  /** Connects now, unless it is connected. */
  connect(): void {
    if (!this.#isStopped) this.#control.dial();
  }

  /** Called when the peer has connected to this node, which proves that it is alive and may give a new address. */
  peerConnected(): void {
    if (!this.#control.isOpen) {
      this.#addresses.restart();
      this.#applyAddress();
    }
    this.connect();
  }

  stop(): void {
    this.#isStopped = true;
    for (const link of this.#links()) link.stop();
    this.#calls.failAll('unreachable', `node ${this.id} is no longer a peer`);
  }

  send(group: GroupId, message: Message, done: (() => void) | undefined): boolean {
    const { metrics } = this.#context;
    const type = rpcTypeOf[message.type]!;
    const link = usesDataConnection(message) ? this.#data : this.#control;
    const sizeBytes = link.outbox.message(group, message, done);
    if (sizeBytes === false) {
      metrics.outcome(type, 'dropped');
      return false;
    }
    const counters = metrics.counters(type);
    counters.sent++;
    if (message.type === MessageType.Append) {
      metrics.appendsSent++;
      this.#budget!.sentBytes += chargeOf(message.entries);
    }
    counters.sizeBytes.observe(sizeBytes);
    this.roundTrips.sent(type, group, message);
    return true;
  }

  call(method: string, payload: Buffer, timeoutMs: number): Promise<Buffer> {
    if (this.#state === 'dead' || this.#state === 'refused') {
      const code = this.#state === 'dead' ? 'unreachable' : 'refused';
      return Promise.reject(new RpcError(code, this.#reason ?? `node ${this.id} is not available`));
    }
    return this.#calls.call(method, payload, timeoutMs);
  }

  /** Silence before `sinceMs` does not count, because this node itself was suspended then. */
  tick(nowMs: number, sinceMs: number): void {
    const isSlowTurn = this.#ticks++ % SLOW_PING_TICKS === 0;
    this.#control.ping(nowMs);
    if (isSlowTurn) {
      this.#data.ping(nowMs);
      this.#callsLink.ping(nowMs);
    }
    for (const link of this.#links()) link.check(nowMs, sinceMs);
    this.#isDataBlocked = nowMs - this.#dataLostMs[0] < BLOCKED_WINDOW * this.#context.limits.abandonAfterMs;
    if (this.silentAtMs(sinceMs) <= nowMs) {
      this.#setState('silent', this.#reason ?? `no data was received for ${this.#silentAfterMs} ms`);
    }
  }

  /** Sends a ping without waiting for the end of this turn of the event loop. */
  pingNow(nowMs: number): void {
    this.#control.ping(nowMs);
    this.#control.outbox.flush();
  }

  /** When the peer will be silent if nothing more is heard. See `tick`. */
  silentAtMs(sinceMs: number): number {
    const isWatched = this.#state === 'up' || (this.#state === 'connecting' && this.#lastHeardMs > 0);
    return isWatched ? Math.max(this.#lastHeardMs, sinceMs) + this.#silentAfterMs : Infinity;
  }

  /** A peer that leads hundreds of active groups has longer pauses, and a false alarm would wake all that it leads. */
  get #silentAfterMs(): number {
    return Math.max(this.#context.limits.silentAfterMs, SILENT_HEARTBEATS * (this.condition?.heartbeatMs ?? 0));
  }

  heard(): void {
    this.#lastHeardMs = this.#context.nowMs();
    if (this.#state === 'silent' && this.#isConnected()) this.#setState('up', undefined);
  }

  heardOnItsConnection(): void {
    this.heard();
    this.#sentMs = this.#lastHeardMs;
  }

  /** True once when the peer still answers pings, but its own connections have stopped. See `tick`. */
  becomesMute(nowMs: number, sinceMs: number): boolean {
    if (this.#sentMs === undefined) return false;
    if (nowMs - Math.max(this.#sentMs, sinceMs) <= this.#context.limits.abandonAfterMs) return false;
    this.#sentMs = undefined;
    this.condition &&= { heartbeatMs: 0, health: Health.Stalled };
    return this.#state === 'up';
  }

  opened(link: Link, { identity }: Hello): void {
    this.#identity = identity;
    if (link === this.#data) this.#budget = new GrantedBudget(link.outbox, this.#context.limits.dataQueueBytesMax);
    if (link === this.#control) {
      this.#addresses.found();
      this.#data.dial();
      this.#callsLink.dial();
    }
    if (link === this.#callsLink) this.#calls.connected();
    if (this.#isConnected()) this.#setState('up', undefined);
  }

  lost(link: Link, wasOpen: boolean, code: string | undefined, reason: string): void {
    const { metrics, options } = this.#context;
    if (this.#isStopped) return;
    metrics.error(this.id, errorType(wasOpen, code));
    options.logger.debug(
      { nodeId: options.nodeId, peer: this.id, class: link.class, code },
      `A connection ended: ${reason}.`,
    );
    if (link === this.#callsLink && wasOpen) this.#calls.disconnected();
    if (link === this.#data && wasOpen) this.#dataLostMs = [this.#dataLostMs[1], this.#context.nowMs()];
    const wasSought = link === this.#control && !wasOpen;
    if (!wasSought || this.#addresses.isFirst) {
      if (!wasOpen && code === 'ECONNREFUSED') this.#setState('dead', `nothing listens at ${this.#addressText()}`);
      else if (this.#state === 'up' && link !== this.#callsLink) this.#setState('connecting', reason);
      else if (this.#state === 'connecting' || this.#state === 'silent') this.#reason = reason;
    }
    if (wasSought) this.#tryNextAddress();
  }

  refused(link: Link, reason: string): void {
    const { isFirst, hasReported } = this.#addresses;
    if (link !== this.#control || isFirst) this.#setState('refused', reason);
    // Another node may now use the peer's address. If the peer itself refuses, searching for it elsewhere is useless.
    if (link === this.#control && (hasReported || !isFirst)) this.#tryNextAddress();
  }

  frame(link: Link, frame: Buffer, headEnd: number, own: Buffer | undefined): void {
    const type = frameType(frame);
    if (link === this.#data && type === FrameType.Grant) {
      this.#budget!.grant = decodeGrant(frame, headEnd);
      this.#context.onBudget(this.id);
      return;
    }
    if (link !== this.#callsLink || type !== FrameType.Answer) {
      throw new WireError('protocol', `a frame of type ${type} on an answering connection`);
    }
    this.#calls.answered(frame, headEnd, own);
  }

  mayDial(link: Link): boolean {
    return !this.#isStopped && (link === this.#control || this.#control.isOpen);
  }

  /**
   * Connects to the next address at once if one is left; otherwise the control connection retries after its backoff.
   */
  #tryNextAddress(): void {
    if (this.#isStopped) return;
    const isMore = this.#addresses.next();
    this.#applyAddress();
    if (isMore) this.#control.dial();
  }

  #applyAddress(): void {
    const { current } = this.#addresses;
    if (current !== undefined) for (const link of this.#links()) link.setAddress(current);
  }

  #addressText(): string {
    const { host, port } = this.#addresses.current ?? { host: '', port: 0 };
    return formatAddress(host, port);
  }

  #isConnected(): boolean {
    return this.#control.isOpen && this.#data.isOpen;
  }

  #links(): readonly Link[] {
    return [this.#control, this.#data, this.#callsLink];
  }

  #setState(state: PeerState, reason: string | undefined): void {
    this.#reason = reason;
    if (state === this.#state) return;
    if (this.#state === 'up') this.#lastUpMs = this.#context.nowMs();
    this.#state = state;
    // The end of a process breaks connections too.
    if (state === 'dead') this.#dataLostMs = NO_BREAKS;
    if (state === 'dead') this.#calls.failAll('unreachable', reason ?? 'dead');
    if (state === 'refused') this.#calls.failAll('refused', reason ?? 'refused');
    this.#onState(this);
  }
}

/** Appends without entries use the data connection too, so that they stay in order with the others. */
function usesDataConnection({ type }: Message): boolean {
  return type === MessageType.Append || type === MessageType.Snapshot;
}

function errorType(wasOpen: boolean, code: string | undefined): string {
  if (code === 'ECONNREFUSED') return 'connection_refused';
  if (code === 'ETIMEDOUT') return 'timeout';
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'dns';
  return wasOpen ? 'connection_lost' : 'connect_failed';
}
