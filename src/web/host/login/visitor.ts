import type { IncomingMessage, ServerResponse } from 'node:http';
import type { WebServer } from '../web-server.ts';

/** A user who has logged in, with a web server that asks the cluster in the name of this user. */
export class Visitor {
  readonly #web: WebServer;
  readonly #disconnect: () => void;
  readonly #responses = new Set<ServerResponse>();
  #usedMs = performance.now();

  /** `disconnect` ends the connections to the cluster. */
  constructor(web: WebServer, disconnect: () => void) {
    this.#web = web;
    this.#disconnect = disconnect;
  }

  get isBusy(): boolean {
    return this.#responses.size > 0 || this.#web.isBusy;
  }

  get idleMs(): number {
    return this.isBusy ? 0 : performance.now() - this.#usedMs;
  }

  answer(request: IncomingMessage, response: ServerResponse): void {
    this.#responses.add(response);
    response.once('close', () => {
      this.#responses.delete(response);
      this.#usedMs = performance.now();
    });
    this.#web.answer(request, response);
  }

  /** Completes what takes a moment, and ends the rest. */
  async close(): Promise<void> {
    await this.#web.close();
    for (const response of this.#responses) response.destroy();
    this.#disconnect();
  }
}
