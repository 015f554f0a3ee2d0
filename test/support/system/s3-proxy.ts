import { once } from 'node:events';
import { Agent, createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { SeededRandom } from './random.ts';

export interface ProxiedRequest {
  readonly method: string;
  /** Bucket, key and query, as sent. */
  readonly path: string;
  /** Counts from 1. */
  readonly number: number;
}

/**
 * What happens to a request:
 * - `delayMs`: it waits first; alone, or with one of the others.
 * - `status`: the server does not get it, and the client gets this answer.
 * - `break`: the connection closes, `before` the server gets the request, `after` it has carried it out, or with `half` of
 *   the answer's body.
 */
export interface S3Fault {
  readonly delayMs?: number;
  readonly status?: 403 | 429 | 500 | 503;
  readonly break?: 'before' | 'after' | 'half';
}

const CODES = { 403: 'AccessDenied', 429: 'TooManyRequests', 500: 'InternalError', 503: 'SlowDown' };

/** Stands before an S3 server and lets requests fail, by a function or a seed. */
export class S3Proxy {
  /** Decides about each request. Undefined: it passes. */
  fault: (request: ProxiedRequest) => S3Fault | undefined = () => undefined;
  /** Called when the server begins to answer. */
  onAnswer: (request: ProxiedRequest, answer: IncomingMessage) => void = () => {};
  /** Of each kind of fault, and of requests that passed. */
  readonly counts = { passed: 0, delayed: 0, rejected: 0, broken: 0 };
  readonly #server: Server;
  readonly #target: URL;
  readonly #agent = new Agent({ keepAlive: true });
  #number = 0;

  private constructor(server: Server, target: string) {
    this.#server = server;
    this.#target = new URL(target);
  }

  static async start(target: string): Promise<S3Proxy> {
    const server = createServer((message, response) => {
      proxy.#serve(message, response).catch(() => response.destroy());
    });
    const proxy = new S3Proxy(server, target);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return proxy;
  }

  get endpoint(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** From now on, this share of all requests fails, in ways that follow from the seed and the order of the requests. */
  failAtRandom(seed: number, share: number, { delayMsMax = 200 } = {}): void {
    const random = new SeededRandom(seed);
    const faults: readonly S3Fault[] = [
      { status: 503 },
      { status: 500 },
      { status: 429 },
      { break: 'before' },
      { break: 'after' },
      { break: 'half' },
      {},
    ];
    this.fault = () =>
      random.next() < share
        ? { delayMs: random.between(0, delayMsMax), ...faults[random.between(0, faults.length)] }
        : undefined;
  }

  /** All requests pass again. */
  heal(): void {
    this.fault = () => undefined;
  }

  async stop(): Promise<void> {
    this.#agent.destroy();
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url: path = '' } = message;
    const proxied = { method, path, number: ++this.#number };
    const fault = this.fault(proxied);
    if (fault?.delayMs !== undefined) {
      this.counts.delayed++;
      await sleep(fault.delayMs);
    }
    if (fault?.break !== undefined) this.counts.broken++;
    else if (fault?.status !== undefined) this.counts.rejected++;
    else this.counts.passed++;
    if (fault?.break === 'before') return void message.destroy();
    if (fault?.status !== undefined) return reject(message, response, fault.status);
    const answer = await this.#forward(message);
    this.onAnswer(proxied, answer);
    if (fault?.break === 'after') {
      await answer.toArray();
      return void response.destroy();
    }
    // Signatures of the client cover the address of the proxy, so everything passes as it is.
    response.writeHead(answer.statusCode!, answer.rawHeaders);
    if (fault?.break !== 'half') return await pipeline(answer, response);
    const body = Buffer.concat(await answer.toArray());
    response.write(body.subarray(0, body.length / 2), () => response.destroy());
  }

  async #forward(message: IncomingMessage): Promise<IncomingMessage> {
    const { hostname, port } = this.#target;
    const forwarded = request({
      agent: this.#agent,
      hostname,
      port,
      method: message.method,
      path: message.url,
      headers: message.rawHeaders,
    });
    const answered = once(forwarded, 'response') as Promise<[IncomingMessage]>;
    await Promise.all([answered, pipeline(message, forwarded)]);
    return (await answered)[0];
  }
}

function reject(message: IncomingMessage, response: ServerResponse, status: keyof typeof CODES): void {
  // Real stores do not wait for the body either.
  message.resume();
  response.writeHead(status, { 'content-type': 'application/xml' });
  response.end(`<Error><Code>${CODES[status]}</Code><Message>as the proxy was told</Message></Error>`);
}
