import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Logger } from '../../../base/index.ts';
import { type LiveConfig, ServerConfig } from '../../../config/index.ts';
import { tlsFilesVersion, tlsOptions } from '../../../security/index.ts';
import type { LocalNode, MakeWebModule, NodeFacts, VisitorLogin } from '../../api/index.ts';
import { answerClientError } from '../client-error.ts';
import { createServices } from '../services.ts';
import { httpLimits, WebServer } from '../web-server.ts';
import { ClusterLogin } from './cluster-login.ts';
import { credentialsOf } from './credentials.ts';
import { Visitor } from './visitor.ts';
import { Visitors } from './visitors.ts';

/** How often the files of the certificate are looked at. */
const RENEWAL_CHECK_MS = 10_000;
/** While no broker answers, or too many users are here. */
const RETRY_SECONDS = 2;

export interface LoginServerOptions {
  readonly node: LocalNode;
  /** The server, asked in the name of a user. */
  readonly nodeFor: (user: string, facts: NodeFacts) => LocalNode;
  readonly login: VisitorLogin;
  readonly makers: readonly MakeWebModule[];
  readonly logger: Logger;
}

/** The HTTP server of the web process when visitors have to log in. Each has the permissions of the Kafka user of this name. */
export class LoginServer {
  readonly #http: Server;
  readonly #visitors: Visitors;
  readonly #logger: Logger;
  readonly #renewal: NodeJS.Timeout | undefined;

  constructor({ node, nodeFor, login, makers, logger }: LoginServerOptions) {
    const config = new ServerConfig(new Map(node.facts.settings));
    const cluster = new ClusterLogin(node.facts, login, config);
    this.#logger = logger;
    this.#visitors = new Visitors({
      logIn: (credentials) => cluster.check(credentials),
      async create(user, kafka) {
        const facts: NodeFacts = { ...node.facts, kafka, settings: withoutLogins(node.facts.settings) };
        const services = createServices(nodeFor(user, facts), logger);
        return new Visitor(await WebServer.create(services, makers), () => services.kafka.close());
      },
      logger,
    });
    const answer = (request: IncomingMessage, response: ServerResponse): void => void this.#answer(request, response);
    if (login.isEncrypted) {
      const { createServer } = process.getBuiltinModule('node:https');
      const server = createServer({ ...encryption(config, login.listener), ...httpLimits }, answer);
      this.#renewal = renewCertificate(server, config, login.listener, logger);
      this.#http = server;
    } else this.#http = process.getBuiltinModule('node:http').createServer(httpLimits, answer);
    this.#http.on('clientError', answerClientError);
    // Node starts to watch for slow requests when a server listens. This one gets its connections from elsewhere.
    this.#http.emit('listening');
  }

  get isBusy(): boolean {
    return this.#visitors.isBusy;
  }

  accept(socket: Socket): void {
    this.#http.emit('connection', socket);
  }

  async close(): Promise<void> {
    clearInterval(this.#renewal);
    await this.#visitors.close();
    this.#http.closeAllConnections();
    this.#http.close();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const credentials = credentialsOf(request.headers.authorization);
    if (credentials === undefined) return refuse(response, 401, 'log in with the name and password of a Kafka user');
    try {
      const visitor = await this.#visitors.find(credentials);
      if (visitor === 'refused') refuse(response, 401, 'the name or the password is wrong');
      else if (visitor === 'full') refuse(response, 503, 'too many users are here: try again in a moment');
      else visitor.answer(request, response);
    } catch (error) {
      this.#logger.warn({ err: error }, 'cannot check the login of a visitor');
      refuse(response, 503, `no broker can check the login: ${(error as Error).message}`);
    }
  }
}

/** The registry's own users are not asked for as well: a request has only one name and password. */
function withoutLogins(settings: NodeFacts['settings']): NodeFacts['settings'] {
  return settings.filter(([name]) => name !== 'schema.registry.auth.enabled');
}

/** Visitors log in with a password, so that no certificate is asked for. */
function encryption(config: LiveConfig, listener: string) {
  return { ...tlsOptions(config, listener), requestCert: false, rejectUnauthorized: false };
}

function renewCertificate(
  server: { setSecureContext(options: object): void },
  config: LiveConfig,
  listener: string,
  logger: Logger,
): NodeJS.Timeout {
  let version = tlsFilesVersion(config, listener);
  return setInterval(() => {
    const found = tlsFilesVersion(config, listener);
    if (found === version) return;
    try {
      server.setSecureContext(encryption(config, listener));
      version = found;
    } catch (error) {
      logger.warn({}, `${(error as Error).message} The console keeps its certificate.`);
    }
  }, RENEWAL_CHECK_MS).unref();
}

function refuse(response: ServerResponse, status: number, error: string): void {
  // The password belongs to one cluster; browsers keep it for this address and name.
  if (status === 401) response.setHeader('www-authenticate', 'Basic realm="Chronik", charset="UTF-8"');
  else response.setHeader('retry-after', RETRY_SECONDS);
  response.writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store' });
  response.end(JSON.stringify({ error, status }));
}
