import type { AddressInfo, Socket } from 'node:net';
import type { Principal } from '../../api/index.ts';
import {
  type BufferPool,
  type Clock,
  FlushQueue,
  type Logger,
  LogThrottle,
  plainAddress,
  Steps,
  type Timer,
} from '../../base/index.ts';
import type { RequestMetrics } from '../metrics.ts';
import type { Authorizer } from '../requests/authorizer.ts';
import { Client } from '../requests/client.ts';
import type { RequestFailures } from '../requests/failures.ts';
import type { RequestSteps } from '../requests/steps.ts';
import { Admission } from './admission.ts';
import type { ClientListener, ClientSocket, MakeClientListener } from './client-socket.ts';
import { Connection, type ConnectionShared } from './connection.ts';
import type { ConnectionLimits } from './limits.ts';
import { Listener } from './listener.ts';
import type { PendingLogin } from './pending-logins.ts';
import { RequestMemory } from './request-memory.ts';
import { ANONYMOUS, type ServedListener } from './served-listener.ts';
import { Turns } from './turns.ts';

interface NetworkServerOptions {
  readonly listeners: readonly [ServedListener, ...ServedListener[]];
  /** Connections that the operating system queues until they are accepted. */
  readonly backlog: number;
  /** Replaces the TCP port of the first listener. */
  readonly makeListener: MakeClientListener | undefined;
  readonly limits: ConnectionLimits;
  readonly buffers: BufferPool;
  readonly steps: RequestSteps;
  readonly failures: RequestFailures;
  readonly metrics: RequestMetrics;
  /** Undefined: clients may do everything. */
  readonly authorizer: Authorizer | undefined;
  /** See ClientQuotas. */
  readonly claimConnection: (address: string) => number;
  readonly waitForRoom: () => Promise<void> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const READ_BUFFER_BYTES = 128 * 1024;
const SWEEP_INTERVAL_MS_MAX = 1_000;
/** If the request memory is full for this long, the connection whose incomplete request holds most of it is closed. */
const MEMORY_FULL_MS_MAX = 5_000;

/** A connection with the listener that accepted it. */
type Accepted = readonly [socket: ClientSocket, listener: ServedListener];

/** Accepts and counts connections, closes the idle ones, and closes all at shutdown. */
export class NetworkServer {
  readonly #options: NetworkServerOptions;
  readonly #ports: readonly ClientListener[];
  readonly #admission: Admission;
  readonly #memory: RequestMemory;
  readonly #connections = new Set<Connection>();
  /** Connections on which clients have to authenticate. */
  readonly #pendingLogins = new WeakMap<Connection, PendingLogin>();
  readonly #warnings: LogThrottle;
  readonly #shared: ConnectionShared;
  /** Connections that arrived before the address was announced; undefined afterwards. */
  #early: Accepted[] | undefined = [];
  #accepted = 0;
  #sweep: Timer | undefined;
  #memoryFullSinceMs: number | undefined;
  #resumptionsSeen = 0;
  #onLastClosed: (() => void) | undefined;

