import type { Clock, LogThrottle, Timer } from '../../base/index.ts';
import type { RequestMetrics } from '../metrics.ts';
import type { ClientSocket } from './client-socket.ts';
import { ConnectionCounts } from './connection-counts.ts';
import { ConnectionRates } from './connection-rates.ts';
import type { ConnectionLimits } from './limits.ts';
import { type PendingLogin, PendingLogins } from './pending-logins.ts';

/** Connections that wait because too many arrive. Clients give up after about as long. */
const WAITING_MAX = 1_024;
const WAIT_MS_MAX = 10_000;

interface AdmissionOptions {
  readonly limits: ConnectionLimits;
  /** See ClientQuotas. */
  readonly claimConnection: (address: string) => number;
  readonly metrics: RequestMetrics;
  readonly warnings: LogThrottle;
  readonly clock: Clock;
}

/** Decides which connections are served, and when. */
export class Admission {
  readonly #options: AdmissionOptions;
  readonly #counts: ConnectionCounts;
  readonly #rates: ConnectionRates;
  readonly #pendingLogins: PendingLogins;
  /** Connections that wait, with what ends it. */
  readonly #waiting = new Map<ClientSocket, Timer>();

  constructor(options: AdmissionOptions) {
    const { limits, clock } = options;
    this.#options = options;
    this.#counts = new ConnectionCounts(limits);
    this.#rates = new ConnectionRates(limits, clock);
    this.#pendingLogins = new PendingLogins(limits);
  }

  get open(): number {
    return this.#counts.open;
  }

  /** Calls `serve` with an unread connection now or later, or closes it. After `serve`, `leave` has to follow. */
  ask(socket: ClientSocket, address: string, listener: string, serve: () => void): void {
    const delayMs = this.#rates.delayMs(listener);
    if (delayMs === 0) this.#admit(socket, address, listener, serve);
    else if (delayMs >= WAIT_MS_MAX || this.#waiting.size >= WAITING_MAX)
      this.#refuse(socket, address, 'max.connection.creation.rate', 'too many clients connect at the same time');
    else this.#wait(socket, delayMs, () => this.#admit(socket, address, listener, serve));
  }

  /** Call this when an admitted connection has ended. */
  leave(address: string, listener: string): void {
    this.#counts.leave(address, listener);
  }

  /** Watches a connection until `forget`. Its `close` can be replaced. */
  expectLogin(socket: ClientSocket, address: string): PendingLogin {
    const { clock, limits } = this.#options;
    const pending: PendingLogin = { address, sinceMs: clock.monotonicMs(), close: () => socket.destroy() };
    const crowded = this.#pendingLogins.add(pending);
    if (crowded !== undefined)
      this.#noteLate(crowded, `${limits.pendingLoginsMax} others have not either (connection.login.max)`);
    return pending;
  }

  /** Call this when the client has authenticated, or the connection has ended. */
  forget(pending: PendingLogin): void {
    this.#pendingLogins.leave(pending);
  }

  /** Closes connections whose clients take too long to authenticate. */
  closeLate(): void {
    const { clock, limits } = this.#options;
    for (const pending of this.#pendingLogins.closeLate(clock.monotonicMs()))
      this.#noteLate(pending, `it had ${limits.loginMsMax} ms (connection.login.timeout.ms)`);
  }

  /** Closes the connections that wait. */
  close(): void {
    for (const [socket, timer] of this.#waiting) {
      timer.cancel();
      socket.destroy();
    }
    this.#waiting.clear();
  }

  #admit(socket: ClientSocket, address: string, listener: string, serve: () => void): void {
    const excessMs = this.#options.claimConnection(address);
    if (excessMs > 0) {
      const refuse = (): void =>
        this.#refuse(socket, address, 'connection_creation_rate', 'it connects more often than its quota allows');
      // Later, so that a client that tries again at once is slowed down.
      if (this.#waiting.size >= WAITING_MAX) refuse();
      else this.#wait(socket, excessMs, refuse);
      return;
    }
    const refusal = this.#counts.admit(address, listener);
    if (refusal === undefined) serve();
    else this.#refuse(socket, address, refusal.setting, `${refusal.setting} allows ${refusal.limit}`);
  }

  #wait(socket: ClientSocket, delayMs: number, then: () => void): void {
    socket.on('error', () => {});
    const timer = this.#options.clock.setTimer(delayMs, () => {
      this.#waiting.delete(socket);
      if (socket.destroyed) return;
      then();
    });
    this.#waiting.set(socket, timer);
  }

  #refuse(socket: ClientSocket, address: string, setting: string, reason: string): void {
    const { metrics, warnings } = this.#options;
    metrics.connectionsRefused++;
    warnings.warn(
      { address, setting },
      `refused a connection from ${address}: ${reason}; raise ${setting} or close connections`,
    );
    socket.destroy();
  }

  #noteLate({ address }: PendingLogin, reason: string): void {
    const { metrics, warnings } = this.#options;
    metrics.loginsLate++;
    warnings.warn({ address }, `closed a connection from ${address} on which nobody has logged in: ${reason}`);
  }
}
