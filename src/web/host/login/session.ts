import type { FastifyReply } from 'fastify';
import { onClose, type WebServices, type WebUser } from '../../api/index.ts';
import type { Credentials } from './credentials.ts';

interface Login {
  readonly credentials: Credentials;
  /** The secret of the browser's session; undefined if the credentials are in the Authorization header. */
  readonly secret: string | undefined;
  readonly user: WebUser;
}

/** A user who has logged in: a Kafka client, caches, and the requests in progress. */
export class Session {
  readonly login: Login;
  readonly services: WebServices;
  /** For each request in progress and each connection, the function that ends it. */
  readonly #uses = new Set<() => void>();
  #usedMs = performance.now();

  constructor(login: Login, services: WebServices) {
    this.login = login;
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

  /** Keeps the session until the returned function is called. Calls `end` if it closes before that. */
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
