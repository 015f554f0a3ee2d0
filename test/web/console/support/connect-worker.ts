import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

type Config = Record<string, string>;
type Reply = readonly [status: number, body?: unknown];

/** The password-typed settings of the plugins that the worker has. */
const PLUGINS: Readonly<Record<string, readonly string[]>> = { Sink: ['pin'], Plain: [], Encrypt: ['cipher'] };

export function refusal(status: number, message: string): Reply {
  return [status, { error_code: status, message }];
}

/** A stand-in for states that a real worker cannot be brought into on demand. compat/web/console/checks/connect.ts uses a real one. */
export class FakeWorker {
  readonly connectors = new Map<string, Config>();
  /** Every request, as `METHOD path body`. */
  readonly requests: string[] = [];
  trace: string | undefined;
  /** Entries of the answer to a validation. */
  validated: { name: string; value: string | null; errors: string[] }[] = [];
  /** Replaces the answer. `silent` sends none. */
  intercept: (request: IncomingMessage) => Reply | 'silent' | undefined = () => undefined;
  url = '';
  clusterId = 'other';
  version = '4.3.0';
  #close = (): void => {};

  static async start(tls?: ServerOptions): Promise<FakeWorker> {
    const worker = new FakeWorker();
    const serve = (request: IncomingMessage, response: ServerResponse): void => void worker.#serve(request, response);
    const server = tls === undefined ? createServer(serve) : createTlsServer(tls, serve);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    worker.url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    worker.#close = () => server.close().closeAllConnections();
    return worker;
  }

  [Symbol.dispose](): void {
    this.#close();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    this.requests.push(`${request.method} ${request.url} ${body}`);
    const reply = this.intercept(request) ?? this.#answer(request.method!, request.url!, body);
    if (reply === 'silent') return;
    response.writeHead(reply[0]).end(typeof reply[1] === 'string' ? reply[1] : JSON.stringify(reply[1]));
  }

  #answer(method: string, url: string, body: string): Reply {
    const [kind, name, part] = url.split('?')[0]!.split('/').slice(1).map(decodeURIComponent);
    if (kind === '') return [200, { version: this.version, kafka_cluster_id: this.clusterId }];
    if (kind === 'connector-plugins') {
      if (method === 'PUT') return [200, { configs: this.validated.map((value) => ({ definition: null, value })) }];
      const keys = PLUGINS[name!]?.map((key) => ({ name: key, type: 'PASSWORD' }));
      return keys === undefined ? refusal(404, `Unknown plugin ${name}.`) : [200, keys];
    }
    const status = {
      connector: { state: 'RUNNING', worker_id: 'w:8083' },
      tasks: [
        { id: 0, state: this.trace === undefined ? 'RUNNING' : 'FAILED', worker_id: 'w:8083', trace: this.trace },
      ],
    };
    if (name === undefined && method === 'POST') {
      const created = JSON.parse(body);
      this.connectors.set(created.name, created.config);
      return [201, created];
    }
    if (name === undefined) {
      const expanded = [...this.connectors].map(([each, config]) => [each, { info: { config, type: 'sink' }, status }]);
      return [200, url.includes('expand') ? Object.fromEntries(expanded) : [...this.connectors.keys()]];
    }
    if (!this.connectors.has(name)) return refusal(404, `Connector ${name} not found`);
    if (part === 'config') this.connectors.set(name, JSON.parse(body));
    if (method !== 'GET') return [202];
    return [200, part === 'status' ? status : { config: this.connectors.get(name), type: 'sink' }];
  }
}
