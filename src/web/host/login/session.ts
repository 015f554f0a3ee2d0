import type { FastifyReply } from 'fastify';
import { HttpError, type Logger } from '../../../base/index.ts';
import { onClose, type WebServices, type WebUser } from '../../api/index.ts';
import type { Credentials } from './credentials.ts';

/** Addresses from which one login is in use, such as a fleet of log shippers. Beyond that, an idle one is closed. */
const ADDRESSES_MAX = 1_024;

interface Login {
  readonly credentials: Credentials;
  /** The secret of the browser's session; undefined if the credentials are in the Authorization header. */
  readonly secret: string | undefined;
  readonly user: WebUser;
}

/** A user at one address: a Kafka client, caches, and the requests in progress. ACLs may differ between addresses. */
export class Visit {
  readonly services: WebServices;
  /** For each request in progress and each connection, the function that ends it. */
  readonly #uses = new Set<() => void>();
  #usedMs = performance.now();

  constructor(services: WebServices) {
    this.services = services;
  }

  get isBusy(): boolean {
    return this.#uses.size > 0 || this.services.own.isBusy;
  }

  /** Closing it loses only caches and samples. */
  get isDispensable(): boolean {
    return this.#uses.size === 0 && !this.services.own.isChanging;
  }

  get idleMs(): number {
    return this.isBusy ? 0 : performance.now() - this.#usedMs;
  }

  track(reply: FastifyReply): void {
    onClose(
      reply,
      this.hold(() => reply.raw.destroy()),
    );
  }

  /** Keeps the visit until the returned function is called. Calls `end` if it closes before that. */
  hold(end: () => void): () => void {
    this.#uses.add(end);
    return () => {
      this.#uses.delete(end);
      this.#usedMs = performance.now();
    };
  }

  async close(): Promise<void> {
    for (const end of this.#uses) end();
    await this.services.own.close();
    this.services.kafka.close();
  }
}

/** A user who has logged in, with a visit for each address that the requests come from. */
export class Session {
  readonly login: Login;
  /** The address of the latest request. */
  host: string;
  readonly #servicesAt: (host: string) => WebServices;
  readonly #logger: Logger;
  readonly #visits = new Map<string, Visit>();

  constructor(login: Login, host: string, servicesAt: (host: string) => WebServices, logger: Logger) {
    this.login = login;
    this.host = host;
    this.#servicesAt = servicesAt;
    this.#logger = logger;
    this.at(host);
  }

  get isBusy(): boolean {
    return this.#visits.values().some(({ isBusy }) => isBusy);
  }

  get isDispensable(): boolean {
    return this.#visits.values().every(({ isDispensable }) => isDispensable);
  }

  get idleMs(): number {
    return this.#visits.values().reduce((least, { idleMs }) => Math.min(least, idleMs), Number.POSITIVE_INFINITY);
  }

  /** Throws HttpError. */
  at(host: string): Visit {
    this.host = host;
    if (!this.#visits.has(host) && this.#visits.size >= ADDRESSES_MAX) {
      const longest = longestIdle([...this.#visits]);
      if (longest === undefined)
        throw new HttpError(503, `this login is in use from ${ADDRESSES_MAX} addresses: try again in a moment`);
      void this.#end(longest);
    }
    return this.#visits.getOrInsertComputed(host, () => new Visit(this.#servicesAt(host)));
  }

  /** Ends the visits that have been idle for longer than `idleMsMax`. */
  async endIdle(idleMsMax: number): Promise<void> {
    for (const [host, { idleMs }] of this.#visits) if (idleMs > idleMsMax) await this.#end(host);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#visits.keys()].map((host) => this.#end(host)));
  }

  async #end(host: string): Promise<void> {
    const visit = this.#visits.get(host);
    this.#visits.delete(host);
    await visit?.close().catch((error: unknown) => {
      this.#logger.warn({ err: error }, 'cannot close the session of a console user');
    });
  }
}

/** The key of the dispensable entry that has been idle for longest. */
export function longestIdle(entries: readonly (readonly [string, Session | Visit])[]): string | undefined {
  const idle = entries.flatMap(([key, { isDispensable, idleMs }]) => (isDispensable ? { key, idleMs } : []));
  return idle.sort((a, b) => b.idleMs - a.idleMs)[0]?.key;
}
