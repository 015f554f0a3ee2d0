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
  readonly #replies = new Set<FastifyReply>();
  #usedMs = performance.now();

  constructor(login: Login, services: WebServices) {
    this.login = login;
    this.services = services;
  }

  get isBusy(): boolean {
    return this.#replies.size > 0 || this.services.own.isBusy;
  }

  /** Closing it loses only caches and samples. */
  get isDispensable(): boolean {
    return this.#replies.size === 0 && !this.services.own.isChanging;
  }

  get idleMs(): number {
    return this.isBusy ? 0 : performance.now() - this.#usedMs;
  }

  track(reply: FastifyReply): void {
    this.#replies.add(reply);
    onClose(reply, () => {
      this.#replies.delete(reply);
      this.#usedMs = performance.now();
    });
  }

  async close(): Promise<void> {
    for (const reply of this.#replies) reply.raw.destroy();
    await this.services.own.close();
    this.services.kafka.close();
  }
}
