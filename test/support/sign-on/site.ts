import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LogFields, type Logger, systemClock } from '../../../src/base/index.ts';
import { serverOptions } from '../../../src/server/options.ts';
import { type Server, startServer } from '../../../src/server/server.ts';
import { freePort } from '../free-port.ts';
import { CLIENT_SECRET, LoginProvider } from './provider.ts';

export const ADMIN_PASSWORD = 'password-of-admin';
export const ADMIN = { authorization: `Basic ${btoa(`admin:${ADMIN_PASSWORD}`)}` };
const PREFIX = '/kafka';

export function loginSettings(issuer: string, consoleUrl: string): Record<string, string> {
  return {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
    'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="${ADMIN_PASSWORD}";`,
    'connection.failed.authentication.delay.ms': '1',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:backup;Group:operators',
    'console.url': consoleUrl,
    'console.oidc.issuer': issuer,
    'console.oidc.name': 'Example ID',
    'console.oidc.client.id': 'console',
    'console.oidc.client.secret': CLIENT_SECRET,
  };
}

/** Nodes in this process, a provider, and a proxy that serves the console below a path and asks the running nodes in turn. */
export class Site {
  /** Of all nodes. */
  readonly log: (LogFields & { readonly message: string })[] = [];
  /** Added to the wall clock of the nodes. */
  aheadMs = 0;
  provider!: LoginProvider;
  /** Apply at the next start of a node. */
  settings: Record<string, string> = {};
  readonly #servers = new Map<number, Server>();
  readonly #ports: { readonly kafka: number; readonly raft: number; readonly web: number }[] = [];
  readonly #proxy = createServer();
  #folder = '';
  #turn = 0;

  static async start(
    nodes: number,
    settingsOf: (issuer: string) => Record<string, string> = () => ({}),
  ): Promise<Site> {
    const site = new Site();
    await site.#listen();
    site.provider = await LoginProvider.start(site.url);
    site.settings = { ...loginSettings(site.provider.issuer, site.url), ...settingsOf(site.provider.issuer) };
    site.#folder = await mkdtemp(join(tmpdir(), 'chronik-sign-on-'));
    while (site.#ports.length < nodes)
      site.#ports.push({ kafka: await freePort(), raft: await freePort(), web: await freePort() });
    await Promise.all(site.#ports.map((_, index) => site.startNode(index + 1)));
    await site.node(1).createTopics(['orders', 'secret']);
    return site;
  }

  /** Of the proxy. The provider has another host, and so is another site for a browser. */
  get url(): string {
    return `http://localhost:${(this.#proxy.address() as AddressInfo).port}${PREFIX}/`;
  }

  urlOf(nodeId: number): string {
    return `http://localhost:${this.#ports[nodeId - 1]!.web}/`;
  }

  node(nodeId: number): Server {
    return this.#servers.get(nodeId)!;
  }

  async startNode(nodeId: number): Promise<void> {
    const { kafka, web } = this.#ports[nodeId - 1]!;
    const peers = this.#ports.map((each) => `127.0.0.1:${each.kafka}:${each.raft}`).join(',');
    const mode =
      this.#ports.length === 1 ? ['standalone'] : ['--node-id', `${nodeId}`, '--cluster-peers', peers, 'raft-cluster'];
    const storage = { folder: join(this.#folder, `${nodeId}`) };
    const settings = { 'wal.sync.enable': false, 'raft.ssl.optional': this.#ports.length > 1, ...this.settings };
    const note: Logger['info'] = (fields, message) => void this.log.push({ ...fields, message });
    const options = serverOptions({ host: '127.0.0.1', port: kafka, consolePort: web, storage, settings }, mode);
    const server = await startServer(options, {
      logger: { debug: note, info: note, warn: note, error: note, fatal: note },
      clock: { ...systemClock, wallMs: () => Date.now() + this.aheadMs },
      onFatal: (error) => {
        throw error;
      },
    });
    this.#servers.set(nodeId, server);
  }

  async stopNode(nodeId: number): Promise<void> {
    const server = this.node(nodeId);
    this.#servers.delete(nodeId);
    await server.stop();
  }

  /** Makes a change as the administrator, with Basic authentication. */
  async change(method: string, path: string, body?: object): Promise<void> {
    const content = body === undefined ? {} : { body: JSON.stringify(body) };
    const headers = { ...ADMIN, ...(body && { 'content-type': 'application/json' }) };
    const response = await fetch(new URL(path, this.urlOf(1)), { method, headers, ...content });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
  }

  acl(principal: string, operation: string, topic: string, permission = 'Allow'): Promise<void> {
    const acl = { principal, operation, permission, resourceType: 'Topic', resourceName: topic };
    return this.change('POST', '_api/access/acls', acl);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#proxy.close().closeAllConnections();
    await Promise.all([...this.#servers.keys()].map((nodeId) => this.stopNode(nodeId)));
    await this.provider[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #listen(): Promise<void> {
    this.#proxy.on('request', (request, response) => {
      if (!request.url!.startsWith(`${PREFIX}/`)) return void response.writeHead(404).end();
      const running = [...this.#servers.values()];
      const port = running[this.#turn++ % running.length]!.webPort;
      const headers = { ...request.headers, 'x-forwarded-for': '192.0.2.7', 'x-forwarded-proto': 'http' };
      const path = request.url!.slice(PREFIX.length);
      const asked = forward({ host: '127.0.0.1', port, path, method: request.method, headers, agent: false });
      asked.on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers)));
      asked.on('error', () => response.destroy());
      response.on('close', () => asked.destroy());
      request.pipe(asked);
    });
    await once(this.#proxy.listen(0, '127.0.0.1'), 'listening');
  }
}
