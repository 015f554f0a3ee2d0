import type { Connection, ConnectionEvents } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { TransportContext } from './context.ts';
import { type Hello, identityProblem } from './handshake.ts';
import { Inbound, type InboundOwner } from './inbound.ts';

/** Limit of connected peers. Each has one connection of each class. */
const PEERS_MAX = 1_024;
/** Since peers ping, a connection that is silent for this many times `abandonAfterMs` is closed. */
const QUIET_FACTOR = 5;

/** All incoming connections: a limited number without a Hello, and one of each class for each peer. */
export class InboundRegistry implements InboundOwner {
  readonly #context: TransportContext;
  readonly #onHeard: (peer: NodeId, isNew: boolean) => void;
  readonly #unidentified = new Set<Inbound>();
  readonly #unidentifiedByAddress = new Map<string, number>();
  readonly #peers = new Map<NodeId, Map<Hello['class'], Inbound>>();
  #isStopped = false;

  constructor(context: TransportContext, onHeard: (peer: NodeId, isNew: boolean) => void) {
    this.#context = context;
    this.#onHeard = onHeard;
  }

  accept(connection: Connection): ConnectionEvents {
    const { limits, metrics } = this.#context;
    if (this.#isStopped) {
      connection.close();
      return NO_EVENTS;
    }
    const address = connection.remoteAddress;
    const ofAddress = this.#unidentifiedByAddress.get(address) ?? 0;
    if (this.#unidentified.size >= limits.unidentifiedMax || ofAddress >= limits.unidentifiedPerAddressMax) {
      metrics.unidentifiedRefused++;
      this.#context.warn(
        address,
        `Connections from ${address} are refused: too many of them have not identified themselves.`,
      );
      connection.close();
      return NO_EVENTS;
    }
    metrics.connectionsAccepted++;
    const inbound = new Inbound(this.#context, this, connection);
    this.#unidentified.add(inbound);
    this.#unidentifiedByAddress.set(address, ofAddress + 1);
    return inbound;
  }

  /** Closes connections that were silent for too long. Silence before `sinceMs` does not count. */
  tick(nowMs: number, sinceMs: number): void {
    const quietMs = this.#context.limits.abandonAfterMs * QUIET_FACTOR;
    for (const classes of this.#peers.values()) {
      for (const inbound of classes.values()) {
        if (nowMs - Math.max(inbound.heardMs, sinceMs) > quietMs) inbound.close();
        else inbound.tick();
      }
    }
  }

  /** The Hello of a peer's control connection; undefined: not connected. */
  helloOf(peer: NodeId): Hello | undefined {
    return this.#peers.get(peer)?.get('control')?.hello;
  }

  /** Closes all connections from a peer, which must be admitted again. */
  disconnect(peer: NodeId): void {
    for (const inbound of [...(this.#peers.get(peer)?.values() ?? [])]) inbound.close();
  }

  stop(): void {
    this.#isStopped = true;
    for (const inbound of [...this.#unidentified]) inbound.close();
    for (const peer of [...this.#peers.keys()]) this.disconnect(peer);
  }

  admit(inbound: Inbound, hello: Hello): string | undefined {
    const { options, limits } = this.#context;
    const { identity } = hello;
    if (identity.nodeId === options.nodeId) return `two nodes have the id ${options.nodeId}`;
    if (hello.to !== options.nodeId) {
      return `this is node ${options.nodeId}, not node ${hello.to}: the configured addresses of the peers are wrong`;
    }
    const problem = identityProblem(options.identity(), identity) ?? options.admit(identity);
    if (problem !== undefined) return problem;
    const classes = this.#peers.get(identity.nodeId) ?? new Map<Hello['class'], Inbound>();
    for (const other of classes.values()) {
      const isAlive = this.#context.nowMs() - other.heardMs < limits.silentAfterMs;
      if (isAlive && other.hello?.identity.directoryId !== identity.directoryId) {
        return `two nodes have the id ${identity.nodeId}: one with another data folder is connected from ${other.remoteAddress}`;
      }
    }
    const former = classes.get(hello.class);
    if (former?.hello?.life === hello.life && former.hello.sequence > hello.sequence)
      return 'a newer connection has replaced it';
    if (classes.size === 0 && this.#peers.size >= PEERS_MAX) return `${PEERS_MAX} nodes are connected already`;
    former?.close();
    classes.set(hello.class, inbound);
    this.#peers.set(identity.nodeId, classes);
    return undefined;
  }

  identified(inbound: Inbound): void {
    this.#removeUnidentified(inbound);
    const peer = inbound.hello?.identity.nodeId;
    if (peer !== undefined) this.#onHeard(peer, true);
  }

  heard(inbound: Inbound): void {
    this.#onHeard(inbound.hello!.identity.nodeId, false);
  }

  ended(inbound: Inbound): void {
    this.#removeUnidentified(inbound);
    const { hello } = inbound;
    if (hello === undefined) return;
    const classes = this.#peers.get(hello.identity.nodeId);
    if (classes?.get(hello.class) !== inbound) return;
    classes.delete(hello.class);
    if (classes.size === 0) this.#peers.delete(hello.identity.nodeId);
  }

  #removeUnidentified(inbound: Inbound): void {
    if (!this.#unidentified.delete(inbound)) return;
    const left = this.#unidentifiedByAddress.get(inbound.remoteAddress)! - 1;
    if (left === 0) this.#unidentifiedByAddress.delete(inbound.remoteAddress);
    else this.#unidentifiedByAddress.set(inbound.remoteAddress, left);
  }
}

/** Events of a connection that was closed at once. */
const NO_EVENTS: ConnectionEvents = { data() {}, drain() {}, closed() {} };
