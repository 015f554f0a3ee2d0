import type { FastifyReply } from 'fastify';
import { onClose, type WebServices } from '../../api/index.ts';
import type { Credentials } from './credentials.ts';

/** A user who has logged in: a Kafka client, caches, and the requests in progress. */
export class Session {
  readonly credentials: Credentials;
  readonly services: WebServices;
  readonly #replies = new Set<FastifyReply>();
  #usedMs = performance.now();

  constructor(credentials: Credentials, services: WebServices) {
    this.credentials = credentials;
    this.services = services;
  }

  get isBusy(): boolean {
    return this.#replies.size > 0 || this.services.own.isBusy;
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