  constructor(options: NetworkServerOptions) {
    const { limits, steps, failures, metrics, clock, logger } = options;
    this.#options = options;
    const { backlog, makeListener } = options;
    this.#ports = options.listeners.map((listener, index) => {
      const onConnection = (socket: ClientSocket): void => this.#accept(socket, listener);
      const replaced = index === 0 ? makeListener?.(onConnection) : undefined;
      return replaced ?? new Listener({ ...listener.address, backlog }, onConnection);
    });
    this.#memory = new RequestMemory(limits.requestMemoryBytesMax, options.buffers);
    let hasSlowReads = false;
    this.#warnings = new LogThrottle(logger, clock);
    const { claimConnection } = options;
    this.#admission = new Admission({ limits, claimConnection, metrics, warnings: this.#warnings, clock });
    metrics.requestMemoryBytes = () => this.#memory.usedBytes;
    this.#shared = {
      limits,
      memory: this.#memory,
      steps,
      failures,
      flushQueue: new FlushQueue(clock, process.nextTick),
      // Other listeners control themselves when bytes arrive.
      turns: options.makeListener === undefined ? new Turns(clock) : undefined,
      metrics,
      clock,
      readBuffer: Buffer.allocUnsafeSlow(READ_BUFFER_BYTES),
      onSlowReads: () => {
        if (hasSlowReads) return;
        hasSlowReads = true;
        logger.warn(
          {},
          `with Node.js ${process.version}, TLS connections allocate a buffer for each read and take more CPU time: use Node.js 26`,
        );
      },
      waitForRoom: options.waitForRoom,
      onClosed: (connection) => this.#onClosed(connection),
    };
  }

  /** See Broker.listen. */
  async listen(announce?: (addresses: readonly AddressInfo[]) => Promise<void>): Promise<AddressInfo> {
    const addresses: AddressInfo[] = [];
    try {
      for (const port of this.#ports) addresses.push(await port.listen());
      await announce?.(addresses);
    } catch (error) {
      this.close();
      throw error;
    }
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const [socket, listener] of early) this.#accept(socket, listener);
    this.#scheduleSweep();
    return addresses[0]!;
  }

  /** The clients that are connected, with the time since they last sent something. */
  *clients(): Iterable<{ readonly client: Client; readonly idleMs: number }> {
    const nowMs = this.#options.clock.monotonicMs();
    for (const { client, lastActiveMs } of this.#connections) yield { client, idleMs: nowMs - lastActiveMs };
  }

  /** Call this after the limits have changed. */
  limitsChanged(): void {
    this.#memory.bytesMax = this.#options.limits.requestMemoryBytesMax;
  }

  /** Stops accepting, responds to the requests received, and closes all connections after `timeoutMs` at the latest. */
  async drain(timeoutMs: number): Promise<void> {
    for (const port of this.#ports) port.close();
    this.#admission.close();
    const steps = new Steps(this.#options.clock);
    for (const connection of [...this.#connections]) {
      if (steps.isOver) await steps.next();
      connection.drain();
    }
    if (this.#connections.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#options.clock.setTimer(timeoutMs, resolve);
        this.#onLastClosed = () => {
          timer.cancel();
          resolve();
        };
      });
    }
    this.close();
  }

  /** Closes the listening sockets and every connection at once. */
  close(): void {
    for (const port of this.#ports) port.close();
    this.#sweep?.cancel();
    this.#sweep = undefined;
    for (const [socket] of this.#early?.splice(0) ?? []) socket.destroy();
    this.#admission.close();
    for (const connection of [...this.#connections]) connection.close();
  }

  /** Keeps an early connection without reading it. The limit is the backlog of the listening socket. */
  #keep(socket: ClientSocket, listener: ServedListener, early: Accepted[]): void {
    socket.on('error', () => {});
    if (early.length < this.#options.backlog) early.push([socket, listener]);
    else socket.destroy();
  }

  #accept(socket: ClientSocket, listener: ServedListener): void {
    if (this.#early !== undefined) {
      this.#keep(socket, listener, this.#early);
      return;
    }
    // The client has already disconnected.
    if (socket.destroyed || socket.remoteAddress === undefined) {
      socket.destroy();
      return;
    }
    const address = plainAddress(socket.remoteAddress);
    this.#admission.ask(socket, address, listener.name, () => this.#serve(socket, listener, address));
  }

  #serve(socket: ClientSocket, listener: ServedListener, address: string): void {
    const { tls, login, name } = listener;
    const needsTime = tls !== undefined || login !== undefined;
    const pending = needsTime ? this.#admission.expectLogin(socket, address) : undefined;
    if (tls === undefined) {
      this.#open(socket, listener, address, ANONYMOUS, pending);
      return;
    }
    const refuse = (reason: string): void => {
      this.#admission.leave(address, name);
      if (pending !== undefined) this.#admission.forget(pending);
      this.#options.metrics.handshakesFailed++;
      this.#warnings.warn(
        { address, listener: name },
        `no encrypted connection with ${address} on the listener ${name}: ${reason}`,
      );
    };
    tls.secure(socket as Socket).then(
      (secured) => {
        const principal = listener.principalOf?.(secured) ?? ANONYMOUS;
        if (typeof principal !== 'string') return this.#open(secured, listener, address, principal, pending);
        secured.destroy();
        return refuse(principal);
      },
      (error: Error & { reason?: string }) => refuse(error.reason ?? error.message),
    );
  }

  #open(
    socket: ClientSocket,
    listener: ServedListener,
    address: string,
    principal: Principal,
    pending: PendingLogin | undefined,
  ): void {
    const { metrics, authorizer } = this.#options;
    const port = socket.remotePort ?? 0;
    const local = `${plainAddress(socket.localAddress)}:${socket.localPort}`;
    const id = `${local}-${address}:${port}-${this.#accepted++}`;
    const client = new Client(id, address, listener.name, principal, authorizer);
    client.login = listener.login?.(address, (identity, host) => {
      client.principal = identity;
      client.host = host;
      if (pending !== undefined) this.#admission.forget(pending);
    });
    const connection = new Connection(socket, this.#shared, client);
    this.#connections.add(connection);
    if (pending !== undefined) {
      pending.close = () => connection.close();
      if (client.login === undefined) this.#admission.forget(pending);
      else this.#pendingLogins.set(connection, pending);
    }
    metrics.connectionsOpened++;
    metrics.connectionsOpen = this.#admission.open;
  }

  #onClosed(connection: Connection): void {
    if (!this.#connections.delete(connection)) return;
    const pending = this.#pendingLogins.get(connection);
    if (pending !== undefined) this.#admission.forget(pending);
    this.#admission.leave(connection.client.address, connection.client.listener);
    this.#options.metrics.connectionsOpen = this.#admission.open;
    if (this.#connections.size === 0) this.#onLastClosed?.();
  }

  /** Uses one timer for all connections. */
  #scheduleSweep(): void {
    const { clock, limits } = this.#options;
    const quarter = limits.idleMsMax >= 0 ? Math.max(1, limits.idleMsMax / 4) : SWEEP_INTERVAL_MS_MAX;
    this.#sweep = clock.setTimer(Math.min(SWEEP_INTERVAL_MS_MAX, quarter), () => {
      this.#admission.closeLate();
      this.#closeIdle();
      this.#freeMemory();
      this.#scheduleSweep();
    });
  }

  #closeIdle(): void {
    const { clock, limits, metrics } = this.#options;
    if (limits.idleMsMax < 0) return;
    const oldestMs = clock.monotonicMs() - limits.idleMsMax;
    for (const connection of this.#connections) {
      if (connection.lastActiveMs > oldestMs || !connection.isIdle) continue;
      metrics.connectionsIdleClosed++;
      connection.close();
    }
  }

  /**
   * Closes the connection with the largest incomplete request when the memory has been full for too long: otherwise no
   * connection could be read.
   */
  #freeMemory(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const { exhausted, resumptions } = this.#memory;
    // Under load, the memory is full at every sweep although requests pass through it.
    if (!exhausted || resumptions !== this.#resumptionsSeen) {
      this.#resumptionsSeen = resumptions;
      this.#memoryFullSinceMs = undefined;
      return;
    }
    this.#memoryFullSinceMs ??= nowMs;
    if (nowMs - this.#memoryFullSinceMs < MEMORY_FULL_MS_MAX) return;
    let largest: Connection | undefined;
    for (const connection of this.#connections) {
      if (connection.assemblingBytes > (largest?.assemblingBytes ?? 0)) largest = connection;
    }
    if (largest === undefined) return;
    this.#warnings.warn(
      { connection: largest.client.connectionId, heldBytes: largest.assemblingBytes, limit: this.#memory.bytesMax },
      `closing the connection from ${largest.client.host}: the memory for requests is full (queued.max.request.bytes) and its incomplete request uses most of it`,
    );
    largest.close();
  }
}
